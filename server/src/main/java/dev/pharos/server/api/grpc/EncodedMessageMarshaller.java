package dev.pharos.server.api.grpc;

import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.Message;
import dev.pharos.server.network.ResponseLimits.DetachableResponse;
import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.jspecify.annotations.Nullable;

/** gRPC marshallers for responses that encode themselves. */
final class EncodedMessageMarshaller {
    private static final Marshaller<EncodedMessage> MARSHALLER = new Marshaller<>() {
        @Override
        public InputStream stream(EncodedMessage response) {
            return new EncodedMessageStream(response);
        }

        @Override
        public EncodedMessage parse(InputStream stream) {
            throw new UnsupportedOperationException("the server does not parse its own responses");
        }
    };

    private EncodedMessageMarshaller() {}

    /** Returns the same method with responses that encode themselves. */
    static <T> MethodDescriptor<T, EncodedMessage> withEncodedResponse(MethodDescriptor<T, ?> method) {
        return method.toBuilder(method.getRequestMarshaller(), MARSHALLER).build();
    }

    /** Returns the same method; its large responses are encoded in parts while they are being sent. */
    static <Q, A extends Message> MethodDescriptor<Q, A> withChunkedResponse(MethodDescriptor<Q, A> method) {
        return method.toBuilder(method.getRequestMarshaller(), new ChunkedMarshaller<>(method.getResponseMarshaller()))
                .build();
    }

    private record ChunkedMarshaller<A extends Message>(Marshaller<A> marshaller) implements Marshaller<A> {
        @Override
        public InputStream stream(A response) {
            return response.getSerializedSize() > ChunkedProtobufMessage.CHUNK_BYTES
                    ? new EncodedMessageStream(new ChunkedProtobufMessage(response))
                    : marshaller.stream(response);
        }

        @Override
        public A parse(InputStream stream) {
            return marshaller.parse(stream);
        }
    }

    /**
     * The input stream through which gRPC sends an encoded message. It is drained at once, or read in parts; then only
     * one part is in memory at a time.
     */
    static final class EncodedMessageStream extends InputStream implements KnownLength, Drainable, DetachableResponse {
        private static final int BUFFER_BYTES = 16 * 1024;

        private final EncodedMessage message;
        private int remaining;
        private @Nullable ChunkBuffer buffer;
        private boolean isDetached;

        EncodedMessageStream(EncodedMessage message) {
            this.message = message;
            this.remaining = Math.toIntExact(message.sizeBytes());
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int bytes = remaining;
            if (bytes == 0 || buffer != null) {
                return 0;
            }
            remaining = 0;
            CodedOutputStream out = CodedOutputStream.newInstance(target, Math.min(bytes + 1, BUFFER_BYTES));
            message.writeTo(out);
            out.flush();
            return bytes;
        }

        @Override
        public int available() {
            return remaining;
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            if (remaining == 0) {
                return -1;
            }
            if (buffer == null) {
                buffer = new ChunkBuffer();
            }
            int read = buffer.read(target, offset, length);
            remaining -= Math.max(0, read);
            return read;
        }

        @Override
        public long heapBytes() {
            return message.heapBytes();
        }

        /** Only possible before anything has been read. */
        @Override
        public InputStream detach() {
            isDetached = true;
            remaining = 0;
            return new EncodedMessageStream(message);
        }

        @Override
        public void close() {
            if (!isDetached) {
                message.close();
            }
            remaining = 0;
            if (buffer != null) {
                buffer.bytes.release();
                buffer = null;
            }
        }

        /** The part that was encoded last. It isn't in the heap, because it stays for as long as the client takes. */
        private final class ChunkBuffer {
            final ByteBuf bytes = ByteBufAllocator.DEFAULT.directBuffer(Math.min(remaining, BUFFER_BYTES));
            private final CodedOutputStream out = CodedOutputStream.newInstance(new ByteBufOutputStream(bytes));
            private boolean hasNext = true;

            int read(byte[] target, int offset, int length) throws IOException {
                while (!bytes.isReadable() && hasNext) {
                    bytes.clear();
                    hasNext = message.writeChunk(out);
                    out.flush();
                }
                int count = Math.min(length, bytes.readableBytes());
                bytes.readBytes(target, offset, count);
                return count == 0 && length > 0 ? -1 : count;
            }
        }
    }
}
