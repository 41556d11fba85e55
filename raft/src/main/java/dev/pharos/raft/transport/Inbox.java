package dev.pharos.raft.transport;

import dev.pharos.raft.model.RaftMessage;

/**
 * Receives messages from the network for one member. It never blocks: if the member is overloaded, messages are
 * dropped. Thread-safe.
 */
public interface Inbox {
    /** Accepts a message. If it is invalid or for another member, it is dropped. */
    void receive(RaftMessage message);

    /** Reports that messages to this member were lost, or probably were. */
    void unreachable(long member);

    /**
     * Reports that the process of this member has probably exited. If it was the leader, the election starts at once. A
     * false report cannot damage the log, and cannot depose a leader that a majority still follows.
     */
    void gone(long member);
}
