package dev.pharos.server.api.gateway;

import com.google.protobuf.Message;
import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.Objects;

/** Creates the gateway's JSON for messages and errors. */
final class GatewayJson {
    private static final int FIRST_BYTES = 512;

    private GatewayJson() {}

    static ByteBuf message(Message message, ByteBufAllocator allocator) {
        // Base64 needs a third more. A long buffer that grows is copied each time.
        long bytes = FIRST_BYTES + message.getSerializedSize() * 3L / 2;
        return encode("", message, "", allocator.buffer((int) Math.min(bytes, Integer.MAX_VALUE)));
    }

    /** A message of a stream, followed by a line end that may be empty. */
    static ByteBuf result(Message message, String lineEnd, ByteBufAllocator allocator) {
        return encode("{\"result\":", message, "}" + lineEnd, allocator.buffer(FIRST_BYTES));
    }

    private static ByteBuf encode(String prefix, Message message, String suffix, ByteBuf out) {
        try {
            ByteBufUtil.writeAscii(out, prefix);
            ProtobufJsonWriter.write(message, out);
            ByteBufUtil.writeAscii(out, suffix);
            return out;
        } catch (OutOfMemoryError exhausted) {
            out.release();
            throw exhausted;
        }
    }

    static ByteBuf error(Status status, String explanation) {
        ByteBuf out = Unpooled.buffer(FIRST_BYTES);
        error(status, explanation, out);
        return out;
    }

    /** The error that ends a stream, without a line end. */
    static ByteBuf streamError(Status status, String explanation) {
        ByteBuf out = Unpooled.buffer(FIRST_BYTES);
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
}
