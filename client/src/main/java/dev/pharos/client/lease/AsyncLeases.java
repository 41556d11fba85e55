package dev.pharos.client.lease;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.lease.RenewalQueue.RenewalResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseStatus;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Provides asynchronous access to leases. This class is thread-safe.
 *
 * <p>The returned futures complete on callback threads and can be cancelled. A future can only fail with a
 * {@link CallFailedException}. If you cancel a grant and the server grants the lease anyway, the client revokes the
 * lease.
 */
public final class AsyncLeases {
    private final LeaseRpc rpc;
    private final LeaseRenewalService renewalService;
    private final Namespace namespace;
    private final Duration timeout;
    private final CallbackDispatcher dispatcher;

    AsyncLeases(LeaseRpc rpc, Namespace namespace, Duration timeout, CallbackDispatcher dispatcher) {
        this.rpc = rpc;
        this.renewalService = rpc.renewalService();
        this.namespace = namespace;
        this.timeout = timeout;
        this.dispatcher = dispatcher;
    }

    /** Returns a view of this API that uses the given timeout for each call. */
    public AsyncLeases withTimeout(Duration newTimeout) {
        return new AsyncLeases(rpc, namespace, newTimeout, dispatcher);
    }

    /**
     * Grants a lease and renews it until it is closed or lost.
     *
     * @param ttl how long the lease lives without renewal. The TTL must be a whole number of seconds, and at least one
     *     second. The server may grant a longer TTL.
     */
    public CompletableFuture<KeepAliveLease> keepAlive(Duration ttl) {
        long requestedAt = renewalService.now();
        return handOver(
                rpc.grant(request(ttl), timeout).thenCompose(granted -> startRenewal(granted, requestedAt)),
                KeepAliveLease::close);
    }

    /**
     * Renews an existing lease until it is closed or lost. Closing the returned object revokes the lease. To hand the
     * lease over to another client instead, call {@link KeepAliveLease#stopRenewal}.
     */
    public CompletableFuture<KeepAliveLease> keepAlive(long lease) {
        return handOver(startRenewal(requireValidId(lease)), KeepAliveLease::stopRenewal);
    }

    /** Grants a lease that is not renewed automatically, and returns its id. */
    public CompletableFuture<Long> grant(Duration ttl) {
        return handOver(rpc.grant(request(ttl), timeout).thenApply(LeaseGrantResponse::getID), renewalService::revoke);
    }

    /** Revokes a lease and deletes the keys that are bound to it. */
    public CompletableFuture<Void> revoke(long lease) {
        LeaseRevokeRequest request =
                LeaseRevokeRequest.newBuilder().setID(requireValidId(lease)).build();
        return map(rpc.revoke(request, timeout), done -> null);
    }

    /** Renews a lease once and returns its new remaining time. Fails if the lease doesn't exist. */
    public CompletableFuture<Duration> renew(long lease) {
        return map(
                rpc.renewOnce(requireValidId(lease), timeout),
                renewalResult -> Duration.ofNanos(requireAlive(renewalResult).ttlNanos()));
    }

    /** Returns the state of a lease as the servers know it, or an empty result if the lease does not exist. */
    public CompletableFuture<Optional<LeaseInfo>> find(long lease) {
        LeaseTimeToLiveRequest request = LeaseTimeToLiveRequest.newBuilder()
                .setID(requireValidId(lease))
                .setKeys(true)
                .build();
        return map(rpc.timeToLive(request, timeout), response -> LeaseInfo.of(response, namespace));
    }

    /** Returns the ids of all leases in the cluster, as one member knows them. */
    public CompletableFuture<List<Long>> list() {
        return map(
                rpc.list(timeout),
                response -> response.getLeasesList().stream()
                        .map(LeaseStatus::getID)
                        .toList());
    }

    /** Returns the same API with futures that complete on the network thread, for callers that only block on them. */
    AsyncLeases direct() {
        return new AsyncLeases(rpc, namespace, timeout, new CallbackDispatcher(Runnable::run));
    }

    /**
     * If the response took long because no server was reachable, the lease may be about to expire; then it is renewed
     * first.
     */
    private CompletableFuture<KeepAliveLease> startRenewal(LeaseGrantResponse granted, long requestedAt) {
        LeaseValidity validity = LeaseValidity.ofSeconds(requestedAt, granted.getTTL());
        return validity.stateAt(renewalService.now()) == LeaseState.HELD
                ? CompletableFuture.completedFuture(renewalService.add(granted.getID(), validity))
                : startRenewal(granted.getID());
    }

    private CompletableFuture<KeepAliveLease> startRenewal(long lease) {
        return rpc.renewOnce(lease, timeout)
                .thenApply(renewalResult -> renewalService.add(lease, requireAlive(renewalResult)));
    }

    private static LeaseValidity requireAlive(RenewalResult renewalResult) {
        if (!renewalResult.isAlive()) {
            throw CallFailedException.of(EtcdError.LEASE_NOT_FOUND.toStatus(), Outcome.NOT_APPLIED);
        }
        return renewalResult.validity();
    }

    private static LeaseGrantRequest request(Duration ttl) {
        if (ttl.toSeconds() < 1 || ttl.toNanosPart() != 0) {
            throw new IllegalArgumentException("the TTL must be a positive whole number of seconds: " + ttl);
        }
        return LeaseGrantRequest.newBuilder().setTTL(ttl.toSeconds()).build();
    }

    private static long requireValidId(long lease) {
        if (lease == 0) {
            throw new IllegalArgumentException("the lease ID must not be 0");
        }
        return lease;
    }

    private <M, A> CompletableFuture<A> map(CompletableFuture<M> response, Function<M, A> mapper) {
        return dispatcher.dispatch(Futures.map(response, mapper));
    }

    /** Undoes a result that arrives after the future was cancelled. */
    private <A> CompletableFuture<A> handOver(CompletableFuture<A> response, Consumer<A> undo) {
        CompletableFuture<A> result = dispatcher.dispatch(response.copy());
        whenDone(result, (value, failure) -> {
            if (result.isCancelled()) {
                detach(response.thenAccept(undo));
            }
        });
        return result;
    }

    List<Endpoint> endpoints() {
        return rpc.endpoints();
    }

    @Override
    public String toString() {
        return "AsyncLeases" + endpoints();
    }
}
