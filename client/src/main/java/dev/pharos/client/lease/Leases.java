package dev.pharos.client.lease;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Provides blocking access to leases. When a lease expires or is revoked, the keys that are bound to it are deleted.
 *
 * <p>A call that fails or times out throws a {@link CallFailedException}. This class is thread-safe.
 */
public final class Leases {
    private final AsyncLeases async;

    /** For the blocking methods: their futures complete on the network thread, so that no callback thread is needed. */
    private final AsyncLeases direct;

    Leases(AsyncLeases async) {
        this.async = async;
        this.direct = async.direct();
    }

    /** Returns the asynchronous API. */
    public AsyncLeases async() {
        return async;
    }

    /** Returns a view of this API that uses the given timeout for each call. */
    public Leases withTimeout(Duration timeout) {
        return new Leases(async.withTimeout(timeout));
    }

    /**
     * Grants a lease and renews it until it is closed or lost.
     *
     * @param ttl how long the lease lives without renewal. The TTL must be a whole number of seconds, and at least one
     *     second. The server may grant a longer TTL.
     */
    public KeepAliveLease keepAlive(Duration ttl) {
        return Futures.await(direct.keepAlive(ttl));
    }

    /** Does the same as {@link #keepAlive(Duration)} without blocking. */
    public CompletableFuture<KeepAliveLease> keepAliveAsync(Duration ttl) {
        return async.keepAlive(ttl);
    }

    /**
     * Renews an existing lease until it is closed or lost. Closing the returned object revokes the lease. To hand the
     * lease over to another client instead, call {@link KeepAliveLease#stopRenewal}.
     */
    public KeepAliveLease keepAlive(long lease) {
        return Futures.await(direct.keepAlive(lease));
    }

    /** Grants a lease that is not renewed automatically, and returns its id. */
    public long grant(Duration ttl) {
        return Futures.await(direct.grant(ttl));
    }

    /** Revokes a lease and deletes the keys that are bound to it. */
    public void revoke(long lease) {
        Futures.await(direct.revoke(lease));
    }

    /**
     * Renews a lease once and returns its new remaining time.
     *
     * @throws CallFailedException if the lease does not exist, or if the call fails for another reason
     */
    public Duration renew(long lease) {
        return Futures.await(direct.renew(lease));
    }

    /** Returns the state of a lease as the servers know it, or an empty result if the lease does not exist. */
    public Optional<LeaseInfo> find(long lease) {
        return Futures.await(direct.find(lease));
    }

    /** Returns the ids of all leases in the cluster, as one member knows them. */
    public List<Long> list() {
        return Futures.await(direct.list());
    }

    @Override
    public String toString() {
        return "Leases" + async.endpoints();
    }
}
