package dev.pharos.raft.core;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntrySpan;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.Snapshot;
import java.util.List;
import java.util.Optional;

/**
 * The output of {@link RaftCore}: what to write, send, apply and answer. The parts may be carried out concurrently,
 * with two rules. Within a {@link Write}, the order is snapshot, entries, hard state, sync, then {@code sendAfter}.
 * Entries and snapshots are applied in the order in which they were returned, {@code restore} before {@code committed}.
 */
public record Ready(
        Optional<Write> write,
        List<RaftMessage> sendNow,
        Optional<Snapshot> restore,
        List<Entry> committed,
        List<ReadGrant> reads,
        List<DiskReadRequest> diskReads,
        List<RaftEvent> events) {

    /**
     * One unit of work for the disk. Writes are carried out in the order of their numbers, and each is confirmed with
     * {@link RaftCore#persisted}. The hard state is absent if it hasn't changed.
     */
    public record Write(
            long number,
            Optional<HardState> hardState,
            List<Entry> entries,
            Optional<Snapshot> install,
            List<RaftMessage> sendAfter) {}

    /** Allows reads that were requested with {@code context}, once the state machine has applied {@code index}. */
    public record ReadGrant(Payload context, long index) {}

    /**
     * Asks to read entries from disk for a lagging member: the first ones of the span, as many as fit into one append.
     * The result goes to {@link RaftCore#entriesRead}, even if it is empty.
     */
    public record DiskReadRequest(long member, long term, EntrySpan span) {}

    public boolean isEmpty() {
        return write.isEmpty()
                && sendNow.isEmpty()
                && restore.isEmpty()
                && committed.isEmpty()
                && reads.isEmpty()
                && diskReads.isEmpty()
                && events.isEmpty();
    }
}
