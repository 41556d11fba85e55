package dev.pharos.kvstore.index;

/**
 * A node of the B+tree. Its owner is a marker object of one editor, which alone may modify the node. With each
 * publication, the editor changes its marker, and from then on the node is immutable.
 */
abstract class IndexNode {
    private final Object owner;

    /** One more than the length of all live keys in the subtree; 0 until that is first needed. */
    private volatile long keyBytesPlusOne;

    IndexNode(Object owner) {
        this.owner = owner;
    }

    final boolean isOwnedBy(Object mark) {
        return owner == mark;
    }

    /** Returns the number of live keys in the subtree. */
    abstract long live();

    /** Returns the total size of their pairs. */
    abstract long pairBytes();

    /**
     * Returns the total length of the live keys from one rank up to another, both relative to this node. Only for
     * published nodes, which remember their totals. Few readers need them, so edits don't maintain them.
     */
    final long keyBytes(long from, long to) {
        if (from > 0 || to < live()) {
            return sumKeyLengths(from, to);
        }
        if (keyBytesPlusOne == 0) {
            keyBytesPlusOne = 1 + sumKeyLengths(0, live());
        }
        return keyBytesPlusOne - 1;
    }

    abstract long sumKeyLengths(long from, long to);

    /** Returns about how much heap this node and its descendants use. */
    abstract long heapBytes();
}
