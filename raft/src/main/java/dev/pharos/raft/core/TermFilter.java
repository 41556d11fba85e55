package dev.pharos.raft.core;

import dev.pharos.raft.model.RaftEvent.ImpossibleMessage;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.VoteAnswer;
import dev.pharos.raft.model.RaftMessage.VoteAnswer.Verdict;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.VoteKind;

/**
 * The rules for terms that apply in every role (Raft 5.1), including those of pre-vote and of the quorum check (thesis
 * 4.2.3, 9.6).
 */
final class TermFilter {
    /** Far higher than elections can reach, with room for as many more. */
    private static final long HIGHEST_TERM = Long.MAX_VALUE / 2;

    private final CoreState state;

    TermFilter(CoreState state) {
        this.state = state;
    }

    /** How a message is processed. */
    enum Decision {
        /** The role handles it. */
        IN,
        /** The member first becomes a follower in the term of the message. */
        IN_NEWER_TERM,
        /** The message is dropped. */
        NONE
    }

    Decision judge(RaftMessage message, long leader) {
        if (message.term() < 0 || message.term() > HIGHEST_TERM) {
            return impossible(message);
        }
        boolean outsideTerms = message instanceof Forward || message instanceof ReadIndexRequest;
        if (outsideTerms || message.term() == 0) {
            return outsideTerms && message.term() == 0 ? Decision.IN : impossible(message);
        }
        if (message instanceof VoteRequest request && request.kind() != VoteKind.TRANSFER && state.isBoundByLease()) {
            return Decision.NONE;
        }
        long term = state.vote.term();
        if (message.term() == term) {
            return Decision.IN;
        }
        if (message.term() < term) {
            answerStale(message);
            return Decision.NONE;
        }
        return decideOnNewerTerm(message, leader);
    }

    private Decision decideOnNewerTerm(RaftMessage message, long leader) {
        if (message instanceof VoteRequest request) {
            // A member that hears from a leader ignores other candidates. Otherwise a member that was removed or
            // partitioned could disturb the group for ever.
            if (request.kind() != VoteKind.TRANSFER && hasActiveLeader(leader)) {
                return Decision.NONE;
            }
            return request.kind() == VoteKind.PRE_VOTE ? Decision.IN : Decision.IN_NEWER_TERM;
        }
        boolean promise = message instanceof VoteAnswer answer
                && answer.kind() == VoteKind.PRE_VOTE
                && answer.verdict() == Verdict.GRANTED;
        return promise ? Decision.IN : Decision.IN_NEWER_TERM;
    }

    private boolean hasActiveLeader(long leader) {
        return leader != 0 && !state.clock.isElectionTimeoutOver();
    }

    /**
     * Tells a sender with an older term about the newer one. With pre-vote, it wouldn't learn it from a campaign of
     * this member, and would be stuck.
     */
    private void answerStale(RaftMessage message) {
        if (message instanceof Append || message instanceof Heartbeat) {
            state.outbox.send(new AppendAccepted(state.envelopeTo(message.from()), 0));
        } else if (message instanceof VoteRequest request && request.kind() == VoteKind.PRE_VOTE) {
            state.outbox.send(new VoteAnswer(state.envelopeTo(message.from()), VoteKind.PRE_VOTE, Verdict.REFUSED));
        }
    }

    private Decision impossible(RaftMessage message) {
        state.outbox.addEvent(new ImpossibleMessage(message));
        return Decision.NONE;
    }

    /** Returns the leader that the member follows after it has adopted the newer term of this message, or 0. */
    static long leaderBy(RaftMessage message) {
        boolean fromLeader =
                message instanceof Append || message instanceof Heartbeat || message instanceof InstallSnapshot;
        return fromLeader ? message.from() : 0;
    }
}
