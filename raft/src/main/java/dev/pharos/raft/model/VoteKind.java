package dev.pharos.raft.model;

/** What a vote is requested for. */
public enum VoteKind {
    /** Asks whether an election could be won. The response is not a promise (thesis 9.6). */
    PRE_VOTE,
    ELECTION,
    /**
     * An election that the old leader requested. Voters grant their votes in spite of the leader's lease (thesis 3.10).
     */
    TRANSFER
}
