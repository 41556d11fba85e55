package dev.pharos.raft.model;

/** How a leader makes sure that it still leads before it answers a read. */
public enum ReadMode {
    /** With a round of heartbeats after the read has arrived (thesis 6.4). This doesn't depend on clocks. */
    QUORUM,
    /**
     * With a recent round of heartbeats, which grants a lease (thesis 6.4.1). This is only correct if no member's clock
     * runs faster than another's by more than {@code (electionTicks - 1) / (electionTicks - leaseMarginTicks)}, and if
     * all members of the group use this setting: a member that has heard from a leader must not vote for an election
     * timeout, whatever happens to the member meanwhile.
     */
    LEASE
}
