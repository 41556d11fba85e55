package dev.pharos.kvstore.operations;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import com.google.protobuf.ByteString;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.budget.Tenant;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Keeps the last part of the quota for those who write little, so that one client can't raise the alarm NOSPACE for
 * all. There, a writer is refused if it has lately written more than twice what is free. So each flood leaves a third of
 * the room that it has found (dynamic thresholds, as in {@code FairBudget}).
 *
 * <p>It counts only what is written through this member, and only while the store is more than half full. Thread-safe.
 */
final class SpaceReserve {
    private static final System.Logger LOG = System.getLogger(SpaceReserve.class.getName());

    private static final double RESERVED_ABOVE = 0.85;

    /** A smaller quota would have a reserve that one request can jump over. */
    private static final long MIN_QUOTA_BYTES = 10 << 20;

    /** Older writes can be compacted. */
    private static final Duration MEMORY = Duration.ofHours(1);

    private static final long LOG_INTERVAL_NANOS = TimeUnit.MINUTES.toNanos(1);
    private static final int MAX_WRITERS = 10_000;
    private static final int MAX_FOLDER_BYTES = 64;

    private final long quotaBytes;
    private final LongSupplier nanoClock;
    private final Cache<Writer, Written> writers;

    /** Guarded by {@code this}. */
    private long nextLogNanos;

    /** Many programs may share an address or the user root, so the first folder of their keys tells them apart. */
    private record Writer(Tenant tenant, String folder) {
        static Writer of(Tenant tenant, ByteString key) {
            String start =
                    key.substring(0, Math.min(key.size(), MAX_FOLDER_BYTES)).toStringUtf8();
            return new Writer(tenant, isOwnUser(tenant) ? "" : start.substring(0, start.indexOf('/', 1) + 1));
        }

        @Override
        public String toString() {
            return folder.isEmpty() ? tenant.toString() : tenant + " in " + folder.replaceAll("\\p{C}", "?");
        }
    }

    /** A sum of bytes that fades with time. */
    private record Written(double bytes, long atNanos) {
        double bytesAt(long nowNanos) {
            return bytes * Math.exp((double) (atNanos - nowNanos) / MEMORY.toNanos());
        }
    }

    /** @param quotaBytes 0 or less for none */
    SpaceReserve(long quotaBytes, LongSupplier nanoClock) {
        this.quotaBytes = quotaBytes;
        this.nanoClock = nanoClock;
        this.nextLogNanos = nanoClock.getAsLong();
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
    void charge(Tenant tenant, ByteString key, long bytes, long usedBytes, boolean hasLeases) {
        long now = nanoClock.getAsLong();
        Writer writer = Writer.of(tenant, key);
        long after = usedBytes + bytes;
        Written before = writers.get(writer, first -> new Written(0, now));
        if (after > RESERVED_ABOVE * quotaBytes
                && before.bytesAt(now) + bytes > 2 * (quotaBytes - after)
                && (hasLeases || isOwnUser(tenant) || writers.estimatedSize() > 1)) {
            throw refusal(writer, (long) before.bytesAt(now), usedBytes, now);
        }
        writers.asMap()
                .merge(writer, new Written(bytes, now), (sum, one) -> new Written(sum.bytesAt(now) + bytes, now));
    }

    private synchronized RequestRejectedException refusal(Writer writer, long written, long usedBytes, long now) {
        String reason = "the store is " + 100 * usedBytes / quotaBytes + "% full, and the rest is kept for others: "
                + writer + " has lately written " + (written >> 10) + " KiB or more. Write less, or delete keys"
                + " and compact, or raise --quota-backend-bytes";
        if (now - nextLogNanos >= 0) {
            nextLogNanos = now + LOG_INTERVAL_NANOS;
            LOG.log(System.Logger.Level.WARNING, "refusing writes: " + reason);
        }
        return new RequestRejectedException(EtcdError.NO_SPACE, reason);
    }
}
