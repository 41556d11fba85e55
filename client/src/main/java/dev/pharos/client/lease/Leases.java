package dev.pharos.client.lease;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.wire.Internal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * Blocking access to leases. Keys that are bound to a lease are deleted when it ends. A call that fails or takes longer
 * than its timeout throws a {@link CallFailedException}. Thread-safe.
 */
public final class Leases {
    private final AsyncLeases async;

    /** For the blocking methods: their futures complete on the network thread, so that no callback thread is needed. */
    private final AsyncLeases direct;

    /** @hidden */
    @Internal
    public Leases(AsyncLeases async) {
        this.async = async;
        this.direct = async.direct();
    }

    /** Returns the asynchronous API. */
    public AsyncLeases async() {
        return async;
    }

    /** Returns the same API with another timeout for each call. */
    public Leases withTimeout(Duration timeout) {
        return new Leases(async.withTimeout(timeout));
    }

    /**
     * Grants a lease and renews it until it is closed or lost.
     *
     * @param ttl how long the lease lives without renewal, in whole seconds, at least one; servers may grant more
     */
    public KeepAliveLease keepAlive(Duration ttl) {
        return Futures.await(direct.keepAlive(ttl));
    }

    /** Does the same as {@link #keepAlive(Duration)} without blocking. */
    public CompletableFuture<KeepAliveLease> keepAliveAsync(Duration ttl) {
        return async.keepAlive(ttl);
    }

    /**
     * Renews an existing lease until it is closed or lost. Closing it revokes the lease; to hand it to another client,
     * call {@link KeepAliveLease#stopRenewal}.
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
     * @throws CallFailedException also if the lease doesn't exist
     */
    public Duration renew(long lease) {
        return Futures.await(direct.renew(lease));
    }

    /** Returns what the servers know about a lease; empty if it doesn't exist. */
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
