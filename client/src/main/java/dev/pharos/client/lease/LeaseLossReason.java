package dev.pharos.client.lease;

/** Why a lease was lost. */
public enum LeaseLossReason {
    /** A server reported that the lease no longer exists. */
    EXPIRED_OR_REVOKED("it expired or was revoked"),
    /** No renewal succeeded within the TTL, so the lease may have expired. */
    NOT_RENEWED_IN_TIME("no server renewed it in time"),
    /** The servers reject renewals because the user lacks permission for a key that is bound to the lease. */
    RENEWAL_REJECTED("the servers reject its renewal: the user lacks permission for a key that is bound to it"),
    /** A write got no response, and the client could not make sure that it has no effect later. The log says why. */
    ABANDONED("the client gave it up, because a write got no response and its fence key could not be written");

    private final String description;

    LeaseLossReason(String description) {
        this.description = description;
    }

    /** Returns a text for messages. */
    public String description() {
        return description;
    }
}
