package dev.pharos.raft.core;

import dev.pharos.raft.core.Progress.ProgressMode;
import dev.pharos.raft.core.Ready.DiskReadRequest;
import dev.pharos.raft.log.RaftLog;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftEvent.SnapshotNeeded;
import dev.pharos.raft.model.RaftEvent.SnapshotOutdated;
import dev.pharos.raft.model.RaftMessage.Append;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.Snapshot;
import java.util.List;

/**
 * Sends each member what its {@link Progress} calls for. Repeated calls don't send anything
 * twice.
 */
final class Replicator {
    private final CoreState state;
    private final RaftLog log;
    private final ProgressTracker tracker;
    private final ReadIndexRounds rounds;
    private final CatchUpRateLimiter rateLimiter;

    Replicator(CoreState state, ProgressTracker tracker, ReadIndexRounds rounds) {
        this.state = state;
        this.log = state.log;
        this.tracker = tracker;
        this.rounds = rounds;
        int electionTicks = state.options.timing().electionTicks();
        this.rateLimiter = new CatchUpRateLimiter(maxBytes(), electionTicks, committedCost());
    }

    private long committedCost() {
        return CatchUpRateLimiter.cost(log.committed(), log.committedBytes());
    }

    /** Ignores calls without a tick, since they would grant nothing. */
    void elapse(int ticks) {
        if (ticks > 0) {
            long cost = rateLimiter.elapse(ticks, committedCost());
            tracker.forEach((progress, member) -> progress.refillDiskReadBudget(cost));
        }
    }

    /** The commit index of a heartbeat is never higher than what the member is known to hold. */
    void sendHeartbeats() {
        Payload context = rounds.context();
        tracker.forEach((progress, member) -> {
            long commit = Math.min(progress.match(), log.committed());
            state.outbox.send(new Heartbeat(state.envelopeTo(member), commit, context));
        });
    }

    void flush() {
        tracker.forEach(this::flushTo);
    }

    private void flushTo(Progress progress, long member) {
        boolean sent = false;
        while (progress.maySend() && progress.next() <= log.lastIndex()) {
            if (!sendNext(progress, member)) {
                return;
            }
            sent = true;
        }
        if (!sent && progress.needsEmptyAppend(log.committed())) {
            sendNext(progress, member);
        }
    }

    /** Sends the next append or snapshot. Returns whether anything could be sent. */
    private boolean sendNext(Progress progress, long member) {
        long previousTerm = log.termAt(progress.next() - 1);
        if (previousTerm == RaftLog.UNKNOWN_TERM || (progress.next() == 1 && state.requiresSnapshotForNewMembers)) {
            return sendSnapshot(progress, member);
        }
        EntryId previous = new EntryId(previousTerm, progress.next() - 1);
        if (!progress.maySend()) {
            append(progress, member, previous, List.of());
        } else if (previous.index() < log.base().index()) {
            if (progress.mayReadDisk()) {
                progress.startDiskRead();
                state.outbox.requestDiskRead(new DiskReadRequest(member, state.vote.term(), log.onDisk(previous)));
            }
            return false;
        } else {
            append(progress, member, previous, log.from(progress.next(), maxBytes()));
        }
        return true;
    }

    /** Sends entries that were read from disk, unless the member needs something else by now. */
    void onDiskRead(DiskReadRequest readRequest, List<Entry> entries) {
        Progress progress = tracker.of(readRequest.member());
        if (progress == null) {
            return;
        }
        progress.onDiskRead(CatchUpRateLimiter.cost(entries.size(), sizeOf(entries)));
        EntryId previous = readRequest.span().before();
        if (entries.isEmpty()) {
            log.diskStartsAt(readRequest.span().first() + 1);
        } else if (progress.maySend() && progress.next() == readRequest.span().first()) {
            append(progress, readRequest.member(), previous, entries);
        }
    }

    private void append(Progress progress, long member, EntryId previous, List<Entry> entries) {
        state.outbox.send(new Append(state.envelopeTo(member), previous, entries, log.committed()));
        progress.sent(entries.size(), sizeOf(entries), log.committed());
    }

    private static long sizeOf(List<Entry> entries) {
        return entries.stream().mapToLong(Entry::sizeBytes).sum();
    }

    private long maxBytes() {
        return state.options.flow().maxMessageBytes();
    }

    /**
     * Sends a snapshot, because the entries that the member needs were compacted. A silent member gets none, since the
     * transfer would probably fail.
     */
    private boolean sendSnapshot(Progress progress, long member) {
        if (!progress.isRecentlyActive() || progress.mode() == ProgressMode.SNAPSHOT) {
            return false;
        }
        Snapshot snapshot = log.snapshot();
        if (!snapshot.membership().contains(member)) {
            // A member that runs etcd rejects a snapshot whose membership doesn't include it.
            progress.snapshotMissing();
            state.outbox.addEvent(new SnapshotOutdated(member, snapshot.at()));
            return false;
        }
        progress.snapshotSent(snapshot.at().index());
        state.outbox.addEvent(new SnapshotNeeded(member, snapshot.at()));
        state.outbox.send(new InstallSnapshot(state.envelopeTo(member), snapshot));
        return true;
    }

    /**
     * Limits how much each lagging member may be sent from disk between two ticks. While entries are being committed,
     * the limit is a quarter more than their average volume, or what remains of four full messages, whichever is
     * larger. So the member catches up, and most of the shared resources stay available to the other members. If
     * nothing was committed for an election timeout, there is no limit, because the group may be waiting for this very
     * member.
     */
    static final class CatchUpRateLimiter {
        private static final int ENOUGH_MESSAGES_PER_TICK = 4;
        /** Writing and applying an entry takes as long as this many bytes of its payload. */
        private static final int BYTES_PER_ENTRY = 1000;

        private final long enoughPerTick;
        private final int timeoutTicks;
        /** The total cost of everything that was committed up to the last tick. */
        private long committed;

        /** A moving average over about an election timeout, because commits come in bursts. */
        private long committedPerTick;

        private int ticksSinceCommit;

        CatchUpRateLimiter(long messageBytes, int electionTicks, long committed) {
            this.enoughPerTick = ENOUGH_MESSAGES_PER_TICK * messageBytes;
            this.timeoutTicks = electionTicks;
            this.committed = committed;
        }

        /** Converts what is sent or committed into one number, so that it can be compared. */
        static long cost(long entries, long bytes) {
            return entries * BYTES_PER_ENTRY + bytes;
        }

        /**
         * Advances the clock and returns how much each member may be sent until the next call.
         *
         * @param committedNow the total cost of everything that is committed
         */
        long elapse(int ticks, long committedNow) {
            long fresh = committedNow - committed;
            committed = committedNow;
            int weight = Math.min(ticks, timeoutTicks);
            committedPerTick = (committedPerTick * (timeoutTicks - weight) + fresh * weight / ticks) / timeoutTicks;
            ticksSinceCommit = fresh > 0 ? 0 : Math.min(ticksSinceCommit + ticks, timeoutTicks);
            return ticksSinceCommit == timeoutTicks
                    ? Long.MAX_VALUE
                    : ticks * Math.max(enoughPerTick - committedPerTick, committedPerTick * 5 / 4);
        }
    }
}
