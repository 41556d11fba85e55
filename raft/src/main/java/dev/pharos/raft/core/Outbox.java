package dev.pharos.raft.core;

import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.core.Ready.ReadGrant;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.AppendAccepted;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftMessage.ReadIndexResponse;
import dev.pharos.raft.model.RaftMessage.TimeoutNow;
import dev.pharos.raft.model.RaftMessage.VoteRequest;
import dev.pharos.raft.model.RaftMessage.VoteResponse;
import dev.pharos.raft.model.VoteKind;
import java.util.ArrayList;
import java.util.List;

/** Collects the messages, read grants, disk reads and events for the next {@link Ready}. */
final class Outbox {
    private List<RaftMessage> messages = new ArrayList<>();
    private final List<ReadGrant> reads = new ArrayList<>();
    private final List<DiskReadRequest> diskReads = new ArrayList<>();
    private final List<RaftEvent> events = new ArrayList<>();

    void send(RaftMessage message) {
        messages.add(message);
    }

    void grantRead(Payload context, long index) {
        reads.add(new ReadGrant(context, index));
    }

    void requestDiskRead(DiskReadRequest readRequest) {
        diskReads.add(readRequest);
    }

    void addEvent(RaftEvent event) {
        events.add(event);
    }

    List<RaftMessage> takeMessages() {
        List<RaftMessage> taken = messages;
        messages = new ArrayList<>();
        return taken;
    }

    List<ReadGrant> takeReads() {
        return drained(reads);
    }

    List<DiskReadRequest> takeDiskReads() {
        return drained(diskReads);
    }

    List<RaftEvent> takeEvents() {
        return drained(events);
    }

    /** Returns and removes the collected items. Avoids allocations, since there are usually none. */
    private static <T> List<T> drained(List<T> collected) {
        if (collected.isEmpty()) {
            return List.of();
        }
        List<T> taken = List.copyOf(collected);
        collected.clear();
        return taken;
    }

    /**
     * Returns whether a message must wait until the pending write is on disk. Messages of a leader never wait for the
     * term, which has been on disk since before its election.
     *
     * @param termIsNew whether the pending write may include the term of the message
     */
    static boolean needsDisk(RaftMessage message, boolean termIsNew) {
        return promises(message) || (termIsNew && !isFromLeader(message));
    }

    private static boolean isFromLeader(RaftMessage message) {
        return message instanceof Append
                || message instanceof Heartbeat
                || message instanceof InstallSnapshot
                || message instanceof TimeoutNow
                || message instanceof ReadIndexResponse;
    }

    /**
     * Returns whether a message is a promise that must survive a restart. This includes a request for a real vote: a
     * candidate that forgot its campaign could campaign again in the same term with a shorter log, and win with
     * responses to the first request.
     */
    private static boolean promises(RaftMessage message) {
        return message instanceof AppendAccepted
                || (message instanceof VoteResponse response && response.kind() != VoteKind.PRE_VOTE)
                || (message instanceof VoteRequest request && request.kind() != VoteKind.PRE_VOTE);
    }
}
