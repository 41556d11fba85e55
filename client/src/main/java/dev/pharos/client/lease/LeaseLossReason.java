package dev.pharos.client.lease;

/** Why a lease was lost. */
public enum LeaseLossReason {
    /** A server reported that the lease no longer exists. */
    EXPIRED_OR_REVOKED("it expired or was revoked"),
    /** No renewal succeeded within the TTL, so the lease may have expired. */
    NOT_RENEWED_IN_TIME("no server renewed it in time"),
    /** The servers reject renewals because the user lacks permission for a key that is bound to the lease. */
    RENEWAL_REJECTED("the servers reject its renewal: the user lacks permission for a key that is bound to it"),
    /**
     * The client abandoned the lease, because a write received no response and the client could not ensure that the
     * write will not be applied later. The log contains the reason.
     */
    ABANDONED("the client gave it up, because a write got no response and its fence key could not be written");

    private final String description;

    LeaseLossReason(String description) {
        this.description = description;
    }

    /** Returns a description of the reason, for use in messages. */
    public String description() {
        return description;
    }
}
