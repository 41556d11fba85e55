package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import dev.pharos.kvstore.bbolt.Page.PageFormat;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Writes a bbolt database file in two passes over the rows: the first one computes the layout, the second one writes
 * the file. In between, it keeps one key per page in memory, and the rows of buckets that are smaller than a quarter of
 * a page. So all page numbers are known before the first byte, and the file can be written directly to a socket.
 *
 * <pre>
 *  page 0   page 1   page 2     pages 3 ...
 * +------+ +------+ +--------+ +--------------------------+ +--------------------+ +-----------+
 * | meta | | meta | | free-  | | leaves of a bucket, then | | ... of the next,   | | root      |
 * |      | |      | | list   | | its branches, root last  | | if it needs pages  | | bucket    |
 * +------+ +------+ +--------+ +--------------------------+ +--------------------+ +-----------+
 *   location of the root bucket  rows, sorted by key                                name -> root page,
 *                                                                                   or a small bucket itself
 *  a page:   header 16 | element 16 x count | key value key value ... | zeros
 *            (id, kind, count, overflow pages)
 * </pre>
 */
public final class BoltDatabaseWriter {
    public static final int PAGE_BYTES = 4096;

    private static final long FREELIST_PAGE = 2;

    private final int pageSize;
    private final List<PlannedTree> trees;
    private final long rootPage;
    private final long pages;

    private BoltDatabaseWriter(int pageSize, List<PlannedTree> trees, long pages) {
        this.pageSize = pageSize;
        this.trees = trees;
        this.rootPage = trees.get(trees.size() - 1).rootPage(pageSize);
        this.pages = pages;
    }

    /**
     * Reads all rows once and computes the layout. The buckets can be in any order.
     *
     * @throws IllegalArgumentException if rows are unsorted or duplicate, if a key is empty or longer than 32768 bytes,
     *     if a value is longer than 256 MiB, or if a bucket name is invalid or duplicate
     */
    public static BoltDatabaseWriter of(List<? extends BucketRows> buckets) {
        return of(buckets, PAGE_BYTES);
    }

    static BoltDatabaseWriter of(List<? extends BucketRows> buckets, int pageSize) {
        if (buckets.size() > PageFormat.MAX_BUCKETS) {
            throw new IllegalArgumentException(
                    "too many buckets: " + buckets.size() + ", the limit is " + PageFormat.MAX_BUCKETS);
        }
        List<BucketRows> sorted = new ArrayList<>(buckets);
        sorted.sort(Comparator.comparing(BucketRows::name));
        List<PlannedTree> trees = new ArrayList<>();
        List<Row> entries = new ArrayList<>();
        long nextPage = FREELIST_PAGE + 1;
        for (BucketRows bucket : sorted) {
            byte[] name = nameBytes(bucket.name());
            TreeLayout layout = TreeLayout.of(bucket, pageSize);
            if (layout.fitsInline(pageSize)) {
                entries.add(new Row(
                        name,
                        BucketHeader.inline(bucket, layout.leaves().shapes().get(0))));
            } else {
                PlannedTree tree = new PlannedTree(bucket, ElementKind.ROW, layout, nextPage);
                trees.add(tree);
                entries.add(new Row(name, BucketHeader.paged(tree.rootPage(pageSize))));
                nextPage += layout.pages(pageSize);
            }
        }
        RootBucket root = new RootBucket(entries);
        TreeLayout rootLayout = TreeLayout.of(root, pageSize);
        trees.add(new PlannedTree(root, ElementKind.BUCKET, rootLayout, nextPage));
        return new BoltDatabaseWriter(pageSize, trees, nextPage + rootLayout.pages(pageSize));
    }

    private static byte[] nameBytes(String name) {
        if (!StandardCharsets.ISO_8859_1.newEncoder().canEncode(name)) {
            throw new IllegalArgumentException("the bucket name " + name + " cannot be encoded in Latin-1");
        }
        return name.getBytes(StandardCharsets.ISO_8859_1);
    }

    /** Returns the exact size of the file. */
    public long sizeBytes() {
        return pages * pageSize;
    }

    /**
     * Reads all rows again and writes the file sequentially. Flushes the stream but doesn't close it. After an
     * exception, the written data are unusable.
     *
     * @throws IllegalStateException if the rows have changed since the first pass
     * @throws java.io.UncheckedIOException if the stream fails
     */
    public void writeTo(OutputStream out) {
        PageWriter writer = new PageWriter(out);
        for (int txid = 0; txid < 2; txid++) {
            writer.putBytes(new MetaPage(pageSize, rootPage, FREELIST_PAGE, pages, txid).encode());
            writer.padPage(pageSize);
        }
        writer.putHeader(FREELIST_PAGE, PageFormat.FREELIST, 0, 1);
        writer.padPage(pageSize);
        for (PlannedTree tree : trees) {
            tree.writeTo(writer, pageSize);
        }
        if (writer.position() != sizeBytes()) {
            throw new IllegalStateException("wrote " + writer.position() + " bytes instead of " + sizeBytes());
        }
        writer.flush();
    }

    /**
     * A bucket's B+tree with assigned pages: they are consecutive from {@code firstPage} on, leaves first, root last.
     */
    private record PlannedTree(BucketRows source, ElementKind kind, TreeLayout layout, long firstPage) {
        long rootPage(int pageSize) {
            TreeLevel top = layout.levels().get(layout.levels().size() - 1);
            return firstPage + layout.pages(pageSize) - top.pages(pageSize);
        }

        /** Writes the tree; the second pass over the rows. */
        void writeTo(PageWriter writer, int pageSize) {
            writeLeaves(writer, pageSize);
            long firstChildPage = firstPage;
            for (int i = 1; i < layout.levels().size(); i++) {
                TreeLevel children = layout.levels().get(i - 1);
                writeBranches(writer, pageSize, layout.levels().get(i), children.shapes(), firstChildPage);
                firstChildPage += children.pages(pageSize);
            }
        }

        /** Writes a level of branch pages. In the file, it directly follows the level below it. */
        private static void writeBranches(
                PageWriter writer, int pageSize, TreeLevel level, List<PlannedPage> children, long firstChildPage) {
            int nextChild = 0;
            long nextChildPage = firstChildPage;
            for (PlannedPage branch : level.shapes()) {
                writer.putHeader(
                        writer.position() / pageSize, PageFormat.BRANCH, branch.count(), branch.pages(pageSize));
                List<PlannedPage> own = children.subList(nextChild, nextChild + branch.count());
                nextChild += branch.count();
                int fromElement = branch.count() * PageFormat.ELEMENT_BYTES;
                for (PlannedPage child : own) {
                    int keyBytes = child.firstKey().length;
                    writer.putBranchElement(fromElement, keyBytes, nextChildPage);
                    fromElement += keyBytes - PageFormat.ELEMENT_BYTES;
                    nextChildPage += child.pages(pageSize);
                }
                own.forEach(child -> writer.putBytes(child.firstKey()));
                writer.padPage(pageSize);
            }
        }

        private void writeLeaves(PageWriter writer, int pageSize) {
            long page = firstPage;
            try (CheckedRows rows = new CheckedRows(source)) {
                for (PlannedPage leaf : layout.leaves().shapes()) {
                    List<Row> content = rows.readLeaf(leaf);
                    writer.putLeaf(page, kind, content, leaf.pages(pageSize));
                    writer.padPage(pageSize);
                    page += leaf.pages(pageSize);
                }
                rows.expectEnd();
            }
        }
    }

    /** The levels of a B+tree before it is written, leaves first, root last. */
    private record TreeLayout(List<TreeLevel> levels) {
        /** Computes the layout; the first pass over the rows of a bucket. */
        static TreeLayout of(BucketRows source, int pageSize) {
            LeafLayout leaves = new LeafLayout(pageSize);
            try (CheckedRows rows = new CheckedRows(source)) {
                while (rows.next()) {
                    leaves.add(rows.key(), rows.sizeInLeaf());
                }
            }
            List<TreeLevel> levels = new ArrayList<>();
            TreeLevel top = leaves.finish();
            levels.add(top);
            while (!top.isRoot()) {
                top = new BranchLayout(top.shapes(), pageSize).level();
                levels.add(top);
            }
            return new TreeLayout(levels);
        }

        TreeLevel leaves() {
            return levels.get(0);
        }

        /**
         * Returns whether the tree is a single leaf that is small enough to be stored inside the root bucket, as in
         * etcd.
         */
        boolean fitsInline(int pageSize) {
            return levels.size() == 1 && leaves().shapes().get(0).bytes() <= pageSize / 4;
        }

        long pages(int pageSize) {
            return levels.stream().mapToLong(level -> level.pages(pageSize)).sum();
        }
    }

    /**
     * Encodes the value of a bucket in the root bucket (bbolt: InBucket). The sequence is 0, because etcd doesn't use
     * it.
     */
    private static final class BucketHeader {
        /** Returns the header of a bucket that has its own pages. */
        static byte[] paged(long rootPage) {
            return ByteBuffer.allocate(PageFormat.BUCKET_BYTES)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putLong(rootPage)
                    .array();
        }

        /** Returns the header of a bucket that consists of a single leaf, followed by this leaf. Reads the rows. */
        static byte[] inline(BucketRows source, PlannedPage leaf) {
            ByteArrayOutputStream value = new ByteArrayOutputStream(PageFormat.BUCKET_BYTES + leaf.bytes());
            PageWriter writer = new PageWriter(value);
            writer.putBytes(paged(0));
            try (CheckedRows rows = new CheckedRows(source)) {
                List<Row> content = rows.readLeaf(leaf);
                rows.expectEnd();
                writer.putLeaf(0, ElementKind.ROW, content, 1);
            }
            writer.flush();
            return value.toByteArray();
        }
    }

    /** The rows of the root bucket: the name and the location of each bucket. */
    record RootBucket(List<Row> entries) implements BucketRows {
        @Override
        public String name() {
            return "(root bucket)";
        }

        @Override
        public BucketCursor rows() {
            return Row.cursorOver(entries);
        }
    }

    /**
     * Distributes the pages of a level to branch pages. A branch fills one page, or more if two keys need them: with a
     * single child per branch, a tree with long keys would never reach a root.
     */
    private record BranchLayout(List<PlannedPage> children, int pageSize) {
        private static final int MIN_CHILDREN = 2;

        /** Returns the branches above the children, of which there must be at least two. */
        TreeLevel level() {
            List<Integer> starts = starts();
            avoidSingleChild(starts);
            List<PlannedPage> pages = new ArrayList<>(starts.size());
            for (int i = 0; i < starts.size(); i++) {
                int end = i + 1 < starts.size() ? starts.get(i + 1) : children.size();
                pages.add(branch(starts.get(i), end));
            }
            return new TreeLevel(pages);
        }

        /** Returns the index of the first child of each branch. */
        private List<Integer> starts() {
            List<Integer> starts = new ArrayList<>();
            starts.add(0);
            int start = 0;
            int bytes = PageFormat.HEADER_BYTES;
            for (int i = 0; i < children.size(); i++) {
                int child = elementBytes(children.get(i));
                boolean isFull = bytes + child > pageSize || i - start == PageFormat.MAX_COUNT;
                if (isFull && i - start >= MIN_CHILDREN) {
                    start = i;
                    starts.add(start);
                    bytes = PageFormat.HEADER_BYTES;
                }
                bytes += child;
            }
            return starts;
        }

        private void avoidSingleChild(List<Integer> starts) {
            int last = starts.size() - 1;
            if (last == 0 || children.size() - starts.get(last) >= MIN_CHILDREN) {
                return;
            }
            int before = starts.get(last) - starts.get(last - 1);
            if (before > MIN_CHILDREN) {
                starts.set(last, starts.get(last) - 1);
            } else {
                starts.remove(last);
            }
        }

        private PlannedPage branch(int start, int end) {
            int bytes = PageFormat.HEADER_BYTES;
            for (PlannedPage child : children.subList(start, end)) {
                bytes += elementBytes(child);
            }
            return new PlannedPage(children.get(start).firstKey(), end - start, bytes);
        }

        private static int elementBytes(PlannedPage child) {
            return PageFormat.ELEMENT_BYTES + child.firstKey().length;
        }
    }

    /**
     * Distributes rows to leaf pages. Small rows fill single pages. Rows of about the size of a page would leave much
     * of it empty, so a leaf that is less than seven eighths full is extended by further pages. Their number is
     * limited, because a leaf with several rows is kept in memory while it is written.
     */
    private static final class LeafLayout {
        static final int MAX_PAGES = 16;

        private final int pageSize;
        private final List<PlannedPage> pages = new ArrayList<>();
        private byte[] firstKey = new byte[0];
        private int count;
        private int bytes = PageFormat.HEADER_BYTES;

        LeafLayout(int pageSize) {
            this.pageSize = pageSize;
        }

        /** Adds a row of {@code rowBytes}, including its element. */
        void add(byte[] key, int rowBytes) {
            if (count > 0 && !accepts(rowBytes)) {
                closeLeaf();
            }
            if (count == 0) {
                firstKey = key;
            }
            count++;
            bytes += rowBytes;
        }

        private boolean accepts(int rowBytes) {
            long grown = (long) bytes + rowBytes;
            if (count == PageFormat.MAX_COUNT || grown > (long) MAX_PAGES * pageSize) {
                return false;
            }
            long room = PageFormat.pagesFor(bytes, pageSize) * pageSize;
            return grown <= room || bytes < room / 8 * 7;
        }

        private void closeLeaf() {
            pages.add(new PlannedPage(firstKey, count, bytes));
            count = 0;
            bytes = PageFormat.HEADER_BYTES;
        }

        /** Returns the leaves; a single empty one if there are no rows. */
        TreeLevel finish() {
            if (count > 0 || pages.isEmpty()) {
                closeLeaf();
            }
            return new TreeLevel(pages);
        }
    }

    /**
     * The size of a page, kept between the two passes. {@code bytes} includes header, elements, keys and values. An
     * empty page has an empty first key.
     */
    // The key is never modified, and planned pages are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    private record PlannedPage(byte[] firstKey, int count, int bytes) {
        long pages(int pageSize) {
            return PageFormat.pagesFor(bytes, pageSize);
        }
    }

    /** The pages of a tree at the same depth, in key order. There is at least one. */
    private record TreeLevel(List<PlannedPage> shapes) {
        boolean isRoot() {
            return shapes.size() == 1;
        }

        /** Returns the number of file pages of the level. */
        long pages(int pageSize) {
            return shapes.stream().mapToLong(shape -> shape.pages(pageSize)).sum();
        }
    }

    /** Writes pages to a stream through a buffer. Numbers are little-endian. */
    private static final class PageWriter {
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
            ensureRoom(PageFormat.HEADER_BYTES)
                    .putLong(id)
                    .putShort((short) kind)
                    .putShort((short) count);
            buffer.putInt((int) (pages - 1));
        }

        /** Writes a complete leaf page: the header, an element for each row, then the rows. */
        void putLeaf(long id, ElementKind kind, List<Row> rows, long pages) {
            putHeader(id, PageFormat.LEAF, rows.size(), pages);
            int fromElement = rows.size() * PageFormat.ELEMENT_BYTES;
            for (Row row : rows) {
                ensureRoom(PageFormat.ELEMENT_BYTES).putInt(kind.flags()).putInt(fromElement);
                buffer.putInt(row.key().length).putInt(row.value().length);
                fromElement += row.key().length + row.value().length - PageFormat.ELEMENT_BYTES;
            }
            for (Row row : rows) {
                putBytes(row.key());
                putBytes(row.value());
            }
        }

        void putBranchElement(int position, int keyBytes, long child) {
            ensureRoom(PageFormat.ELEMENT_BYTES)
                    .putInt(position)
                    .putInt(keyBytes)
                    .putLong(child);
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

    /** Validates the rows of a bucket while it is being written. Throws an exception at the first invalid one. */
    private static final class CheckedRows implements AutoCloseable {
        private final String bucket;
        private final BucketCursor cursor;
        private byte @Nullable [] key;

        CheckedRows(BucketRows source) {
            this.bucket = source.name();
            this.cursor = source.rows();
        }

        boolean next() {
            if (!cursor.next()) {
                return false;
            }
            byte[] next = cursor.key();
            if (next.length == 0 || next.length > PageFormat.MAX_KEY_BYTES) {
                throw invalid("a key of " + next.length + " bytes is empty or too long");
            }
            if (key != null && Arrays.compareUnsigned(key, next) >= 0) {
                throw invalid("key " + hex(next) + " is not greater than the previous key " + hex(key));
            }
            key = next;
            return true;
        }

        byte[] key() {
            if (key == null) {
                throw new IllegalStateException("the cursor is before the first row");
            }
            return key;
        }

        /** Returns the size of the row in a leaf, without reading the value. */
        int sizeInLeaf() {
            return Row.sizeInLeaf(key().length, checkValueSize(cursor.valueBytes()));
        }

        /** Reads one leaf in the second pass, and checks that its rows haven't changed since the first. */
        List<Row> readLeaf(PlannedPage leaf) {
            List<Row> page = new ArrayList<>(leaf.count());
            long bytes = PageFormat.HEADER_BYTES;
            while (page.size() < leaf.count()) {
                if (!next()) {
                    throw changed("rows are missing");
                }
                byte[] value = cursor.value();
                Row row = new Row(key(), value);
                bytes += Row.sizeInLeaf(row.key().length, checkValueSize(value.length));
                if (bytes > leaf.bytes()) {
                    throw changed("rows have become larger");
                }
                page.add(row);
            }
            if (bytes < leaf.bytes()) {
                throw changed("rows have become smaller");
            }
            if (!page.isEmpty() && !Arrays.equals(page.get(0).key(), leaf.firstKey())) {
                throw changed("keys differ");
            }
            return page;
        }

        void expectEnd() {
            if (next()) {
                throw changed("there are new rows");
            }
        }

        private IllegalStateException changed(String how) {
            return new IllegalStateException("bucket " + bucket + " changed while it was being written: " + how);
        }

        private int checkValueSize(int valueBytes) {
            if (valueBytes > PageFormat.MAX_VALUE_BYTES) {
                throw invalid("a value of " + valueBytes + " bytes exceeds the size limit");
            }
            return valueBytes;
        }

        private IllegalArgumentException invalid(String reason) {
            return new IllegalArgumentException("bucket " + bucket + ": " + reason);
        }

        private static String hex(byte[] key) {
            return HexFormat.of().formatHex(key, 0, Math.min(key.length, 64));
        }

        @Override
        public void close() {
            cursor.close();
        }
    }
}
