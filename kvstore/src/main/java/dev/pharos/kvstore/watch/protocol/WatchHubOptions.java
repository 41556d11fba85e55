package dev.pharos.kvstore.watch.protocol;

import java.time.Duration;

/**
 * The options and limits of the watch hub.
 *
 * @param recentBytes the memory for recent events, which serve watchers that are slightly behind
 * @param revisionBytes the memory for the events of one revision that are read from the history
 * @param fragmentBytes responses above this size are split for watchers that allow it
 * @param readLimit how many events are read at a time for unsynced watchers
 * @param progressInterval the interval of progress notifications; extended by a random part of up to a tenth
 * @param limits the limits for streams and watchers; requests above them are rejected
 */
public record WatchHubOptions(
        long recentBytes,
        long revisionBytes,
        int fragmentBytes,
        ReadLimit readLimit,
        Duration progressInterval,
        WatchLimits limits) {
    /** The shortest allowed progress interval. */
    public static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private static final WatchHubOptions DEFAULT = new WatchHubOptions(
            64L * MIB,
            256L * MIB,
            1536 * KIB + 512 * KIB,
            new ReadLimit(1000, MIB),
            Duration.ofMinutes(10),
            new WatchLimits(1_000_000, 4_000_000, 16_000_000, 1024));

    /** The default settings. */
    public static WatchHubOptions defaults() {
        return DEFAULT;
    }

    public WatchHubOptions {
        if (recentBytes < 0 || fragmentBytes <= 0) {
            throw new IllegalArgumentException("sizes must be positive");
        }
        if (progressInterval.compareTo(MIN_PROGRESS_INTERVAL) < 0) {
            throw new IllegalArgumentException("the progress interval must be at least " + MIN_PROGRESS_INTERVAL);
        }
    }

    /** The size of a span of events. Revisions are never split, so a large one may exceed it. */
    public record ReadLimit(int events, long bytes) {
        public ReadLimit {
            if (events <= 0 || bytes <= 0) {
                throw new IllegalArgumentException("a turn must allow something");
            }
        }
    }

    /**
     * The limits for streams and watchers.
     *
     * @param pendingRequests the maximum number of pending requests per stream
     */
    public record WatchLimits(int streams, int watchersPerStream, int watchers, int pendingRequests) {
        public WatchLimits {
            if (Math.min(Math.min(streams, watchersPerStream), Math.min(watchers, pendingRequests)) <= 0) {
                throw new IllegalArgumentException("limits must be positive");
            }
        }
    }

    public WatchHubOptions withRecentBytes(long bytes) {
        return new WatchHubOptions(bytes, revisionBytes, fragmentBytes, readLimit, progressInterval, limits);
    }

    public WatchHubOptions withRevisionBytes(long bytes) {
        return new WatchHubOptions(recentBytes, bytes, fragmentBytes, readLimit, progressInterval, limits);
    }

    public WatchHubOptions withFragmentBytes(int bytes) {
        return new WatchHubOptions(recentBytes, revisionBytes, bytes, readLimit, progressInterval, limits);
    }

    public WatchHubOptions withReadLimit(ReadLimit other) {
        return new WatchHubOptions(recentBytes, revisionBytes, fragmentBytes, other, progressInterval, limits);
    }

    public WatchHubOptions withProgressInterval(Duration interval) {
        return new WatchHubOptions(recentBytes, revisionBytes, fragmentBytes, readLimit, interval, limits);
    }

    public WatchHubOptions withLimits(WatchLimits other) {
        return new WatchHubOptions(recentBytes, revisionBytes, fragmentBytes, readLimit, progressInterval, other);
    }
}
