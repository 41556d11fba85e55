package dev.pharos.kvstore.operations;

/** Receives operations that aren't in the log, for metrics. Called on any thread; must not block. */
public interface OperationListener {
    OperationListener NONE = new OperationListener() {};

    /** A view was opened for a request. */
    default void viewOpened() {}

    /** The kind of a read. */
    enum Read {
        RANGE,
        /** A read-only transaction. */
        TXN
    }

    /** A read has succeeded or failed. The time includes the confirmation of the read. */
    default void readSucceeded(Read read, long nanos) {}

    default void readFailed(Read read, long nanos) {}

    /** A write has to wait, because its writer fills the history faster than it can be compacted. */
    default void writeDelayed() {}

    default void leaseRenewed() {}

    /** An expired lease was revoked. */
    default void leaseExpired() {}

    /** This member, as the leader, has promoted a learner or rejected the promotion. */
    default void learnerPromoted() {}

    default void promotionRejected(String reason) {}

    /** The hash of the whole store, and the hash of the keys up to a revision, were computed. */
    default void storeHashed(long nanos) {}

    default void hashedRevision(long nanos) {}

    /** A defragmentation has started or ended. */
    default void defragmentationStarted() {}

    default void defragmentationEnded(long nanos) {}

    /** A snapshot was sent to a client. */
    default void snapshotSent(long nanos) {}
}
