package dev.pharos.raft.log;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntrySpan;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The Raft log of one member. The entries after the base are in memory. Some of the earlier ones are still on disk, and
 * {@link #firstIndex} says from where on. Not thread-safe.
 */
public final class RaftLog {
    /** Returned by {@link #termAt} if the term at the index isn't known. */
    public static final long UNKNOWN_TERM = -1;

    private final TermHistory history;
    private final EntryWindow window;
    private final PersistenceTracker persistence;
    private final ApplyCursor cursor;
    /** Invariants: never decreases; base <= applied <= committed <= last. */
    private long committed;
    /** Never decreases. */
    private long committedBytes;
    /** The newest snapshot that can be sent to a follower, without its data. */
    private Snapshot snapshot;
    /** A snapshot from the leader that hasn't been handed to the disk yet. */
    private @Nullable Snapshot installing;
    /** A snapshot that was handed to the disk, but not yet to the state machine. */
    private @Nullable Snapshot restoring;

    /** The index of the snapshot that the state machine is restoring, or 0. */
    private long restoreUnderWay;

    /**
     * Creates the log from what recovery has found and from the applied index of the state machine. The state machine
     * applies only committed entries, so everything up to its index is committed. So is every membership change that is
     * followed by another one.
     */
    public RaftLog(Snapshot snapshot, List<Entry> entries, HardState hardState, long applied) {
        this.history = new TermHistory(snapshot.at());
        this.window = new EntryWindow(snapshot.at().index());
        this.snapshot = withoutData(snapshot);
        entries.forEach(window::append);
        this.persistence = new PersistenceTracker(hardState, window.last());
        this.cursor = new ApplyCursor(applied);
        long known = Math.max(hardState.commit(), snapshot.at().index());
        this.committed = Math.max(Math.max(known, applied), lastChangeButOne(entries));
        Invariant.check(
                applied >= window.base(),
                "the applied index is not before the start of the log",
                applied,
                window.base());
        Invariant.check(committed <= window.last(), "the log contains all committed entries", committed, window.last());
        cursor.committed(sizeOf(applied + 1, committed));
    }

    /**
     * Returns the index of the second to last membership change, which is certainly committed: a change is only
     * proposed after the previous one was applied. A torn write may have kept the later change but lost the commit
     * index that included the earlier one, and a member must not campaign with a membership that is two changes old.
     */
    private static long lastChangeButOne(List<Entry> entries) {
        long last = 0;
        long lastButOne = 0;
        for (Entry entry : entries) {
            if (entry.changesMembership()) {
                lastButOne = last;
                last = entry.index();
            }
        }
        return lastButOne;
    }

    public PersistenceTracker persistence() {
        return persistence;
    }

    /** Returns the position before the first entry in memory. */
    public EntryId base() {
        return history.base();
    }

    /** Returns the index of the first entry that is available in memory or on disk. */
    public long firstIndex() {
        return history.first() + 1;
    }

    /** Returns the entries to read from disk after this position, which must be known and before the base. */
    public EntrySpan onDisk(EntryId position) {
        return history.behind(position);
    }

    /** Sets the first entry that can be read from disk. Earlier ones may exist, but must not be read any more. */
    public void diskStartsAt(long index) {
        history.startAt(index - 1);
    }

    public long lastIndex() {
        return window.last();
    }

    public EntryId last() {
        return new EntryId(termAt(window.last()), window.last());
    }

    public long committed() {
        return committed;
    }

    /**
     * Returns the total size of the entries that were committed since the start. Only differences between two calls are
     * meaningful.
     */
    public long committedBytes() {
        return committedBytes;
    }

    public long applied() {
        return cursor.applied();
    }

    public Snapshot snapshot() {
        return snapshot;
    }

    public long termAt(long index) {
        if (index <= window.base()) {
            return history.termAt(index);
        }
        return index > window.last() ? UNKNOWN_TERM : window.get(index).term();
    }

    public boolean holds(EntryId position) {
        long known = termAt(position.index());
        return known != UNKNOWN_TERM && known == position.term();
    }

    public Entry get(long index) {
        return window.get(index);
    }

    /** Returns the entries from {@code first} on, about {@code maxBytes} at most, but at least one if there is any. */
    public List<Entry> from(long first, long maxBytes) {
        return window.slice(first, window.last(), maxBytes);
    }

    /** Appends an entry that this member proposed as the leader. */
    public void append(Entry entry) {
        window.append(entry);
    }

    /**
     * Appends the entries of a leader after a position that this log holds. Entries that the log already contains are
     * kept. The first one that differs replaces everything from its index on (Raft 5.3).
     */
    public void replaceAfter(EntryId previous, List<Entry> entries) {
        Invariant.check(holds(previous), "appended entries follow an entry in the log", previous.index());
        for (Entry entry : entries) {
            if (holds(entry.id())) {
                continue;
            }
            if (entry.index() <= window.last()) {
                truncateFrom(entry.index());
            }
            window.append(entry);
        }
    }

    private void truncateFrom(long index) {
        Invariant.check(index > committed, "a committed entry is never replaced", index, committed);
        window.cutFrom(index);
        persistence.cutFrom(index);
    }

    /**
     * Returns the last position at or before {@code index} whose term is at most {@code term}. Two logs can't agree
     * beyond it, so a leader can skip a whole term with one exchange (Raft 5.3, end).
     */
    public EntryId lastAtOrBelow(long index, long term) {
        long candidate = Math.min(index, window.last());
        while (candidate > window.base() && termAt(candidate) > term) {
            candidate--;
        }
        long known = termAt(candidate);
        return new EntryId(known == UNKNOWN_TERM ? 0 : known, candidate);
    }

    public void commitTo(long index) {
        if (index <= committed) {
            return;
        }
        Invariant.check(
                index <= window.last(), "the commit index does not exceed the last index", index, window.last());
        long bytes = sizeOf(committed + 1, index);
        cursor.committed(bytes);
        committedBytes += bytes;
        committed = index;
    }

    /** Returns the entries that haven't been handed to the disk yet. */
    public List<Entry> unwritten() {
        return window.slice(persistence.handedOutIndex() + 1, window.last(), Long.MAX_VALUE);
    }

    /**
     * Returns the next committed entries for the state machine, and marks them as handed out. They are already on this
     * member's own disk, so a state machine with its own files is never ahead of the log.
     */
    public List<Entry> takeCommitted(long maxBytesUnderWay) {
        long end = Math.min(committed, persistence.persistedIndex());
        long room = maxBytesUnderWay - cursor.bytesUnderWay();
        if (cursor.handedOut() >= end || room <= 0 || awaitsRestore()) {
            return List.of();
        }
        List<Entry> taken = window.slice(cursor.handedOut() + 1, end, room);
        long last = cursor.handedOut() + taken.size();
        cursor.handOut(last, sizeOf(cursor.handedOut() + 1, last));
        return taken;
    }

    /** Returns whether the state machine is working on entries or a snapshot. */
    public boolean isApplying() {
        return cursor.handedOut() > cursor.applied();
    }

    public void appliedTo(long index) {
        cursor.applied(index, sizeOf(Math.max(cursor.applied(), window.base()) + 1, index));
    }

    private long sizeOf(long first, long last) {
        long bytes = 0;
        for (long index = first; index <= last; index++) {
            bytes += window.get(index).sizeBytes();
        }
        return bytes;
    }

    /** Returns the size of the entries that are committed but not applied. */
    public long unappliedBytes() {
        return cursor.bytesWaiting();
    }

    /** Returns the size of the entries that are in memory. */
    public long heldBytes() {
        return window.bytes();
    }

    public boolean hasUnappliedMembershipChange() {
        for (long index = Math.max(cursor.applied(), window.base()) + 1; index <= committed; index++) {
            if (window.get(index).changesMembership()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Compacts the log after a snapshot of this member's own state was persisted. Of the entries before the snapshot,
     * those after {@code keepFrom} stay in memory, as far as they fit into {@code keepBytes}.
     */
    public void compact(Snapshot taken, long keepFrom, long keepBytes) {
        if (taken.at().index() > snapshot.at().index()) {
            snapshot = withoutData(taken);
        }
        long through = Math.min(taken.at().index(), cursor.applied());
        long oldest = Math.max(window.base(), keepFrom);
        for (long bytes = 0; through > oldest; through--) {
            bytes += window.get(through).sizeBytes();
            if (bytes > keepBytes) {
                break;
            }
        }
        for (long index = window.base() + 1; index <= through; index++) {
            history.add(window.get(index).id());
        }
        if (through > window.base()) {
            window.dropThrough(through);
        }
    }

    /** Replaces the whole log with a snapshot from the leader. */
    public void install(Snapshot replacement) {
        EntryId at = replacement.at();
        Invariant.check(
                at.index() > committed, "an installed snapshot is newer than the commit index", at.index(), committed);
        history.restartAt(at);
        window.reset(at.index());
        persistence.restartAt(at.index());
        cursor.forgetWaiting();
        committed = at.index();
        snapshot = withoutData(replacement);
        installing = replacement;
        restoring = null;
    }

    /** Returns the snapshot that must be written before anything else. Returns each snapshot only once. */
    public Optional<Snapshot> takeInstall() {
        Optional<Snapshot> taken = Optional.ofNullable(installing);
        if (installing != null) {
            restoring = installing;
            installing = null;
        }
        return taken;
    }

    /** Returns the snapshot for the state machine as soon as it is on disk. Returns each snapshot only once. */
    public Optional<Snapshot> takeRestore() {
        Snapshot ready = restoring;
        if (ready == null || persistence.persistedIndex() < ready.at().index()) {
            return Optional.empty();
        }
        restoring = null;
        restoreUnderWay = ready.at().index();
        cursor.handOut(ready.at().index(), 0);
        return Optional.of(ready);
    }

    /** Called when the state machine has restored the snapshot. */
    public void restored(long index) {
        if (restoreUnderWay == index) {
            restoreUnderWay = 0;
        }
        cursor.restored(index);
    }

    /** Returns whether the state machine hasn't yet restored the snapshot that the log starts from. */
    public boolean awaitsRestore() {
        return installing != null || restoring != null || restoreUnderWay != 0;
    }

    private static Snapshot withoutData(Snapshot full) {
        return new Snapshot(full.at(), full.membership(), Payload.EMPTY);
    }

    /**
     * The terms of the positions up to the base, whose entries are no longer in memory. It goes back as far as the log
     * on disk, which still has the entries after the first position.
     */
    static final class TermHistory {
        /** Maps the first index of each run of equal terms to the term. */
        private final TreeMap<Long, Long> terms = new TreeMap<>();
        /** Invariant: {@code first <= last}, and the terms of both are known. */
        private long first;

        private long last;

        TermHistory(EntryId base) {
            restartAt(base);
        }

        /** Forgets everything before this position. */
        void restartAt(EntryId base) {
            terms.clear();
            terms.put(base.index(), base.term());
            first = base.index();
            last = base.index();
        }

        EntryId base() {
            return new EntryId(termAt(last), last);
        }

        long first() {
            return first;
        }

        /** Moves the base forward by one position. */
        void add(EntryId next) {
            Invariant.check(next.index() == last + 1, "compacted indexes are consecutive", next.index(), last);
            if (next.term() != termAt(last)) {
                terms.put(next.index(), next.term());
            }
            last = next.index();
        }

        /** Forgets the positions before this one, except the base. */
        void startAt(long position) {
            first = Math.max(first, Math.min(position, last));
            terms.headMap(terms.floorKey(first), false).clear();
        }

        long termAt(long index) {
            return index < first || index > last
                    ? RaftLog.UNKNOWN_TERM
                    : terms.floorEntry(index).getValue();
        }

        /**
         * Returns the entries that can be read from disk after this known position before the base, up to the next
         * change of term.
         */
        EntrySpan behind(EntryId position) {
            long next = position.index() + 1;
            Long otherTerm = terms.higherKey(next);
            return new EntrySpan(position, termAt(next), otherTerm == null ? last : otherTerm - 1);
        }
    }

    /**
     * A ring buffer of consecutive entries after a base index. Entries are appended at the end, removed from both ends,
     * and read by index, each in constant time.
     */
    static final class EntryWindow {
        private static final int INITIAL_CAPACITY = 64;

        private @Nullable Entry[] ring = new @Nullable Entry[INITIAL_CAPACITY];
        /** The position of the entry {@code base + 1} in the ring. */
        private int head;

        private int size;
        /** The index before the first entry in the buffer. */
        private long base;

        private long bytes;

        EntryWindow(long base) {
            this.base = base;
        }

        /** Returns the size of all entries. */
        long bytes() {
            return bytes;
        }

        long base() {
            return base;
        }

        long last() {
            return base + size;
        }

        Entry get(long index) {
            Invariant.check(index > base && index <= last(), "the requested entry is in memory", index, base);
            Entry entry = ring[slot(index - base - 1)];
            if (entry == null) {
                throw new IllegalStateException("the log has no entry at index " + index);
            }
            return entry;
        }

        void append(Entry entry) {
            Invariant.check(entry.index() == last() + 1, "entry indexes are consecutive", entry.index(), last());
            if (size == ring.length) {
                grow();
            }
            ring[slot(size)] = entry;
            bytes += entry.sizeBytes();
            size++;
        }

        void cutFrom(long index) {
            Invariant.check(index > base, "the log is truncated only after its base index", index, base);
            while (last() >= index) {
                bytes -= get(last()).sizeBytes();
                size--;
                ring[slot(size)] = null;
            }
        }

        void dropThrough(long index) {
            Invariant.check(index <= last(), "only entries in memory are compacted", index, last());
            while (base < index) {
                bytes -= get(base + 1).sizeBytes();
                ring[head] = null;
                head = (head + 1) & (ring.length - 1);
                size--;
                base++;
            }
        }

        void reset(long newBase) {
            ring = new @Nullable Entry[INITIAL_CAPACITY];
            head = 0;
            size = 0;
            base = newBase;
            bytes = 0;
        }

        /**
         * Returns the entries from {@code first} to {@code last}, or fewer if they exceed {@code maxBytes}, but at
         * least one.
         */
        List<Entry> slice(long first, long last, long maxBytes) {
            if (first > last) {
                return List.of();
            }
            List<Entry> slice = new ArrayList<>((int) Math.min(last - first + 1, 256));
            long sliceBytes = 0;
            for (long index = first; index <= last; index++) {
                Entry entry = get(index);
                sliceBytes += entry.sizeBytes();
                if (sliceBytes > maxBytes && !slice.isEmpty()) {
                    break;
                }
                slice.add(entry);
            }
            return slice;
        }

        private int slot(long offset) {
            return (int) (head + offset) & (ring.length - 1);
        }

        private void grow() {
            @Nullable Entry[] larger = new @Nullable Entry[ring.length * 2];
            for (int i = 0; i < size; i++) {
                larger[i] = ring[slot(i)];
            }
            ring = larger;
            head = 0;
        }
    }

    /** Tracks which entries were handed to the state machine and which of them it has applied. */
    static final class ApplyCursor {
        private long handedOut;
        /** Invariant: at most {@code handedOut}. */
        private long applied;

        private long bytesUnderWay;
        /** The size of all entries that are committed but not applied, handed out or not. */
        private long bytesWaiting;

        ApplyCursor(long applied) {
            this.handedOut = applied;
            this.applied = applied;
        }

        long handedOut() {
            return handedOut;
        }

        long applied() {
            return applied;
        }

        long bytesUnderWay() {
            return bytesUnderWay;
        }

        long bytesWaiting() {
            return bytesWaiting;
        }

        void committed(long bytes) {
            bytesWaiting += bytes;
        }

        /** Called when a snapshot replaces all entries that were waiting. */
        void forgetWaiting() {
            bytesWaiting = 0;
        }

        void handOut(long index, long bytes) {
            Invariant.check(index >= handedOut, "entries are applied in order", index, handedOut);
            handedOut = index;
            bytesUnderWay += bytes;
        }

        void applied(long index, long bytes) {
            Invariant.check(index >= applied, "the applied index never decreases", index, applied);
            Invariant.check(
                    index <= handedOut, "only entries passed to the state machine are applied", index, handedOut);
            applied = index;
            bytesUnderWay -= bytes;
            bytesWaiting -= bytes;
        }

        /**
         * A restored snapshot includes everything that was handed out before it. Nothing is handed out while it is
         * restored.
         */
        void restored(long index) {
            Invariant.check(
                    index >= applied, "a restored snapshot is not older than the applied index", index, applied);
            applied = index;
            bytesUnderWay = 0;
        }
    }
}
