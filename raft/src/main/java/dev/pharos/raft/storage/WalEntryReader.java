package dev.pharos.raft.storage;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntrySpan;
import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads entries from the log on disk, for lagging members. It remembers the positions of the last few readers, so that
 * each can continue without searching. Not thread-safe.
 *
 * <p>It reads files while the log appends to them and deletes them. This is safe because the checksum of each segment
 * can be verified from its start, and because only entries that are already on disk are requested.
 */
public final class WalEntryReader implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WalEntryReader.class.getName());
    private static final int MAX_POSITIONS = 4;

    private record ReadPosition(long next, EntryCursor cursor) {}

    private final Disk disk;
    private final Map<Long, ReadPosition> positions = new LinkedHashMap<>();

    WalEntryReader(Disk disk) {
        this.disk = disk;
    }

    /**
     * Returns the first entries of the span, about {@code maxBytes} at most but at least one. Returns none if they no
     * longer exist or are damaged. All of them must have been on disk before this call.
     *
     * @param reader the member that the entries are for
     */
    public List<Entry> read(long reader, EntrySpan span, long maxBytes) {
        ReadPosition position = positions.remove(reader);
        List<Entry> read = position == null ? List.of() : continueReading(reader, position, span, maxBytes);
        // If the segment was still being written, the cursor may have reached its end too early.
        return read.isEmpty() ? startReading(reader, span, maxBytes) : read;
    }

    private List<Entry> continueReading(long reader, ReadPosition position, EntrySpan span, long maxBytes) {
        if (position.next() != span.first()) {
            position.cursor().close();
            return List.of();
        }
        try {
            return readAt(reader, position.cursor(), span, maxBytes);
        } catch (StorageException outdated) {
            return List.of();
        }
    }

    private List<Entry> startReading(long reader, EntrySpan span, long maxBytes) {
        try {
            Optional<SegmentName> start = segmentWith(span.first());
            return start.isPresent() ? readAt(reader, new EntryCursor(disk, start.get()), span, maxBytes) : List.of();
        } catch (StorageException failure) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "cannot read entries from the WAL for a lagging member: {0}",
                    failure.getMessage());
            return List.of();
        }
    }

    /**
     * Returns the newest segment that began at or before this entry. The latest version of the entry is in it or in a
     * later one, because the first index of a segment is the one after the end of the log at that time.
     */
    private Optional<SegmentName> segmentWith(long index) {
        return SegmentName.on(disk)
                .filter(name -> name.firstIndex() <= index)
                .max(Comparator.comparingLong(SegmentName::sequence));
    }

    private List<Entry> readAt(long reader, EntryCursor cursor, EntrySpan span, long maxBytes) {
        boolean keep = false;
        try {
            List<Entry> read = cursor.read(span, maxBytes);
            keep = !read.isEmpty();
            if (keep) {
                long next = read.get(read.size() - 1).index() + 1;
                keep(reader, new ReadPosition(next, cursor));
            }
            return read;
        } finally {
            if (!keep) {
                cursor.close();
            }
        }
    }

    private void keep(long reader, ReadPosition position) {
        positions.put(reader, position);
        if (positions.size() > MAX_POSITIONS) {
            Iterator<ReadPosition> oldest = positions.values().iterator();
            oldest.next().cursor().close();
            oldest.remove();
        }
    }

    @Override
    public void close() {
        positions.values().forEach(position -> position.cursor().close());
        positions.clear();
    }

    /**
     * Reads the entries of a log in the order in which they were written, from the start of one segment on. Not
     * thread-safe.
     */
    private static final class EntryCursor implements AutoCloseable {
        private final Disk disk;
        private SegmentName segment;
        private DiskFile file;
        private RecordReader records;
        /** An entry that was read, but not returned yet. */
        private @Nullable Entry ahead;

        EntryCursor(Disk disk, SegmentName start) {
            this.disk = disk;
            this.segment = start;
            this.file = disk.open(start.fileName());
            this.records = new RecordReader(file, 0, Seed.ANY);
        }

        /**
         * Returns the first entries of the span, about {@code maxBytes} at most but at least one. Returns none if they
         * don't come after the current position. Skips other entries: those that were replaced later, and those that
         * were read before.
         */
        List<Entry> read(EntrySpan span, long maxBytes) {
            List<Entry> read = new ArrayList<>();
            long wanted = span.first();
            long bytes = 0;
            while (wanted <= span.last()) {
                Entry entry = peek();
                if (entry == null) {
                    break;
                }
                if (entry.index() == wanted && span.holds(entry)) {
                    bytes += entry.sizeBytes();
                    if (bytes > maxBytes && !read.isEmpty()) {
                        break;
                    }
                    read.add(entry);
                    wanted++;
                }
                ahead = null;
            }
            return read;
        }

        private @Nullable Entry peek() {
            while (ahead == null) {
                if (records.next() == Step.RECORD) {
                    ahead = records.type() == RecordType.ENTRY ? decode() : null;
                } else if (!enterNextSegment()) {
                    return null;
                }
            }
            return ahead;
        }

        private Entry decode() {
            try {
                return EntryCodec.read(records.data());
            } catch (MalformedRecordException e) {
                throw StorageException.at(segment.fileName(), records.start(), String.valueOf(e.getMessage()));
            }
        }

        private boolean enterNextSegment() {
            if (records.stop() == Step.DAMAGED) {
                throw StorageException.at(segment.fileName(), records.start(), records.stopReason());
            }
            Optional<SegmentName> next = SegmentName.on(disk)
                    .filter(name -> name.sequence() == segment.sequence() + 1)
                    .findFirst();
            next.ifPresent(this::enter);
            return next.isPresent();
        }

        private void enter(SegmentName next) {
            DiskFile opened = disk.open(next.fileName());
            file.close();
            file = opened;
            segment = next;
            records = new RecordReader(opened, 0, Seed.ANY);
        }

        @Override
        public void close() {
            file.close();
        }
    }
}
