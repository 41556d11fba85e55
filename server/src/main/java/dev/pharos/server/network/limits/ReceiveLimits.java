package dev.pharos.server.network.limits;

/**
 * Limits for messages from other members.
 *
 * @param maxMessageBytes size of the largest Raft message
 * @param budget for incomplete messages of all members
 */
public record ReceiveLimits(int maxMessageBytes, ReceiveBudget budget) {

    public static ReceiveLimits of(int maxMessageBytes, long budgetBytes) {
        return new ReceiveLimits(maxMessageBytes, new ReceiveBudget(budgetBytes));
    }

    /** The limit for the message in front of a snapshot, in which etcd 3.4 and 3.5 send all their v2 keys. */
    public int maxSnapshotHeaderBytes() {
        return maxMessageBytes / 2;
    }
}
