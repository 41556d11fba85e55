package dev.pharos.client.lease;

/** Why a lease was lost. */
public enum LeaseLossReason {
    /** A server reported that the lease no longer exists. */
    EXPIRED_OR_REVOKED("the lease expired or was revoked"),
    /** The lease has another TTL now, so a client has granted its ID again after it had ended. */
    REPLACED("the lease was replaced by another lease with the same ID"),
    /** No renewal succeeded within the TTL, so the lease may have expired. */
    NOT_RENEWED_IN_TIME("the lease could not be renewed in time"),
    /** The servers reject renewals because the user lacks permission for a key that is bound to the lease. */
    RENEWAL_REJECTED("the renewal was rejected, because the user lacks permission for a key of the lease"),
    /**
     * The client abandoned the lease, because a write received no response and the client could not ensure that the
     * write will not be applied later. The log contains the reason.
     */
    ABANDONED("the client abandoned the lease, because a write got no response and writing its fence key failed");

    private final String description;

    LeaseLossReason(String description) {
        this.description = description;
    }

    /** Returns a description of the reason, for use in messages. */
    public String description() {
        return description;
    }
}
