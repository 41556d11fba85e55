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
 * Keeps the last part of the quota, or of the keys' memory, for those who write little, so that one client can't raise
 * the alarm NOSPACE for all. There, a writer is refused if it has lately written more than twice what is free. So each
 * flood leaves a third of the room that it has found (dynamic thresholds, as in {@code FairBudget}).
 *
 * <p>It counts only what is written through this member, and only while the store is more than half full. Thread-safe.
 */
final class SpaceReserve {
    private static final System.Logger LOG = System.getLogger(SpaceReserve.class.getName());

    private static final double RESERVED_ABOVE = 0.85;

    /** For a client without a user of its own that writes into ever new folders. */
    private static final double ALL_FOLDERS_ABOVE = 0.97;

    private static final double RELEASED_BELOW = 0.8;

    /** A smaller quota would have a reserve that one request can jump over. */
    private static final long MIN_QUOTA_BYTES = 10 << 20;

    /** Older writes can be compacted. */
    private static final Duration MEMORY = Duration.ofHours(1);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_WRITERS = 10_000;
    private static final int MAX_FOLDER_BYTES = 64;

    private final Space space;
    private final long quotaBytes;
    private final LongSupplier nanoClock;
    private final Cache<Writer, FadingSum> writers;

    /** What each refused writer had written. It stays refused, or it would fill the store as its sum fades. */
    private final Cache<Writer, Long> rejected = Caffeine.newBuilder()
            .maximumSize(MAX_WRITERS)
            .executor(Runnable::run)
            .build();

    @GuardedBy("this")
    private long nextLogNanos;

    /** How much the store has lately grown. */
    @GuardedBy("this")
    private FadingSum growth;

    /** The size at the last write; 0 before the first. */
    @GuardedBy("this")
    private long lastUsedBytes;

    /** What runs short, and how an operator gets more of it. */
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

    /** @param folder null for all that the tenant writes */
    private record Writer(Tenant tenant, @Nullable String folder) {
        static Writer inFolderOf(Tenant tenant, ByteString key) {
            String start =
                    key.substring(0, Math.min(key.size(), MAX_FOLDER_BYTES)).toStringUtf8();
            return new Writer(tenant, start.substring(0, start.indexOf('/', 1) + 1));
        }

        @Override
        public String toString() {
            return folder == null || folder.isEmpty() ? tenant.toString() : tenant + " in " + TerminalText.line(folder);
        }
    }

    /** A sum of bytes that fades with time. */
    private record FadingSum(double bytes, long atNanos) {
        FadingSum plus(long more, long nowNanos) {
            return new FadingSum(
                    Math.max(0, bytes * Math.exp((double) (atNanos - nowNanos) / MEMORY.toNanos()) + more), nowNanos);
        }
    }

    /** @param quotaBytes 0 or less for none */
    SpaceReserve(Space space, long quotaBytes, LongSupplier nanoClock) {
        this.space = space;
        this.quotaBytes = quotaBytes;
        this.nanoClock = nanoClock;
        this.nextLogNanos = nanoClock.getAsLong();
        this.growth = new FadingSum(0, nextLogNanos);
        this.writers = Caffeine.newBuilder()
                .ticker(nanoClock::getAsLong)
                .expireAfterWrite(MEMORY.multipliedBy(8))
                .maximumSize(MAX_WRITERS)
                .executor(Runnable::run)
                .build();
    }

    private static boolean isOwnUser(Tenant tenant) {
        return tenant.kind() == Tenant.Kind.USER && !tenant.name().equals("root");
    }

    /** Whether writes are counted. A store that is full all the same should raise its alarm. */
    boolean appliesAt(long usedBytes) {
        return quotaBytes >= MIN_QUOTA_BYTES
                && usedBytes > quotaBytes / 2
                && usedBytes < quotaBytes - quotaBytes / 1000;
    }

    /**
     * Counts a write. A client that has the store to itself may fill it, as in etcd.
     *
     * @param hasLeases whether anything is registered or locked
     * @throws RequestRejectedException if the rest of the quota is kept from this writer
     */
    synchronized void charge(Tenant tenant, ByteString key, long bytes, long usedBytes, boolean hasLeases) {
        long now = nanoClock.getAsLong();
        growth = growth.plus(lastUsedBytes == 0 ? 0 : usedBytes - lastUsedBytes, now);
        lastUsedBytes = usedBytes;
        if (usedBytes < RELEASED_BELOW * quotaBytes) {
            rejected.invalidateAll();
        }
        // Many programs may share an address or the user root, so the first folder of their keys tells them apart.
        Map<Writer, Double> limits = isOwnUser(tenant)
                ? Map.of(new Writer(tenant, null), RESERVED_ABOVE)
                : Map.of(Writer.inFolderOf(tenant, key), RESERVED_ABOVE, new Writer(tenant, null), ALL_FOLDERS_ABOVE);
        Map<Writer, FadingSum> sums = new HashMap<>();
        limits.keySet()
                .forEach(writer -> sums.put(
                        writer,
                        writers.get(writer, first -> new FadingSum(0, now)).plus(bytes, now)));
        if (hasLeases || isOwnUser(tenant) || writers.estimatedSize() > limits.size()) {
            for (Map.Entry<Writer, Double> limit : limits.entrySet()) {
                check(limit.getKey(), requireNonNull(sums.get(limit.getKey())), usedBytes + bytes, limit.getValue());
            }
        }
        writers.putAll(sums);
    }

    @GuardedBy("this")
    private void check(Writer writer, FadingSum written, long after, double limit) {
        if (after <= limit * quotaBytes) {
            return;
        }
        // What was compacted since doesn't count: a store that doesn't grow refuses no writer.
        double added = Math.min(written.bytes(), growth.bytes() + after - lastUsedBytes);
        if (added > 2 * (quotaBytes - after)) {
            rejected.put(writer, Math.max((long) added, Objects.requireNonNullElse(rejected.getIfPresent(writer), 0L)));
        }
        Long cause = rejected.getIfPresent(writer);
        if (cause == null) {
            return;
        }
        String reason = space.text + " is " + 100 * after / quotaBytes + "% full, and the remaining space is reserved for other clients: "
                + writer + " has recently written at least " + (cause >> 10)
                + " KiB. Stop that client, then delete keys and compact the history, or increase " + space.setting;
        if (written.atNanos() - nextLogNanos >= 0) {
            nextLogNanos = written.atNanos() + LOG_INTERVAL_NANOS;
            LOG.log(System.Logger.Level.WARNING, "rejecting writes: " + reason);
        }
        throw new RequestRejectedException(EtcdError.NO_SPACE, reason);
    }
}
