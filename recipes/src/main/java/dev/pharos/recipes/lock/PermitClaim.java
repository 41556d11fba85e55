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
import dev.pharos.recipes.internal.contention.WaitLimit;
import dev.pharos.recipes.session.SessionLostException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Takes semaphore permits for a contender. The permits of all earlier claims count as used, whether they are granted or
 * not. Earlier claims can only disappear, so once there are enough permits, they stay free until this contender takes
 * them. One step is under way at a time.
 */
// The futures of the last callbacks in a chain are ignored.
@SuppressWarnings("FutureReturnValueIgnored")
final class PermitClaim {
    private final SemaphoreKeys keys;
    private final int permits;
    private final HeadPosition position;
    private final WaitLimit limit;
    private final CompletableFuture<Optional<HeadPosition>> result = new CompletableFuture<>();

    PermitClaim(SemaphoreKeys keys, int permits, HeadPosition position, WaitLimit limit) {
        this.keys = keys;
        this.permits = permits;
        this.position = position;
        this.limit = limit;
    }

    /** Completes with empty if there aren't enough permits when the limit is reached. */
    CompletableFuture<Optional<HeadPosition>> start() {
        result.whenComplete((handle, failure) -> {
            if (failure != null) {
                position.release();
            }
        });
        position.lost().thenRun(() -> result.completeExceptionally(position.lossException()));
        checkPermits();
        return result;
    }

    private void commit(Txn txn, Consumer<TxnResult> next) {
        position.commitWithRetries(txn, () -> !limit.isReached() && !result.isDone())
                .whenComplete((response, failure) -> {
                    try {
                        if (failure != null) {
                            result.completeExceptionally(failure);
                        } else if (!result.isDone()) {
                            next.accept(response);
                        }
                    } catch (IllegalStateException unreadable) {
                        result.completeExceptionally(unreadable);
                    }
                });
    }

    private void checkPermits() {
        boolean isLastCheck = limit.isReached();
        Txn txn = Txn.of(
                Get.key(position.key()),
                Get.key(keys.limitKey()),
                Get.prefix(keys.claimsPrefix()).createdBetween(0, position.revision() - 1));
        commit(txn, response -> evaluate(response, isLastCheck));
    }

    private void evaluate(TxnResult response, boolean isLastCheck) {
        Optional<KeyValue> total = response.get(1).first();
        long used =
                response.get(2).keyValues().stream().mapToLong(keys::permits).sum();
        if (response.get(0).first().isEmpty()) {
            result.completeExceptionally(new SessionLostException(
                    "somebody deleted the request while it was waiting for permits: " + position.key()));
        } else if (total.isEmpty()) {
            Put first = Put.of(keys.limitKey(), Integer.toString(keys.initialPermits()));
            commit(Txn.when(Compare.absent(keys.limitKey())).then(first), done -> checkPermits());
        } else if (used + permits <= keys.permits(total.get())) {
            take(total.get());
        } else if (isLastCheck) {
            position.leave().thenRun(() -> result.complete(Optional.empty()));
        } else {
            await(response);
        }
    }

    private void take(KeyValue total) {
        String queueKey = position.keys().get(1);
        Txn take = Txn.when(position.guard(), Compare.unchanged(total)).then(Delete.key(queueKey));
        commit(take, response -> {
            if (response.succeeded()) {
                result.complete(Optional.of(position));
            } else {
                checkPermits();
            }
        });
    }

    private void await(TxnResult response) {
        WatchOptions options = WatchOptions.range(keys.claimsAndLimit()).fromRevision(response.revision() + 1);
        CompletableFuture<Void> event =
                FirstMatchingEvent.await(position.session().client(), options, this::mayFreePermits);
        result.whenComplete((handle, failure) -> event.cancel(false));
        limit.whenReached(() -> event.cancel(false));
        event.whenComplete((nothing, failure) -> {
            if (failure == null || (event.isCancelled() && !result.isDone())) {
                checkPermits();
            } else {
                result.completeExceptionally(failure);
            }
        });
    }

    private boolean mayFreePermits(WatchEvent event) {
        return event.isDelete() || event.keyValue().key().toUtf8().equals(keys.limitKey());
    }
}
