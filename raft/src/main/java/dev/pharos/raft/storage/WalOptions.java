package dev.pharos.raft.storage;

/**
 * The size of segments, and how many are kept. The first segment of a new log is shorter, because startup has to wait
 * until it is filled with zeros. Before it is full, a segment of the normal size has been created in the background. So
 * every sync writes to a file that is already filled, which is up to twice as fast as with a growing file.
 */
public record WalOptions(long segmentBytes, long firstSegmentBytes, SegmentRetention retention) {
    private static final long FIRST_SEGMENT_BYTES = 4 << 20;

    public WalOptions {
        if (segmentBytes <= 0 || firstSegmentBytes <= 0 || firstSegmentBytes > segmentBytes) {
            throw new IllegalArgumentException("firstSegmentBytes (" + firstSegmentBytes
                    + ") must be between 1 and segmentBytes (" + segmentBytes + ")");
        }
    }

    public static WalOptions defaults() {
        return ofSegmentBytes(64_000_000);
    }

    public static WalOptions ofSegmentBytes(long segmentBytes) {
        return new WalOptions(segmentBytes, Math.min(segmentBytes, FIRST_SEGMENT_BYTES), SegmentRetention.SMALL);
    }

    public WalOptions with(SegmentRetention changed) {
        return new WalOptions(segmentBytes, firstSegmentBytes, changed);
    }

    /**
     * How many segments to keep on disk for lagging members, although recovery doesn't need them.
     *
     * @param usually how many segments are always kept
     * @param atMost how many are kept while a lagging member may return and need them; fewer if the disk has less
     *     free space than that
     */
    public record SegmentRetention(int usually, int atMost) {
        private static final int MANY = 32;

        /** Keeps the segments that recovery needs, and more while a lagging member may return. */
        static final SegmentRetention SMALL = keeping(1);

        public SegmentRetention {
            if (usually < 1 || atMost < usually) {
                throw new IllegalArgumentException("the number of segments to retain (" + usually
                        + ") must be between 1 and the maximum (" + atMost + ")");
            }
        }

        /**
         * Always keeps this many segments, and up to two gigabytes of segments with the default size for a lagging
         * member.
         */
        public static SegmentRetention keeping(int usually) {
            return new SegmentRetention(usually, Math.max(usually, MANY));
        }
    }
}
