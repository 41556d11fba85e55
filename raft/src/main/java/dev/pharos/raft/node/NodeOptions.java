package dev.pharos.raft.node;

/**
 * The limits of a running member.
 *
 * @param maxPendingProposals proposals and reads that may wait for a response; more are rejected
 * @param mailboxCapacity inputs that may wait for the raft loop; further messages are dropped
 * @param maxUnappliedEntries committed entries that may wait for this member's state machine; beyond that, this member
 *     rejects proposals
 * @param timeoutTicks after this many ticks without a response, the outcome of a proposal is unknown
 */
public record NodeOptions(
        int maxPendingProposals,
        int mailboxCapacity,
        long maxUnappliedEntries,
        int timeoutTicks,
        SnapshotPolicy snapshots) {

    /**
     * When to take a snapshot: after a number of entries or bytes, whichever comes first. Of the entries before the
     * snapshot, {@code keepEntries} stay in memory for lagging members, as far as they fit into {@code everyBytes}.
     */
    public record SnapshotPolicy(long everyEntries, long everyBytes, long keepEntries) {
        public SnapshotPolicy {
            if (everyEntries < 1 || everyBytes < 1 || keepEntries < 0) {
                throw new IllegalArgumentException(
                        "snapshot intervals must be positive and keepEntries must not be negative: everyEntries="
                                + everyEntries + ", everyBytes=" + everyBytes + ", keepEntries=" + keepEntries);
            }
        }
    }

    public NodeOptions {
        if (maxPendingProposals < 1 || mailboxCapacity < 1 || maxUnappliedEntries < 1 || timeoutTicks < 1) {
            throw new IllegalArgumentException("all limits must be positive: " + maxPendingProposals + " proposals, "
                    + mailboxCapacity + " inputs, " + maxUnappliedEntries + " unapplied entries, " + timeoutTicks
                    + " ticks");
        }
    }

    /** Returns etcd's snapshot interval, permitted lag and request timeout, with ticks of 100 ms. */
    public static NodeOptions defaults() {
        return new NodeOptions(50_000, 65_536, 5_000, 70, new SnapshotPolicy(10_000, 128L << 20, 5_000));
    }
}
