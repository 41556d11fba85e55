package dev.pharos.server.api.gateway;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Message;
import dev.pharos.server.network.http.json.ProtobufJsonWriter;
import io.grpc.Status;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.InputStream;
import java.util.Objects;

/** Creates the gateway's JSON for messages and errors. */
final class GatewayJson {
    private static final int FIRST_BYTES = 512;

    private GatewayJson() {}

    /** How the responses of a call are written: each message between a prefix and a suffix. */
    record Format(String prefix, String suffix, ByteBufAllocator allocator) {
        static Format ofSingleResponse(ByteBufAllocator allocator) {
            return new Format("", "", allocator);
        }

        /** @param lineEnd follows each message; may be empty */
        static Format ofStream(String lineEnd, ByteBufAllocator allocator) {
            return new Format("{\"result\":", "}" + lineEnd, allocator);
        }

        ByteBuf encode(Message message) throws IOException {
            return encode(message.getSerializedSize(), out -> ProtobufJsonWriter.write(message, out));
        }

        /** Converts an encoded message without decoding it as a whole. */
        ByteBuf encode(InputStream message, Message prototype) throws IOException {
            return encode(message.available(), out -> ProtobufJsonWriter.write(decoderOf(message), prototype, out));
        }

        private ByteBuf encode(int messageBytes, Content content) throws IOException {
            // Base64 needs a third more. A long buffer that grows is copied each time.
            ByteBuf out = allocator.buffer((int) Math.min(FIRST_BYTES + messageBytes * 3L / 2, Integer.MAX_VALUE));
            try {
                ByteBufUtil.writeAscii(out, prefix);
                content.writeTo(out);
                ByteBufUtil.writeAscii(out, suffix);
                return out;
            } catch (IOException | RuntimeException | OutOfMemoryError failure) {
                out.release();
                throw failure;
            }
        }
    }

    @FunctionalInterface
    private interface Content {
        void writeTo(ByteBuf out) throws IOException;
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

    /** A response comes from this member, and is nested as deeply as the transaction that it has accepted. */
    static CodedInputStream decoderOf(InputStream response) {
        CodedInputStream decoder = CodedInputStream.newInstance(response);
        decoder.setRecursionLimit(Integer.MAX_VALUE);
        return decoder;
    }
}
