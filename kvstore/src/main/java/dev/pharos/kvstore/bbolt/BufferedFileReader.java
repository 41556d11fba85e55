package dev.pharos.kvstore.bbolt;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.util.Arrays;

/**
 * Reads a file at random positions through two buffers. Each one is filled from the requested position on, so that
 * sequential reads need few system calls. There are two, because iterating over leaves also reads the branch above them
 * again and again. Not thread-safe; several readers can share a channel.
 */
final class BufferedFileReader {
    private final FileChannel channel;
    private final long size;
    private Buffer current;
    private Buffer other;

    private static final class Buffer {
        private final byte[] bytes;
        private long start;
        private int length;

        Buffer(int capacity) {
            this.bytes = new byte[capacity];
        }

        boolean holds(long at, int count) {
            return at >= start && at + count <= start + length;
        }

        byte[] copy(long at, int count) {
            int from = (int) (at - start);
            return Arrays.copyOfRange(bytes, from, from + count);
        }
    }

    BufferedFileReader(FileChannel channel, long size, int bufferBytes) {
        int capacity = (int) Math.min(bufferBytes, size);
        this.channel = channel;
        this.size = size;
        this.current = new Buffer(capacity);
        this.other = new Buffer(capacity);
    }

    /** Returns {@code count} bytes in a new array. The caller must limit the count. */
    byte[] read(long at, int count) {
        if (at < 0 || count > size - at) {
            throw new BoltDatabaseException(
                    "the file is truncated: cannot read " + count + " bytes at offset " + at + " of " + size);
        }
        if (count > current.bytes.length / 2) {
            byte[] bytes = new byte[count];
            fill(bytes, at, count);
            return bytes;
        }
        if (!current.holds(at, count)) {
            swap();
        }
        if (!current.holds(at, count)) {
            load(current, at);
        }
        return current.copy(at, count);
    }

    /**
     * Makes the less recently used buffer the current one: it either contains the requested bytes, or will be filled
     * with them.
     */
    private void swap() {
        Buffer previous = current;
        current = other;
        other = previous;
    }

    private void load(Buffer buffer, long at) {
        buffer.length = 0;
        int count = (int) Math.min(buffer.bytes.length, size - at);
        fill(buffer.bytes, at, count);
        buffer.start = at;
        buffer.length = count;
    }

    private void fill(byte[] bytes, long at, int count) {
        ByteBuffer target = ByteBuffer.wrap(bytes, 0, count);
        try {
            while (target.hasRemaining()) {
                if (channel.read(target, at + target.position()) < 0) {
                    throw new BoltDatabaseException("the file was truncated while it was being read");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
