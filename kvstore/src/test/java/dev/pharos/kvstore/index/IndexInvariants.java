package dev.pharos.kvstore.index;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Checks the invariants of a B+tree. */
final class IndexInvariants {
    private final NodeLimits limits;
    private byte @Nullable [] previous;
    private long entries;
    private int leafDepth = -1;

    private IndexInvariants(NodeLimits limits) {
        this.limits = limits;
    }

    static void checkInvariants(KeyIndex index) {
        IndexInvariants check = new IndexInvariants(index.limits());
        IndexNode root = index.root();
        long live = 0;
        if (root != null) {
            live = check.node(root, 0, null, null);
            assertThat(root instanceof InnerNode inner ? inner.size() : 2)
                    .as("children of the root")
                    .isGreaterThanOrEqualTo(2);
        }
        assertThat(index.entryCount()).isEqualTo(check.entries);
        assertThat(index.liveCount()).isEqualTo(live);
    }

    /** Returns the number of levels. */
    static int height(KeyIndex index) {
        int height = 0;
        for (IndexNode node = index.root();
                node != null;
                node = node instanceof InnerNode inner ? inner.child(0) : null) {
            height++;
        }
        return height;
    }

    static int leaves(KeyIndex index) {
        IndexNode root = index.root();
        return root == null ? 0 : leaves(root);
    }

    private static int leaves(IndexNode node) {
        if (!(node instanceof InnerNode inner)) {
            return 1;
        }
        int sum = 0;
        for (int i = 0; i < inner.size(); i++) {
            sum += leaves(inner.child(i));
        }
        return sum;
    }

    private long node(IndexNode node, int depth, byte @Nullable [] from, byte @Nullable [] to) {
        long live;
        if (node instanceof LeafNode leaf) {
            assertThat(leafDepth < 0 ? depth : leafDepth).as("depth of leaves").isEqualTo(depth);
            leafDepth = depth;
            live = leaf(leaf, from, to);
        } else {
            live = inner((InnerNode) node, depth, from, to);
        }
        assertThat(node.live()).as("live keys of a node").isEqualTo(live);
        return live;
    }

    private long inner(InnerNode inner, int depth, byte @Nullable [] from, byte @Nullable [] to) {
        assertThat(inner.size()).as("children").isBetween(1, limits.fanout());
        long live = 0;
        long pairBytes = 0;
        for (int i = 0; i < inner.size(); i++) {
            assertThat(inner.liveBefore(i)).as("live keys before a child").isEqualTo(live);
            byte[] low = i == 0 ? from : inner.separator(i - 1);
            byte[] high = i == inner.size() - 1 ? to : inner.separator(i);
            if (low != null) {
                assertThat(inner.childFor(low)).as("child for its separator").isEqualTo(i);
            }
            long liveBelow = node(inner.child(i), depth + 1, low, high);
            assertThat(inner.liveBelow(i)).as("live keys below a child").isEqualTo(liveBelow);
            live += liveBelow;
            assertThat(inner.pairBytesBelow(i))
                    .as("bytes below a child")
                    .isEqualTo(inner.child(i).pairBytes());
            pairBytes += inner.pairBytesBelow(i);
            if (i > 0) {
                assertThat(joinable(inner.child(i - 1), inner.child(i)))
                        .as("two neighbours fit into one node")
                        .isFalse();
            }
        }
        assertThat(inner.pairBytes()).as("bytes of all pairs").isEqualTo(pairBytes);
        assertThat(inner.heapBytes()).as("bytes of the heap").isEqualTo(heapBytes(inner));
        return live;
    }

    /** Counted anew. Nodes of one shape are alike but for their children and separators. */
    private long heapBytes(InnerNode inner) {
        IndexNode first = inner.child(0);
        long bytes = new InnerNode(new Object(), limits, first).heapBytes();
        for (int i = 1; i < inner.size(); i++) {
            bytes += inner.child(i).heapBytes() + InnerNode.SEPARATOR_BYTES + inner.separator(i - 1).length;
        }
        return bytes;
    }

    private boolean joinable(IndexNode left, IndexNode right) {
        if (left instanceof LeafNode leaf) {
            return LeafSplitter.join(limits, leaf, (LeafNode) right);
        }
        return limits.joins(((InnerNode) left).size() + ((InnerNode) right).size());
    }

    private long leaf(LeafNode leaf, byte @Nullable [] from, byte @Nullable [] to) {
        assertThat(leaf.count()).isPositive();
        assertThat(leaf.bytes()).isLessThanOrEqualTo(leaf.capacity());
        assertThat(limits.admits(leaf.count(), leaf.bytes()))
                .as("size of a leaf")
                .isTrue();
        long live = 0;
        long pairBytes = 0;
        int bytes = leaf.prefix() + leaf.count() * LeafNode.SLOT;
        for (int i = 0; i < leaf.count(); i++) {
            byte[] key = leaf.key(i);
            require(previous == null || Arrays.compareUnsigned(previous, key) < 0, "order");
            require(from == null || Arrays.compareUnsigned(from, key) <= 0, "left separator");
            require(to == null || Arrays.compareUnsigned(key, to) < 0, "right separator");
            require(leaf.find(key) == i, "search");
            require(leaf.liveBelow(i) == live, "live keys before an entry");
            live += leaf.isLive(i) ? 1 : 0;
            pairBytes += leaf.entry(i).pairBytes();
            require(leaf.pairBytesOfFirst(live) == pairBytes, "bytes up to an entry");
            bytes += leaf.size(i);
            previous = key;
        }
        assertThat(leaf.bytes()).as("bytes of a leaf").isEqualTo(bytes);
        assertThat(leaf.pairBytes()).as("bytes of all pairs of a leaf").isEqualTo(pairBytes);
        entries += leaf.count();
        return live;
    }

    /** Much faster than an AssertJ assertion; called for every entry. */
    private static void require(boolean holds, String what) {
        if (!holds) {
            throw new AssertionError("broken: " + what);
        }
    }
}
