package dev.pharos.kvstore.index;

import dev.pharos.kvstore.index.IndexEntryCodec.EncodedIndexEntry;
import dev.pharos.kvstore.index.InnerNode.SplitNode;

/** Splits, merges and extends leaves. */
final class LeafSplitter {
    private LeafSplitter() {}

    static boolean admitInsertion(NodeLimits limits, LeafNode leaf, EncodedIndexEntry indexEntry) {
        return limits.admits(leaf.count() + 1, bytesWith(leaf, indexEntry));
    }

    /** Returns the number of bytes after an insertion. */
    static int bytesWith(LeafNode leaf, EncodedIndexEntry indexEntry) {
        int prefix = leaf.commonPrefix(indexEntry.key());
        return leaf.bytesWithPrefix(prefix) + indexEntry.size(prefix) + LeafNode.SLOT;
    }

    static boolean join(NodeLimits limits, LeafNode left, LeafNode right) {
        int entries = left.count() + right.count();
        // The merged leaf is at least as large as both together, minus one prefix.
        int min = left.bytes() + right.bytes() - right.prefix();
        return limits.joins(entries, min) && limits.joins(entries, joinedBytes(left, right));
    }

    static LeafNode joined(Object owner, LeafNode left, LeafNode right) {
        LeafNode joined = new LeafNode(owner, left.key(0), left.commonPrefix(right), joinedBytes(left, right));
        appendAll(joined, left, 0, left.count());
        appendAll(joined, right, 0, right.count());
        return joined;
    }

    static LeafNode part(Object owner, LeafNode leaf, int from, int to) {
        int prefix = leaf.commonPrefix(from, to);
        int bytes = prefix + (to - from) * (LeafNode.SLOT + leaf.prefix() - prefix);
        for (int i = from; i < to; i++) {
            bytes += leaf.size(i);
        }
        LeafNode part = new LeafNode(owner, leaf.key(from), prefix, bytes);
        appendAll(part, leaf, from, to);
        return part;
    }

    /** Returns a leaf of the owner with these entries and the new one, whose key must not be present. */
    static LeafNode inserted(Object owner, LeafNode leaf, int index, EncodedIndexEntry indexEntry) {
        int prefix = leaf.commonPrefix(indexEntry.key());
        LeafNode target = leaf;
        if (prefix < leaf.prefix()) {
            target = new LeafNode(owner, indexEntry.key(), prefix, bytesWith(leaf, indexEntry));
            appendAll(target, leaf, 0, leaf.count());
        } else if (!leaf.isOwnedBy(owner)) {
            target = leaf.copy(owner, indexEntry.size(prefix) + LeafNode.SLOT);
        }
        target.insert(index, indexEntry);
        return target;
    }

    /** Returns the right node with the separator to its left neighbour. */
    static SplitNode sibling(LeafNode left, LeafNode right) {
        return new SplitNode(KeyBytes.separator(left.key(left.count() - 1), right.key(0)), right);
    }

    private static int joinedBytes(LeafNode left, LeafNode right) {
        int prefix = left.commonPrefix(right);
        return left.bytesWithPrefix(prefix) + right.bytesWithPrefix(prefix) - prefix;
    }

    private static void appendAll(LeafNode target, LeafNode source, int from, int to) {
        for (int i = from; i < to; i++) {
            target.append(source, i);
        }
    }
}
