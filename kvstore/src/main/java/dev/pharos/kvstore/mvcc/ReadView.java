package dev.pharos.kvstore.mvcc;

import static java.util.Objects.requireNonNull;

import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.index.KeyLookup;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.mvcc.RangeReader.RangeSize;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of the store at one revision. Thread-safe, and doesn't need to be closed. Reads return data of its
 * revision or of the requested older one. They fail with COMPACTED if the data have been compacted in the meantime.
 */
public final class ReadView {
    private final ReadSnapshot snapshot;
    private final ReadViewCache recent;

    ReadView(ReadSnapshot snapshot, ReadViewCache recent) {
        this.snapshot = snapshot;
        this.recent = recent;
    }

    public long revision() {
        return snapshot.revision();
    }

    /** Returns the oldest revision that can be read; 0 if the store was never compacted. */
    public long compactRevision() {
        return Math.max(0, snapshot.compactRevision());
    }

    /** Returns the revision of the last compaction; -1 if there was none. */
    public long lastCompaction() {
        return snapshot.compactRevision();
    }

    /**
     * Runs a query and returns the whole result.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public RangeResult range(RangeQuery query) {
        RangeResult result = new RangeReader(snapshotFor(query), query).read();
        recent.onResult(snapshot, query, result);
        return result;
    }

    /**
     * Starts a scan in key order, for results that are too large to be built at once.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public RangeScan scan(RangeQuery query) {
        return new RangeScan(snapshotFor(query), query);
    }

    /**
     * Returns the size of the result that {@link #scan} returns for the same query.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public RangeSize size(RangeQuery query) {
        return new RangeReader(snapshotFor(query), query).size();
    }

    /** Returns the number of live keys in a range, in logarithmic time. */
    public long count(KeyRange range) {
        return snapshot.index().count(range);
    }

    /** Returns the size of the first pairs of a range in a response; all pairs if the limit is 0 or less. */
    public long pairBytes(KeyRange range, long limit) {
        return snapshot.index().pairBytes(range, limit);
    }

    /** Returns the total length of the live keys in a range. Not for the view of a transaction in progress. */
    public long keyBytes(KeyRange range) {
        return ((KeyIndex) snapshot.index()).keyBytes(range);
    }

    /** Returns whether all keys of a range pass a test. With KEYS_ONLY, the test sees only their numbers. */
    public boolean allMatch(RangeQuery query, Predicate<EncodedKeyValue> test) {
        return new RangeReader(snapshot, query).allMatch(test);
    }

    public KeyLookup index() {
        return snapshot.index();
    }

    /** Returns the same view for one thread, whose reads fail with REQUEST_TOO_LARGE beyond the meter's limits. */
    public ReadView withMeter(ReadMeter meter) {
        return new ReadView(snapshot.withMeter(meter), recent);
    }

    /** Returns the index entry of a key without reading its pair. Recently deleted keys have an entry too. */
    public @Nullable IndexEntry entry(Bytes key) {
        return snapshot.index().get(key);
    }

    /** Returns a cursor over the index, which also has deleted keys. It reads nothing from disk. */
    public IndexCursor cursor(KeyRange range) {
        return snapshot.index().cursor(range);
    }

    /**
     * Returns the last changes of the keys in some ranges up to a revision, newest first. It follows each key's chain
     * of records, so its cost doesn't depend on the changes of other keys. Of the changes up to the compact revision,
     * only the puts that the compaction kept are left.
     *
     * @param ranges must not overlap
     * @param revision 0 for the newest one
     * @param maxBytes the result ends with the change that reaches this size
     * @param isCancelled polled while later changes are skipped; if it returns true, the result is empty
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public List<Event> changes(
            List<KeyRange> ranges, long revision, int limit, long maxBytes, BooleanSupplier isCancelled) {
        long through = snapshot.revisionToRead(revision);
        // For each key, the position of its newest record that hasn't been returned; only the newest of them are kept.
        NavigableSet<SubRevision> positions = new TreeSet<>();
        for (KeyRange range : ranges) {
            IndexCursor keys = snapshot.index().cursor(range);
            while (keys.next()) {
                SubRevision position = new SubRevision(keys.modifiedRevision(), keys.modifiedSub());
                if (position.revision() > through) {
                    if (isCancelled.getAsBoolean()) {
                        return List.of();
                    }
                    HistoryRow earlier = snapshot.recordAt(position, through);
                    position = earlier == null ? SubRevision.NONE : earlier.revision();
                }
                if (position.isPresent() && positions.add(position) && positions.size() > limit) {
                    positions.pollFirst();
                }
            }
        }
        return readChains(positions, limit, maxBytes);
    }

    private List<Event> readChains(NavigableSet<SubRevision> positions, int limit, long maxBytes) {
        List<Event> changes = new ArrayList<>();
        long bytes = 0;
        while (changes.size() < limit && bytes < maxBytes && !positions.isEmpty()) {
            HistoryRow row = snapshot.lookup().at(requireNonNull(positions.pollLast()));
            if (row == null) {
                continue;
            }
            boolean isAfterCompaction = row.revision().revision() > snapshot.compactRevision();
            if (isAfterCompaction || row.isPut()) {
                changes.add(row.toEvent());
                bytes += row.pair().length();
            }
            if (isAfterCompaction && row.previous().isPresent()) {
                positions.add(row.previous());
            }
        }
        return changes;
    }

    /** Returns a cached snapshot at exactly the requested revision if there is one. */
    private ReadSnapshot snapshotFor(RangeQuery query) {
        if (query.revision() <= 0 || query.revision() >= snapshot.revision()) {
            return snapshot;
        }
        ReadSnapshot cached = recent.at(query.revision());
        return cached == null ? snapshot : cached.withRowsOf(snapshot);
    }

    ReadSnapshot snapshot() {
        return snapshot;
    }

    /** Returns the same view with other rows, which must be at least as new and protected from compactions. */
    ReadView withRows(RowReader rowReader) {
        return new ReadView(snapshot.withRows(rowReader), recent);
    }
}
