package dev.pharos.raft.core;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.core.RaftCore.ProposalOutcome;
import dev.pharos.raft.core.Ready.Write;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.RaftOptions.Timing;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.quorum.MembershipChanger;
import java.util.List;
import java.util.random.RandomGenerator;

/** Runs the core of member 1 alone: a test passes inputs to it and checks the output. */
final class CoreTestDriver {
    static final long SELF = 1;
    static final int ELECTION_TICKS = 10;

    /** Without pre-vote and with the shortest timeout, so that tests contain only what they are about. */
    static final RaftOptions OPTIONS = RaftOptions.defaults().with(new Timing(ELECTION_TICKS, 1, PreVote.OFF));

    static final RaftOptions PRE_VOTE = OPTIONS.with(new Timing(ELECTION_TICKS, 1, PreVote.ON));
    static final Membership THREE = Membership.ofVoters(1, 2, 3);

    /** Always returns 0, so that the election timeout is exactly {@link #ELECTION_TICKS}. */
    private static final RandomGenerator NO_CHANCE = () -> 0;

    private final RaftCore core;

    private CoreTestDriver(RaftCore core) {
        this.core = core;
    }

    /** The initial state of the member. Starts from defaults and is changed with withers. */
    record Start(RaftOptions options, Membership membership, HardState hardState, Snapshot snapshot, List<Entry> log) {
        static final Start EMPTY = new Start(OPTIONS, THREE, HardState.INITIAL, Snapshot.NONE, List.of());

        Start with(RaftOptions other) {
            return new Start(other, membership, hardState, snapshot, log);
        }

        Start with(Membership other) {
            return new Start(options, other, hardState, snapshot, log);
        }

        Start in(long term, long vote, long commit) {
            return new Start(options, membership, new HardState(term, vote, commit), snapshot, log);
        }

        /** Sets the entries of the log, after the snapshot if there is one. */
        Start holding(Entry... entries) {
            return new Start(options, membership, hardState, snapshot, List.of(entries));
        }

        Start from(Snapshot other) {
            return new Start(options, membership, hardState, other, log);
        }

        /** Creates a follower whose state machine has applied all committed entries. */
        CoreTestDriver follower() {
            return follower(NO_CHANCE);
        }

        private CoreTestDriver follower(RandomGenerator chance) {
            long applied = Math.max(hardState.commit(), snapshot.at().index());
            RaftLog raftLog = new RaftLog(snapshot, log, hardState, applied);
            return new CoreTestDriver(
                    new RaftCore(new RaftCore.Start(SELF, options, hardState, raftLog, membership, chance)));
        }

        /** Creates a follower in term 1 that has heard from member 2 as the leader. */
        CoreTestDriver followerOfTwo() {
            return followerOfTwo(NO_CHANCE);
        }

        /** Like {@link #followerOfTwo()}, with a source of random election timeouts. */
        CoreTestDriver followerOfTwo(RandomGenerator chance) {
            CoreTestDriver driver = in(Math.max(1, hardState.term()), hardState.vote(), hardState.commit())
                    .follower(chance);
            driver.core.step(IncomingMessages.heartbeat(2, driver.core.status().term(), 0));
            driver.drain();
            return driver;
        }

        /**
         * Creates a leader that was elected in the next term by all members. All of them have its empty entry and know
         * that it is committed, and this member has applied it. No output is pending.
         */
        CoreTestDriver leader() {
            CoreTestDriver driver = follower();
            driver.tick(ELECTION_TICKS);
            driver.drain();
            driver.hear(IncomingMessages::vote);
            driver.drain();
            driver.hear((from, term) ->
                    IncomingMessages.accepted(from, term, driver.core.log().lastIndex()));
            driver.drain();
            return driver;
        }
    }

    /** Creates a message from a member in a term. */
    interface Saying {
        RaftMessage by(long from, long term);
    }

    RaftCore core() {
        return core;
    }

    /** Delivers this message from every other member in the current term. */
    void hear(Saying saying) {
        Membership membership = core.status().membership();
        for (long member : membership.members().toArray()) {
            if (member != SELF) {
                core.step(saying.by(member, core.status().term()));
            }
        }
    }

    void tick(int times) {
        for (int i = 0; i < times; i++) {
            core.tick();
        }
    }

    ProposalOutcome propose(String command) {
        return core.propose(Proposal.command(Payload.utf8(command)));
    }

    ProposalOutcome propose(MembershipChange change) {
        return core.propose(MembershipChangeCodec.propose(change));
    }

    Ready ready() {
        return core.ready();
    }

    /** Carries out all pending output for the disk and the state machine, and drops the messages. */
    void drain() {
        for (Ready ready = core.ready(); !ready.isEmpty(); ready = core.ready()) {
            ready.write().map(Write::number).ifPresent(core::persisted);
            ready.restore().ifPresent(snapshot -> core.restored(snapshot.at().index()));
            if (!ready.committed().isEmpty()) {
                apply(ready.committed());
            }
        }
    }

    /** Applies entries like {@code Applier}. */
    void apply(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.changesMembership()) {
                MembershipChange change = MembershipChangeCodec.decode(entry);
                core.membershipApplied(MembershipChanger.apply(core.status().membership(), change)
                        .membership());
            }
        }
        core.applied(entries.get(entries.size() - 1).index());
    }

    static Entry entry(long term, long index) {
        return IncomingMessages.entry(term, index, "");
    }

    static Snapshot snapshot(long term, long index) {
        return new Snapshot(new EntryId(term, index), THREE, Payload.utf8("state"));
    }
}
