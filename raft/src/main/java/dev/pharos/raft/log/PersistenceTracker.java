package dev.pharos.raft.log;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.HardState;
import java.util.ArrayDeque;

/**
 * Tracks which entries and hard states were handed to the disk and which of them are persisted.
 *
 * <p>Writes have increasing numbers and complete in order. A pair of term and index wouldn't be enough: an entry may be
 * replaced and later appended again, and a late completion of the first write would be mistaken for the completion of
 * the second. With numbers, replacing an entry lowers what each write in progress may still confirm.
 */
public final class PersistenceTracker {
    private static final class Outstanding {
        final long number;
        final HardState hardState;
        long lastIndex;

        Outstanding(long number, HardState hardState, long lastIndex) {
            this.number = number;
            this.hardState = hardState;
            this.lastIndex = lastIndex;
        }
    }

    private final ArrayDeque<Outstanding> outstanding = new ArrayDeque<>();
    private long lastNumber;
    private HardState handedOutState;
    private HardState persistedState;
    private long handedOutIndex;
    /** Invariant: at most {@code handedOutIndex}. */
    private long persistedIndex;

    PersistenceTracker(HardState hardState, long lastIndex) {
        this.handedOutState = hardState;
        this.persistedState = hardState;
        this.handedOutIndex = lastIndex;
        this.persistedIndex = lastIndex;
    }

    /** Returns whether everything that was handed out is on disk. */
    public boolean isClean() {
        return outstanding.isEmpty();
    }

    public HardState handedOutState() {
        return handedOutState;
    }

    public HardState persistedState() {
        return persistedState;
    }

    long handedOutIndex() {
        return handedOutIndex;
    }

    public long persistedIndex() {
        return persistedIndex;
    }

    /** Registers the next write and returns its number. */
    public long handOut(HardState hardState, long lastIndex) {
        lastNumber++;
        outstanding.addLast(new Outstanding(lastNumber, hardState, lastIndex));
        handedOutState = hardState;
        handedOutIndex = lastIndex;
        return lastNumber;
    }

    public void completed(long number) {
        Outstanding write = outstanding.pollFirst();
        Invariant.check(write != null && write.number == number, "writes complete in order", number);
        if (write != null) {
            persistedState = write.hardState;
            persistedIndex = Math.max(persistedIndex, write.lastIndex);
        }
    }

    /** Called when the entries from {@code index} on were replaced. Earlier writes don't confirm them any more. */
    void cutFrom(long index) {
        long kept = index - 1;
        handedOutIndex = Math.min(handedOutIndex, kept);
        persistedIndex = Math.min(persistedIndex, kept);
        for (Outstanding write : outstanding) {
            write.lastIndex = Math.min(write.lastIndex, kept);
        }
    }

    /** Called when a snapshot replaces the log. It becomes durable with the next write. */
    void restartAt(long snapshotIndex) {
        cutFrom(1);
        handedOutIndex = snapshotIndex;
    }
}
