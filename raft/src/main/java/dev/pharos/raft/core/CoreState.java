package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.ReadMode;

/** The state that all roles of a member share: its term and vote, its log, its membership, and its outbox. */
final class CoreState {
    final long self;
    final RaftOptions options;
    final TermAndVote vote;
    final RaftLog log;
    final ElectionTimer clock;
    final Outbox outbox = new Outbox();
    final StallDetector stalls;
    boolean requiresSnapshotForNewMembers;
    private Membership membership;
    /** Stops counting at the election timeout. A member starts as if it had just heard from a leader. */
    private int ticksSinceLeaderHeard;

    CoreState(RaftCore.Start start) {
        this.self = start.self();
        this.options = start.options();
        this.vote = new TermAndVote(start.hardState());
        this.log = start.log();
        this.membership = start.membership();
        this.clock = new ElectionTimer(options.timing().electionTicks(), start.random());
        this.stalls = new StallDetector(log, options.timing().electionTicks());
    }

    Membership membership() {
        return membership;
    }

    void changeMembership(Membership next) {
        membership = next;
    }

    /**
     * Returns whether this member may ever campaign: it is a voter, and its log isn't waiting for a snapshot to be
     * restored.
     */
    boolean isPromotable() {
        return membership.isVoter(self) && !log.awaitsRestore();
    }

    /**
     * Returns whether this member may campaign now. If committed membership changes are not applied yet, it would count
     * the wrong voters, so it waits for another timeout. If its disk doesn't respond, it couldn't vote for itself.
     */
    boolean mayCampaign() {
        return isPromotable() && !log.hasUnappliedMembershipChange() && !stalls.isDiskStalled();
    }

    /**
     * Returns the number of voters with a smaller id than this member, not counting {@code without}. Voters campaign in
     * this order.
     */
    int votersBefore(long without) {
        int before = 0;
        MemberSet voters = membership.voters();
        for (int position = 0; position < voters.size() && voters.get(position) != self; position++) {
            before += voters.get(position) == without ? 0 : 1;
        }
        return before;
    }

    void elapse(int ticks) {
        clock.elapse(ticks);
        if (ticks > 0) {
            stalls.timePassed();
        }
        ticksSinceLeaderHeard =
                Math.min(ticksSinceLeaderHeard + ticks, options.timing().electionTicks());
    }

    void leaderHeard() {
        ticksSinceLeaderHeard = 0;
        clock.heardLeader();
    }

    boolean isLeaderSilent() {
        return 2 * ticksSinceLeaderHeard > options.timing().electionTicks();
    }

    /**
     * Returns whether a leader may be serving lease reads because this member has heard from it recently. This promise
     * outlives the term in which it was given, even if the member no longer knows the leader.
     */
    boolean isBoundByLease() {
        return options.reads().mode() == ReadMode.LEASE
                && ticksSinceLeaderHeard < options.timing().electionTicks();
    }

    boolean isBallotPersisted() {
        HardState persisted = log.persistence().persistedState();
        return persisted.term() == vote.term() && persisted.vote() == vote.vote();
    }

    Envelope envelopeTo(long member) {
        return new Envelope(self, member, vote.term());
    }

    /** The current term and the vote that this member has given in it. */
    static final class TermAndVote {
        private long term;
        /** 0 if this member hasn't voted in this term. */
        private long vote;

        TermAndVote(HardState recovered) {
            term = recovered.term();
            vote = recovered.vote();
        }

        long term() {
            return term;
        }

        long vote() {
            return vote;
        }

        void advanceTo(long newTerm) {
            Invariant.check(newTerm > term, "the term only increases", newTerm, term);
            term = newTerm;
            vote = 0;
        }

        void voteFor(long member) {
            Invariant.check(vote == 0 || vote == member, "a member votes only once per term", vote, member);
            vote = member;
        }

        HardState hardState(long commit) {
            return new HardState(term, vote, commit);
        }
    }
}
