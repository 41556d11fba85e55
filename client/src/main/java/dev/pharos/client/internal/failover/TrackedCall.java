package dev.pharos.client.internal.failover;

/** A call or stream in progress that can be moved to another member. Called on the scheduler's thread. */
public interface TrackedCall<M extends MemberConnection> {
    /** Measures the time until the next response. */
    ResponseTimer timer();

    /**
     * Called when the response is overdue and another member has passed a health check. Continues there if possible.
     */
    void moveTo(M member);

    /**
     * Called when the active member has changed. Moves there if an interruption does no harm, unless it runs on that
     * connection already.
     */
    void onActiveEndpointChanged(M active);

    /** Called at each check while the call is open: at least once, unless it ends within a quarter of a second. */
    default void onStillOpen() {}

    /** Fails the call because the client was closed. */
    void abort();
}
