package dev.pharos.raft.storage;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntrySpan;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads entries from the log on disk, for lagging members. It remembers the positions of the last few readers, so that
 * each can continue without searching. Not thread-safe.
 *
 * <p>It reads files while the log appends to them and deletes them. This is safe because the checksum of each segment
 * can be verified from its start, and because only entries that are already on disk are requested.
 */
public final class WalEntryReader implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(WalEntryReader.class.getName());
    private static final int MAX_PLACES = 4;

    private record Place(long next, EntryCursor cursor) {}

    private final Disk disk;
    private final Map<Long, Place> places = new LinkedHashMap<>();

    public WalEntryReader(Disk disk) {
        this.disk = disk;
    }

    /**
     * Returns the first entries of the span, about {@code maxBytes} at most but at least one. Returns none if they no
     * longer exist or are damaged. All of them must have been on disk before this call.
     *
     * @param reader the member that the entries are for
     */
    public List<Entry> read(long reader, EntrySpan span, long maxBytes) {
        Place place = places.remove(reader);
        List<Entry> read = place == null ? List.of() : continueReading(reader, place, span, maxBytes);
        // If the segment was still being written, the cursor may have reached its end too early.
        return read.isEmpty() ? startReading(reader, span, maxBytes) : read;
    }

    private List<Entry> continueReading(long reader, Place place, EntrySpan span, long maxBytes) {
        if (place.next() != span.first()) {
            place.cursor().close();
            return List.of();
        }
        try {
            return readAt(reader, place.cursor(), span, maxBytes);
        } catch (StorageException outdated) {
            return List.of();
        }
    }

    private List<Entry> startReading(long reader, EntrySpan span, long maxBytes) {
        try {
            Optional<SegmentName> start = segmentWith(span.first());
            return start.isPresent() ? readAt(reader, new EntryCursor(disk, start.get()), span, maxBytes) : List.of();
        } catch (StorageException failure) {
            LOG.log(System.Logger.Level.WARNING, "entries cannot be read back: {0}", failure.getMessage());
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
                keep(reader, new Place(next, cursor));
            }
            return read;
        } finally {
            if (!keep) {
                cursor.close();
            }
        }
    }

    private void keep(long reader, Place place) {
        places.put(reader, place);
        if (places.size() > MAX_PLACES) {
            Iterator<Place> oldest = places.values().iterator();
            oldest.next().cursor().close();
            oldest.remove();
        }
    }

    @Override
    public void close() {
        places.values().forEach(place -> place.cursor().close());
        places.clear();
    }
}
