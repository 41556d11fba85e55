package dev.pharos.raft.model;

/** An event that the core reports to observers and metrics. The protocol doesn't depend on it. */
public sealed interface RaftEvent {
    /** The member changed its role, or follows another leader (0 if none is known). */
    record RoleChanged(RoleName role, long term, long leader) implements RaftEvent {}

    /** This membership is now in effect. */
    record MembershipChanged(Membership membership) implements RaftEvent {}

    /** A leader stepped down because it didn't hear from a majority for an election timeout. */
    record QuorumLost(long term) implements RaftEvent {}

    /** A leader whose disk or state machine is stalled asks another member to take over. */
    record LeaderStalled(long term, long successor) implements RaftEvent {}

    /** A follower lags so far behind that the leader has to send it a snapshot. */
    record SnapshotNeeded(long member, EntryId at) implements RaftEvent {}

    /** A member needs a snapshot, but the newest one was taken before it joined. A new one must be taken. */
    record SnapshotOutdated(long member, EntryId at) implements RaftEvent {}

    /** The leader abandoned the transfer of its leadership to this member. */
    record TransferAbandoned(long target) implements RaftEvent {}

    /** A message was dropped because no correct member sends it. */
    record ImpossibleMessage(RaftMessage message) implements RaftEvent {}
}
