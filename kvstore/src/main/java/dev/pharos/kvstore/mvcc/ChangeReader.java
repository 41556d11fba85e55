package dev.pharos.kvstore.mvcc;

import static java.util.Objects.requireNonNull;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.record.HistoryRow;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/**
 * Reads the last changes of some keys, newest first. It follows each key's chain of records, so its cost doesn't depend
 * on the changes of other keys. Not thread-safe.
 */
public final class ChangeReader {
    private final ReadSnapshot snapshot;
    private final long revision;
    private final int limit;

    /** For each key, the position of its newest record that hasn't been returned; only the newest {@code limit}. */
    private final NavigableSet<SubRevision> positions = new TreeSet<>();

    /**
     * Chooses the revision to read.
     *
     * @param revision later changes are left out; 0 for the newest revision
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public ChangeReader(ReadSnapshot snapshot, long revision, int limit) {
        this.snapshot = snapshot;
        this.revision = snapshot.revisionToRead(revision);
        this.limit = limit;
    }

    /**
     * Returns the changes. Of those up to the compact revision, only the puts that the compaction kept are left.
     *
     * @param maxBytes the result ends with the change that reaches this size
     * @param isCancelled asked before each key that needs the disk; if it is true, the result is empty
     */
    public List<Event> read(List<KeyRange> ranges, long maxBytes, BooleanSupplier isCancelled) {
        for (KeyRange range : ranges) {
            if (!addNewestRecords(range, isCancelled)) {
                return List.of();
            }
        }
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

    private boolean addNewestRecords(KeyRange range, BooleanSupplier isCancelled) {
        IndexCursor keys = snapshot.index().cursor(range);
        while (keys.next()) {
            SubRevision position = new SubRevision(keys.modifiedRevision(), keys.modifiedSub());
            if (position.revision() > revision) {
                if (isCancelled.getAsBoolean()) {
                    return false;
                }
                HistoryRow earlier = snapshot.recordAt(position, revision);
                position = earlier == null ? SubRevision.NONE : earlier.revision();
            }
            if (position.isPresent() && positions.add(position) && positions.size() > limit) {
                positions.pollFirst();
            }
        }
        return true;
    }
}
