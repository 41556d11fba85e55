package dev.pharos.raft.core;

import dev.pharos.raft.core.ReadIndexRounds.Request;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.ReadMode;
import java.util.ArrayList;
import java.util.List;

/** Confirms linearizable reads on the leader: its own and those that followers forward. */
final class LeaderReads {
    private final CoreState state;
    private final ReadIndexRounds rounds;
    /**
     * Reads that arrived before this leader committed an entry of its term. Until then its commit index may be outdated
     * (thesis 6.4).
     */
    private List<Request> early = new ArrayList<>();

    private long nowTick;
    /**
     * Set permanently when this leader transfers leadership, because its successor doesn't wait for the lease to end.
     */
    private boolean leaseGivenUp;

    LeaderReads(CoreState state) {
        this.state = state;
        this.rounds = new ReadIndexRounds(state.options.reads().maxPending());
    }

    ReadIndexRounds rounds() {
        return rounds;
    }

    boolean isFull() {
        return rounds.isFull() || early.size() >= state.options.reads().maxPending();
    }

    void elapse(int ticks) {
        nowTick += ticks;
    }

    void giveUpLease() {
        leaseGivenUp = true;
    }

    void add(long member, Payload context) {
        long committed = state.log.committed();
        if (!hasCommittedInTerm()) {
            early.add(new Request(member, context, 0));
        } else if (holdsLease()) {
            respond(new Request(member, context, committed));
        } else {
            rounds.add(new Request(member, context, committed));
        }
    }

    /** Continues with the reads that waited for the first commit of the term. */
    void onCommit() {
        if (!early.isEmpty() && hasCommittedInTerm()) {
            List<Request> waited = early;
            early = new ArrayList<>();
            waited.forEach(request -> add(request.member(), request.context()));
        }
    }

    boolean wantsRound() {
        return rounds.wantsRound();
    }

    /**
     * Returns whether the next heartbeat should start a round. With leases every heartbeat does, unless a round is
     * still open, because that renews the lease.
     */
    boolean renewsLease() {
        return state.options.reads().mode() == ReadMode.LEASE && !rounds.isUnderWay();
    }

    void startRound() {
        rounds.start(nowTick);
    }

    void confirm(long answeredByQuorum) {
        rounds.confirm(answeredByQuorum).forEach(this::respond);
    }

    private boolean hasCommittedInTerm() {
        return state.log.termAt(state.log.committed()) == state.vote.term();
    }

    private boolean holdsLease() {
        RaftOptions.Reads options = state.options.reads();
        int leaseTicks = state.options.timing().electionTicks() - options.leaseMarginTicks();
        return options.mode() == ReadMode.LEASE
                && !leaseGivenUp
                && rounds.confirmedStartTick() != Long.MIN_VALUE
                && nowTick - rounds.confirmedStartTick() < leaseTicks;
    }

    private void respond(Request request) {
        if (request.member() == state.self) {
            state.outbox.grantRead(request.context(), request.index());
        } else {
            state.outbox.send(
                    new ReadIndexResponse(state.envelopeTo(request.member()), request.context(), request.index()));
        }
    }
}
