package dev.pharos.kvstore.index;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over the entries of a range in key order, including deleted keys. Creates no objects per entry, except for
 * the results of {@link #key} and {@link #entry}. Not thread-safe.
 *
 * <p>A new cursor is before the first entry. The accessors are only valid after a {@link #next} that returned true.
 */
public final class IndexCursor {
    private static final int EXPECTED_HEIGHT = 5;

    /** The first key after the range; null if it is open-ended. */
    private final byte @Nullable [] end;

    private InnerNode[] path = new InnerNode[EXPECTED_HEIGHT];
    private int[] positions = new int[EXPECTED_HEIGHT];
    private int depth;

    private @Nullable LeafNode leaf;
    private int index;

    /** The index at which the range ends in the current leaf. */
    private int limit;

    private boolean isPositioned;

    private final IndexEntryCodec entryCodec = new IndexEntryCodec();
    private boolean read;

    IndexCursor(@Nullable IndexNode root, KeyRange range) {
        end = endOf(range);
        if (root != null && !range.isEmpty()) {
            byte[] first = range.key().toByteArray();
            IndexNode node = root;
            while (node instanceof InnerNode inner) {
                int child = inner.childFor(first);
                push(inner, child);
                node = inner.child(child);
            }
            enter((LeafNode) node, ((LeafNode) node).lowerBound(first));
        }
    }

    private static byte @Nullable [] endOf(KeyRange range) {
        if (range.isOpenEnded()) {
            return null;
        }
        return (range.isSingle() ? range.key().successor() : range.rangeEnd()).toByteArray();
    }

    /** Moves to the next entry. Returns false at the end, and from then on. */
    public boolean next() {
        return advance(false);
    }

    /** Moves to the next live key. Its time doesn't grow with the number of deleted keys on the way. */
    public boolean nextLive() {
        return advance(true);
    }

    private boolean advance(boolean skipsDeleted) {
        read = false;
        while (leaf != null) {
            while (++index < limit) {
                if (!skipsDeleted || leaf.isLive(index)) {
                    isPositioned = true;
                    return true;
                }
            }
            leaveLeaf(skipsDeleted);
        }
        isPositioned = false;
        return false;
    }

    /** Returns a copy of the key. */
    public Bytes key() {
        return Bytes.wrapUnsafe(leaf().key(index));
    }

    public int keyLength() {
        return leaf().keyLength(index);
    }

    /**
     * Copies the key into an array.
     *
     * @throws IndexOutOfBoundsException if it doesn't fit
     */
    public void copyKeyTo(byte[] target, int at) {
        leaf().copyKey(index, target, at);
    }

    /**
     * Returns a negative number, zero or a positive number if the key is less than, equal to or greater than the other
     * one.
     */
    public int compareKey(byte[] other, int offset, int length) {
        return leaf().compareKey(index, other, offset, offset + length);
    }

    public boolean isLive() {
        return leaf().isLive(index);
    }

    public long modifiedRevision() {
        return entryCodec().modifiedRevision();
    }

    public int modifiedSub() {
        return entryCodec().modifiedSub();
    }

    public long createRevision() {
        return entryCodec().createRevision();
    }

    public long version() {
        return entryCodec().version();
    }

    public long pairBytes() {
        return entryCodec().pairBytes();
    }

    public IndexEntry entry() {
        return leaf().entry(index);
    }

    private LeafNode leaf() {
        LeafNode current = leaf;
        if (current == null || !isPositioned) {
            throw new IllegalStateException("the cursor is not at an entry; call next() first");
        }
        return current;
    }

    private IndexEntryCodec entryCodec() {
        if (!read) {
            leaf().readNumbers(index, entryCodec);
            read = true;
        }
        return entryCodec;
    }

    private void enter(LeafNode next, int first) {
        leaf = next;
        index = first - 1;
        limit = next.count();
        if (end != null && next.compareKey(limit - 1, end, 0, end.length) >= 0) {
            limit = next.lowerBound(end);
        }
    }

    /** Moves to the next leaf, or to the end; optionally skips subtrees that have only deleted keys. */
    private void leaveLeaf(boolean skipsDeleted) {
        boolean past = leaf != null && limit < leaf.count();
        leaf = null;
        while (!past && depth > 0) {
            InnerNode parent = path[depth - 1];
            int child = ++positions[depth - 1];
            if (child >= parent.size()) {
                depth--;
            } else if (!skipsDeleted || parent.liveBelow(child) > 0) {
                if (parent.child(child) instanceof InnerNode inner) {
                    push(inner, -1);
                } else {
                    enter((LeafNode) parent.child(child), 0);
                    return;
                }
            }
        }
    }

    private void push(InnerNode inner, int child) {
        if (depth == path.length) {
            path = Arrays.copyOf(path, 2 * depth);
            positions = Arrays.copyOf(positions, 2 * depth);
        }
        path[depth] = inner;
        positions[depth] = child;
        depth++;
    }
}
