package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;

/** Writes pages to a stream through a buffer. Numbers are little-endian. */
final class PageWriter {
    private static final int BUFFER_BYTES = 1 << 17;

    private final OutputStream out;
    private final ByteBuffer buffer = ByteBuffer.allocate(BUFFER_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private long flushed;

    PageWriter(OutputStream out) {
        this.out = out;
    }

    long position() {
        return flushed + buffer.position();
    }

    /** Writes the header of a page with {@code pages - 1} overflow pages. */
    void putHeader(long id, int kind, int count, long pages) {
        ensureRoom(PageFormat.HEADER_BYTES).putLong(id).putShort((short) kind).putShort((short) count);
        buffer.putInt((int) (pages - 1));
    }

    void putLeafElement(ElementKind kind, int position, Row row) {
        ensureRoom(PageFormat.ELEMENT_BYTES).putInt(kind.flags()).putInt(position);
        buffer.putInt(row.key().length).putInt(row.value().length);
    }

    void putBranchElement(int position, int keyBytes, long child) {
        ensureRoom(PageFormat.ELEMENT_BYTES).putInt(position).putInt(keyBytes).putLong(child);
    }

    void putBytes(byte[] bytes) {
        if (bytes.length <= buffer.capacity() / 2) {
            ensureRoom(bytes.length).put(bytes);
            return;
        }
        writeBuffer();
        write(bytes, bytes.length);
    }

    /** Writes zeros until the position is a multiple of the page size. */
    void padPage(int pageSize) {
        long missing = PageFormat.pagesFor(position(), pageSize) * pageSize - position();
        while (missing > 0) {
            int zeros = (int) Math.min(missing, ensureRoom(1).remaining());
            int end = buffer.position() + zeros;
            Arrays.fill(buffer.array(), buffer.position(), end, (byte) 0);
            buffer.position(end);
            missing -= zeros;
        }
    }

    void flush() {
        writeBuffer();
        try {
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private ByteBuffer ensureRoom(int bytes) {
        if (buffer.remaining() < bytes) {
            writeBuffer();
        }
        return buffer;
    }

    private void writeBuffer() {
        int length = buffer.position();
        buffer.clear();
        write(buffer.array(), length);
    }

    private void write(byte[] bytes, int length) {
        try {
            out.write(bytes, 0, length);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        flushed += length;
    }
}
