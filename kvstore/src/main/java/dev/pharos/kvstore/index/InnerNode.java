package dev.pharos.kvstore.index;

import java.util.Arrays;
import java.util.List;

/**
 * An inner node of the B+tree: the children, the separator keys between them, and the number of live keys and the size
 * of their pairs for each child. Separator {@code i} is greater than every key in child {@code i}, and less than or
 * equal to every key in child {@code i + 1}.
 */
final class InnerNode extends IndexNode {
    /** A child may be replaced by three before the node is split. */
    private static final int ROOM = 2;

    /** The heap that a node uses without its children and separators. */
    private static final int OBJECT_BYTES = 160;

    /** The heap that a node uses for each child. */
    private static final int CHILD_BYTES = 40;

    /** The heap that a separator uses in addition to its bytes. */
    static final int SEPARATOR_BYTES = 20;

    private final IndexNode[] children;
    private final byte[][] separators;
    private final long[] liveBelow;
    private final long[] pairBytesBelow;
    private final long[] heapBytesBelow;

    /** The eight bytes of each separator after the common prefix. */
    private final long[] heads;

    private int common;
    private int size;
    private long live;
    private long pairBytes;
    private long childHeapBytes;
    private long separatorHeapBytes;

    private InnerNode(Object owner, int capacity) {
        super(owner);
        children = new IndexNode[capacity];
        liveBelow = new long[capacity];
        pairBytesBelow = new long[capacity];
        heapBytesBelow = new long[capacity];
        separators = new byte[capacity - 1][];
        heads = new long[capacity - 1];
    }

    /** Creates a node with its first child; more must follow. */
    InnerNode(Object owner, NodeLimits limits, IndexNode first) {
        this(owner, limits.fanout() + ROOM);
        put(0, first);
        size = 1;
    }

    InnerNode copy(Object owner) {
        InnerNode copy = new InnerNode(owner, children.length);
        copy.take(this, 0, size);
        System.arraycopy(heads, 0, copy.heads, 0, size - 1);
        copy.common = common;
        copy.separatorHeapBytes = separatorHeapBytes;
        return copy;
    }

    int size() {
        return size;
    }

    @Override
    long live() {
        return live;
    }

    @Override
    long pairBytes() {
        return pairBytes;
    }

    @Override
    long heapBytes() {
        return OBJECT_BYTES + (long) CHILD_BYTES * children.length + separatorHeapBytes + childHeapBytes;
    }

    @Override
    long sumKeyLengths(long from, long to) {
        long sum = 0;
        long rank = 0;
        for (int i = 0; i < size && rank < to; rank += liveBelow[i++]) {
            if (rank + liveBelow[i] > from) {
                sum += children[i].keyBytes(from - rank, to - rank);
            }
        }
        return sum;
    }

    IndexNode child(int index) {
        return children[index];
    }

    byte[] separator(int index) {
        return separators[index];
    }

    /** Returns the number of live keys in the children before an index. */
    long liveBefore(int index) {
        long sum = 0;
        for (int i = 0; i < index; i++) {
            sum += liveBelow[i];
        }
        return sum;
    }

    /** Returns the size of the pairs in a child. */
    long pairBytesBelow(int index) {
        return pairBytesBelow[index];
    }

    long liveBelow(int index) {
        return liveBelow[index];
    }

    /** Returns the index of the child that contains the key, or would contain it. */
    int childFor(byte[] key) {
        if (size == 1) {
            return 0;
        }
        int same = KeyBytes.common(separators[0], common, key, key.length);
        if (same < common) {
            boolean before = same == key.length || (key[same] & 0xff) < (separators[0][same] & 0xff);
            return before ? 0 : size - 1;
        }
        long head = KeyBytes.longHead(key, common);
        int low = 0;
        int high = size - 2;
        while (low <= high) {
            int middle = (low + high) >>> 1;
            int order = Long.compareUnsigned(heads[middle], head);
            if (order == 0) {
                order = Arrays.compareUnsigned(separators[middle], key);
            }
            if (order <= 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    /** Only for the owner, like all following methods. */
    void set(int index, IndexNode child) {
        live -= liveBelow[index];
        pairBytes -= pairBytesBelow[index];
        childHeapBytes -= heapBytesBelow[index];
        put(index, child);
    }

    /** Inserts nodes after the child that they were split from. */
    void insertBehind(int index, List<SplitNode> nodes) {
        int more = nodes.size();
        int target = index + 1 + more;
        System.arraycopy(children, index + 1, children, target, size - index - 1);
        System.arraycopy(liveBelow, index + 1, liveBelow, target, size - index - 1);
        System.arraycopy(pairBytesBelow, index + 1, pairBytesBelow, target, size - index - 1);
        System.arraycopy(heapBytesBelow, index + 1, heapBytesBelow, target, size - index - 1);
        System.arraycopy(separators, index, separators, index + more, size - index - 1);
        for (int i = 0; i < more; i++) {
            SplitNode node = nodes.get(i);
            separators[index + i] = node.separator();
            put(index + 1 + i, node.node());
        }
        size += more;
        renewHeads();
    }

    void remove(int index) {
        live -= liveBelow[index];
        pairBytes -= pairBytesBelow[index];
        childHeapBytes -= heapBytesBelow[index];
        System.arraycopy(children, index + 1, children, index, size - index - 1);
        System.arraycopy(liveBelow, index + 1, liveBelow, index, size - index - 1);
        System.arraycopy(pairBytesBelow, index + 1, pairBytesBelow, index, size - index - 1);
        System.arraycopy(heapBytesBelow, index + 1, heapBytesBelow, index, size - index - 1);
        int separator = Math.max(0, index - 1);
        System.arraycopy(separators, separator + 1, separators, separator, Math.max(0, size - 2 - separator));
        truncate(size - 1);
    }

    /** Adds the children of the next node. */
    void join(byte[] separator, InnerNode next) {
        separators[size - 1] = separator;
        take(next, 0, next.size);
        renewHeads();
    }

    /** Keeps the children before an index and moves the others into a new node. */
    SplitNode split(Object owner, int index) {
        InnerNode right = new InnerNode(owner, children.length);
        right.take(this, index, size);
        right.renewHeads();
        byte[] separator = separators[index - 1];
        live -= right.live;
        pairBytes -= right.pairBytes;
        childHeapBytes -= right.childHeapBytes;
        truncate(index);
        return new SplitNode(separator, right);
    }

    private void take(InnerNode source, int from, int to) {
        System.arraycopy(source.children, from, children, size, to - from);
        System.arraycopy(source.liveBelow, from, liveBelow, size, to - from);
        System.arraycopy(source.pairBytesBelow, from, pairBytesBelow, size, to - from);
        System.arraycopy(source.heapBytesBelow, from, heapBytesBelow, size, to - from);
        System.arraycopy(source.separators, from, separators, size, to - from - 1);
        for (int i = from; i < to; i++) {
            live += source.liveBelow[i];
            pairBytes += source.pairBytesBelow[i];
            childHeapBytes += source.heapBytesBelow[i];
        }
        size += to - from;
    }

    private void put(int index, IndexNode child) {
        children[index] = child;
        liveBelow[index] = child.live();
        pairBytesBelow[index] = child.pairBytes();
        heapBytesBelow[index] = child.heapBytes();
        live += child.live();
        pairBytes += child.pairBytes();
        childHeapBytes += heapBytesBelow[index];
    }

    /** Clears the references from this index on, so that the garbage collector can free the nodes. */
    // The cleared elements are never read.
    @SuppressWarnings("NullAway")
    private void truncate(int newSize) {
        for (int i = newSize; i < size; i++) {
            children[i] = null;
            separators[Math.max(0, i - 1)] = null;
        }
        size = newSize;
        renewHeads();
    }

    private void renewHeads() {
        int last = size - 2;
        separatorHeapBytes = 0;
        if (last < 0) {
            return;
        }
        byte[] min = separators[0];
        byte[] greatest = separators[last];
        common = KeyBytes.common(min, min.length, greatest, greatest.length);
        for (int i = 0; i <= last; i++) {
            heads[i] = KeyBytes.longHead(separators[i], common);
            separatorHeapBytes += SEPARATOR_BYTES + separators[i].length;
        }
    }

    /**
     * The right part of a split node.
     *
     * @param separator greater than every key to the left, and less than or equal to every key in the node
     */
    // The separator is shared but never modified, and records of this type are never compared.
    @SuppressWarnings("ArrayRecordComponent")
    record SplitNode(byte[] separator, IndexNode node) {}
}
