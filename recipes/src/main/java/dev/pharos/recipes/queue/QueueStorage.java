package dev.pharos.recipes.queue;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Finds items that can be claimed, and makes delayed ones available. The cost depends on the number of claims, not of
 * items: of the first N + 1 items, at most N are claimed if there are N claims. For one read at a time.
 */
final class QueueStorage {
    /** The maximum number of due items that are moved at once. */
    private static final int MAX_MOVED = 16;

    /** Servers reject requests of more than 1.5 MiB. */
    private static final long MAX_MOVED_BYTES = 1 << 19;

    private final QueueContext context;
    private final QueueKeys keys;

    /** The number of claims at the last read. */
    private volatile int claims;

    QueueStorage(QueueContext context) {
        this.context = context;
        this.keys = context.keys();
    }

    /** Makes due items available, and then reads up to {@code max} claimable items. */
    CompletableFuture<ClaimableItems> readClaimable(int max) {
        Txn request = Txn.of(
                Get.prefix(keys.claimsPrefix()).keysOnly(),
                Get.prefix(keys.itemsPrefix()).keysOnly().limit(claims + max),
                Get.prefix(keys.delayedPrefix()).keysOnly().limit(1),
                Get.prefix(keys.idleQueue() + "/").countOnly());
        return InternalKv.send(context.kv(), request).thenCompose(response -> evaluate(response, max));
    }

    private CompletableFuture<ClaimableItems> evaluate(TxnResult response, int max) {
        Set<String> claimed = Set.copyOf(ids(response.get(0), keys.claimsPrefix()));
        claims = claimed.size();
        List<String> free = ids(response.get(1), keys.itemsPrefix()).stream()
                .filter(id -> !claimed.contains(id))
                .limit(max)
                .toList();
        long nextDue = ids(response.get(2), keys.delayedPrefix()).stream()
                .mapToLong(QueueKeys::dueMillis)
                .findFirst()
                .orElse(Long.MAX_VALUE);
        if (nextDue <= System.currentTimeMillis()) {
            return moveDue().thenCompose(moved -> readClaimable(max));
        }
        boolean isIncomplete = free.isEmpty() && response.get(1).hasMore();
        return isIncomplete
                ? readClaimable(max)
                : CompletableFuture.completedFuture(new ClaimableItems(
                        response.revision(), free, nextDue, response.get(3).count()));
    }

    private static List<String> ids(GetResult response, String prefix) {
        return response.keyValues().stream()
                .map(pair -> QueueKeys.removePrefix(prefix, pair.key()))
                .toList();
    }

    /** Several processes may do this at the same time; each item is moved only once. */
    private CompletableFuture<TxnResult> moveDue() {
        Bytes firstLater = Bytes.fromUtf8(keys.delayedPrefix() + QueueKeys.firstNotDue());
        KeyRange due = KeyRange.from(Bytes.fromUtf8(keys.delayedPrefix()), firstLater);
        return context.kv().get(Get.range(due).limit(MAX_MOVED)).thenCompose(response -> {
            List<Operation> moves = new ArrayList<>();
            long bytes = 0;
            for (KeyValue delayed : response.keyValues()) {
                bytes += delayed.value().length();
                if (moves.isEmpty() || bytes <= MAX_MOVED_BYTES) {
                    moves.add(move(delayed));
                }
            }
            return context.kv().commit(Txn.of(moves.toArray(Operation[]::new)));
        });
    }

    private Txn move(KeyValue delayed) {
        String id = QueueKeys.idOfDelayed(QueueKeys.removePrefix(keys.delayedPrefix(), delayed.key()));
        return Txn.when(Compare.unchanged(delayed))
                .then(Delete.key(delayed.key()), Put.of(Bytes.fromUtf8(keys.itemKey(id)), delayed.value()));
    }

    /**
     * The items that can be claimed at one revision.
     *
     * @param free ids of the first unclaimed items, in order
     * @param nextDue when the next delayed item becomes available, in milliseconds since 1970; {@link Long#MAX_VALUE}
     *     if there is none
     * @param idle the number of processes that wait for items
     */
    record ClaimableItems(long revision, List<String> free, long nextDue, long idle) {
        /**
         * The number of items that this process should claim, so that all waiting processes get some.
         *
         * @param isWaiting whether this process is counted in {@code idle}
         */
        int share(boolean isWaiting) {
            long processes = Math.max(1, isWaiting ? idle : idle + 1);
            return (int) ((free.size() + processes - 1) / processes);
        }
    }
}
