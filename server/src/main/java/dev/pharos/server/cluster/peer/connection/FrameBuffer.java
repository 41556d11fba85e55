package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.ProtoReader;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Collects the next field of a frame until it is complete. Owned by the decoder of the stream. */
final class FrameBuffer {
    private static final int MAX_RETAINED_BYTES = 256 * 1024;

    private byte[] bytes = new byte[64];
    private int expected;
    private int size;

    /** Discards the previous field and expects one of this length. */
    void expect(int count) {
        expected = count;
        size = 0;
        if (bytes.length > MAX_RETAINED_BYTES && count <= MAX_RETAINED_BYTES) {
            bytes = new byte[MAX_RETAINED_BYTES];
        }
    }

    void expectLong() {
        expect(Long.BYTES);
    }

    /** Takes missing bytes from the input and returns whether the field is complete. */
    boolean fill(ByteBuf in) {
        int count = Math.min(expected - size, in.readableBytes());
        if (bytes.length - size < count) {
            long capacity = Math.min(expected, Math.max(size + (long) count, 2L * bytes.length));
            bytes = Arrays.copyOf(bytes, (int) capacity);
        }
        in.readBytes(bytes, size, count);
        size += count;
        return size == expected;
    }

    int firstByte() {
        return bytes[0];
    }

    long readLong() {
        return ByteBuffer.wrap(bytes).getLong();
    }

    /** Reads the field as the length of what follows. */
    int readLength(long max) {
        return readLength(max, "Check that all members use the same --max-request-bytes");
    }

    /** @param advice what to do if the length is above the maximum */
    int readLength(long max, String advice) {
        long length = readLong();
        if (length < 0 || length > max) {
            throw new MalformedRecordException("a frame of " + Long.toUnsignedString(length)
                    + " bytes exceeds the limit of " + max + " bytes. " + advice);
        }
        return (int) length;
    }

    ProtoReader reader() {
        return new ProtoReader(bytes, 0, expected);
    }

    /** The number of bytes collected of an incomplete field. */
    int heldBytes() {
        return size;
    }

    boolean isEmpty() {
        return size == 0;
    }
}
