package dev.pharos.raft.core;

import dev.pharos.raft.core.Progress.ProgressMode;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.RoleName;
import java.util.List;

/**
 * The state of a member at one moment, for people, metrics and tests.
 *
 * @param logBytes the size of the log entries that are in memory
 */
public record RaftStatus(
        RoleName role,
        long term,
        long vote,
        long leader,
        long committed,
        long applied,
        EntryId last,
        Membership membership,
        long logBytes) {

    /** What a leader knows about another member. */
    public record Peer(long member, ProgressMode mode, long match, long next) {}

    /** A leader's view of the other members; empty if this member doesn't lead. */
    public record Peers(List<Peer> peers, long transferTarget) {
        static final Peers NONE = new Peers(List.of(), 0);
    }
}
