package dev.pharos.recipes.session;

import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;

/** A listener for the leases of a session. Its methods are called on callback threads, one call at a time. */
public interface SessionListener {
    /** Called when the session has obtained a lease. Use this call to write keys that should be bound to the lease. */
    void onLeaseGranted(KeepAliveLease lease);

    /** Called when the lease is lost or may be lost, together with the keys that were bound to it. */
    void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason);

    /** Called when a lease request has failed and will be retried. {@link Session#requestFailure} has the reason. */
    default void onRequestFailed() {}

    /** Called when no further lease will follow, because the session was closed or its only lease was lost. */
    default void onSessionEnded() {}
}
