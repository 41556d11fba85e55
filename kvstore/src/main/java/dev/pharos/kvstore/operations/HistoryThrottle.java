package dev.pharos.kvstore.operations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.Comparator;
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
    private volatile long slowedWriters;

    /** A writer, and the bytes that it has recently written. */
    record Heaviest(WriterId writer, double bytes) {}

    /** A token bucket whose rate may change with each write. */
    private static final class Pace {
        /** When the writes so far are paid for. */
        @GuardedBy("this")
        private long paidAtNanos;

        @GuardedBy("this")
        private double recentBytes;

        Pace(long nowNanos) {
            this.paidAtNanos = nowNanos - BURST_NANOS;
        }

        synchronized long debtNanos(long nowNanos) {
            return Math.max(-BURST_NANOS, paidAtNanos - nowNanos);
        }

        synchronized void pay(long nanos, long bytes, long nowNanos) {
            paidAtNanos = nowNanos + debtNanos(nowNanos) + nanos;
            recentBytes += bytes;
        }

        synchronized double decay() {
            recentBytes *= DECAY;
            return recentBytes;
        }
    }

    HistoryThrottle(Duration retention) {
        this.retention = retention;
    }

    /** Counts a write without delaying it. */
    void count(WriterId writer, long bytes, long nowNanos) {
        paceOf(writer, nowNanos).pay(0, bytes, nowNanos);
    }

    /**
     * Counts a write, and returns how long it must wait.
     *
     * @throws RequestRejectedException TOO_MANY_REQUESTS if its client would probably give up before that
     */
    long delayNanos(WriterId writer, long bytes, SpaceUsage usage, long nowNanos) {
        double freeBytes = Math.max((double) usage.freeBytes(), MIN_FREE * usage.limitBytes());
        long aloneNanos = (long) (bytes / freeBytes * retention.toNanos());
        long ownNanos = aloneNanos * Math.max(1, slowedWriters);
        long tenantNanos = writer.isWholeTenant() ? 0 : aloneNanos / WRITERS_PER_TENANT;
        Pace own = paceOf(writer, nowNanos);
        Pace tenant = paceOf(writer.wholeTenant(), nowNanos);
        long delay = Math.max(own.debtNanos(nowNanos) + ownNanos, tenant.debtNanos(nowNanos) + tenantNanos);
        if (delay > WriteGate.MAX_WAIT.toNanos()) {
            if (own.debtNanos(nowNanos) > -BURST_NANOS
                    || tenant.debtNanos(nowNanos) > 0
                    || bytes > usage.freeBytes() / 2) {
                throw rejection(writer, usage);
            }
            // An idle writer could never save up for a large write, so it pays afterwards.
            tenantNanos = Math.min(tenantNanos, BURST_NANOS);
            delay = 0;
        }
        own.pay(ownNanos, bytes, nowNanos);
        tenant.pay(tenantNanos, 0, nowNanos);
        return Math.max(0, delay);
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
    Optional<Heaviest> tick(long nowNanos) {
        slowedWriters = writers.asMap().values().stream()
                .filter(pace -> pace.debtNanos(nowNanos) > 0)
                .count();
        return writers.asMap().entrySet().stream()
                .map(each -> new Heaviest(each.getKey(), each.getValue().decay()))
                .max(Comparator.comparingDouble(Heaviest::bytes));
    }
}
