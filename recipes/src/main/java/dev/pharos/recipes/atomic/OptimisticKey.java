package dev.pharos.recipes.atomic;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One key that is written only if it is unchanged since it was read (optimistic locking). Thread-safe. */
final class OptimisticKey {
    /** Older reads are repeated, because the store may have compacted the history since. */
    private static final long RECENT_NANOS = Duration.ofSeconds(5).toNanos();

    private static final Pattern NUMBER = Pattern.compile("-?[0-9]{1,18}");

    private final Client client;
    private final RetryingCommitter committer;
    private final Bytes key;
    private final Bytes turnPrefix;
    private volatile @Nullable ReadValue latest;

    OptimisticKey(Client client, Bytes key) {
        if (key.isEmpty()) {
            throw new IllegalArgumentException("the key must not be empty");
        }
        this.client = client;
        this.committer = new RetryingCommitter(client);
        this.key = key;
        this.turnPrefix = new FairTurn(client).prefixOf(key);
    }

    /**
     * The value at one moment.
     *
     * @param modRevision revision of the value; 0 if there was none
     * @param revision revision of the store when it was read
     */
    record ReadValue(Optional<Bytes> value, long modRevision, long revision, long readAtNanos) {
        static ReadValue of(GetResult response) {
            return new ReadValue(
                    response.first().map(KeyValue::value),
                    response.first().map(KeyValue::modRevision).orElse(0L),
                    response.revision(),
                    System.nanoTime());
        }
    }

    /** The result of a write, and the value after it. */
    record WriteResult(boolean succeeded, ReadValue current) {}

    Client client() {
        return client;
    }

    Bytes key() {
        return key;
    }

    CompletableFuture<ReadValue> read() {
        return client.kv().async().get(Get.key(key)).thenApply(response -> remember(ReadValue.of(response)));
    }

    /** Returns the cached value if it is recent, and otherwise reads the key. Sufficient for a first attempt. */
    CompletableFuture<ReadValue> readCached() {
        ReadValue recent = latest;
        return recent != null && System.nanoTime() - recent.readAtNanos() < RECENT_NANOS
                ? CompletableFuture.completedFuture(recent)
                : read();
    }

    private synchronized ReadValue remember(ReadValue readValue) {
        if (latest == null || readValue.revision() >= latest.revision()) {
            latest = readValue;
        }
        return readValue;
    }

    /**
     * Writes or deletes the value, unless another client has written the key since it was read.
     *
     * @param value empty deletes the current value, which must exist
     * @param conditions additional conditions for the write
     */
    CompletableFuture<WriteResult> compareAndSet(ReadValue old, Optional<Bytes> value, Compare... conditions) {
        Txn txn = Txn.when(Compare.modRevision(key, Operator.EQUAL, old.modRevision()))
                .and(conditions)
                .then(value.map(bytes -> put(old, bytes)).orElseGet(() -> Delete.key(key)))
                .otherwise(Get.key(key));
        return committer
                .commitExactlyOnce(txn, old.revision())
                .thenApply(result -> new WriteResult(result.succeeded(), resultOf(result, value)));
    }

    /** Returns whether a member can add to the value: it must be absent, or a number far from an overflow. */
    static boolean canAddTo(ReadValue known) {
        return known.value()
                .map(value -> NUMBER.matcher(value.toUtf8()).matches())
                .orElse(true);
    }

    static Bytes encode(long number) {
        return Bytes.fromUtf8(Long.toString(number));
    }

    /** Adds a number on a Pharos member. Completes with the sum, or with empty if nothing was written. */
    CompletableFuture<OptionalLong> add(long addend, ReadValue known) {
        return committer
                .addExactlyOnce(key, addend, turnPrefix, known.revision())
                .thenApply(response -> {
                    if (!response.getApplied()) {
                        return OptionalLong.empty();
                    }
                    long revision = response.getHeader().getRevision();
                    remember(new ReadValue(
                            Optional.of(encode(response.getSum())), revision, revision, System.nanoTime()));
                    return OptionalLong.of(response.getSum());
                });
    }

    /** Preserves the lease if another client has attached the key to a lease. */
    private Operation put(ReadValue old, Bytes value) {
        Put put = Put.of(key, value);
        return old.modRevision() == 0 ? put : put.keepLease();
    }

    private ReadValue resultOf(TxnResult result, Optional<Bytes> written) {
        if (!result.succeeded()) {
            return remember(ReadValue.of(result.get(0)));
        }
        long revision = result.revision();
        return remember(new ReadValue(written, written.isPresent() ? revision : 0, revision, System.nanoTime()));
    }
}
