package dev.pharos.raft.transport;

import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;

/**
 * Sends messages to other members. Messages may be lost, delayed, reordered and duplicated. The exception is
 * {@link dev.pharos.raft.model.RaftMessage.Forward}, which must arrive at most once, because the leader would append
 * each copy of a proposal. A transport that knows about a loss reports it with {@link Inbox#unreachable}.
 * Implementations must be thread-safe and must not block.
 */
public interface Transport {
    /**
     * Sends a message. Called by the raft loop and by the log thread. Snapshots are sent with {@link #sendSnapshot}.
     */
    void send(RaftMessage message);

    /**
     * Sends a snapshot with its data. It must always report the outcome to {@code delivery}, because the leader sends
     * nothing else to that member until then.
     */
    void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery);

    /** Receives the outcome of sending a snapshot. */
    interface SnapshotDelivery {
        void delivered();

        void failed();
    }
}
