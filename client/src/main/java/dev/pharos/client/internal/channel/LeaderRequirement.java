package dev.pharos.client.internal.channel;

/** Whether the member must have a leader to serve a call or stream (etcd: {@code WithRequireLeader}). */
public enum LeaderRequirement {
    NOT_REQUIRED,
    /** A member without a leader rejects the call or closes the stream, so that the client can go to another one. */
    REQUIRED
}
