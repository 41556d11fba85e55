package dev.pharos.raft.storage;

import dev.pharos.raft.check.Invariant;
import dev.pharos.raft.check.OwnerThread;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.storage.WalOptions.SegmentRetention;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * The write-ahead log: the Raft log on disk. Everything that was passed to {@link #persist} is durable when it returns,
 * except a hard state that changes only the commit index. Any failure of the disk stops the log permanently, and every
 * later call throws: after a failed write or sync, the content of the disk isn't known, and a repeated sync may report
 * success although data was lost.
 *
 * <p>Not thread-safe: the first caller becomes the owner, until {@link #handOver}. The owner's thread must not be
 * interrupted during a call, because that would close the file.
 *
 * <p>The life of a segment:
 *
 * <pre>
 *   0.tmp, zeros --(head written, synced)--> renamed, directory synced --> active --(full)-->
 *   truncated to its content --> finished --(released)--> deleted
 * </pre>
 *
 * <p>Nothing in a segment is acknowledged before its name is durable. At most the newest segment ends with zeros.
 */
public final class WriteAheadLog implements AutoCloseable {
    private static final int KEPT_BATCH_BYTES = 4 << 20;

    private final OwnerThread owner = new OwnerThread("the WAL");
    private final WalDirectory directory;
    private final Disk disk;
    private final LogIdentity identity;
    private final SegmentChain chain;
    private final SegmentPreallocator spares;
    private final RecordWriter batch;

    private ActiveSegment active;
    /** The last hard state in the file. The same state isn't written again. */
    private HardState hardState;

    /** The last requested hard state, which is written at the end of a batch. */
    private HardState newest;

    /** Whether the batch contains anything that must be synced. */
    private boolean needsSync;

    private long lastIndex;
    private boolean closed;
    private @Nullable Throwable failure;

    private WriteAheadLog(
            WalDirectory directory, LogIdentity identity, SegmentChain chain, WalEnd end, ActiveSegment active) {
        this.directory = directory;
        this.disk = directory.disk();
        this.identity = identity;
        this.chain = chain;
        this.spares = new SegmentPreallocator(disk, directory.options().segmentBytes(), directory.background());
        this.batch = new RecordWriter(end.crc());
        this.active = active;
        this.hardState = end.hardState();
        this.newest = hardState;
        this.lastIndex = end.lastIndex();
        spares.prepare();
    }

    /**
     * Creates a log in a directory without one. After a crash during this call, the directory may still have no log.
     */
    static WriteAheadLog create(WalDirectory directory, LogIdentity identity) {
        RecordWriter head = new RecordWriter(0);
        head.crc();
        head.metadata(identity);
        head.marker(SnapshotMarker.ZERO);
        long bytes = directory.options().firstSegmentBytes();
        String unfinished = SegmentPreallocator.FIRST_NAME;
        DiskFile file = directory.disk().create(unfinished);
        SegmentPreallocator.fill(file, 0, bytes);
        SegmentName name = new SegmentName(0, 0);
        ActiveSegment active = new ActiveSegment(file, bytes, 0).begin(head.content(), directory.disk(), name);
        SegmentChain chain = new SegmentChain(List.of(name));
        chain.marked(0, name.sequence());
        WalEnd end = new WalEnd(head.size(), head.crcSoFar(), 0, HardState.INITIAL);
        return new WriteAheadLog(directory, identity, chain, end, active);
    }

    /** Continues a log that was read up to {@code end}. The newest segment must contain only zeros after that. */
    static WriteAheadLog resume(WalDirectory directory, LogIdentity identity, SegmentChain chain, WalEnd end) {
        DiskFile file = directory.disk().open(chain.newest().fileName());
        long size = file.size();
        long segmentBytes = directory.options().segmentBytes();
        long room = size > end.offset() ? Math.min(size, segmentBytes) : segmentBytes;
        return new WriteAheadLog(directory, identity, chain, end, new ActiveSegment(file, room, end.offset()));
    }

    /**
     * Makes all writes durable with one write and one sync. There is no sync if only the commit index has changed. If
     * there are several hard states, only the last one is written, after all entries.
     */
    public void persist(List<WalWrite> writes) {
        owner.check();
        requireUsable();
        try {
            for (WalWrite write : writes) {
                if (write.restart().isPresent()) {
                    flush();
                    restart(write.restart().get(), write.hardState().orElse(hardState));
                }
                collect(write);
            }
            flush();
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        } finally {
            batch.clear(KEPT_BATCH_BYTES);
        }
    }

    /**
     * Starts a segment whose name has the index after the snapshot, with the marker in its head. This tells the
     * recovery to ignore everything before it. The head is durable before the segment has its name, so after a crash
     * there is either the complete old log or the new one.
     */
    private void restart(SnapshotMarker marker, HardState next) {
        long index = marker.at().index();
        // The entries for the rest of the commit index haven't been written yet.
        hardState = new HardState(next.term(), next.vote(), Math.min(next.commit(), index));
        newest = hardState;
        lastIndex = index;
        roll(Optional.of(marker));
        chain.marked(index, chain.newest().sequence());
    }

    /**
     * Deletes segments whose entries are all at or below {@code upToIndex}, except those that are needed to start from
     * the newest snapshot marker in that range. The caller must keep the snapshot of that marker. Some of the other
     * segments are kept for lagging members, according to {@link SegmentRetention}.
     *
     * @param neededFrom the first entry that lagging members need
     * @return the first entry that can still be read from disk
     */
    public long release(long upToIndex, long neededFrom) {
        owner.check();
        requireUsable();
        try {
            SegmentRetention retention = directory.options().retention();
            int affordable = (int) Math.min(
                    retention.atMost(), disk.freeBytes() / directory.options().segmentBytes());
            delete(chain.release(upToIndex, affordable));
            delete(chain.release(Math.min(upToIndex, neededFrom - 1), Math.min(retention.usually(), affordable)));
            return chain.oldest().firstIndex();
        } catch (RuntimeException | Error e) {
            failure = e;
            throw e;
        }
    }

    private void delete(List<SegmentName> released) {
        for (SegmentName segment : released) {
            disk.delete(segment.fileName());
            // Syncs after each deletion. Otherwise, after a crash, a later segment could be deleted while an earlier
            // one still exists, which would leave a gap in the sequence.
            disk.syncDirectory();
        }
    }

    /** Releases the log, so that the next caller becomes its owner. */
    public void handOver() {
        owner.check();
        owner.release();
    }

    int segments() {
        return chain.size();
    }

    /**
     * Syncs the log if it hasn't failed, closes it and releases the directory. No other thread may be using the log.
     */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        try {
            if (failure == null) {
                active.sync();
            }
        } finally {
            closeFiles();
        }
    }

    private void closeFiles() {
        try {
            spares.close();
        } finally {
            try {
                active.close();
            } finally {
                directory.lock().close();
            }
        }
    }

    private void collect(WalWrite write) {
        write.marker().ifPresent(this::collect);
        write.entries().forEach(this::collect);
        newest = write.hardState().orElse(newest);
    }

    private void collect(SnapshotMarker marker) {
        batch.marker(marker);
        needsSync = true;
        chain.marked(marker.at().index(), chain.newest().sequence());
    }

    private void collect(Entry entry) {
        Invariant.check(
                entry.index() > 0 && entry.index() <= lastIndex + 1,
                "entries are appended to the WAL without gaps",
                entry.index(),
                lastIndex);
        batch.entry(entry);
        needsSync = true;
        lastIndex = entry.index();
    }

    /** Writes the collected batch, and syncs it if it contains anything that must be durable. */
    private void flush() {
        if (!newest.equals(hardState)) {
            batch.hardState(newest);
            needsSync |= newest.hasNewTermOrVote(hardState);
            hardState = newest;
        }
        if (batch.isEmpty()) {
            return;
        }
        active.append(batch.content());
        if (needsSync) {
            active.sync();
        }
        needsSync = false;
        batch.clear(KEPT_BATCH_BYTES);
        if (active.isFull()) {
            roll(Optional.empty());
        }
    }

    private void roll(Optional<SnapshotMarker> start) {
        active.finish();
        SegmentName name = new SegmentName(chain.newest().sequence() + 1, lastIndex + 1);
        batch.clear(KEPT_BATCH_BYTES);
        batch.crc();
        batch.metadata(identity);
        if (!hardState.equals(HardState.INITIAL)) {
            batch.hardState(hardState);
        }
        start.ifPresent(batch::marker);
        ActiveSegment next = spares.take().map(this::filled).orElseGet(this::unfilled);
        active = next.begin(batch.content(), disk, name);
        batch.clear(KEPT_BATCH_BYTES);
        chain.add(name);
        spares.prepare();
    }

    private ActiveSegment filled(DiskFile spare) {
        return new ActiveSegment(spare, directory.options().segmentBytes(), 0);
    }

    /**
     * Creates an empty segment, because waiting for a spare one would block all writes. A growing file only makes the
     * syncs slower.
     */
    private ActiveSegment unfilled() {
        return new ActiveSegment(
                disk.create(SegmentPreallocator.UNFILLED_NAME),
                directory.options().segmentBytes(),
                0);
    }

    private void requireUsable() {
        if (failure != null) {
            throw StorageException.stoppedBy(failure);
        }
        if (closed) {
            throw StorageException.of("the WAL in " + disk.location() + " is closed");
        }
    }

    /** A locked directory for a log, with the options for creating segments in it. */
    record WalDirectory(Disk disk, DiskLock lock, WalOptions options, Executor background) {}

    /** The segment to which the log currently appends. Not thread-safe. */
    private static final class ActiveSegment {
        private final DiskFile file;
        private final long roomBytes;
        private long offset;

        /**
         * Creates the segment and continues at the given offset.
         *
         * @param roomBytes the size at which the segment is full; the last batch may exceed it
         */
        ActiveSegment(DiskFile file, long roomBytes, long offset) {
            this.file = file;
            this.roomBytes = roomBytes;
            this.offset = offset;
        }

        /**
         * Turns an unfinished file into a segment and returns it with its new name. The head is durable before the file
         * is renamed, and the name is durable before anything else is written.
         */
        ActiveSegment begin(ByteBuffer head, Disk disk, SegmentName name) {
            append(head);
            sync();
            file.close();
            disk.rename(file.name(), name.fileName());
            disk.syncDirectory();
            return new ActiveSegment(disk.open(name.fileName()), roomBytes, offset);
        }

        void append(ByteBuffer batch) {
            int count = batch.remaining();
            file.write(batch, offset);
            offset += count;
        }

        void sync() {
            file.sync();
        }

        boolean isFull() {
            return offset >= roomBytes;
        }

        /** Truncates the file to its content, because only the newest segment may end with zeros. */
        void finish() {
            file.truncate(offset);
            file.sync();
            file.close();
        }

        void close() {
            file.close();
        }
    }

    /** The end of a log that was read, from which appending continues. */
    record WalEnd(long offset, int crc, long lastIndex, HardState hardState) {}
}
