package dev.pharos.raft.scenario.stage;

import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Proposal;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.AppendRejected;
import dev.pharos.raft.model.RaftMessage.Forward;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.VoteKind;
import java.nio.ByteBuffer;
import java.util.stream.Collectors;

/** Formats a message as a line with its link, type, term (if it has one) and content. */
public final class MessageText implements RaftMessage.Handler<String> {
    private static final MessageText LINES = new MessageText();

    private MessageText() {}

    public static String of(RaftMessage message) {
        String way = way(message) + " ";
        return way + message.accept(LINES);
    }

    static String way(RaftMessage message) {
        return message.from() + "->" + message.to();
    }

    /** Returns the type of a message, which is the first word of its content. */
    static String kind(RaftMessage message) {
        return message.accept(LINES).split(" ", 2)[0];
    }

    private static String head(String kind, RaftMessage message) {
        return kind + " term=" + message.term();
    }

    /** Returns the number of a heartbeat round. Other contexts are returned as text. */
    private static String round(Payload context) {
        return context.size() == Long.BYTES
                ? "round=" + ByteBuffer.wrap(context.array()).getLong()
                : "context=" + context;
    }

    @Override
    public String onAppend(Append append) {
        return head("APPEND", append) + " prev=" + append.previous() + " entries=" + EntryText.of(append.entries())
                + " commit=" + append.commit();
    }

    @Override
    public String onAppendAccepted(AppendAccepted accepted) {
        return head("ACCEPTED", accepted) + " index=" + accepted.index();
    }

    @Override
    public String onAppendRejected(AppendRejected rejected) {
        return head("REJECTED", rejected) + " refused=" + rejected.rejected() + " hint=" + rejected.hint();
    }

    @Override
    public String onHeartbeat(Heartbeat heartbeat) {
        return head("HEARTBEAT", heartbeat) + " commit=" + heartbeat.commit() + " " + round(heartbeat.context());
    }

    @Override
    public String onHeartbeatResponse(HeartbeatResponse answer) {
        return head("HEARTBEAT_ANSWER", answer) + " " + round(answer.context());
    }

    @Override
    public String onVoteRequest(VoteRequest request) {
        String kind = switch (request.kind()) {
            case PRE_VOTE -> "PRE_VOTE";
            case ELECTION -> "VOTE";
            case TRANSFER -> "TRANSFER_VOTE";
        };
        return head(kind, request) + " last=" + request.last();
    }

    @Override
    public String onVoteResponse(VoteResponse answer) {
        String prefix = answer.kind() == VoteKind.PRE_VOTE ? "PRE_VOTE_" : "VOTE_";
        return head(prefix + answer.verdict(), answer);
    }

    @Override
    public String onInstallSnapshot(InstallSnapshot install) {
        return head("SNAPSHOT", install) + " at=" + install.snapshot().at() + " "
                + install.snapshot().membership() + " state="
                + install.snapshot().data();
    }

    @Override
    public String onTimeoutNow(TimeoutNow timeoutNow) {
        return head("TIMEOUT_NOW", timeoutNow);
    }

    @Override
    public String onTransferLeader(TransferLeader transfer) {
        return head("TRANSFER", transfer) + " target=" + transfer.from();
    }

    @Override
    public String onReadIndexRequest(ReadIndexRequest request) {
        return "READ " + request.context();
    }

    @Override
    public String onReadIndexResponse(ReadIndexResponse answer) {
        return head("READ_ANSWER", answer) + " " + answer.context() + " index=" + answer.index();
    }

    @Override
    public String onForward(Forward forward) {
        return "FORWARD "
                + forward.proposals().stream()
                        .map(Proposal::data)
                        .map(Payload::toString)
                        .collect(Collectors.joining(", ", "[", "]"));
    }
}
