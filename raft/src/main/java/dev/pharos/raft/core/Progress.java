package dev.pharos.raft.core;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.RaftOptions;
import java.util.ArrayDeque;
import java.util.OptionalLong;

/**
 * What a leader knows about the log of one member, and what it may send next. Invariant: {@code match < next}. Not
 * thread-safe.
 *
 * <pre>
 *                 the member accepts
 *      +-------+ ---------------------> +-----------+
 *      | PROBE |                        | REPLICATE |
 *      +-------+ <--------------------- +-----------+
 *        |   ^    rejects, unreachable        |
 *        |   |                                |
 *        |   | sent, failed, or caught up     | the entries it needs were compacted
 *        v   |                                v
 *      +----------+                           |
 *      | SNAPSHOT | <-------------------------+
 *      +----------+
 * </pre>
 */
public final class Progress {
    /** About five minutes with the default election timeout. A member that is restarted or upgraded is back by then. */
    private static final int TIMEOUT_CHECKS = 300;

    private final InflightWindow inflight;
    private ProgressMode mode = ProgressMode.PROBE;
    /** The member's log is known to be equal to the leader's up to this index. */
    private long match;
    /** The index of the next entry to send. */
    private long next;
    /** The index of the last snapshot that was sent, whether it has arrived or not; 0 if it has failed. */
    private long lastSnapshot;
    /** Whether the member has responded since the last quorum check. */
    private boolean recentlyActive;
    /** The number of quorum checks since the member was last heard from. */
    private int silentChecks;
    /** In PROBE: whether a probe was sent and not answered. */
    private boolean awaitingResponse;
    /** Whether entries for the member are being read from disk. Nothing else is sent to it meanwhile. */
    private boolean isReadingDisk;
    /** The remaining budget for disk reads for this member until the next refill. Negative if it was exceeded. */
    private long diskReadBudget = Long.MAX_VALUE;
    /** Whether the member seems to have missed something, so that an append must be sent even if it is empty. */
    private boolean isAppendDue;
    /** The newest commit index that was sent with an append. */
    private long commitSent;
    /** The newest heartbeat round that the member has answered. */
    private long answeredRound;

    Progress(long next, RaftOptions.Flow flow) {
        this.next = next;
        this.inflight = new InflightWindow(flow.maxInflightMessages(), flow.maxInflightBytes());
    }

    ProgressMode mode() {
        return mode;
    }

    long match() {
        return match;
    }

    long next() {
        return next;
    }

    /** Returns the index of the snapshot that is being sent, or 0 if the mode isn't SNAPSHOT. */
    long pendingSnapshot() {
        return mode == ProgressMode.SNAPSHOT ? lastSnapshot : 0;
    }

    int appendsUnderWay() {
        return inflight.size();
    }

    long answeredRound() {
        return answeredRound;
    }

    boolean isRecentlyActive() {
        return recentlyActive;
    }

    /** Returns whether the member has responded during the last election timeout or the one before. */
    boolean isWithinReach() {
        return silentChecks <= 1;
    }

    void forgetActivity() {
        silentChecks++;
        recentlyActive = false;
    }

    /** Returns the next entry that the member will need, or empty if it has been silent for too long. */
    OptionalLong needs() {
        return silentChecks <= TIMEOUT_CHECKS
                ? OptionalLong.of((awaitsSnapshot() ? lastSnapshot : match) + 1)
                : OptionalLong.empty();
    }

    void heard() {
        recentlyActive = true;
        silentChecks = 0;
    }

    /** Returns whether the member hasn't confirmed the last snapshot yet. It will then need the entries after it. */
    boolean awaitsSnapshot() {
        return lastSnapshot > match;
    }

    /**
     * Called if there is no suitable snapshot for the member yet. The leader tries again when it hears from the member.
     */
    void snapshotMissing() {
        probe();
        awaitingResponse = true;
    }

    /** Returns whether the next append may be sent now, with or without entries. */
    boolean maySend() {
        if (isReadingDisk) {
            return false;
        }
        return switch (mode) {
            case PROBE -> !awaitingResponse;
            case REPLICATE -> !inflight.isFull();
            case SNAPSHOT -> false;
        };
    }

    /**
     * Returns whether an append is due although no entries may be sent. It is a probe, announces a new commit index, or
     * follows a lost append. An append that follows a lost one is sent even if the window is full. Otherwise, if all
     * appends were lost, the window would stay full permanently.
     */
    boolean needsEmptyAppend(long committed) {
        if (isReadingDisk) {
            return false;
        }
        return switch (mode) {
            case PROBE -> !awaitingResponse;
            case REPLICATE -> isAppendDue || (!inflight.isFull() && commitSent < committed);
            case SNAPSHOT -> false;
        };
    }

    /** Refills the budget for disk reads. The amount by which the previous budget was exceeded is subtracted. */
    void refillDiskReadBudget(long cost) {
        diskReadBudget = Math.min(diskReadBudget, 0) + cost;
    }

    /** Returns whether entries may be read from disk before the next refill of the budget. */
    boolean mayReadDisk() {
        return diskReadBudget > 0;
    }

    /** Called when the next entries are being read from disk. */
    void startDiskRead() {
        Invariant.check(maySend() && mayReadDisk(), "entries are read from disk only when they may be sent", next);
        isReadingDisk = true;
    }

    /**
     * Called when the read has ended.
     *
     * @param cost the cost of the entries that were read, or 0
     */
    void onDiskRead(long cost) {
        isReadingDisk = false;
        diskReadBudget -= cost;
    }

    /** Called when an append with {@code count} entries from {@code next} on was sent. */
    void sent(int count, long bytes, long commit) {
        Invariant.check(count == 0 || maySend(), "entries are sent only when flow control allows", next);
        isAppendDue = false;
        commitSent = Math.max(commitSent, commit);
        if (mode == ProgressMode.PROBE) {
            awaitingResponse = true;
        } else if (count > 0) {
            next += count;
            inflight.add(next - 1, bytes);
        }
    }

    /**
     * Called when the member has confirmed that it has the leader's log up to {@code index}.
     *
     * @param firstHeld the first entry that the leader can still send
     */
    void accepted(long index, long firstHeld) {
        boolean hasAdvanced = index > match;
        match = Math.max(match, index);
        next = Math.max(next, index + 1);
        switch (mode) {
            case PROBE -> {
                if (index == match) {
                    replicate();
                }
            }
            case REPLICATE -> inflight.freeThrough(index);
            case SNAPSHOT -> {
                if (hasAdvanced && match + 1 >= firstHeld) {
                    replicate();
                }
            }
        }
    }

    /**
     * Called when the member has rejected entries after {@code rejected}.
     *
     * @param lastPossibleMatch the last index at which the two logs can agree
     */
    void rejected(long rejected, long lastPossibleMatch) {
        if (mode == ProgressMode.REPLICATE) {
            if (rejected > match) {
                probe();
            }
        } else if (mode == ProgressMode.PROBE && rejected == next - 1) {
            next = Math.max(Math.min(rejected, lastPossibleMatch + 1), match + 1);
            awaitingResponse = false;
        }
    }

    /**
     * Called when the member has answered the heartbeats of {@code round}. A lost probe may then be repeated, and a
     * lost append is detected.
     */
    void answeredHeartbeat(long round, long lastIndex) {
        heard();
        answeredRound = Math.max(answeredRound, round);
        awaitingResponse = false;
        if (match < lastIndex) {
            isAppendDue = true;
        }
    }

    /** Called when messages to the member may have been lost. */
    void unreachable() {
        if (mode == ProgressMode.REPLICATE) {
            probe();
        }
    }

    void snapshotSent(long index) {
        become(ProgressMode.SNAPSHOT);
        lastSnapshot = index;
    }

    /** Called when the snapshot has arrived. The entries after it are sent as soon as the member responds. */
    void snapshotDelivered() {
        if (mode == ProgressMode.SNAPSHOT) {
            probe();
            next = Math.max(next, lastSnapshot + 1);
            awaitingResponse = true;
        }
    }

    void snapshotFailed() {
        if (mode == ProgressMode.SNAPSHOT) {
            lastSnapshot = 0;
            probe();
            awaitingResponse = true;
        }
    }

    private void probe() {
        become(ProgressMode.PROBE);
        next = match + 1;
    }

    private void replicate() {
        become(ProgressMode.REPLICATE);
        next = match + 1;
    }

    private void become(ProgressMode newMode) {
        mode = newMode;
        awaitingResponse = false;
        inflight.clear();
    }

    /** The appends that were sent to one member and not answered yet, limited by number and bytes. */
    static final class InflightWindow {
        private record Sent(long lastIndex, long bytes) {}

        private final int maxMessages;
        private final long maxBytes;
        private final ArrayDeque<Sent> sent = new ArrayDeque<>();
        private long bytesUnderWay;

        InflightWindow(int maxMessages, long maxBytes) {
            this.maxMessages = maxMessages;
            this.maxBytes = maxBytes;
        }

        boolean isFull() {
            return sent.size() >= maxMessages || bytesUnderWay >= maxBytes;
        }

        int size() {
            return sent.size();
        }

        void add(long lastIndex, long bytes) {
            sent.addLast(new Sent(lastIndex, bytes));
            bytesUnderWay += bytes;
        }

        /** Removes the appends that the member has confirmed by accepting everything up to {@code index}. */
        void freeThrough(long index) {
            while (!sent.isEmpty() && sent.getFirst().lastIndex() <= index) {
                bytesUnderWay -= sent.removeFirst().bytes();
            }
        }

        void clear() {
            sent.clear();
            bytesUnderWay = 0;
        }
    }

    /** How a leader sends entries to one member. */
    public enum ProgressMode {
        /** The leader doesn't know where the logs agree. It sends one append at a time until one is accepted. */
        PROBE,
        /** The logs agree. The leader sends appends without waiting for the responses. */
        REPLICATE,
        /** A snapshot is being sent, and nothing else. */
        SNAPSHOT
    }
}
