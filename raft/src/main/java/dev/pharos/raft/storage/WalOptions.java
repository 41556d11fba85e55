package dev.pharos.raft.storage;

/**
 * The size of segments, and how many are kept. The first segment of a new log is shorter, because the start has to wait
 * until it is filled with zeros. Before it is full, a segment of the normal size has been created in the background. So
 * every sync writes to a file that is already filled, which is up to twice as fast as with a growing file.
 */
public record WalOptions(long segmentBytes, long firstSegmentBytes, SegmentRetention retention) {
    private static final long FIRST_SEGMENT_BYTES = 4 << 20;

    public WalOptions {
        if (segmentBytes <= 0 || firstSegmentBytes <= 0 || firstSegmentBytes > segmentBytes) {
            throw new IllegalArgumentException(
                    "no segments of " + segmentBytes + " bytes after a first one of " + firstSegmentBytes);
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
}
