package dev.pharos.raft.simulation.invariant;

import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.VoteKind;
import java.util.HashMap;
import java.util.Map;

/**
 * Checks that a member still has everything it has promised to others after a crash: its term, its vote, and the
 * entries that it has accepted.
 */
final class Promises {
    private static final class Told {
        private long term;
        private long votedFor;
        private EntryId accepted = EntryId.ZERO;
    }

    private final Map<Long, Told> byMember = new HashMap<>();
    private long audited;

    /**
     * Records the promises of a message. Within a term, a log only grows, so as long as the term is the same, the log
     * contains the accepted entries.
     */
    void sent(long member, RaftMessage message, long currentTerm, RaftLog log) {
        Told told = byMember.computeIfAbsent(member, any -> new Told());
        if (!bindsTerm(message)) {
            return;
        }
        audited++;
        if (message.term() > told.term) {
            told.term = message.term();
            told.votedFor = 0;
            told.accepted = EntryId.ZERO;
        }
        if (message instanceof VoteResponse answer
                && answer.kind() != VoteKind.PRE_VOTE
                && answer.verdict() == Verdict.GRANTED) {
            told.votedFor = answer.to();
        }
        if (message instanceof AppendAccepted accepted
                && accepted.term() == told.term
                && accepted.term() == currentTerm
                && accepted.index() > told.accepted.index()) {
            long term = log.termAt(accepted.index());
            if (term >= 0) {
                told.accepted = new EntryId(term, accepted.index());
            }
        }
    }

    private static boolean bindsTerm(RaftMessage message) {
        if (message.term() == 0 || message instanceof RaftMessage.TransferLeader) {
            return false;
        }
        boolean preVote = (message instanceof VoteRequest request && request.kind() == VoteKind.PRE_VOTE)
                || (message instanceof VoteResponse answer && answer.kind() == VoteKind.PRE_VOTE);
        return !preVote;
    }

    void recovered(long member, HardState hardState, RaftLog log) {
        Told told = byMember.get(member);
        if (told == null) {
            return;
        }
        if (hardState.term() < told.term) {
            throw new Violation("durable term", member + " forgot term " + told.term + " and is in " + hardState);
        }
        if (hardState.term() > told.term) {
            return;
        }
        if (told.votedFor != 0 && hardState.vote() != told.votedFor) {
            throw new Violation("durable vote", member + " forgot its vote for " + told.votedFor + ": " + hardState);
        }
        boolean held = told.accepted.index() <= log.base().index() || log.holds(told.accepted);
        if (!held) {
            throw new Violation(
                    "durable entries", member + " said it has " + told.accepted + " and came back with " + log.last());
        }
    }

    long audited() {
        return audited;
    }
}
