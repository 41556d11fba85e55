package dev.pharos.recipes.lock;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.internal.contention.FirstMatchingEvent;
import dev.pharos.recipes.internal.contention.HeadPosition;
import dev.pharos.recipes.session.SessionLostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Takes semaphore permits for the first contender in the queue. All earlier requests are granted, so the number of free
 * permits can only grow meanwhile: once there are enough, they stay free until this contender takes them. One step is
 * under way at a time.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class PermitClaim {
    private final SemaphoreKeys keys;
    private final int permits;
    private final HeadPosition position;
    private final CompletableFuture<Optional<LockHandle>> result = new CompletableFuture<>();

    PermitClaim(SemaphoreKeys keys, int permits, HeadPosition position) {
        this.keys = keys;
        this.permits = permits;
        this.position = position;
    }

    /** Waits until there are enough permits. */
    CompletableFuture<Optional<LockHandle>> acquire() {
        return start(this::await);
    }

    /** Completes with empty if there aren't enough permits. */
    CompletableFuture<Optional<LockHandle>> tryAcquire() {
        return start(response -> position.release().whenComplete((left, failure) -> result.complete(Optional.empty())));
    }

    private interface ShortageHandler {
        void handle(TxnResult response);
    }

    private CompletableFuture<Optional<LockHandle>> start(ShortageHandler onShortage) {
        result.whenComplete((handle, failure) -> {
            if (failure != null) {
                position.release();
            }
        });
        position.lost().thenRun(() -> result.completeExceptionally(position.lossException()));
        checkPermits(onShortage);
        return result;
    }

    private void commit(Txn txn, ShortageHandler next) {
        position.commitWithRetries(txn).whenComplete((response, failure) -> {
            try {
                if (failure != null) {
                    result.completeExceptionally(failure);
                } else if (!result.isDone()) {
                    next.handle(response);
                }
            } catch (IllegalStateException unreadable) {
                result.completeExceptionally(unreadable);
            }
        });
    }

    private void checkPermits(ShortageHandler onShortage) {
        Txn txn = Txn.of(
                Get.key(position.key()),
                Get.key(keys.limitKey()),
                Get.prefix(keys.claimsPrefix()).createdBetween(0, position.revision() - 1));
        commit(txn, response -> evaluate(response, onShortage));
    }

    private void evaluate(TxnResult response, ShortageHandler onShortage) {
        Optional<KeyValue> total = response.get(1).first();
        long used =
                response.get(2).keyValues().stream().mapToLong(keys::permits).sum();
        if (response.get(0).first().isEmpty()) {
            result.completeExceptionally(new SessionLostException(
                    "somebody deleted the request while it was waiting for permits: " + position.key()));
        } else if (total.isEmpty()) {
            Put first = Put.of(keys.limitKey(), Integer.toString(keys.initialPermits()));
            commit(Txn.when(Compare.absent(keys.limitKey())).then(first), done -> checkPermits(onShortage));
        } else if (used + permits > keys.permits(total.get())) {
            onShortage.handle(response);
        } else {
            take(total.get(), onShortage);
        }
    }

    private void take(KeyValue total, ShortageHandler onShortage) {
        String queueKey = position.keys().get(1);
        Txn take = Txn.when(position.guard(), Compare.unchanged(total)).then(Delete.key(queueKey));
        commit(take, response -> {
            if (response.succeeded()) {
                result.complete(Optional.of(new LockHandle(position)));
            } else {
                checkPermits(onShortage);
            }
        });
    }

    private void await(TxnResult response) {
        WatchOptions options = WatchOptions.range(keys.claimsAndLimit()).fromRevision(response.revision() + 1);
        CompletableFuture<Void> event =
                FirstMatchingEvent.await(position.session().client(), options, this::mayFreePermits);
        result.whenComplete((handle, failure) -> event.cancel(false));
        event.whenComplete((nothing, failure) -> {
            if (failure == null) {
                checkPermits(this::await);
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private boolean mayFreePermits(WatchEvent event) {
        return event.isDelete() || event.keyValue().key().toUtf8().equals(keys.limitKey());
    }
}
