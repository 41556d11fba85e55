package dev.pharos.kvstore.operations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.SpaceUsage.Space;
import dev.pharos.runtime.process.LogThrottle;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.function.LongSupplier;

/**
 * Reserves the last part of the quota, or of the memory for keys, for light writers, so that one client cannot raise
 * the NOSPACE alarm for all. Within the reserve, a writer is rejected if it has recently written more than twice the
 * free space. Each heavy writer thus leaves a third of the space that was free (dynamic thresholds, as in
 * {@code FairBudget}).
 *
 * <p>It counts only what is written through this member, and only while the store is more than half full. Thread-safe.
 */
final class SpaceReserve {
    private static final System.Logger LOG = System.getLogger(SpaceReserve.class.getName());

    private static final double RESERVED_ABOVE = 0.85;

    /** The threshold for a client that has no user of its own and keeps writing to new prefixes. */
    private static final double ALL_PREFIXES_ABOVE = 0.97;

    private static final double RELEASED_BELOW = 0.8;

    /** The time constant with which a writer's sum decays. Older writes can be compacted. */
    private static final Duration DECAY_TIME = Duration.ofHours(1);

    private static final int MAX_WRITERS = 10_000;

    private final Space space;
    private final LongSupplier nanoClock;
    private final LogThrottle logThrottle = new LogThrottle();
    private final Cache<WriterId, DecayingSum> writers;

    /** The bytes of each rejected writer. It stays rejected, or it would fill the store as its sum decays. */
    private final Cache<WriterId, Long> rejected = Caffeine.newBuilder()
            .maximumSize(MAX_WRITERS)
            .executor(Runnable::run)
            .build();

    /** How much the store has grown recently. */
    @GuardedBy("this")
    private DecayingSum growth;

    /** The size at the last write; 0 before the first. */
    @GuardedBy("this")
    private long lastUsedBytes;

    /** A sum of bytes that decays exponentially. */
    private record DecayingSum(double bytes, long atNanos) {
        DecayingSum plus(long more, long nowNanos) {
            return new DecayingSum(
                    Math.max(0, bytes * Math.exp((double) (atNanos - nowNanos) / DECAY_TIME.toNanos()) + more),
                    nowNanos);
        }
    }

    SpaceReserve(Space space, LongSupplier nanoClock) {
        this.space = space;
        this.nanoClock = nanoClock;
        this.growth = new DecayingSum(0, nanoClock.getAsLong());
        this.writers = Caffeine.newBuilder()
                .ticker(nanoClock::getAsLong)
                .expireAfterWrite(DECAY_TIME.multipliedBy(8))
                .maximumSize(MAX_WRITERS)
                .executor(Runnable::run)
                .build();
    }

    /**
     * Counts a write. A client that has the store to itself may fill it, as in etcd.
     *
     * @param hasLeases whether anything is registered or locked
     * @throws RequestRejectedException if the rest of the quota is reserved for other writers
     */
    synchronized void charge(WriterId source, long bytes, long usedBytes, long quotaBytes, boolean hasLeases) {
        // A store that is full despite the reserve must raise its alarm.
        if (usedBytes >= quotaBytes - quotaBytes / 1000) {
            return;
        }
        long now = nanoClock.getAsLong();
        growth = growth.plus(lastUsedBytes == 0 ? 0 : usedBytes - lastUsedBytes, now);
        lastUsedBytes = usedBytes;
        if (usedBytes < RELEASED_BELOW * quotaBytes) {
            rejected.invalidateAll();
        }
        DecayingSum own = sumOf(source, now).plus(bytes, now);
        DecayingSum ofTenant = sumOf(source.wholeTenant(), now).plus(bytes, now);
        boolean hasOthers = hasLeases || source.isWholeTenant() || writers.estimatedSize() > 2;
        if (hasOthers && usedBytes + bytes > RESERVED_ABOVE * quotaBytes) {
            check(source, own, usedBytes + bytes, quotaBytes);
        }
        if (hasOthers && usedBytes + bytes > ALL_PREFIXES_ABOVE * quotaBytes) {
            check(source.wholeTenant(), ofTenant, usedBytes + bytes, quotaBytes);
        }
        writers.put(source, own);
        writers.put(source.wholeTenant(), ofTenant);
    }

    private DecayingSum sumOf(WriterId writer, long nowNanos) {
        return writers.get(writer, first -> new DecayingSum(0, nowNanos));
    }

    @GuardedBy("this")
    private void check(WriterId writer, DecayingSum written, long after, long quotaBytes) {
        // Compacted writes do not count, so a store that is not growing rejects no writer.
        double added = Math.min(written.bytes(), growth.bytes() + after - lastUsedBytes);
        if (added > 2 * (quotaBytes - after)) {
            rejected.asMap().merge(writer, (long) added, Math::max);
        }
        Long cause = rejected.getIfPresent(writer);
        if (cause == null) {
            return;
        }
        String reason = space.text + " is " + 100 * after / quotaBytes
                + "% full, and the remaining space is reserved for other clients: "
                + writer + " has recently written at least " + (cause >> 10)
                + " KiB. Stop that client, then delete keys and compact the history, or increase " + space.setting;
        if (logThrottle.eventsToLog() > 0) {
            LOG.log(System.Logger.Level.WARNING, "rejecting writes: " + reason);
        }
        throw new RequestRejectedException(EtcdError.NO_SPACE, reason);
    }
}
