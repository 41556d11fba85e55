package dev.pharos.kvstore.index;

/**
 * The limits for the size of nodes. A leaf with a single entry may have any size.
 *
 * @param fanout the maximum number of children of an inner node
 */
record NodeLimits(int leafBytes, int leafEntries, int fanout) {

    /** Slots contain 16-bit offsets. */
    private static final int MAX_LEAF_BYTES = 1 << 15;

    /** A leaf is replaced by up to three, so a new root may have three children. */
    private static final int MIN_FANOUT = 4;

    /** A change copies a leaf and its parents. Larger nodes overload the garbage collector when keys are scattered. */
    static NodeLimits defaults() {
        return new NodeLimits(2048, 128, 32);
    }

    NodeLimits {
        if (leafBytes < 1 || leafBytes > MAX_LEAF_BYTES || leafEntries < 2 || fanout < MIN_FANOUT) {
            throw new IllegalArgumentException(
                    "node limits out of range: " + leafBytes + ", " + leafEntries + ", " + fanout);
        }
    }

    boolean admits(int entries, int bytes) {
        return entries == 1 || (entries <= leafEntries && bytes <= leafBytes);
    }

    /** Returns whether the loader may fill a leaf to this size. */
    boolean packs(int entries, int bytes) {
        return entries == 1 || (entries <= packed(leafEntries) && bytes <= packed(leafBytes));
    }

    int packedChildren() {
        return packed(fanout);
    }

    /** Returns whether two leaves should be merged into one of this size. */
    boolean joins(int entries, int bytes) {
        return entries <= joined(leafEntries) && bytes <= joined(leafBytes);
    }

    boolean joins(int children) {
        return children <= joined(fanout);
    }

    private static int packed(int limit) {
        return limit * 9 / 10;
    }

    private static int joined(int limit) {
        return limit * 3 / 4;
    }
}
