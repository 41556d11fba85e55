package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Walks a bucket's B+tree, through one buffer. It trusts nothing in the file: it checks that the keys are sorted, and
 * detects cycles.
 */
final class TreeCursor implements BucketCursor {
    /** No file can contain a deeper tree, if every branch has at least two children. */
    private static final int MAX_DEPTH = 40;

    /** A branch on the path, with its bounds and the index of the chosen child. */
    private record Step(Page branch, KeyBounds bounds, int child) {}

    private final BufferedFileReader file;
    private final MetaPage meta;
    private final ElementKind kind;

    /** The branches above the current page, the lowest first. */
    private final Deque<Step> path = new ArrayDeque<>();

    private Page page;
    private KeyBounds bounds = KeyBounds.NONE;
    private int index = -1;
    private byte @Nullable [] key;

    private TreeCursor(BufferedFileReader file, MetaPage meta, Page root, ElementKind kind) {
        this.file = file;
        this.meta = meta;
        this.page = root;
        this.kind = kind;
    }

    /** Returns a cursor before the first element. */
    static TreeCursor open(BufferedFileReader file, MetaPage meta, Page root, ElementKind kind) {
        TreeCursor cursor = new TreeCursor(file, meta, root, kind);
        cursor.descendToFirstLeaf();
        return cursor;
    }

    /** Returns the value of a key. */
    static Optional<byte[]> get(BufferedFileReader file, MetaPage meta, Page root, byte[] key) {
        TreeCursor cursor = new TreeCursor(file, meta, root, ElementKind.ROW);
        int found = lastUpTo(root, key);
        while (found >= 0 && !cursor.page.isLeaf()) {
            cursor.descend(new Step(cursor.page, cursor.bounds, found));
            found = lastUpTo(cursor.page, key);
        }
        if (found < 0 || !Arrays.equals(cursor.page.key(found), key)) {
            return Optional.empty();
        }
        cursor.page.expectKind(found, ElementKind.ROW);
        return Optional.of(cursor.page.value(found));
    }

    /** Returns the last element whose key is less than or equal to {@code key}, or -1. */
    private static int lastUpTo(Page page, byte[] key) {
        int low = 0;
        int high = page.count();
        while (low < high) {
            int mid = (low + high) >>> 1;
            if (Arrays.compareUnsigned(page.key(mid), key) <= 0) {
                low = mid + 1;
            } else {
                high = mid;
            }
        }
        return low - 1;
    }

    @Override
    public boolean next() {
        while (index + 1 >= page.count()) {
            while (!path.isEmpty()
                    && path.element().child() + 1 == path.element().branch().count()) {
                path.pop();
            }
            if (path.isEmpty()) {
                return false;
            }
            Step last = path.pop();
            descend(new Step(last.branch(), last.bounds(), last.child() + 1));
            descendToFirstLeaf();
            index = -1;
        }
        index++;
        page.expectKind(index, kind);
        key = requireOrder(page.key(index));
        return true;
    }

    private void descendToFirstLeaf() {
        while (!page.isLeaf()) {
            descend(new Step(page, bounds, 0));
        }
    }

    private void descend(Step step) {
        if (path.size() == MAX_DEPTH) {
            throw step.branch().damaged("the tree has more than " + MAX_DEPTH + " levels");
        }
        path.push(step);
        bounds = step.bounds().ofChild(step.branch(), step.child());
        page = Page.numbered(file, meta, step.branch().child(step.child()));
        for (Step above : path) {
            if (above.branch().isSameAs(page)) {
                throw page.damaged("the page is its own ancestor");
            }
        }
    }

    private byte[] requireOrder(byte[] next) {
        boolean isOrdered = index == 0 || key == null || Arrays.compareUnsigned(key, next) < 0;
        if (!isOrdered || bounds.isAbove(next) || bounds.isBelow(next)) {
            throw page.damaged("key " + index + " is out of order");
        }
        return next;
    }

    @Override
    public byte[] key() {
        if (key == null) {
            throw new IllegalStateException("the cursor is before the first row");
        }
        return key;
    }

    @Override
    public byte[] value() {
        return page.value(index);
    }

    @Override
    public int valueBytes() {
        return page.valueBytes(index);
    }

    /** Returns the position of the value in the file. */
    long valueStart() {
        return page.valueStart(index);
    }

    /** There is nothing to close: the file belongs to {@link BoltDatabase}. */
    @Override
    public void close() {}

    /**
     * The allowed keys of a page according to the branches above it: at least {@code low} and less than {@code high};
     * null means no limit. The ranges of neighbours don't overlap, so a page with keys can't be reached twice.
     */
    // The keys are never modified, and bounds are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    private record KeyBounds(byte @Nullable [] low, byte @Nullable [] high) {
        static final KeyBounds NONE = new KeyBounds(null, null);

        boolean isAbove(byte[] key) {
            return low != null && Arrays.compareUnsigned(key, low) < 0;
        }

        boolean isBelow(byte[] key) {
            return high != null && Arrays.compareUnsigned(key, high) >= 0;
        }

        /** Returns the bounds of a child of {@code branch}, whose own bounds these are. */
        KeyBounds ofChild(Page branch, int index) {
            byte[] from = branch.key(index);
            if (isAbove(from)) {
                throw branch.damaged("key " + index + " is less than the key in the parent page");
            }
            byte[] to = index + 1 < branch.count() ? branch.key(index + 1) : high;
            if (to != null && Arrays.compareUnsigned(from, to) >= 0) {
                throw branch.damaged("key " + index + " is not less than the next key");
            }
            return new KeyBounds(from, to);
        }
    }
}
