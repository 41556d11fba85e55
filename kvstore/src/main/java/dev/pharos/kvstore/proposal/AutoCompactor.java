package dev.pharos.kvstore.proposal;

import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.ToLongFunction;

/**
 * Chooses the revisions for automatic compaction: by age, or by the number of revisions to keep. Not thread-safe. The
 * time is an argument; there is no clock.
 */
public sealed interface AutoCompactor {
    long FIVE_MINUTES_MILLIS = 5 * 60 * 1000;
    long HOUR_MILLIS = 60 * 60 * 1000;

    /** Returns how often {@link #due} must be called. */
    long intervalMillis();

    /** Returns the revision to compact to now, or empty if no compaction is due. */
    OptionalLong due(long nowMillis, long currentRevision);

    /** The compaction to the last returned revision has succeeded, or wasn't necessary. */
    void compacted(long revision);

    /** Keeps a fixed number of revisions (etcd: {@code --auto-compaction-mode=revision}). */
    final class RevisionCompactor implements AutoCompactor {
        private final long keep;
        private long lastRevision;

        public RevisionCompactor(long keep) {
            this.keep = keep;
        }

        @Override
        public long intervalMillis() {
            return FIVE_MINUTES_MILLIS;
        }

        @Override
        public OptionalLong due(long nowMillis, long currentRevision) {
            long target = currentRevision - keep;
            return target <= 0 || target == lastRevision ? OptionalLong.empty() : OptionalLong.of(target);
        }

        @Override
        public void compacted(long revision) {
            lastRevision = revision;
        }
    }

    /**
     * Keeps the revisions of a period (etcd: {@code --auto-compaction-mode=periodic}). It compacts once per period, or
     * once per hour for longer periods.
     */
    final class PeriodicCompactor implements AutoCompactor {
        private static final int CHECKS_PER_PERIOD = 10;
        private static final long MAX_INTERVAL_MILLIS = 10_000;

        private final Duration period;
        private final ToLongFunction<Duration> revisionAgo;
        private long lastCompactionMillis = Long.MIN_VALUE;
        private long lastDueMillis;
        private long lastRevision;

        /**
         * Creates the compactor.
         *
         * @param revisionAgo returns the revision that was current some time ago, also before a restart; 0 if unknown
         */
        public PeriodicCompactor(Duration period, ToLongFunction<Duration> revisionAgo) {
            this.period = period;
            this.revisionAgo = revisionAgo;
        }

        @Override
        public long intervalMillis() {
            return Math.max(1, Math.min(period.toMillis() / CHECKS_PER_PERIOD, MAX_INTERVAL_MILLIS));
        }

        @Override
        public OptionalLong due(long nowMillis, long currentRevision) {
            long revision = revisionAgo.applyAsLong(period);
            boolean isTooEarly = lastCompactionMillis != Long.MIN_VALUE
                    && nowMillis - lastCompactionMillis < Math.min(period.toMillis(), HOUR_MILLIS);
            if (isTooEarly || revision <= lastRevision) {
                return OptionalLong.empty();
            }
            lastDueMillis = nowMillis;
            return OptionalLong.of(revision);
        }

        @Override
        public void compacted(long revision) {
            lastRevision = revision;
            lastCompactionMillis = lastDueMillis;
        }
    }
}
