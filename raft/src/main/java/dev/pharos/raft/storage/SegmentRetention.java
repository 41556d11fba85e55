package dev.pharos.raft.storage;

/**
 * How many segments to keep on disk for lagging members, although a start doesn't need them.
 *
 * @param usually how many segments are always kept
 * @param atMost how many are kept while a lagging member may return and need them; fewer if less than that is free on
 *     the disk
 */
public record SegmentRetention(int usually, int atMost) {
    private static final int MANY = 32;

    /** Keeps what a start needs, and more while a lagging member may return. */
    public static final SegmentRetention SMALL = keeping(1);

    public SegmentRetention {
        if (usually < 1 || atMost < usually) {
            throw new IllegalArgumentException("no keeping of " + usually + " segments and at most " + atMost);
        }
    }

    /**
     * Always keeps this many segments, and up to two gigabytes of segments with the default size for a lagging member.
     */
    public static SegmentRetention keeping(int usually) {
        return new SegmentRetention(usually, Math.max(usually, MANY));
    }
}
