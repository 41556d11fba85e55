package dev.pharos.recipes.internal.retry;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Compare.Operator;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import io.grpc.Status;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * Makes sure that a write without a response cannot take effect later. A network may deliver a request at any time,
 * for example after its sender has retried it, used the result and cleaned up.
 *
 * <p><b>Guarantee.</b> If a write through a fence fails, it either was applied before the next write through that
 * fence or the next {@link #settle} succeeded, or it is never applied.
 *
 * <p><b>Method.</b> Each write has one more condition: the <i>fence key</i> was not modified after a revision that the
 * client has already seen. Normally that key doesn't exist, so the condition costs no write. After an unknown outcome,
 * the client modifies the fence key, which makes the condition of all earlier requests false. All writes of a lease
 * share the key, so a write of another caller may be rejected too; it is then sent again with a newer revision. The
 * key is bound to the lease, and a request that arrives after the end of the lease fails for that reason.
 *
 * <p><b>Rejections.</b> The fence key is stored beside the data or under its owner. If the cluster rejects the key,
 * for example because a quota is exhausted, the lease itself is the fence: the client stops renewing it. A late write
 * can then still be applied, but what it creates expires with the lease.
 *
 * <p><b>Limit.</b> Nothing else may delete the fence key, and the store's revisions must not go back.
 *
 * <p>Thread-safe. Futures complete on the network thread. Cancelling one doesn't stop its request.
 */
public final class WriteFence {

    /** Stands for the lease of a fence key that is permanent. */
    public static final long NO_LEASE = 0;

    private static final System.Logger LOG = System.getLogger(WriteFence.class.getName());

    /** Each rejection means that another response was lost meanwhile, or that another client writes the key. */
    private static final int MAX_REJECTIONS = 32;

    /** A listener for leases that must no longer be used or renewed. */
    public interface LeaseLossListener {
        void onLost(long lease, LeaseLossReason reason);
    }

    /** The state that the fences of one session share, to save requests. */
    public static final class Context {

        private final Client client;
        private final LeaseLossListener leaseLoss;
        private final AtomicLong revision;

        /**
         * Creates the context.
         *
         * @param revision a revision that the store has reached, or 0
         */
        public Context(Client client, long revision, LeaseLossListener leaseLoss) {
            this.client = client;
            this.revision = new AtomicLong(revision);
            this.leaseLoss = leaseLoss;
        }
    }

    /** A request that can be applied as long as its fence key was not modified after its revision. */
    private record Ticket(String prefix, long lease, long revision) {
        String key() {
            return prefix + (lease == NO_LEASE ? "fence" : "lease-" + Long.toHexString(lease));
        }

        Compare isValid() {
            return Compare.modRevision(key(), Operator.LESS, revision + 1);
        }
    }

    private final Context context;
    private final String prefix;
    private final Set<Ticket> unresolved = ConcurrentHashMap.newKeySet();

    private volatile boolean namesOtherLeases;

    /** @param prefix where the fence key is stored */
    public WriteFence(Context context, String prefix) {
        this.context = context;
        this.prefix = prefix;
    }

    /** Declares that later writes come from the application, so a missing lease need not be that of the session. */
    public void allowOtherLeases() {
        namesOtherLeases = true;
    }

    /** Returns a fence for writes without a session. Its key is permanent, and belongs to the application. */
    public static WriteFence withoutSession(Client client, long knownRevision) {
        Context context = new Context(client, knownRevision, (lease, reason) -> {});
        return new WriteFence(context, ownerOf(client).fencePrefix());
    }

    /** Returns the keys of the application that a client belongs to. */
    public static ApplicationKeys ownerOf(Client client) {
        return ApplicationKeys.of(client.application(), client.user());
    }

    /** Returns the key of the fences {@link #withoutSession}. */
    static String permanentKey(Client client) {
        return new Ticket(ownerOf(client).fencePrefix(), NO_LEASE, 0).key();
    }

    /**
     * Settles earlier writes, and sends a transaction. It is not retried after a failure.
     *
     * @param lease the lease of the keys that the transaction writes, or {@link #NO_LEASE}
     * @param txn its else branch must only read, because a late request executes that branch
     */
    public CompletableFuture<TxnResult> send(long lease, Txn txn) {
        return send(lease, conditions -> txn);
    }

    /**
     * Like {@link #send(long, Txn)}, for a transaction whose else branch writes.
     *
     * @param txn is given the conditions that it must add to each writing transaction in its else branch
     */
    public CompletableFuture<TxnResult> send(long lease, Function<Compare[], Txn> txn) {
        return settle().thenCompose(settled -> send(lease, txn, 0));
    }

    /**
     * Settles earlier writes, and starts a call whose server checks the fence.
     *
     * @param call is given the revision after which the fence key must not have been modified
     */
    public <A> CompletableFuture<A> call(long lease, LongFunction<CompletableFuture<A>> call) {
        return settle().thenCompose(settled -> {
            Ticket ticket = newTicket(lease);
            return track(ticket, call.apply(ticket.revision()));
        });
    }

    private Ticket newTicket(long lease) {
        return new Ticket(prefix, lease, context.revision.get());
    }

    /** Adds the condition, and a read that shows whether the condition has failed. */
    private CompletableFuture<TxnResult> send(long lease, Function<Compare[], Txn> txn, int rejections) {
        Ticket ticket = newTicket(lease);
        Txn fenced = txn.apply(new Compare[] {ticket.isValid()})
                .and(ticket.isValid())
                .otherwise(Get.key(ticket.key()));
        return commit(ticket, fenced)
                .thenCompose(result -> unfenced(result, ticket)
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> rejections < MAX_REJECTIONS
                                ? send(lease, txn, rejections + 1)
                                : CompletableFuture.failedFuture(keptChanging(ticket))));
    }

    /** Removes the read of the fence key. Returns empty if the fence has rejected the transaction. */
    private static Optional<TxnResult> unfenced(TxnResult result, Ticket ticket) {
        if (result.succeeded()) {
            return Optional.of(result);
        }
        int size = result.results().size();
        if (result.get(size - 1)
                .first()
                .filter(key -> key.modRevision() > ticket.revision())
                .isPresent()) {
            return Optional.empty();
        }
        return Optional.of(
                new TxnResult(result.revision(), false, result.results().subList(0, size - 1)));
    }

    private static CallFailedException keptChanging(Ticket ticket) {
        return CallFailedException.of(
                Status.ABORTED.withDescription(
                        "the fence key " + ticket.key() + " was modified before each attempt to write"),
                Outcome.NOT_APPLIED);
    }

    private CompletableFuture<TxnResult> commit(Ticket ticket, Txn txn) {
        return track(ticket, InternalKv.send(context.client.kv().async(), txn)).thenApply(this::noteRevision);
    }

    private TxnResult noteRevision(TxnResult result) {
        context.revision.set(result.revision());
        return result;
    }

    private <A> CompletableFuture<A> track(Ticket ticket, CompletableFuture<A> response) {
        return response.exceptionallyCompose(failure -> {
            if (!(CompletionCause.of(failure) instanceof CallFailedException call
                    && call.outcome() == Outcome.NOT_APPLIED)) {
                unresolved.add(ticket);
            } else if (is(failure, EtcdError.LEASE_NOT_FOUND) && !namesOtherLeases) {
                context.leaseLoss.onLost(ticket.lease(), LeaseLossReason.EXPIRED_OR_REVOKED);
            }
            return CompletableFuture.failedFuture(failure);
        });
    }

    /**
     * Completes when no write that has failed so far can be applied any more. Normally that needs no request. After a
     * failure, call it again.
     */
    public CompletableFuture<Void> settle() {
        CompletableFuture<Void> settled = CompletableFuture.completedFuture(null);
        for (Ticket ticket : unresolved) {
            settled = settled.thenCompose(earlier -> invalidate(ticket)).thenRun(() -> unresolved.remove(ticket));
        }
        return settled;
    }

    /** Returns whether no failed write can still be applied. */
    public boolean isSettled() {
        return unresolved.isEmpty();
    }

    /** For a caller that gives up: retries {@link #settle} in the background, until the client is closed. */
    public void settleEventually() {
        detach(RetryingCall.inBackground(
                context.client, () -> "the write of the fence under " + prefix, () -> true, this::settle));
    }

    private CompletableFuture<?> invalidate(Ticket ticket) {
        Put put = Put.of(ticket.key(), "");
        Txn advance = Txn.when(ticket.isValid()).then(ticket.lease() == NO_LEASE ? put : put.withLease(ticket.lease()));
        return InternalKv.send(context.client.kv().async(), advance)
                .thenAccept(this::noteRevision)
                .exceptionallyCompose(failure -> {
                    if (is(failure, EtcdError.LEASE_NOT_FOUND)) {
                        return CompletableFuture.completedFuture(null);
                    }
                    return ticket.lease() != NO_LEASE
                                    && CompletionCause.of(failure) instanceof CallFailedException call
                                    && call.isRejection()
                            ? abandon(ticket, String.valueOf(call.getMessage()))
                            : CompletableFuture.failedFuture(failure);
                });
    }

    private CompletableFuture<Void> abandon(Ticket ticket, String reason) {
        LOG.log(
                System.Logger.Level.WARNING,
                "Abandoning lease {0}, because a write got no response and its fence key cannot be written: {1}",
                Long.toHexString(ticket.lease()),
                reason);
        context.leaseLoss.onLost(ticket.lease(), LeaseLossReason.ABANDONED);
        return CompletableFuture.completedFuture(null);
    }

    private static boolean is(Throwable failure, EtcdError error) {
        return CompletionCause.of(failure) instanceof CallFailedException call && call.is(error);
    }
}
