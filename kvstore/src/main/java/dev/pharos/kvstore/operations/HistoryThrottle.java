package dev.pharos.kvstore.operations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.budget.TokenBucket;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/**
 * Slows heavy writers down while history that is too recent to be compacted fills a space (ADR 34). A writer may then
 * write at the rate at which the free space would last for the minimum retention. The writers that want more share
 * that rate. The rate falls with the free space, so this also works if they write through several members.
 * Thread-safe.
 */
final class HistoryThrottle {
    /** The {@link SpaceUsage#historyFraction} above which writers are slowed down. Compaction starts well below it. */
    static final double THROTTLE_ABOVE = 0.75;

    /** An idle writer saves up its rate for this long. */
    private static final long BURST_NANOS = Duration.ofSeconds(5).toNanos();

    /** Light writers continue in a full space, as if this fraction of it were free. */
    private static final double MIN_FREE = 0.02;

    /** A tenant that spreads its writes over many prefixes gets the rate of this many writers. */
    private static final int WRITERS_PER_TENANT = 2;

    /** The factor for each call of {@link #tick}, with which a writer's sum covers about a minute. */
    private static final double DECAY = 0.98;

    private final Duration retention;
    private final Cache<WriterId, Pace> writers =
            Caffeine.newBuilder().maximumSize(10_000).executor(Runnable::run).build();

    @GuardedBy("this")
    private long slowedWriters;

    /** A writer, and the bytes that it has recently written. */
    record Heaviest(WriterId writer, double bytes) {}

    private static final class Pace {
        /** The tokens are nanoseconds, because the price of a byte changes with each write. */
        final TokenBucket time;

        double recentBytes;

        Pace(long nowNanos) {
            this.time = new TokenBucket((double) BURST_NANOS, 1, nowNanos);
        }
    }

    HistoryThrottle(Duration retention) {
        this.retention = retention;
    }

    /** Counts a write without delaying it. */
    synchronized void count(WriterId writer, long bytes, long nowNanos) {
        paceOf(writer, nowNanos).recentBytes += (double) bytes;
    }

    /**
     * Counts a write, and returns how long it must wait.
     *
     * @throws RequestRejectedException TOO_MANY_REQUESTS if its client would probably give up before that
     */
    synchronized long delayNanos(WriterId writer, long bytes, SpaceUsage usage, long nowNanos) {
        double freeBytes = Math.max((double) usage.freeBytes(), MIN_FREE * usage.limitBytes());
        double aloneNanos = (double) bytes / freeBytes * (double) retention.toNanos();
        double ownNanos = aloneNanos * (double) Math.max(1, slowedWriters);
        double tenantNanos = writer.isWholeTenant() ? 0 : aloneNanos / WRITERS_PER_TENANT;
        TokenBucket own = paceOf(writer, nowNanos).time;
        TokenBucket tenant = paceOf(writer.wholeTenant(), nowNanos).time;
        // A write that costs more than a bucket holds waits until the bucket is full, unless it would take most of the
        // free space. Only its writer pays the rest afterwards, so that the tenant's other writers continue.
        double maxNanos = bytes > usage.freeBytes() / 2 ? Double.MAX_VALUE : (double) BURST_NANOS;
        tenantNanos = Math.min(tenantNanos, maxNanos);
        long delay = Math.max(
                own.nanosUntil(Math.min(ownNanos, maxNanos), nowNanos), tenant.nanosUntil(tenantNanos, nowNanos));
        if (delay > WriteGate.MAX_WAIT.toNanos()) {
            throw rejection(writer, usage);
        }
        own.take(ownNanos, nowNanos);
        tenant.take(tenantNanos, nowNanos);
        count(writer, bytes, nowNanos);
        return delay;
    }

    private static RequestRejectedException rejection(WriterId writer, SpaceUsage usage) {
        return new RequestRejectedException(
                EtcdError.TOO_MANY_REQUESTS,
                usage + ", and " + writer
                        + " is writing faster than the history can be compacted; retry later, write less, or increase "
                        + usage.space().setting);
    }

    private Pace paceOf(WriterId writer, long nowNanos) {
        return writers.get(writer, first -> new Pace(nowNanos));
    }

    /** Lets the counts age, and returns the writer with the highest. Call it about once a second. */
    synchronized Optional<Heaviest> tick(long nowNanos) {
        Heaviest heaviest = null;
        slowedWriters = 0;
        for (Map.Entry<WriterId, Pace> writer : writers.asMap().entrySet()) {
            Pace pace = writer.getValue();
            pace.recentBytes *= DECAY;
            slowedWriters += pace.time.available(nowNanos) < 0 ? 1 : 0;
            if (heaviest == null || pace.recentBytes > heaviest.bytes()) {
                heaviest = new Heaviest(writer.getKey(), pace.recentBytes);
            }
        }
        return Optional.ofNullable(heaviest);
    }
}
