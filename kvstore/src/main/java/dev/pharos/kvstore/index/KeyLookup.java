package dev.pharos.kvstore.index;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import org.jspecify.annotations.Nullable;

/**
 * The queries of a {@link KeyIndex}, and of an {@link IndexEditor}, whose results include all edits so far.
 *
 * <p>Counts only include live keys. Everything else also includes deleted keys, whose newest record is a deletion.
 */
public abstract sealed class KeyLookup permits KeyIndex, IndexEditor {
    /** Returns null for an empty tree. */
    abstract @Nullable IndexNode root();

    /** Returns a cursor before the first entry of a range. */
    public abstract IndexCursor cursor(KeyRange range);

    public final long liveCount() {
        IndexNode root = root();
        return root == null ? 0 : root.live();
    }

    /** Returns the size of all live pairs. */
    public final long pairBytes() {
        IndexNode root = root();
        return root == null ? 0 : root.pairBytes();
    }

    public final @Nullable IndexEntry get(Bytes key) {
        IndexNode root = root();
        if (root == null) {
            return null;
        }
        byte[] wanted = key.toByteArray();
        LeafNode leaf = leafFor(root, wanted);
        int index = leaf.find(wanted);
        return index < 0 ? null : leaf.entry(index);
    }

    /** Returns the number of live keys in a range, in logarithmic time. */
    public final long count(KeyRange range) {
        IndexNode root = root();
        if (root == null || range.isEmpty()) {
            return 0;
        }
        if (range.isSingle()) {
            return countOne(root, range.key().toByteArray());
        }
        return rankOfEnd(root, range) - rank(root, range.key().toByteArray());
    }

    static long rankOfEnd(IndexNode root, KeyRange range) {
        return range.isOpenEnded() ? root.live() : rank(root, range.rangeEnd().toByteArray());
    }

    private static long countOne(IndexNode root, byte[] key) {
        LeafNode leaf = leafFor(root, key);
        int index = leaf.find(key);
        return index >= 0 && leaf.isLive(index) ? 1 : 0;
    }

    /**
     * Returns the size of the pairs of the first live keys in a range, in logarithmic time.
     *
     * @param limit the number of keys; 0 or less for all
     */
    public final long pairBytes(KeyRange range, long limit) {
        IndexNode root = root();
        if (root == null || range.isEmpty()) {
            return 0;
        }
        if (range.isSingle()) {
            byte[] key = range.key().toByteArray();
            LeafNode leaf = leafFor(root, key);
            int index = leaf.find(key);
            return index < 0 ? 0 : leaf.pairBytes(index);
        }
        long first = rank(root, range.key().toByteArray());
        long end = rankOfEnd(root, range);
        long last = limit > 0 && end - first > limit ? first + limit : end;
        return pairBytesOfFirst(root, last) - pairBytesOfFirst(root, first);
    }

    private static long pairBytesOfFirst(IndexNode root, long liveKeys) {
        if (liveKeys == root.live()) {
            return root.pairBytes();
        }
        IndexNode node = root;
        long left = liveKeys;
        long sum = 0;
        while (node instanceof InnerNode inner) {
            int child = 0;
            while (child < inner.size() - 1 && left >= inner.liveBelow(child)) {
                left -= inner.liveBelow(child);
                sum += inner.pairBytesBelow(child);
                child++;
            }
            node = inner.child(child);
        }
        return sum + ((LeafNode) node).pairBytesOfFirst(left);
    }

    static boolean holds(IndexNode root, byte[] key) {
        return leafFor(root, key).find(key) >= 0;
    }

    /** Returns the number of live keys less than the given one. */
    static long rank(IndexNode root, byte[] key) {
        IndexNode node = root;
        long before = 0;
        while (node instanceof InnerNode inner) {
            int child = inner.childFor(key);
            before += inner.liveBefore(child);
            node = inner.child(child);
        }
        LeafNode leaf = (LeafNode) node;
        return before + leaf.liveBelow(leaf.lowerBound(key));
    }

    private static LeafNode leafFor(IndexNode root, byte[] key) {
        IndexNode node = root;
        while (node instanceof InnerNode inner) {
            node = inner.child(inner.childFor(key));
        }
        return (LeafNode) node;
    }
}
