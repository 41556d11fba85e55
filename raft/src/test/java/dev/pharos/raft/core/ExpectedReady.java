package dev.pharos.raft.core;

import dev.pharos.raft.core.Ready.ReadGrant;
import dev.pharos.raft.core.Ready.Write;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.VoteResponse.Verdict;
import dev.pharos.raft.model.RoleName;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.model.VoteKind;
import java.util.List;
import java.util.Optional;

/** Creates the expected {@link Ready}, part by part. The other parts are empty. */
final class ExpectedReady {
    static final Ready NOTHING =
            new Ready(Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), List.of(), List.of());

    private ExpectedReady() {}

    static Ready now(RaftMessage... messages) {
        return new Ready(
                Optional.empty(), List.of(messages), Optional.empty(), List.of(), List.of(), List.of(), List.of());
    }

    static Ready write(Write write) {
        return new Ready(Optional.of(write), List.of(), Optional.empty(), List.of(), List.of(), List.of(), List.of());
    }

    static Ready apply(Entry... entries) {
        return new Ready(
                Optional.empty(), List.of(), Optional.empty(), List.of(entries), List.of(), List.of(), List.of());
    }

    static Ready restore(Snapshot snapshot) {
        return new Ready(
                Optional.empty(), List.of(), Optional.of(snapshot), List.of(), List.of(), List.of(), List.of());
    }

    static Ready grant(String context, long index) {
        ReadGrant grant = new ReadGrant(Payload.utf8(context), index);
        return new Ready(
                Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(grant), List.of(), List.of());
    }

    static Ready told(RaftEvent... events) {
        return new Ready(
                Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), List.of(), List.of(events));
    }

    static Ready recall(Ready.DiskReadRequest readRequest) {
        return new Ready(
                Optional.empty(), List.of(), Optional.empty(), List.of(), List.of(), List.of(readRequest), List.of());
    }

    /** Combines several outputs. No two of them may have the same part. */
    static Ready all(Ready... parts) {
        Ready all = NOTHING;
        for (Ready part : parts) {
            all = new Ready(
                    all.write().or(part::write),
                    either(all.sendNow(), part.sendNow()),
                    all.restore().or(part::restore),
                    either(all.committed(), part.committed()),
                    either(all.reads(), part.reads()),
                    either(all.diskReads(), part.diskReads()),
                    either(all.events(), part.events()));
        }
        return all;
    }

    private static <T> List<T> either(List<T> first, List<T> second) {
        return first.isEmpty() ? second : first;
    }

    static Write write(long number, RaftMessage... after) {
        return new Write(number, Optional.empty(), List.of(), Optional.empty(), List.of(after));
    }

    static Write write(long number, HardState state, RaftMessage... after) {
        return new Write(number, Optional.of(state), List.of(), Optional.empty(), List.of(after));
    }

    /** Returns the same write with these entries. */
    static Write with(Write write, Entry... entries) {
        return new Write(write.number(), write.hardState(), List.of(entries), write.install(), write.sendAfter());
    }

    static Write with(Write write, Snapshot snapshot) {
        return new Write(write.number(), write.hardState(), write.entries(), Optional.of(snapshot), write.sendAfter());
    }

    static RoleChanged role(RoleName role, long term, long leader) {
        return new RoleChanged(role, term, leader);
    }

    static Envelope to(long member, long term) {
        return new Envelope(CoreTestDriver.SELF, member, term);
    }

    static RaftMessage.Append append(long to, long term, EntryId previous, long commit, Entry... entries) {
        return new RaftMessage.Append(to(to, term), previous, List.of(entries), commit);
    }

    static RaftMessage.AppendAccepted accepted(long to, long term, long index) {
        return new RaftMessage.AppendAccepted(to(to, term), index);
    }

    static RaftMessage.AppendRejected rejected(long to, long term, long rejected, EntryId hint) {
        return new RaftMessage.AppendRejected(to(to, term), rejected, hint);
    }

    static RaftMessage.Heartbeat heartbeat(long to, long term, long commit, long round) {
        return new RaftMessage.Heartbeat(to(to, term), commit, IncomingMessages.round(round));
    }

    static RaftMessage.VoteRequest voteRequest(long to, long term, VoteKind kind, EntryId last) {
        return new RaftMessage.VoteRequest(to(to, term), kind, last);
    }

    static RaftMessage.VoteResponse answer(long to, long term, VoteKind kind, Verdict verdict) {
        return new RaftMessage.VoteResponse(to(to, term), kind, verdict);
    }
}
