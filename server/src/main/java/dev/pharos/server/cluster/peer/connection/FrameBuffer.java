package dev.pharos.server.cluster.peer.connection;

import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.server.network.limits.ReceiveBuffer;
import io.netty.buffer.ByteBuf;
import java.nio.ByteBuffer;

/** Collects the next field of a frame until it is complete. Owned by the decoder of the stream. */
final class FrameBuffer {
    private final ReceiveBuffer bytes = new ReceiveBuffer();
    private int expected;

    /** Discards the previous field and expects one of this length. */
    void expect(int count) {
        expected = count;
        bytes.reset();
    }

    void expectLong() {
        expect(Long.BYTES);
    }

    /** Takes missing bytes from the input and returns whether the field is complete. */
    boolean fill(ByteBuf in) {
        bytes.append(in, Math.min(expected - bytes.size(), in.readableBytes()));
        return bytes.size() == expected;
    }

    int firstByte() {
        return bytes.array()[0];
    }

    long readLong() {
        return ByteBuffer.wrap(bytes.array()).getLong();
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
        return new ProtoReader(bytes.array(), 0, expected);
    }

    /**
     * The memory that an incomplete field uses. Room that is left from earlier fields counts only as far as this field
     * could have caused it, so that an idle stream is never evicted.
     */
    int heldBytes() {
        return Math.min(bytes.heldBytes(), 2 * bytes.size());
    }

    boolean isEmpty() {
        return bytes.size() == 0;
    }
}
