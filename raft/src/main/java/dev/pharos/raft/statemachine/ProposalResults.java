package dev.pharos.raft.statemachine;

/** Receives the results of commands from the state machine. Ids that no caller on this member waits for are ignored. */
public interface ProposalResults<R> {
    /** Completes the request with the result of its command, which has been applied. */
    void complete(long requestId, R result);

    /**
     * Returns whether a caller on this member may still wait for the result. No caller waits while the log is replayed,
     * or if the command was proposed by another member. The state machine can then skip building an expensive result.
     */
    default boolean isAwaited(long requestId) {
        return true;
    }
}
