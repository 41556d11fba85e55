package dev.pharos.server.api.console.page;

import dev.pharos.kvstore.auth.Access;
import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.RangeScan;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Reads keys at one revision for one user. Keys that the user may not read don't exist here. Not thread-safe.
 *
 * <p>Each method throws a {@link RequestRejectedException} if the revision is compacted in the meantime.
 */
final class KeyReader {
    private static final int PAGE_PAIRS = 64;
    private static final int PAGE_BYTES = 256 * 1024;
    private static final int ENTRIES_PER_CLOCK_CHECK = 64;

    /** Reading a pair takes about as long as decoding this many bytes. */
    static final int PAIR_COST_BYTES = 128;

    private final ReadView view;
    private final long revision;
    private final Viewer viewer;
    private final long deadlineNanos;
    private long visitedEntries;

    /** @param timeLimit the time after which {@link #walk} stops */
    KeyReader(ReadView view, long revision, Viewer viewer, Duration timeLimit) {
        this.view = view;
        this.revision = revision;
        this.viewer = viewer;
        this.deadlineNanos = System.nanoTime() + timeLimit.toNanos();
    }

    long revision() {
        return revision;
    }

    long newestRevision() {
        return view.revision();
    }

    long compactRevision() {
        return view.compactRevision();
    }

    /** Returns a reader for another revision, with the time that is left. */
    KeyReader at(long otherRevision) {
        return new KeyReader(view, otherRevision, viewer, Duration.ofNanos(deadlineNanos - System.nanoTime()));
    }

    /** Returns a reader that has half of the time that is left. */
    KeyReader withHalfOfTime() {
        return new KeyReader(view, revision, viewer, Duration.ofNanos((deadlineNanos - System.nanoTime()) / 2));
    }

    /** Returns an estimate of the work for reading a range, in bytes. It is that of the newest revision. */
    long costOf(KeyRange range) {
        return view.pairBytes(range, 0) + PAIR_COST_BYTES * view.count(range);
    }

    boolean isOutOfTime() {
        return System.nanoTime() - deadlineNanos > 0;
    }

    Optional<EncodedKeyValue> get(Bytes key) {
        KeyRange single = KeyRange.single(key);
        return !key.isEmpty() && viewer.may(Access.READ, single)
                ? view.range(RangeQuery.of(single).at(revision)).kvs().stream().findFirst()
                : Optional.empty();
    }

    /** Passes the pairs of a range to a visitor, in order, until it returns false. Ignores the time limit. */
    void scan(KeyRange range, Predicate<EncodedKeyValue> visitor) {
        for (KeyRange part : viewer.readableParts(range)) {
            RangeScan scan = view.scan(RangeQuery.of(part).at(revision));
            while (!scan.isEnded()) {
                for (Bytes pair : scan.next(PAGE_PAIRS, PAGE_BYTES)) {
                    if (!visitor.test(EncodedKeyValue.decode(pair))) {
                        return;
                    }
                }
            }
        }
    }

    /**
     * Passes the entries of the index to a visitor, in order, without reading from disk. They include keys that are
     * deleted or were created after the revision; see {@link #exists}.
     *
     * @return the key at which the visitor returned false or the time was up; empty at the end of the range
     */
    Optional<Bytes> walk(KeyRange range, Predicate<IndexCursor> visitor) {
        for (KeyRange part : viewer.readableParts(range)) {
            IndexCursor entry = view.cursor(part);
            while (entry.next()) {
                boolean isLate = ++visitedEntries > ENTRIES_PER_CLOCK_CHECK
                        && (visitedEntries % ENTRIES_PER_CLOCK_CHECK == 0 || isChangedLater(entry))
                        && isOutOfTime();
                if (isLate || !visitor.test(entry)) {
                    return Optional.of(entry.key());
                }
            }
        }
        return Optional.empty();
    }

    /** Returns whether the key of an entry exists at the revision. */
    boolean exists(IndexCursor entry) {
        if (!isChangedLater(entry)) {
            return entry.isLive();
        }
        return (entry.isLive() && entry.createRevision() <= revision) || countPart(KeyRange.single(entry.key())) > 0;
    }

    /** Returns the create revision that the key of an entry has at the revision; 0 if it does not exist. */
    long createRevisionOf(IndexCursor entry) {
        if (entry.isLive() && entry.createRevision() <= revision) {
            return entry.createRevision();
        }
        return isChangedLater(entry)
                ? get(entry.key()).map(EncodedKeyValue::createRevision).orElse(0L)
                : 0;
    }

    /** Returns a key of a range that was created before a revision. In the past, the time limit applies. */
    Optional<Bytes> findOlder(KeyRange range, long createRevision) {
        for (KeyRange part : viewer.readableParts(range)) {
            IndexCursor entry = view.cursor(part);
            while (revision == view.revision() ? entry.nextLive() : entry.next() && !isOutOfTime()) {
                long created = createRevisionOf(entry);
                if (created != 0 && created < createRevision) {
                    return Optional.of(entry.key());
                }
            }
        }
        return Optional.empty();
    }

    /** Returns the first revision after another one that deleted a key, among the key's last changes. */
    OptionalLong firstDeletionAfter(Bytes key, long after) {
        return changes(KeyRange.single(key), PAGE_PAIRS).stream()
                .filter(change -> change.kind() == Event.Kind.DELETE && change.revision() > after)
                .mapToLong(Event::revision)
                .min();
    }

    boolean isChangedLater(IndexCursor entry) {
        return entry.modifiedRevision() > revision;
    }

    /** Counts the keys of a range. In the past that takes linear time, and the result is empty if the time is up. */
    OptionalLong count(KeyRange range) {
        if (revision == view.revision()) {
            return OptionalLong.of(viewer.readableParts(range).stream()
                    .mapToLong(this::countPart)
                    .sum());
        }
        long[] count = {0};
        Optional<Bytes> stop = walk(range, entry -> {
            count[0] += exists(entry) ? 1 : 0;
            return true;
        });
        return stop.isEmpty() ? OptionalLong.of(count[0]) : OptionalLong.empty();
    }

    private long countPart(KeyRange part) {
        return view.range(RangeQuery.of(part).at(revision).withContent(Content.COUNT_ONLY))
                .count();
    }

    /**
     * Returns the last changes in a range up to the revision, newest first, with about 8 MB of values at most; none if
     * the time is up.
     */
    List<Event> changes(KeyRange range, int limit) {
        return view.changes(viewer.readableParts(range), revision, limit, 8 << 20, this::isOutOfTime);
    }

    /** Returns the pair that a change replaced; empty if it created the key, or if that pair is compacted. */
    Optional<EncodedKeyValue> before(Event change) {
        return change.isCreate() || change.revision() <= Math.max(1, compactRevision())
                ? Optional.empty()
                : at(change.revision() - 1).get(change.key());
    }
}
