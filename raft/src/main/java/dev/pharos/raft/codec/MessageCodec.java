package dev.pharos.raft.codec;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.AppendRejected;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Handler;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes {@code raftpb.Message}. Messages that a member only sends to itself, and unknown types, are
 * decoded as empty. The response to a vote request of a leadership transfer is decoded like that of any other election.
 */
public final class MessageCodec {
    static final Payload TRANSFER = Payload.utf8("CampaignTransfer");

    private MessageCodec() {}

    public static void write(RaftMessage message, ProtoWriter out) {
        message.accept(MessageFieldMapper.OF).write(out);
    }

    /**
     * Returns the decoded message, or empty if it isn't of a type that members send to each other.
     *
     * @throws MalformedRecordException if the bytes are not a message, or a field that its type needs is missing
     */
    public static Optional<RaftMessage> read(ProtoReader in) {
        MessageFields fields = MessageFields.read(in);
        return MessageType.numbered(fields.type).map(type -> message(type, fields));
    }

    private static RaftMessage message(MessageType type, MessageFields fields) {
        Envelope envelope = fields.envelope;
        return switch (type) {
            case PROPOSE -> new Forward(envelope, proposals(fields.entries));
            case APPEND -> new Append(envelope, fields.position, fields.entries, fields.commit);
            case APPEND_RESPONSE -> appendResponse(fields);
            case VOTE -> new VoteRequest(envelope, electionKind(fields), fields.position);
            case VOTE_RESPONSE -> new VoteResponse(envelope, VoteKind.ELECTION, verdict(fields));
            case SNAPSHOT -> new InstallSnapshot(envelope, snapshot(fields));
            case HEARTBEAT -> new Heartbeat(envelope, fields.commit, fields.context);
            case HEARTBEAT_RESPONSE -> new HeartbeatResponse(envelope, fields.context);
            case TRANSFER_LEADER -> new TransferLeader(envelope);
            case TIMEOUT_NOW -> new TimeoutNow(envelope);
            case READ_INDEX -> new ReadIndexRequest(envelope, readContext(fields));
            case READ_INDEX_RESPONSE -> new ReadIndexResponse(envelope, readContext(fields), fields.position.index());
            case PRE_VOTE -> new VoteRequest(envelope, VoteKind.PRE_VOTE, fields.position);
            case PRE_VOTE_RESPONSE -> new VoteResponse(envelope, VoteKind.PRE_VOTE, verdict(fields));
        };
    }

    private static List<Proposal> proposals(List<Entry> entries) {
        return entries.stream()
                .map(entry -> new Proposal(entry.type(), entry.data()))
                .toList();
    }

    private static RaftMessage appendResponse(MessageFields fields) {
        return fields.reject
                ? new AppendRejected(
                        fields.envelope,
                        fields.position.index(),
                        new EntryId(fields.position.term(), fields.rejectHint))
                : new AppendAccepted(fields.envelope, fields.position.index());
    }

    private static VoteKind electionKind(MessageFields fields) {
        return fields.context.equals(TRANSFER) ? VoteKind.TRANSFER : VoteKind.ELECTION;
    }

    private static Verdict verdict(MessageFields fields) {
        return fields.reject ? Verdict.REJECTED : Verdict.GRANTED;
    }

    private static Snapshot snapshot(MessageFields fields) {
        if (fields.snapshot.isNone()) {
            throw new MalformedRecordException("a snapshot message contains no snapshot");
        }
        return fields.snapshot;
    }

    private static Payload readContext(MessageFields fields) {
        if (fields.entries.size() != 1 || fields.entries.get(0).type() != EntryType.NORMAL) {
            throw new MalformedRecordException(
                    "a read index message must have exactly one normal entry; entries found: " + fields.entries.size());
        }
        return fields.entries.get(0).data();
    }

    /** Maps each kind of message to the fields of {@code raftpb.Message}. */
    private static final class MessageFieldMapper implements Handler<MessageFields> {
        static final MessageFieldMapper OF = new MessageFieldMapper();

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
            MessageFields fields = fields(MessageType.APPEND_RESPONSE, accepted.envelope());
            fields.position = new EntryId(0, accepted.index());
            return fields;
        }

        @Override
        public MessageFields onAppendRejected(AppendRejected rejected) {
            MessageFields fields = fields(MessageType.APPEND_RESPONSE, rejected.envelope());
            fields.position = new EntryId(rejected.hint().term(), rejected.rejected());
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
        public MessageFields onHeartbeatResponse(HeartbeatResponse response) {
            MessageFields fields = fields(MessageType.HEARTBEAT_RESPONSE, response.envelope());
            fields.context = response.context();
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
        public MessageFields onVoteResponse(VoteResponse response) {
            boolean preVote = response.kind() == VoteKind.PRE_VOTE;
            MessageFields fields =
                    fields(preVote ? MessageType.PRE_VOTE_RESPONSE : MessageType.VOTE_RESPONSE, response.envelope());
            fields.reject = response.verdict() == Verdict.REJECTED;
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
        public MessageFields onReadIndexResponse(ReadIndexResponse response) {
            MessageFields fields = fields(MessageType.READ_INDEX_RESPONSE, response.envelope());
            fields.position = new EntryId(0, response.index());
            fields.entries = List.of(entryWithoutIndex(EntryType.NORMAL, response.context()));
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
            return new MessageFields(type.number, envelope);
        }

        private static Entry entryWithoutIndex(EntryType type, Payload data) {
            return new Entry(type, 0, 0, data);
        }
    }

    /** The types of {@code raftpb.Message} that members send to each other. The other types stay inside a member. */
    private enum MessageType {
        PROPOSE(2),
        APPEND(3),
        APPEND_RESPONSE(4),
        VOTE(5),
        VOTE_RESPONSE(6),
        SNAPSHOT(7),
        HEARTBEAT(8),
        HEARTBEAT_RESPONSE(9),
        TRANSFER_LEADER(13),
        TIMEOUT_NOW(14),
        READ_INDEX(15),
        READ_INDEX_RESPONSE(16),
        PRE_VOTE(17),
        PRE_VOTE_RESPONSE(18);

        private static final MessageType[] BY_NUMBER = new MessageType[PRE_VOTE_RESPONSE.number + 1];

        static {
            for (MessageType type : values()) {
                BY_NUMBER[type.number] = type;
            }
        }

        private final int number;

        MessageType(int number) {
            this.number = number;
        }

        static Optional<MessageType> numbered(long number) {
            boolean known = number >= 0 && number < BY_NUMBER.length;
            return known ? Optional.ofNullable(BY_NUMBER[(int) number]) : Optional.empty();
        }
    }
}
