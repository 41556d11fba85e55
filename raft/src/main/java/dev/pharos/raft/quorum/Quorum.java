package dev.pharos.raft.quorum;

import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongUnaryOperator;

/**
 * The quorum of a membership: a majority of its voters and, in a joint configuration, also one of the outgoing voters
 * (thesis 4.3). Learners never count.
 */
public final class Quorum {
    private final Majority incoming;
    private final Majority outgoing;

    public Quorum(Membership membership) {
        this.incoming = new Majority(membership.voters());
        this.outgoing = new Majority(membership.outgoing());
    }

    /**
     * Returns the largest value that a quorum has reached.
     *
     * @param valueOf returns the value that a voter has reached
     */
    public long reached(LongUnaryOperator valueOf) {
        return Math.min(incoming.reached(valueOf), outgoing.reached(valueOf));
    }

    public VoteResult result(VoteTally tally) {
        VoteResult first = incoming.result(tally);
        VoteResult second = outgoing.result(tally);
        if (first == second) {
            return first;
        }
        boolean lost = first == VoteResult.LOST || second == VoteResult.LOST;
        return lost ? VoteResult.LOST : VoteResult.PENDING;
    }

    /** One set of voters, of which more than half must agree. */
    static final class Majority {
        private final MemberSet voters;

        Majority(MemberSet voters) {
            this.voters = voters;
        }

        /**
         * Returns the largest value that more than half of the voters have reached. An empty set has reached every
         * value, so that it never holds back the other half of a joint configuration.
         */
        long reached(LongUnaryOperator valueOf) {
            int size = voters.size();
            if (size == 0) {
                return Long.MAX_VALUE;
            }
            long[] values = new long[size];
            for (int i = 0; i < size; i++) {
                values[i] = valueOf.applyAsLong(voters.get(i));
            }
            Arrays.sort(values);
            return values[size - (size / 2 + 1)];
        }

        VoteResult result(VoteTally tally) {
            int size = voters.size();
            if (size == 0) {
                return VoteResult.WON;
            }
            int granted = 0;
            int rejected = 0;
            for (int i = 0; i < size; i++) {
                switch (tally.ballotOf(voters.get(i))) {
                    case GRANTED -> granted++;
                    case REJECTED -> rejected++;
                    case MISSING -> {}
                }
            }
            int needed = size / 2 + 1;
            if (granted >= needed) {
                return VoteResult.WON;
            }
            return size - rejected >= needed ? VoteResult.PENDING : VoteResult.LOST;
        }
    }

    /** The state of an election. */
    public enum VoteResult {
        PENDING,
        WON,
        /** So many voters have rejected the candidate that the others can't form a majority. */
        LOST
    }

    /**
     * The responses that a candidate has received so far. Only the first response of a voter counts. Not thread-safe.
     */
    public static final class VoteTally {
        enum Ballot {
            GRANTED,
            REJECTED,
            MISSING
        }

        private final Map<Long, Ballot> ballots = new HashMap<>();

        public void grant(long voter) {
            ballots.putIfAbsent(voter, Ballot.GRANTED);
        }

        public void reject(long voter) {
            ballots.putIfAbsent(voter, Ballot.REJECTED);
        }

        Ballot ballotOf(long voter) {
            return ballots.getOrDefault(voter, Ballot.MISSING);
        }
    }
}
