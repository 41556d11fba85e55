package dev.pharos.raft.core;

import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.nio.ByteBuffer;
import java.util.List;

/** Creates messages from other members to member 1. */
final class IncomingMessages {
    private IncomingMessages() {}

    static Envelope envelope(long from, long term) {
        return new Envelope(from, CoreTestDriver.SELF, term);
    }

    static RaftMessage.Append append(long from, long term, EntryId previous, long commit, Entry... entries) {
        return new RaftMessage.Append(envelope(from, term), previous, List.of(entries), commit);
    }

    static RaftMessage.Heartbeat heartbeat(long from, long term, long commit) {
        return new RaftMessage.Heartbeat(envelope(from, term), commit, Payload.EMPTY);
    }

    static RaftMessage.HeartbeatResponse heartbeatAnswer(long from, long term, long round) {
        return new RaftMessage.HeartbeatResponse(envelope(from, term), round(round));
    }

    static RaftMessage.AppendAccepted accepted(long from, long term, long index) {
        return new RaftMessage.AppendAccepted(envelope(from, term), index);
    }

    static RaftMessage.AppendRejected rejected(long from, long term, long rejected, EntryId hint) {
        return new RaftMessage.AppendRejected(envelope(from, term), rejected, hint);
    }

    static RaftMessage.VoteRequest voteRequest(long from, long term, VoteKind kind, EntryId last) {
        return new RaftMessage.VoteRequest(envelope(from, term), kind, last);
    }

    static RaftMessage.VoteResponse vote(long from, long term) {
        return new RaftMessage.VoteResponse(envelope(from, term), VoteKind.ELECTION, Verdict.GRANTED);
    }

    static RaftMessage.VoteResponse answer(long from, long term, VoteKind kind, Verdict verdict) {
        return new RaftMessage.VoteResponse(envelope(from, term), kind, verdict);
    }

    static RaftMessage.InstallSnapshot install(long from, long term, Snapshot snapshot) {
        return new RaftMessage.InstallSnapshot(envelope(from, term), snapshot);
    }

    static RaftMessage.Forward forward(long from, Proposal... proposals) {
        return new RaftMessage.Forward(envelope(from, 0), List.of(proposals));
    }

    static RaftMessage.ReadIndexRequest readRequest(long from, String context) {
        return new RaftMessage.ReadIndexRequest(envelope(from, 0), Payload.utf8(context));
    }

    static Entry entry(long term, long index, String command) {
        return new Entry(EntryType.NORMAL, term, index, Payload.utf8(command));
    }

    static Entry entry(long term, long index, MembershipChange change) {
        Proposal proposal = MembershipChangeCodec.propose(change);
        return new Entry(proposal.type(), term, index, proposal.data());
    }

    static Proposal command(String text) {
        return Proposal.command(Payload.utf8(text));
    }

    /** Returns the context of a leader's heartbeats in this round. */
    static Payload round(long round) {
        return Payload.wrap(ByteBuffer.allocate(8).putLong(round).array());
    }
}
