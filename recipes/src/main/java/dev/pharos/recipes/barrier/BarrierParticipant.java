package dev.pharos.recipes.barrier;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.session.SessionLostException;
import java.util.concurrent.CompletableFuture;

/**
 * One participation in a double barrier: the key, from before it is written until it is certainly deleted, and its
 * lease. Requests are retried until they are answered or the lease has ended, because others would wait for a key that
 * is left behind. Immutable.
 */
record BarrierParticipant(BarrierGroup group, KeepAliveLease lease, String name) {
    String key() {
        return group.waitersPrefix() + name;
    }

    /**
     * Writes the key, unless a group is inside. If the response is lost, the key either exists afterwards or will never
     * be written: a write that is applied late, after the key was deleted, is refused.
     */
    CompletableFuture<BarrierView> join() {
        String refusalKey = group.key() + "/refused/" + name;
        Txn join = Txn.when(Compare.absent(group.readyKey()), Compare.absent(refusalKey))
                .then(Put.of(key(), "").withLease(lease.id()))
                .then(view())
                .otherwise(view());
        Txn refuse = Txn.of(Put.of(refusalKey, "").withLease(lease.id())).then(view());
        return commit(join)
                .exceptionallyCompose(lost -> commitWithRetries(refuse))
                .thenApply(BarrierView::of);
    }

    CompletableFuture<BarrierView> readView() {
        return commitWithRetries(Txn.of(view())).thenApply(BarrierView::of);
    }

    private Operation[] view() {
        return new Operation[] {Get.key(key()), group.participants().limit(1), Get.key(group.readyKey())};
    }

    CompletableFuture<TxnResult> leave() {
        return commitWithRetries(Txn.of(Delete.key(key())));
    }

    /** Commits an idempotent transaction, and retries until it is answered. */
    CompletableFuture<TxnResult> commitWithRetries(Txn txn) {
        CompletableFuture<RetryResult<TxnResult>> response =
                RetryingCall.start(group.session().client(), () -> true, () -> commit(txn));
        return Futures.propagateCancellation(response, response.thenApply(RetryResult::value));
    }

    /** Sends the transaction once. A failure after the end of the lease is reported as its loss. */
    private CompletableFuture<TxnResult> commit(Txn txn) {
        return group.session()
                .client()
                .kv()
                .async()
                .commit(txn)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        lease.remaining().isZero()
                                ? group.leaseLostException()
                                : SessionLostException.causeOf(failure)));
    }
}
