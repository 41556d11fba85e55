package dev.pharos.recipes.queue;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.AsyncKv;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.recipes.internal.retry.RetryingCall;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.recipes.internal.telemetry.Telemetry;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import java.util.concurrent.CompletableFuture;

/** The session, keys and options that the classes of a queue share. */
record QueueContext(Session session, QueueKeys keys, QueueOptions options) {
    Client client() {
        return session.client();
    }

    AsyncKv kv() {
        return client().kv().async();
    }

    /** Returns a future for the application, whose callbacks may block. */
    <T> CompletableFuture<T> dispatch(CompletableFuture<T> step) {
        return InternalClients.dispatcher(client()).dispatch(step);
    }

    WriteFence newFence() {
        return InternalSessions.newFence(session, keys.fencesPrefix());
    }

    /** Like {@link #commitWithRetries}, for a transaction whose conditions could hold again after it has failed. */
    CompletableFuture<RetryResult<TxnResult>> commitFenced(KeepAliveLease lease, WriteFence fence, Txn txn) {
        return RetryingCall.start(client(), () -> !lease.remaining().isZero(), () -> fence.send(lease.id(), txn));
    }

    /** Commits an idempotent transaction, and retries it while the lease lives. Completes on the network thread. */
    CompletableFuture<RetryResult<TxnResult>> commitWithRetries(KeepAliveLease lease, Txn txn) {
        return RetryingCall.start(client(), () -> !lease.remaining().isZero(), () -> InternalKv.send(kv(), txn));
    }

    /**
     * Like {@link #commitFenced}, but also retries after rejections, because a claim would otherwise stay indefinitely.
     */
    CompletableFuture<RetryResult<TxnResult>> release(KeepAliveLease lease, WriteFence fence, Txn txn) {
        return RetryingCall.inBackground(
                client(),
                () -> "the release of an item of " + keys.name(),
                () -> !lease.remaining().isZero(),
                () -> fence.send(lease.id(), txn));
    }

    Telemetry telemetry() {
        return new Telemetry(client(), keys.name());
    }

    CompletableFuture<QueueSizes> sizes() {
        Txn counts = Txn.of(
                Get.prefix(keys.itemsPrefix()).countOnly(),
                Get.prefix(keys.claimsPrefix()).countOnly(),
                Get.prefix(keys.delayedPrefix()).countOnly(),
                Get.prefix(keys.deadPrefix()).countOnly());
        return InternalKv.send(kv(), counts).thenApply(counted -> {
            long claimed = counted.get(1).count();
            return new QueueSizes(
                    counted.get(0).count() - claimed,
                    claimed,
                    counted.get(2).count(),
                    counted.get(3).count());
        });
    }
}
