package dev.pharos.kvstore.operations;

import static java.util.Objects.requireNonNull;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.text.TerminalText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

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

    /** A smaller quota would have a reserve that one request can jump over. */
    private static final long MIN_QUOTA_BYTES = 10 << 20;

    /** The time constant with which a writer's sum decays. Older writes can be compacted. */
    private static final Duration DECAY_TIME = Duration.ofHours(1);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_WRITERS = 10_000;
    private static final int MAX_PREFIX_BYTES = 64;

    private final Space space;
    private final long quotaBytes;
    private final LongSupplier nanoClock;
    private final Cache<Writer, DecayingSum> writers;

    /** The bytes of each rejected writer. It stays rejected, or it would fill the store as its sum decays. */
    private final Cache<Writer, Long> rejected = Caffeine.newBuilder()
            .maximumSize(MAX_WRITERS)
            .executor(Runnable::run)
            .build();

    @GuardedBy("this")
    private long nextLogNanos;

    /** How much the store has grown recently. */
    @GuardedBy("this")
    private DecayingSum growth;

    /** The size at the last write; 0 before the first. */
    @GuardedBy("this")
    private long lastUsedBytes;

    /** The limited resource, and the setting that increases it. */
    enum Space {
        STORE("the store", "--quota-backend-bytes"),
        MEMORY("the memory for keys and leases", "PHAROS_HEAP");

        private final String text;
        private final String setting;

        Space(String text, String setting) {
            this.text = text;
            this.setting = setting;
        }
    }

    /** @param prefix null for all writes of the tenant */
    private record Writer(Tenant tenant, @Nullable String prefix) {
        static Writer forPrefixOf(Tenant tenant, ByteString key) {
            String start =
                    key.substring(0, Math.min(key.size(), MAX_PREFIX_BYTES)).toStringUtf8();
            return new Writer(tenant, start.substring(0, start.indexOf('/', 1) + 1));
        }

        @Override
        public String toString() {
            return prefix == null || prefix.isEmpty() ? tenant.toString() : tenant + " in " + TerminalText.line(prefix);
        }
    }

    /** A sum of bytes that decays exponentially. */
    private record DecayingSum(double bytes, long atNanos) {
        DecayingSum plus(long more, long nowNanos) {
            return new DecayingSum(
                    Math.max(0, bytes * Math.exp((double) (atNanos - nowNanos) / DECAY_TIME.toNanos()) + more),
                    nowNanos);
        }
    }

    /** @param quotaBytes 0 or less for none */
    SpaceReserve(Space space, long quotaBytes, LongSupplier nanoClock) {
        this.space = space;
        this.quotaBytes = quotaBytes;
        this.nanoClock = nanoClock;
        this.nextLogNanos = nanoClock.getAsLong();
        this.growth = new DecayingSum(0, nextLogNanos);
        this.writers = Caffeine.newBuilder()
                .ticker(nanoClock::getAsLong)
                .expireAfterWrite(DECAY_TIME.multipliedBy(8))
                .maximumSize(MAX_WRITERS)
                .executor(Runnable::run)
                .build();
    }

    private static boolean isOwnUser(Tenant tenant) {
        return tenant.kind() == Tenant.Kind.USER && !tenant.name().equals("root");
    }

    /**
     * Whether writes are counted. They are not if the store is full despite the reserve, so that it raises its alarm.
     */
    boolean appliesAt(long usedBytes) {
        return quotaBytes >= MIN_QUOTA_BYTES
                && usedBytes > quotaBytes / 2
                && usedBytes < quotaBytes - quotaBytes / 1000;
    }

    /**
     * Counts a write. A client that has the store to itself may fill it, as in etcd.
     *
     * @param hasLeases whether anything is registered or locked
     * @throws RequestRejectedException if the rest of the quota is reserved for other writers
     */
    synchronized void charge(Tenant tenant, ByteString key, long bytes, long usedBytes, boolean hasLeases) {
        long now = nanoClock.getAsLong();
        growth = growth.plus(lastUsedBytes == 0 ? 0 : usedBytes - lastUsedBytes, now);
        lastUsedBytes = usedBytes;
        if (usedBytes < RELEASED_BELOW * quotaBytes) {
            rejected.invalidateAll();
        }
        // Many applications may share an address or the user root, so the first key segment distinguishes them.
        Map<Writer, Double> limits = isOwnUser(tenant)
                ? Map.of(new Writer(tenant, null), RESERVED_ABOVE)
                : Map.of(Writer.forPrefixOf(tenant, key), RESERVED_ABOVE, new Writer(tenant, null), ALL_PREFIXES_ABOVE);
        Map<Writer, DecayingSum> sums = new HashMap<>();
        limits.keySet()
                .forEach(writer -> sums.put(
                        writer,
                        writers.get(writer, first -> new DecayingSum(0, now)).plus(bytes, now)));
        if (hasLeases || isOwnUser(tenant) || writers.estimatedSize() > limits.size()) {
            for (Map.Entry<Writer, Double> limit : limits.entrySet()) {
                check(limit.getKey(), requireNonNull(sums.get(limit.getKey())), usedBytes + bytes, limit.getValue());
            }
        }
        writers.putAll(sums);
    }

    @GuardedBy("this")
    private void check(Writer writer, DecayingSum written, long after, double limit) {
        if (after <= limit * quotaBytes) {
            return;
        }
        // Compacted writes do not count, so a store that is not growing rejects no writer.
        double added = Math.min(written.bytes(), growth.bytes() + after - lastUsedBytes);
        if (added > 2 * (quotaBytes - after)) {
            rejected.put(writer, Math.max((long) added, Objects.requireNonNullElse(rejected.getIfPresent(writer), 0L)));
        }
        Long cause = rejected.getIfPresent(writer);
        if (cause == null) {
            return;
        }
        String reason = space.text + " is " + 100 * after / quotaBytes
                + "% full, and the remaining space is reserved for other clients: "
                + writer + " has recently written at least " + (cause >> 10)
                + " KiB. Stop that client, then delete keys and compact the history, or increase " + space.setting;
        if (written.atNanos() - nextLogNanos >= 0) {
            nextLogNanos = written.atNanos() + LOG_INTERVAL_NANOS;
            LOG.log(System.Logger.Level.WARNING, "rejecting writes: " + reason);
        }
        throw new RequestRejectedException(EtcdError.NO_SPACE, reason);
    }
}
