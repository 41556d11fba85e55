package dev.pharos.kvstore.index;

import dev.pharos.kvstore.index.IndexEntryCodec.EncodedIndexEntry;
import dev.pharos.kvstore.index.InnerNode.SplitNode;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Edits an index with copy-on-write: the editor modifies nodes that it has created since the last {@link #publish}, and
 * copies all others first. So a published index never changes.
 *
 * <p>Not thread-safe.
 */
public final class IndexEditor extends KeyLookup {
    private final NodeLimits limits;
    private final EncodedIndexEntry indexEntry = new EncodedIndexEntry();

    /** New right neighbours of the node that the last step returned, with the entries that didn't fit. */
    private final List<SplitNode> overflow = new ArrayList<>();

    /** The leaves that replace the one that an entry is put into, in order. */
    private final List<LeafNode> leaves = new ArrayList<>();

    /** The owner of the nodes that were created since the last {@link #publish}. */
    private Object mark = new Object();

    private KeyIndex published;
    private @Nullable IndexNode root;
    private long entryCount;

    /**
     * Whether the node that the last step returned has become smaller, so that it may have to be merged with a
     * neighbour.
     */
    private boolean shrunk;

    IndexEditor(KeyIndex base) {
        this.limits = base.limits();
        this.published = base;
        this.root = base.root();
        this.entryCount = base.entryCount();
    }

    /** Adds a key, or replaces its entry. */
    public void put(IndexEntry entry) {
        indexEntry.set(entry);
        if (root == null) {
            root = LeafNode.single(mark, indexEntry);
            entryCount = 1;
        } else {
            root = grow(put(root));
        }
    }

    /** Removes a key, if it is present. */
    public void remove(Bytes key) {
        byte[] wanted = key.toByteArray();
        if (root != null && holds(root, wanted)) {
            entryCount--;
            root = lower(remove(root, wanted));
        }
    }

    @Override
    @Nullable
    IndexNode root() {
        return root;
    }

    /**
     * Returns a cursor over all edits so far. It isn't affected by later edits, which copy nodes again, as after
     * {@link #publish}.
     */
    @Override
    public IndexCursor cursor(KeyRange range) {
        return publish().cursor(range);
    }

    /** Returns an immutable index with all edits so far, in constant time. */
    public KeyIndex publish() {
        if (published.root() != root) {
            published = new KeyIndex(limits, root, entryCount);
            mark = new Object();
        }
        return published;
    }

    private IndexNode put(IndexNode node) {
        if (node instanceof LeafNode leaf) {
            return putIntoLeaf(leaf);
        }
        InnerNode inner = writableCopy((InnerNode) node);
        int index = inner.childFor(indexEntry.key());
        inner.set(index, put(inner.child(index)));
        return settle(inner, index);
    }

    private @Nullable IndexNode remove(IndexNode node, byte[] key) {
        if (node instanceof LeafNode leaf) {
            return removeFromLeaf(leaf, leaf.find(key));
        }
        InnerNode inner = writableCopy((InnerNode) node);
        int index = inner.childFor(key);
        IndexNode child = remove(inner.child(index), key);
        if (child != null) {
            inner.set(index, child);
            return settle(inner, index);
        }
        shrunk = true;
        if (inner.size() == 1) {
            return null;
        }
        inner.remove(index);
        joinAround(inner, Math.max(0, index - 1), Math.max(0, index - 1));
        return inner;
    }

    private @Nullable LeafNode removeFromLeaf(LeafNode leaf, int index) {
        if (leaf.count() == 1) {
            return null;
        }
        LeafNode mine = leaf.isOwnedBy(mark) ? leaf : leaf.copy(mark, 0);
        mine.remove(index);
        shrunk = true;
        return mine;
    }

    /**
     * Adds the new neighbours of a child, merges children that have become small, and splits the node if it is too
     * large.
     */
    private InnerNode settle(InnerNode inner, int index) {
        int before = inner.size();
        int last = index + overflow.size();
        if (!overflow.isEmpty()) {
            inner.insertBehind(index, overflow);
            overflow.clear();
            joinAround(inner, index, last);
        } else if (shrunk) {
            joinAround(inner, index, index);
        }
        shrunk = inner.size() < before;
        if (inner.size() > limits.fanout()) {
            overflow.add(inner.split(mark, cut(inner.size(), index, last)));
        }
        return inner;
    }

    /**
     * Returns where to split a node. After an insertion at one end, one of the two nodes stays full, because keys are
     * often added in order; otherwise both halves are equal.
     */
    private int cut(int size, int first, int last) {
        if (last == size - 1) {
            return limits.fanout();
        }
        return first == 0 ? size - limits.fanout() : size / 2;
    }

    /** Merges some children with each other and with their neighbours, where they are small enough. */
    private void joinAround(InnerNode inner, int first, int last) {
        int left = Math.max(0, first - 1);
        int end = last;
        while (left <= end && left + 1 < inner.size()) {
            if (joinWithNext(inner, left)) {
                end--;
            } else {
                left++;
            }
        }
    }

    private boolean joinWithNext(InnerNode parent, int index) {
        IndexNode left = parent.child(index);
        IndexNode right = parent.child(index + 1);
        IndexNode joined;
        if (left instanceof LeafNode leaf) {
            if (!LeafSplitter.join(limits, leaf, (LeafNode) right)) {
                return false;
            }
            joined = LeafSplitter.joined(mark, leaf, (LeafNode) right);
        } else {
            if (!limits.joins(((InnerNode) left).size() + ((InnerNode) right).size())) {
                return false;
            }
            joined = joined(writableCopy((InnerNode) left), parent.separator(index), (InnerNode) right);
        }
        parent.remove(index + 1);
        parent.set(index, joined);
        return true;
    }

    private InnerNode joined(InnerNode left, byte[] separator, InnerNode right) {
        int seam = left.size();
        left.join(separator, right);
        joinAround(left, seam, seam);
        return left;
    }

    private InnerNode writableCopy(InnerNode inner) {
        return inner.isOwnedBy(mark) ? inner : inner.copy(mark);
    }

    private @Nullable IndexNode grow(IndexNode top) {
        if (overflow.isEmpty()) {
            return lower(top);
        }
        InnerNode higher = new InnerNode(mark, limits, top);
        higher.insertBehind(0, overflow);
        joinAround(higher, 0, overflow.size());
        overflow.clear();
        return lower(higher);
    }

    private static @Nullable IndexNode lower(@Nullable IndexNode top) {
        IndexNode node = top;
        while (node instanceof InnerNode inner && inner.size() == 1) {
            node = inner.child(0);
        }
        return node;
    }

    /** Splits the leaf into two or three if the entry doesn't fit. Returns the first; the others overflow. */
    private LeafNode putIntoLeaf(LeafNode leaf) {
        leaves.clear();
        int index = leaf.find(indexEntry.key());

        shrunk = false;
        if (index < 0) {
            entryCount++;
            insert(leaf, -1 - index);
        } else {
            replace(leaf, index);
        }
        for (int i = 1; i < leaves.size(); i++) {
            overflow.add(LeafSplitter.sibling(leaves.get(i - 1), leaves.get(i)));
        }
        return leaves.get(0);
    }

    private void insert(LeafNode leaf, int index) {
        if (LeafSplitter.admitInsertion(limits, leaf, indexEntry)) {
            leaves.add(LeafSplitter.inserted(mark, leaf, index, indexEntry));
        } else if (index == 0 || index == leaf.count() || !insertIntoHalf(leaf, index)) {
            // At an end, so that sorted insertions leave full leaves behind; or the entry is very long.
            addPart(leaf, 0, index);
            leaves.add(LeafNode.single(mark, indexEntry));
            addPart(leaf, index, leaf.count());
        }
    }

    /** Does nothing if the entry is too long even for half a leaf. */
    private boolean insertIntoHalf(LeafNode leaf, int index) {
        int cut = leaf.middle();
        LeafNode left = LeafSplitter.part(mark, leaf, 0, cut);
        LeafNode right = LeafSplitter.part(mark, leaf, cut, leaf.count());
        boolean intoLeft = index <= cut;
        if (!LeafSplitter.admitInsertion(limits, intoLeft ? left : right, indexEntry)) {
            return false;
        }
        leaves.add(intoLeft ? LeafSplitter.inserted(mark, left, index, indexEntry) : left);
        leaves.add(intoLeft ? right : LeafSplitter.inserted(mark, right, index - cut, indexEntry));
        return true;
    }

    private void addPart(LeafNode leaf, int from, int to) {
        if (to - from == leaf.count()) {
            leaves.add(leaf);
        } else if (from < to) {
            leaves.add(LeafSplitter.part(mark, leaf, from, to));
        }
    }

    private void replace(LeafNode leaf, int index) {
        int more = indexEntry.size(leaf.prefix()) - leaf.size(index);
        LeafNode mine = leaf.isOwnedBy(mark) ? leaf : leaf.copy(mark, Math.max(0, more));
        if (limits.admits(leaf.count(), leaf.bytes() + more)) {
            mine.replace(index, indexEntry);
            leaves.add(mine);
            shrunk = more < 0;
        } else {
            mine.remove(index);
            insert(mine, index);
        }
    }
}
