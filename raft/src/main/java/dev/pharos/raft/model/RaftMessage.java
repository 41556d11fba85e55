package dev.pharos.raft.model;

import java.util.List;

/** A message between members. Each type means the same as its counterpart in raftpb. */
public sealed interface RaftMessage {
    Envelope envelope();

    <R> R accept(Handler<R> handler);

    default long from() {
        return envelope().from();
    }

    default long to() {
        return envelope().to();
    }

    default long term() {
        return envelope().term();
    }

    /** Entries that follow {@code previous}. Without entries, it is a probe or announces a new commit index. */
    record Append(Envelope envelope, EntryId previous, List<Entry> entries, long commit) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onAppend(this);
        }
    }

    /**
     * The sender has persisted the leader's log up to {@code index}. With index 0 and a newer term, it only deposes an
     * older leader.
     */
    record AppendAccepted(Envelope envelope, long index) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onAppendAccepted(this);
        }
    }

    /** The entry at the index {@code rejected} is missing or differs. The logs can't agree beyond {@code hint}. */
    record AppendRejected(Envelope envelope, long rejected, EntryId hint) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onAppendRejected(this);
        }
    }

    /** The leader is still alive, and entries up to {@code commit} are committed. */
    record Heartbeat(Envelope envelope, long commit, Payload context) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHeartbeat(this);
        }
    }

    /** The response to a heartbeat, with its context. */
    record HeartbeatResponse(Envelope envelope, Payload context) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onHeartbeatResponse(this);
        }
    }

    /** A request for a vote. For a pre-vote, the term of the envelope is that of the planned election. */
    record VoteRequest(Envelope envelope, VoteKind kind, EntryId last) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onVoteRequest(this);
        }
    }

    /**
     * The response to a request for a vote. A granted pre-vote has the requested term, a rejected one the voter's own.
     */
    record VoteResponse(Envelope envelope, VoteKind kind, Verdict verdict) implements RaftMessage {
        /** The decision of a voter. */
        public enum Verdict {
            GRANTED,
            REJECTED
        }

        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onVoteResponse(this);
        }
    }

    /** A snapshot for a follower that needs entries which the leader's log no longer has. */
    record InstallSnapshot(Envelope envelope, Snapshot snapshot) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onInstallSnapshot(this);
        }
    }

    /** The leader transfers its leadership: the recipient must campaign at once. */
    record TimeoutNow(Envelope envelope) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTimeoutNow(this);
        }
    }

    /** A request to transfer the leadership to {@code envelope.from()}. */
    record TransferLeader(Envelope envelope) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onTransferLeader(this);
        }
    }

    /** A follower asks for the index that it must have applied before it answers the reads of {@code context}. */
    record ReadIndexRequest(Envelope envelope, Payload context) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onReadIndexRequest(this);
        }
    }

    /** The leader allows the reads of this context once {@code index} is applied. */
    record ReadIndexResponse(Envelope envelope, Payload context, long index) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onReadIndexResponse(this);
        }
    }

    /** A follower forwards proposals to the leader. */
    record Forward(Envelope envelope, List<Proposal> proposals) implements RaftMessage {
        @Override
        public <R> R accept(Handler<R> handler) {
            return handler.onForward(this);
        }
    }

    /** Has one method for each message, so that the compiler finds every place that must handle a new one. */
    interface Handler<R> {
        R onAppend(Append append);

        R onAppendAccepted(AppendAccepted accepted);

        R onAppendRejected(AppendRejected rejected);

        R onHeartbeat(Heartbeat heartbeat);

        R onHeartbeatResponse(HeartbeatResponse response);

        R onVoteRequest(VoteRequest request);

        R onVoteResponse(VoteResponse response);

        R onInstallSnapshot(InstallSnapshot install);

        R onTimeoutNow(TimeoutNow timeoutNow);

        R onTransferLeader(TransferLeader transfer);

        R onReadIndexRequest(ReadIndexRequest request);

        R onReadIndexResponse(ReadIndexResponse response);

        R onForward(Forward forward);
    }
}
