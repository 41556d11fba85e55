package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyLookup;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.raft.check.Invariant;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The transaction of one log entry. All its changes have the same revision, and are numbered in order. Reads see its
 * own changes and those of earlier transactions that aren't published. Owned by the apply thread. There is no rollback,
 * so everything that may be rejected must be checked before the first change.
 */
public final class WriteTxn {
    static final int DELETE_BATCH_SIZE = 1_000;

    private final StagedChanges stage;
    private final Runnable ended;
    private int changes;
    private boolean open = true;

    WriteTxn(StagedChanges stage, Runnable ended) {
        this.stage = stage;
        this.ended = ended;
    }

    /** Returns the store's revision, or the transaction's own revision if it has changed something. */
    public long revision() {
        return changes == 0 ? stage.revision() : stage.revision() + 1;
    }

    /** Returns the revision of the last compaction, published or not; -1 if there was none. */
    public long compactRevision() {
        return stage.compactRevision();
    }

    /**
     * Runs a query, which sees the changes of this transaction.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    public RangeResult range(RangeQuery query) {
        return range(query, ReadMeter.unlimited());
    }

    /** Runs a query that fails with REQUEST_TOO_LARGE when it exceeds the meter's limits. */
    public RangeResult range(RangeQuery query, ReadMeter meter) {
        return new RangeReader(stage.snapshotAt(revision(), meter), query).read();
    }

    /** Returns whether all keys of a range pass a test. With KEYS_ONLY, the test sees only their numbers. */
    public boolean allMatch(RangeQuery query, Predicate<EncodedKeyValue> test, ReadMeter meter) {
        return new RangeReader(stage.snapshotAt(revision(), meter), query).allMatch(test);
    }

    /** Returns the index, including the changes of this transaction. */
    public KeyLookup index() {
        return stage.editor();
    }

    /** Returns the index entry of a key without reading its pair. Recently deleted keys have an entry too. */
    public @Nullable IndexEntry entry(Bytes key) {
        return stage.entry(key);
    }

    /** Calls the visitor for the live keys of a range, in order. */
    public void forEachKey(KeyRange range, Consumer<IndexEntry> visitor) {
        if (range.isSingle()) {
            IndexEntry entry = stage.entry(range.key());
            if (entry != null && entry.isLive()) {
                visitor.accept(entry);
            }
            return;
        }
        IndexCursor keys = stage.editor().cursor(range);
        while (keys.nextLive()) {
            visitor.accept(keys.entry());
        }
    }

    public Optional<EncodedKeyValue> get(Bytes key) {
        return range(RangeQuery.of(KeyRange.single(key))).kvs().stream().findFirst();
    }

    /** Puts a key and returns the new key-value pair. */
    public EncodedKeyValue put(Bytes key, Bytes value, long lease) {
        return stage.put(nextPosition(), key, value, lease);
    }

    /** Deletes the live keys of a range and returns their number. */
    public long delete(KeyRange range) {
        return delete(range, key -> {});
    }

    /**
     * Deletes the live keys of a range, in order. Processes them in batches, so that only a few are in memory at a
     * time.
     *
     * @param deleted called for each deleted key
     * @return the number of deleted keys
     */
    public long delete(KeyRange range, Consumer<Bytes> deleted) {
        long count = 0;
        KeyRange remaining = range;
        while (true) {
            List<IndexEntry> batch = firstLive(remaining);
            for (IndexEntry entry : batch) {
                stage.delete(
                        nextPosition(), entry.key(), new SubRevision(entry.modifiedRevision(), entry.modifiedSub()));
                deleted.accept(entry.key());
            }
            count += batch.size();
            if (range.isSingle() || batch.size() < DELETE_BATCH_SIZE) {
                return count;
            }
            remaining = new KeyRange(batch.get(batch.size() - 1).key().successor(), range.rangeEnd());
        }
    }

    /** The index can't be iterated while it is being changed. */
    private List<IndexEntry> firstLive(KeyRange range) {
        List<IndexEntry> entries = new ArrayList<>();
        if (range.isSingle()) {
            forEachKey(range, entries::add);
            return entries;
        }
        IndexCursor keys = stage.editor().cursor(range);
        while (entries.size() < DELETE_BATCH_SIZE && keys.nextLive()) {
            entries.add(keys.entry());
        }
        return entries;
    }

    private SubRevision nextPosition() {
        Invariant.check(open, "a transaction must not write after it has ended");
        return new SubRevision(stage.revision() + 1, changes++);
    }

    /** Ends the transaction. The revision increases if something has changed. */
    public void end() {
        Invariant.check(open, "a transaction must be ended only once");
        open = false;
        if (changes > 0) {
            stage.advanceTo(stage.revision() + 1);
        }
        ended.run();
    }
}
