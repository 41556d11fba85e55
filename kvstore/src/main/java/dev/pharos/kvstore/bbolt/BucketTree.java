package dev.pharos.kvstore.bbolt;

import dev.pharos.kvstore.bbolt.Page.ElementKind;
import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The B+tree of a bucket, read through one buffer. */
record BucketTree(TreePath path, TreePath.PagePosition root) {
    static BucketTree at(BufferedFileReader file, MetaPage meta, Page root) {
        return new BucketTree(new TreePath(file, meta), new TreePath.PagePosition(root, KeyBounds.NONE));
    }

    /** Returns the value of a key. The tree can't be used afterwards. */
    Optional<byte[]> get(byte[] key) {
        TreePath.PagePosition position = root;
        while (!position.page().isLeaf()) {
            int child = lastUpTo(position.page(), key);
            if (child < 0) {
                return Optional.empty();
            }
            position = path.descend(position, child);
        }
        Page leaf = position.page();
        int index = lastUpTo(leaf, key);
        if (index < 0 || !Arrays.equals(leaf.key(index), key)) {
            return Optional.empty();
        }
        leaf.expectKind(index, ElementKind.ROW);
        return Optional.of(leaf.value(index));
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

    /**
     * The allowed keys of a page according to the branches above it: at least {@code low} and less than {@code high};
     * null means no limit. The ranges of neighbours don't overlap, so a page with keys can't be reached twice.
     */
    static final class KeyBounds {
        static final KeyBounds NONE = new KeyBounds(null, null);

        private final byte @Nullable [] low;
        private final byte @Nullable [] high;

        private KeyBounds(byte @Nullable [] low, byte @Nullable [] high) {
            this.low = low;
            this.high = high;
        }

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
                throw branch.damaged("key " + index + " is less than the key in the branch above");
            }
            byte[] to = index + 1 < branch.count() ? branch.key(index + 1) : high;
            if (to != null && Arrays.compareUnsigned(from, to) >= 0) {
                throw branch.damaged("key " + index + " is not less than the next one");
            }
            return new KeyBounds(from, to);
        }
    }
}
