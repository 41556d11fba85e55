package dev.pharos.recipes.session;

import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;

/** Listener for the leases of a session. One call is made at a time, on callback threads. */
public interface SessionListener {
    /** The session has a lease. Write keys now that should be bound to it. */
    void onLeaseGranted(KeepAliveLease lease);

    /** The lease is lost, or may be, and the keys that were bound to it with it. */
    void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason);

    /** A request for a lease has failed, and will be repeated; {@link Session#requestFailure} says why. */
    default void onRequestFailed() {}

    /** No further lease follows: the session was closed, or its only lease is lost. */
    default void onSessionEnded() {}
}
