package dev.pharos.benchmarks.load;

import io.grpc.Drainable;
import io.grpc.KnownLength;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Creates gRPC methods whose messages are encoded bytes, which saves the generator the processor time for objects. */
public final class RawMethods {
    private static final Marshaller<byte[]> WHOLE = new Whole();
    private static final Marshaller<byte[]> LENGTH = new Length();

    private RawMethods() {}

    public static MethodDescriptor<byte[], byte[]> of(MethodDescriptor<?, ?> method) {
        return describe(method, WHOLE);
    }

    /**
     * Creates a method that reads responses to the end and discards them. Only their length remains, see
     * {@link #lengthIn}.
     */
    public static MethodDescriptor<byte[], byte[]> discarding(MethodDescriptor<?, ?> method) {
        return describe(method, LENGTH);
    }

    public static long lengthIn(byte[] discarded) {
        return ByteBuffer.wrap(discarded).getLong();
    }

    private static MethodDescriptor<byte[], byte[]> describe(
            MethodDescriptor<?, ?> method, Marshaller<byte[]> answers) {
        return MethodDescriptor.newBuilder(WHOLE, answers)
                .setType(method.getType())
                .setFullMethodName(method.getFullMethodName())
                .build();
    }

    private static final class Whole implements Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new Message(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            try {
                return stream.readAllBytes();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    private static final class Length implements Marshaller<byte[]> {
        @Override
        public InputStream stream(byte[] value) {
            return new Message(value);
        }

        @Override
        public byte[] parse(InputStream stream) {
            byte[] scratch = new byte[1 << 16];
            long length = 0;
            try {
                for (int read = stream.read(scratch); read > 0; read = stream.read(scratch)) {
                    length += read;
                }
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
            return ByteBuffer.allocate(Long.BYTES).putLong(length).array();
        }
    }

    /** A message that knows its length and writes itself at once, which saves grpc-java a copy. */
    private static final class Message extends ByteArrayInputStream implements KnownLength, Drainable {
        Message(byte[] bytes) {
            super(bytes);
        }

        @Override
        public int drainTo(OutputStream target) throws IOException {
            int length = available();
            target.write(buf, pos, length);
            pos += length;
            return length;
        }
    }
}
