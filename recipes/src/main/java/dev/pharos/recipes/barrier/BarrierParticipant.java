package dev.pharos.recipes.barrier;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.GetResult;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.session.InternalSessions;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One participation in a double barrier: the key, from before it is written until it is certainly deleted, and its
 * lease. Requests are retried until they get a response or the lease has ended, because other participants would wait
 * for a key that is left behind. Immutable.
 */
record BarrierParticipant(BarrierGroup group, KeepAliveLease lease, String name) {
    String key() {
        return group.waitersPrefix() + name;
    }

    /** Writes the key, unless a group is inside. When the future has succeeded, no late request can write the key. */
    CompletableFuture<BarrierView> join() {
        WriteFence fence = InternalSessions.newFence(group.session(), group.key() + "/fence/");
        Txn join = Txn.when(Compare.absent(group.readyKey()), Compare.absent(key()))
                .then(Put.of(key(), "").withLease(lease.id()))
                .then(view())
                .otherwise(view());
        return retry(() -> fence.send(lease.id(), join)).thenApply(BarrierView::of);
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

    /** Commits an idempotent transaction, and retries until there is a response. */
    CompletableFuture<TxnResult> commitWithRetries(Txn txn) {
        return retry(() -> InternalKv.send(group.session().client().kv().async(), txn));
    }

    private CompletableFuture<TxnResult> retry(Supplier<CompletableFuture<TxnResult>> request) {
        Client client = group.session().client();
        CompletableFuture<RetryResult<TxnResult>> response = RetryingCall.start(
                client,
                () -> true,
                () -> explainFailure(InternalClients.dispatcher(client).dispatch(request.get())));
        return Futures.propagateCancellation(response, response.thenApply(RetryResult::value));
    }

    /** A failure after the end of the lease is reported as its loss. */
    private CompletableFuture<TxnResult> explainFailure(CompletableFuture<TxnResult> response) {
        return response.exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                lease.remaining().isZero() ? group.leaseLostException() : InternalSessions.causeOf(failure)));
    }

    /**
     * State of a double barrier as one participant read it.
     *
     * @param self the participant's own key
     * @param first the key of the first participant
     * @param count the number of participants
     * @param ready the key that exists while the barrier is open
     */
    record BarrierView(
            long revision, Optional<KeyValue> self, Optional<KeyValue> first, long count, Optional<KeyValue> ready) {
        /** The results of the view are the last ones of the transaction. */
        static BarrierView of(TxnResult result) {
            int view = result.results().size() - 3;
            GetResult all = result.get(view + 1);
            return new BarrierView(
                    result.revision(),
                    result.get(view).first(),
                    all.first(),
                    all.count(),
                    result.get(view + 2).first());
        }

        /**
         * The revision at which the barrier opened for this participant; empty if it is closed, or open only for
         * earlier participants.
         */
        Optional<Long> openedAt() {
            return ready.filter(open ->
                            self.isPresent() && self.get().createRevision() <= BarrierGroup.lastMemberRevision(open))
                    .map(KeyValue::modRevision);
        }
    }
}
