package dev.pharos.server.cluster.peer;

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
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.HeartbeatResponse;
import dev.pharos.raft.model.RaftMessage.ReadIndexRequest;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.TransferLeader;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.VoteKind;
import java.util.List;

/** Sample Raft messages: one of each type except snapshots. */
final class SampleRaftMessages {
    private static final Payload DATA = Payload.utf8("data");
    private static final EntryId PLACE = new EntryId(4, 10);

    private SampleRaftMessages() {}

    static List<RaftMessage> between(long from, long to) {
        Envelope envelope = new Envelope(from, to, 4);
        return List.of(
                append(from, to, 10),
                append(from, to, 11),
                new AppendAccepted(envelope, 12),
                new AppendRejected(envelope, 12, PLACE),
                new Heartbeat(envelope, 10, DATA),
                new HeartbeatResponse(envelope, DATA),
                new VoteRequest(envelope, VoteKind.PRE_VOTE, PLACE),
                new VoteRequest(envelope, VoteKind.ELECTION, PLACE),
                new VoteRequest(envelope, VoteKind.TRANSFER, PLACE),
                new VoteResponse(envelope, VoteKind.PRE_VOTE, Verdict.REJECTED),
                new VoteResponse(envelope, VoteKind.ELECTION, Verdict.GRANTED),
                new TimeoutNow(envelope),
                new TransferLeader(envelope),
                new ReadIndexRequest(new Envelope(from, to, 0), DATA),
                new ReadIndexResponse(envelope, DATA, 12),
                new Forward(new Envelope(from, to, 0), List.of(Proposal.command(DATA))));
    }

    /** An append with one entry after this index. */
    static Append append(long from, long to, long after) {
        Entry entry = new Entry(EntryType.NORMAL, 4, after + 1, DATA);
        return new Append(new Envelope(from, to, 4), new EntryId(4, after), List.of(entry), 9);
    }

    static Append append(long from, long to, int bytes, long after) {
        Entry entry = new Entry(EntryType.NORMAL, 4, after + 1, Payload.wrap(new byte[bytes]));
        return new Append(new Envelope(from, to, 4), new EntryId(4, after), List.of(entry), 9);
    }
}
