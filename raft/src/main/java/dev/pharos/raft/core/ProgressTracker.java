package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.quorum.Quorum;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The replication progress of all other members, and the positions that a quorum has reached. Owned by the leader; not
 * thread-safe.
 */
final class ProgressTracker {
    private final long self;
    private final RaftOptions.Flow flow;
    private final Map<Long, Progress> others = new TreeMap<>(Long::compareUnsigned);
    private Quorum quorum;

    ProgressTracker(long self, Membership membership, long lastIndex, RaftOptions.Flow flow) {
        this.self = self;
        this.flow = flow;
        this.quorum = new Quorum(membership);
        changeTo(membership, lastIndex);
        others.values().forEach(Progress::forgetActivity);
    }

    /** Adopts a new membership: keeps the progress of remaining members, adds new ones and removes the others. */
    void changeTo(Membership membership, long lastIndex) {
        quorum = new Quorum(membership);
        MemberSet members = membership.members();
        others.keySet().removeIf(member -> !members.contains(member));
        for (int i = 0; i < members.size(); i++) {
            long member = members.get(i);
            if (member != self && !others.containsKey(member)) {
                Progress fresh = new Progress(lastIndex + 1, flow);
                // New members count as heard from. Otherwise the next quorum check could depose the leader before they
                // had a chance to respond.
                fresh.heard();
                others.put(member, fresh);
            }
        }
    }

    @Nullable
    Progress of(long member) {
        return others.get(member);
    }

    void forEach(ObjLongConsumer<Progress> action) {
        others.forEach((member, progress) -> action.accept(progress, member));
    }

    /**
     * Returns the log index that a quorum has reached.
     *
     * @param own the index that this member itself has persisted
     */
    long matchedByQuorum(long own) {
        return quorum.reached(member -> member == self ? own : match(member));
    }

    /**
     * Returns the newest heartbeat round that a quorum has answered.
     *
     * @param own the current round of this member itself
     */
    long roundAnsweredByQuorum(long own) {
        return quorum.reached(member -> member == self ? own : progress(member).answeredRound());
    }

    /** Returns whether a quorum has responded since the last call. */
    boolean checkQuorumActive() {
        long active =
                quorum.reached(member -> member == self || progress(member).isRecentlyActive() ? 1 : 0);
        others.values().forEach(Progress::forgetActivity);
        return active >= 1;
    }

    /** Returns the first entry that any member will need, ignoring those that have been silent for minutes. */
    OptionalLong neededFrom() {
        long needed = Long.MAX_VALUE;
        for (Progress progress : others.values()) {
            needed = Math.min(needed, progress.needs().orElse(Long.MAX_VALUE));
        }
        return needed == Long.MAX_VALUE ? OptionalLong.empty() : OptionalLong.of(needed);
    }

    private long match(long member) {
        return progress(member).match();
    }

    private Progress progress(long member) {
        Progress progress = others.get(member);
        Invariant.check(progress != null, "the progress of every voter is tracked", member);
        return Objects.requireNonNull(progress);
    }
}
