package dev.pharos.raft.codec;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.Envelope;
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
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import java.util.stream.IntStream;

/** Creates random messages of every type. */
final class RandomMessages {
    private static final int KINDS = 13;

    /** Without TRANSFER, because the response in a transfer is decoded as that of an election. */
    private static final VoteKind[] ANSWERED = {VoteKind.PRE_VOTE, VoteKind.ELECTION};

    private final RandomValues values;

    RandomMessages(long seed) {
        this.values = new RandomValues(seed);
    }

    /** Returns a message whose type depends on {@code count}, so that all types occur in turn. */
    RaftMessage next(int count) {
        Envelope to = new Envelope(values.number(), values.number(), values.number());
        return switch (count % KINDS) {
            case 0 -> new Append(to, id(), entries(count % 5), values.number());
            case 1 -> new AppendAccepted(to, values.number());
            case 2 -> new AppendRejected(to, values.number(), id());
            case 3 -> new Heartbeat(to, values.number(), values.payload());
            case 4 -> new HeartbeatResponse(to, values.payload());
            case 5 -> new VoteRequest(to, values.oneOf(VoteKind.values()), id());
            case 6 -> new VoteResponse(to, values.oneOf(ANSWERED), values.oneOf(Verdict.values()));
            case 7 -> new InstallSnapshot(to, snapshot());
            case 8 -> new TimeoutNow(to);
            case 9 -> new TransferLeader(to);
            case 10 -> new ReadIndexRequest(to, values.payload());
            case 11 -> new ReadIndexResponse(to, values.payload(), values.number());
            default -> new Forward(to, proposals(count % 4));
        };
    }

    private EntryId id() {
        return new EntryId(values.number(), values.number());
    }

    private List<Entry> entries(int count) {
        return IntStream.range(0, count).mapToObj(i -> values.entry()).toList();
    }

    private List<Proposal> proposals(int count) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Proposal(EntryType.numbered(i % 3), values.payload()))
                .toList();
    }

    private Snapshot snapshot() {
        Snapshot any = values.snapshot();
        return new Snapshot(new EntryId(1, values.number() | 1), any.membership(), any.data());
    }
}
