package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import java.util.Objects;

/** Creates the gateway's JSON for messages and errors. */
final class GatewayJson {
    private static final int FIRST_BYTES = 512;

    private GatewayJson() {}

    static ByteBuf message(Message message) {
        // Base64 needs a third more. A long buffer that grows is copied each time.
        long bytes = FIRST_BYTES + message.getSerializedSize() * 3L / 2;
        ByteBuf out = ByteBufAllocator.DEFAULT.buffer((int) Math.min(bytes, Integer.MAX_VALUE));
        ProtobufJsonWriter.write(message, out);
        return out;
    }

    /** A message of a stream, without a line end. */
    static ByteBuf result(Message message) {
        ByteBuf out = buffer();
        ByteBufUtil.writeAscii(out, "{\"result\":");
        ProtobufJsonWriter.write(message, out);
        return out.writeByte('}');
    }

    static ByteBuf error(Status status, String explanation) {
        ByteBuf out = buffer();
        error(status, explanation, out);
        return out;
    }

    /** The error that ends a stream, without a line end. */
    static ByteBuf streamError(Status status, String explanation) {
        ByteBuf out = buffer();
        ByteBufUtil.writeAscii(out, "{\"error\":");
        error(status, explanation, out);
        return out.writeByte('}');
    }

    static String text(Status status) {
        return Objects.requireNonNullElse(status.getDescription(), "");
    }

    private static void error(Status status, String explanation, ByteBuf out) {
        ByteBufUtil.writeAscii(out, "{\"code\":" + status.getCode().value() + ",\"message\":");
        ProtobufJsonWriter.string(text(status), out);
        if (!explanation.isEmpty()) {
            ByteBufUtil.writeAscii(out, ",\"details\":[{\"@type\":\"type.googleapis.com/google.rpc.LocalizedMessage\"");
            ByteBufUtil.writeAscii(out, ",\"locale\":\"en\",\"message\":");
            ProtobufJsonWriter.string(explanation, out);
            ByteBufUtil.writeAscii(out, "}]");
        }
        out.writeByte('}');
    }

    private static ByteBuf buffer() {
        return ByteBufAllocator.DEFAULT.buffer(FIRST_BYTES);
    }
}
