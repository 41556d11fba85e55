package dev.pharos.kvstore.watch;

import dev.pharos.formats.internal.Quota;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;

/**
 * The options and limits of the watch hub.
 *
 * @param recentBytes the memory for recent events, which serve watchers that are slightly behind
 * @param revisionBytes the limit for the events that a watcher gets of one revision, and also for their previous pairs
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
    static final Duration MIN_PROGRESS_INTERVAL = Duration.ofMillis(100);

    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;

    private static final WatchHubOptions DEFAULT = new WatchHubOptions(
            64L * MIB,
            128L * MIB,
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
            throw new IllegalArgumentException("recentBytes must not be negative, and fragmentBytes must be positive");
        }
        if (progressInterval.compareTo(MIN_PROGRESS_INTERVAL) < 0) {
            throw new IllegalArgumentException("the progress interval must be at least " + MIN_PROGRESS_INTERVAL);
        }
    }

    /** The size of a span of events, and of a response. Revisions are never split, so a large one may exceed it. */
    record ReadLimit(int events, long bytes) {
        ReadLimit {
            if (events <= 0 || bytes <= 0) {
                throw new IllegalArgumentException("the read limits must be positive");
            }
        }
    }

    /**
     * The limits for streams and watchers.
     *
     * @param pendingRequests the maximum number of pending requests per stream
     */
    record WatchLimits(int streams, int watchersPerStream, int watchers, int pendingRequests) {
        WatchLimits {
            if (Math.min(Math.min(streams, watchersPerStream), Math.min(watchers, pendingRequests)) <= 0) {
                throw new IllegalArgumentException("the watch limits must be positive");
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

    public WatchHubOptions withProgressInterval(Duration interval) {
        return new WatchHubOptions(recentBytes, revisionBytes, fragmentBytes, readLimit, interval, limits);
    }

    /**
     * The options of a watch stream.
     *
     * @param memory is charged for the watchers; watchers that exceed it are rejected
     * @param address of the client; empty for a stream inside the server
     * @param quotas returns the quotas that limit a watch which starts at a key
     */
    public record WatchStreamOptions(
            LeaderRequirement leaderRequirement, Account memory, String address, Function<Bytes, List<Quota>> quotas) {
        public WatchStreamOptions(LeaderRequirement leaderRequirement, Account memory) {
            this(leaderRequirement, memory, "", key -> List.of());
        }

        /** The default settings. */
        public static WatchStreamOptions defaults() {
            return new WatchStreamOptions(LeaderRequirement.NOT_NEEDED, FairBudget.unlimited());
        }

        /** Whether the stream ends when the member loses its leader (etcd: header {@code hasleader}). */
        public enum LeaderRequirement {
            NEEDED,
            NOT_NEEDED
        }
    }
}
