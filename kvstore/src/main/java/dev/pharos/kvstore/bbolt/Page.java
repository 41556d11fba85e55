package dev.pharos.kvstore.bbolt;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * A leaf or branch page of a file. The elements are read immediately and their positions are checked; keys and values
 * are read when they are needed. {@code where} describes the page in error messages.
 */
final class Page {
    private final BufferedFileReader file;
    private final String where;
    private final long start;
    private final int kind;
    private final int count;
    private final ByteBuffer elements;

    private Page(BufferedFileReader file, String where, long start, PageHeader header) {
        this.file = file;
        this.where = where;
        this.start = start;
        this.kind = header.kind();
        this.count = header.count();
        byte[] table = file.read(start + PageFormat.HEADER_BYTES, count * PageFormat.ELEMENT_BYTES);
        this.elements = ByteBuffer.wrap(table).order(ByteOrder.LITTLE_ENDIAN);
    }

    /** Reads a page by its id. */
    static Page numbered(BufferedFileReader file, MetaPage meta, long id) {
        String where = "page " + Long.toUnsignedString(id);
        if (id < PageFormat.FIRST_TREE_PAGE || id >= meta.highWater()) {
            throw new BoltDatabaseException(where + " is out of range: the file has " + meta.highWater() + " pages");
        }
        long start = id * meta.pageSize();
        PageHeader header = PageHeader.read(file, start);
        if (header.id() != id) {
            throw new BoltDatabaseException(where + " contains the id of page " + Long.toUnsignedString(header.id()));
        }
        if (header.pages() > meta.highWater() - id) {
            throw new BoltDatabaseException(where + " spans " + header.pages() + " pages, which exceeds the file size");
        }
        return checked(file, where, start, header, header.pages() * meta.pageSize());
    }

    /** Reads the leaf that is stored inside the value of a small bucket. */
    static Page inline(BufferedFileReader file, String where, long start, int bytes) {
        PageHeader header = PageHeader.read(file, start);
        if (header.kind() != PageFormat.LEAF) {
            throw new BoltDatabaseException(where + " should be a leaf, but has page type " + header.kind());
        }
        return checked(file, where, start, header, bytes);
    }

    private static Page checked(BufferedFileReader file, String where, long start, PageHeader header, long bytes) {
        if (header.kind() != PageFormat.LEAF && header.kind() != PageFormat.BRANCH) {
            throw new BoltDatabaseException(
                    where + " is neither a leaf nor a branch, but has page type " + header.kind());
        }
        long data = PageFormat.HEADER_BYTES + (long) header.count() * PageFormat.ELEMENT_BYTES;
        if (header.count() > PageFormat.MAX_COUNT || data > bytes) {
            throw new BoltDatabaseException(where + " is too small for " + header.count() + " elements");
        }
        if (header.kind() == PageFormat.BRANCH && header.count() == 0) {
            throw new BoltDatabaseException(where + " is a branch without children");
        }
        Page page = new Page(file, where, start, header);
        page.checkElements(data, bytes);
        return page;
    }

    private void checkElements(long data, long bytes) {
        for (int i = 0; i < count; i++) {
            long from = keyOffset(i);
            long keyBytes = u32(i, keySizeAt());
            long valueBytes = isLeaf() ? u32(i, 12) : 0;
            if (from < data || from + keyBytes + valueBytes > bytes) {
                throw damaged("element " + i + " is outside of the page");
            }
            if (keyBytes > PageFormat.MAX_KEY_BYTES || valueBytes > PageFormat.MAX_VALUE_BYTES) {
                throw damaged("element " + i + " is too large: " + keyBytes + " + " + valueBytes + " bytes");
            }
        }
    }

    boolean isLeaf() {
        return kind == PageFormat.LEAF;
    }

    int count() {
        return count;
    }

    byte[] key(int index) {
        return file.read(start + keyOffset(index), keyBytes(index));
    }

    /** Only for leaves. */
    byte[] value(int index) {
        return file.read(valueStart(index), valueBytes(index));
    }

    /** Only for leaves. */
    int valueBytes(int index) {
        return (int) u32(index, 12);
    }

    /** Returns the position of the value in the file. Only for leaves. */
    long valueStart(int index) {
        return start + keyOffset(index) + keyBytes(index);
    }

    /** Only for leaves. */
    void expectKind(int index, ElementKind kind) {
        long flags = u32(index, 0);
        if (flags != kind.flags()) {
            throw damaged("element " + index + " has the flags " + flags + " instead of " + kind.flags());
        }
    }

    /** Returns the page id of a child. Only for branches. */
    long child(int index) {
        return elements.getLong(index * PageFormat.ELEMENT_BYTES + 8);
    }

    BoltDatabaseException damaged(String reason) {
        return new BoltDatabaseException(where + ": " + reason);
    }

    boolean isSameAs(Page other) {
        return start == other.start;
    }

    private int keyBytes(int index) {
        return (int) u32(index, keySizeAt());
    }

    private int keySizeAt() {
        return isLeaf() ? 8 : 4;
    }

    private long keyOffset(int index) {
        long element = PageFormat.HEADER_BYTES + (long) index * PageFormat.ELEMENT_BYTES;
        return element + u32(index, isLeaf() ? 4 : 0);
    }

    private long u32(int index, int at) {
        return Integer.toUnsignedLong(elements.getInt(index * PageFormat.ELEMENT_BYTES + at));
    }

    /** The header of a page. {@code pages} includes the overflow pages. */
    private record PageHeader(long id, int kind, int count, long pages) {
        static PageHeader read(BufferedFileReader file, long start) {
            ByteBuffer bytes =
                    ByteBuffer.wrap(file.read(start, PageFormat.HEADER_BYTES)).order(ByteOrder.LITTLE_ENDIAN);
            return new PageHeader(
                    bytes.getLong(),
                    Short.toUnsignedInt(bytes.getShort()),
                    Short.toUnsignedInt(bytes.getShort()),
                    Integer.toUnsignedLong(bytes.getInt()) + 1);
        }
    }

    /** Constants of the bbolt page format. All integers are little-endian. */
    static final class PageFormat {
        /** The page header: id (u64), kind (u16), number of elements (u16), number of overflow pages (u32). */
        static final int HEADER_BYTES = 16;

        /** An element of a leaf (flags, position, key size, value size) or of a branch (position, key size, child). */
        static final int ELEMENT_BYTES = 16;

        /** The bucket header: root page (u64) and sequence (u64). If the root page is 0, the page itself follows. */
        static final int BUCKET_BYTES = 16;

        static final int BRANCH = 0x01;
        static final int LEAF = 0x02;
        static final int META = 0x04;
        static final int FREELIST = 0x10;

        static final int MAX_COUNT = 0xFFFE;
        static final int MAX_KEY_BYTES = 32_768;

        /**
         * Our own limit; the format allows 2 GiB. It prevents a damaged size from using all memory, and is far above
         * the size of any request.
         */
        static final int MAX_VALUE_BYTES = 256 << 20;

        /** Our own limit for the memory of the root bucket. etcd has ten buckets. */
        static final int MAX_BUCKETS = 4096;

        /** Pages 0 and 1 are the meta pages. */
        static final long FIRST_TREE_PAGE = 2;

        private PageFormat() {}

        /** Returns the number of pages for this number of bytes. */
        static long pagesFor(long bytes, int pageSize) {
            return (bytes + pageSize - 1) / pageSize;
        }
    }

    /** The kind of value in a leaf element: a row's value or a nested bucket. */
    enum ElementKind {
        ROW(0),
        BUCKET(1);

        private final int flags;

        ElementKind(int flags) {
            this.flags = flags;
        }

        int flags() {
            return flags;
        }
    }
}
