package dev.pharos.server.network.limits;

import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Collects a message in small arrays until it is complete. A single growing array would use far more memory than a
 * {@link ReceiveBudget} can see, because the garbage collector rounds a large array up to whole regions and may not be
 * able to use the gaps between such arrays. Not thread-safe.
 */
public final class ReceiveBuffer {
    static final int SEGMENT_BYTES = 256 * 1024;

    private static final byte[] EMPTY = {};

    private final List<byte[]> fullSegments = new ArrayList<>();
    private byte[] last = EMPTY;
    private int lastSize;

    /** Moves this many bytes from the input to the end of the message. */
    public void append(ByteBuf in, int count) {
        int remaining = count;
        while (remaining > 0) {
            if (lastSize == SEGMENT_BYTES) {
                fullSegments.add(last);
                last = new byte[SEGMENT_BYTES];
                lastSize = 0;
            }
            int added = Math.min(remaining, SEGMENT_BYTES - lastSize);
            if (last.length - lastSize < added) {
                last = Arrays.copyOf(last, Math.min(SEGMENT_BYTES, Math.max(lastSize + added, 2 * last.length)));
            }
            in.readBytes(last, lastSize, added);
            lastSize += added;
            remaining -= added;
        }
    }

    public int size() {
        return fullSegments.size() * SEGMENT_BYTES + lastSize;
    }

    /** Returns the memory in use, including the room for further bytes. */
    public int heldBytes() {
        return fullSegments.size() * SEGMENT_BYTES + last.length;
    }

    /**
     * Returns an array that begins with the message. It is valid until the next call of {@link #append}. Each call
     * copies a message of more than one segment.
     */
    public byte[] array() {
        return fullSegments.isEmpty() ? last : join();
    }

    /** Returns the message in an array of its exact length, and releases all memory. */
    public byte[] take() {
        byte[] message = fullSegments.isEmpty() && lastSize == last.length ? last : join();
        release();
        return message;
    }

    private byte[] join() {
        byte[] message = new byte[size()];
        for (int i = 0; i < fullSegments.size(); i++) {
            System.arraycopy(fullSegments.get(i), 0, message, i * SEGMENT_BYTES, SEGMENT_BYTES);
        }
        System.arraycopy(last, 0, message, message.length - lastSize, lastSize);
        return message;
    }

    /** Discards the message, and keeps one segment for the next one. */
    public void reset() {
        fullSegments.clear();
        lastSize = 0;
    }

    /** Discards the message, and releases all memory. */
    public void release() {
        reset();
        last = EMPTY;
    }
}
