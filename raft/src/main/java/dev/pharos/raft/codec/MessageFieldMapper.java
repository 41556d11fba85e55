package dev.pharos.raft.codec;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.AppendRejected;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Handler;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatAnswer;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexAnswer;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RaftMessage.VoteAnswer;
import dev.pharos.raft.model.RaftMessage.VoteAnswer.Verdict;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.VoteKind;
import java.util.List;

/** Maps each kind of message to the fields of {@code raftpb.Message}. */
final class MessageFieldMapper implements Handler<MessageFields> {
    static final MessageFieldMapper OF = new MessageFieldMapper();

    private MessageFieldMapper() {}

    @Override
    public MessageFields onAppend(Append append) {
        MessageFields fields = fields(MessageType.APPEND, append.envelope());
        fields.position = append.previous();
        fields.entries = append.entries();
        fields.commit = append.commit();
        return fields;
    }

    @Override
    public MessageFields onAppendAccepted(AppendAccepted accepted) {
        MessageFields fields = fields(MessageType.APPEND_ANSWER, accepted.envelope());
        fields.position = new EntryId(0, accepted.index());
        return fields;
    }

    @Override
    public MessageFields onAppendRejected(AppendRejected rejected) {
        MessageFields fields = fields(MessageType.APPEND_ANSWER, rejected.envelope());
        fields.position = new EntryId(rejected.hint().term(), rejected.refused());
        fields.reject = true;
        fields.rejectHint = rejected.hint().index();
        return fields;
    }

    @Override
    public MessageFields onHeartbeat(Heartbeat heartbeat) {
        MessageFields fields = fields(MessageType.HEARTBEAT, heartbeat.envelope());
        fields.commit = heartbeat.commit();
        fields.context = heartbeat.context();
        return fields;
    }

    @Override
    public MessageFields onHeartbeatAnswer(HeartbeatAnswer answer) {
        MessageFields fields = fields(MessageType.HEARTBEAT_ANSWER, answer.envelope());
        fields.context = answer.context();
        return fields;
    }

    @Override
    public MessageFields onVoteRequest(VoteRequest request) {
        boolean preVote = request.kind() == VoteKind.PRE_VOTE;
        MessageFields fields = fields(preVote ? MessageType.PRE_VOTE : MessageType.VOTE, request.envelope());
        fields.position = request.last();
        fields.context = request.kind() == VoteKind.TRANSFER ? MessageCodec.TRANSFER : Payload.EMPTY;
        return fields;
    }

    @Override
    public MessageFields onVoteAnswer(VoteAnswer answer) {
        boolean preVote = answer.kind() == VoteKind.PRE_VOTE;
        MessageFields fields =
                fields(preVote ? MessageType.PRE_VOTE_ANSWER : MessageType.VOTE_ANSWER, answer.envelope());
        fields.reject = answer.verdict() == Verdict.REFUSED;
        return fields;
    }

    @Override
    public MessageFields onInstallSnapshot(InstallSnapshot install) {
        MessageFields fields = fields(MessageType.SNAPSHOT, install.envelope());
        fields.snapshot = install.snapshot();
        return fields;
    }

    @Override
    public MessageFields onTimeoutNow(TimeoutNow timeoutNow) {
        return fields(MessageType.TIMEOUT_NOW, timeoutNow.envelope());
    }

    @Override
    public MessageFields onTransferLeader(TransferLeader transfer) {
        return fields(MessageType.TRANSFER_LEADER, transfer.envelope());
    }

    @Override
    public MessageFields onReadIndexRequest(ReadIndexRequest request) {
        MessageFields fields = fields(MessageType.READ_INDEX, request.envelope());
        fields.entries = List.of(entryWithoutIndex(EntryType.NORMAL, request.context()));
        return fields;
    }

    @Override
    public MessageFields onReadIndexAnswer(ReadIndexAnswer answer) {
        MessageFields fields = fields(MessageType.READ_INDEX_ANSWER, answer.envelope());
        fields.position = new EntryId(0, answer.index());
        fields.entries = List.of(entryWithoutIndex(EntryType.NORMAL, answer.context()));
        return fields;
    }

    @Override
    public MessageFields onForward(Forward forward) {
        MessageFields fields = fields(MessageType.PROPOSE, forward.envelope());
        fields.entries = forward.proposals().stream()
                .map(proposal -> entryWithoutIndex(proposal.type(), proposal.data()))
                .toList();
        return fields;
    }

    private static MessageFields fields(MessageType type, Envelope envelope) {
        return new MessageFields(type.number(), envelope);
    }

    private static Entry entryWithoutIndex(EntryType type, Payload data) {
        return new Entry(type, 0, 0, data);
    }
}
