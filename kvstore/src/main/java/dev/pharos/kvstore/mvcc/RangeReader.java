package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.Filter;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RangeQuery.Sort;
import dev.pharos.kvstore.model.RangeQuery.SortOrder;
import dev.pharos.kvstore.model.RangeQuery.SortTarget;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Runs one range query on a snapshot of the store.
 *
 * <p>The index contains the keys and their newest records. The pair comes from the key's current row if that contains
 * this very record, otherwise from the history. So a result is exact for the revision of the index, regardless of later
 * writes. If the data have been compacted in the meantime, the read fails and never returns other data.
 */
public final class RangeReader {
    private final ReadSnapshot snapshot;
    private final RangeQuery query;
    private final long revision;

    /**
     * Chooses the revision to read.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException FUTURE_REVISION or COMPACTED
     */
    RangeReader(ReadSnapshot snapshot, RangeQuery query) {
        this.snapshot = snapshot;
        this.query = query;
        this.revision = snapshot.revisionToRead(query.revision());
    }

    /**
     * Returns the whole result.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException COMPACTED if the revision is compacted during the read
     */
    RangeResult read() {
        if (query.content() == Content.COUNT_ONLY) {
            return new RangeResult(List.of(), false, count());
        }
        if (query.range().isSingle() && isNewest()) {
            return single();
        }
        return query.isInKeyOrder() ? inKeyOrder() : sorted();
    }

    /** Tests the pairs of the range one at a time, because the range may be larger than the memory. */
    boolean allMatch(Predicate<EncodedKeyValue> test) {
        RevisionKeyIterator keys = iterate(query.range());
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, Long.MAX_VALUE)) {
            while (keys.nextWithoutKey()) {
                if (!test.test(query.content() == Content.PAIRS ? pairs.read(keys) : keys.onlyNumbers())) {
                    return false;
                }
            }
            return true;
        }
    }

    /** Returns the number of keys that are alive at the revision. */
    long count() {
        if (isNewest()) {
            return snapshot.index().count(query.range());
        }
        return countFrom(iterate(query.range()), 0);
    }

    /** Returns the size of the result in key order. Reads no pair whose size is in the index. */
    RangeSize size() {
        if (!isNewest() || !query.filter().isNone() || query.content() == Content.KEYS_ONLY) {
            return sizeByIteration();
        }
        long count = count();
        long pairBytes = snapshot.index().pairBytes(query.range(), query.limit());
        return new RangeSize(pairBytes, query.limit() > 0 && count > query.limit(), count);
    }

    private RangeSize sizeByIteration() {
        long remaining = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
        RevisionKeyIterator keys = iterate(query.range());
        long pairBytes = 0;
        long seen = 0;
        while (keys.next()) {
            seen++;
            if (!query.filter().passes(keys.createRevision(), keys.modifiedRevision())) {
                continue;
            }
            if (remaining == 0) {
                return new RangeSize(pairBytes, true, countFrom(keys, seen));
            }
            remaining--;
            pairBytes += bytesInResponse(keys);
        }
        return new RangeSize(pairBytes, false, seen);
    }

    private long bytesInResponse(RevisionKeyIterator keys) {
        return query.content() == Content.KEYS_ONLY
                ? EncodedKeyValue.sizeInResponse(keys.withoutPair().encoded().length())
                : keys.pairBytes();
    }

    static boolean anyKeyLives(ReadSnapshot snapshot, long revision) {
        return new RevisionKeyIterator(snapshot, revision, snapshot.index().cursor(KeyRange.all())).next();
    }

    private boolean isNewest() {
        return revision == snapshot.revision();
    }

    private RevisionKeyIterator iterate(KeyRange range) {
        return new RevisionKeyIterator(snapshot, revision, snapshot.index().cursor(range));
    }

    private RangeResult single() {
        IndexEntry entry = snapshot.index().get(query.range().key());
        if (entry == null || !entry.isLive()) {
            return new RangeResult(List.of(), false, 0);
        }
        if (!query.filter().passes(entry.createRevision(), entry.modifiedRevision())) {
            return new RangeResult(List.of(), false, 1);
        }
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, 1)) {
            return new RangeResult(List.of(content(KeySnapshot.of(entry), pairs)), false, 1);
        }
    }

    private EncodedKeyValue content(KeyState key, KeyValueFetcher pairs) {
        if (query.content() != Content.KEYS_ONLY) {
            return pairs.read(key);
        }
        if (query.sort().target() == SortTarget.VALUE) {
            return pairs.read(key).withoutValue();
        }
        EncodedKeyValue onlyKey = key.withoutPair();
        snapshot.countValue(onlyKey.encoded());
        return onlyKey;
    }

    private RangeResult inKeyOrder() {
        long limit = query.limit() > 0 ? query.limit() : Long.MAX_VALUE;
        Filter filter = query.filter();
        boolean filtering = !filter.isNone();
        List<EncodedKeyValue> kvs = new ArrayList<>();
        RevisionKeyIterator keys = iterate(query.range());
        long seen = 0;
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, limit)) {
            while (keys.next()) {
                seen++;
                if (filtering && !filter.passes(keys.createRevision(), keys.modifiedRevision())) {
                    continue;
                }
                if (kvs.size() == limit) {
                    return new RangeResult(kvs, true, countFrom(keys, seen));
                }
                kvs.add(content(keys, pairs));
            }
        }
        return new RangeResult(kvs, false, seen);
    }

    private long countFrom(RevisionKeyIterator keys, long seen) {
        if (isNewest()) {
            return snapshot.index().count(query.range());
        }
        long count = seen;
        while (keys.next()) {
            count++;
        }
        return count;
    }

    private RangeResult sorted() {
        // Like etcd: if there is no sort order, the limit applies to the keys before they are sorted.
        boolean limitBeforeSort =
                query.sort().order() == SortOrder.NONE && query.filter().isNone() && query.limit() > 0;
        SortedKeySelector selector = new SortedKeySelector(query.sort(), limitBeforeSort ? 0 : query.limit());
        RevisionKeyIterator keys = iterate(query.range());
        long seen = 0;
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, Long.MAX_VALUE)) {
            while (keys.next()) {
                seen++;
                if (!query.filter().passes(keys.createRevision(), keys.modifiedRevision())) {
                    continue;
                }
                selector.add(keys, pairs);
                if (limitBeforeSort && selector.offered() > query.limit()) {
                    seen = countFrom(keys, seen);
                    break;
                }
            }
        }
        List<KeySnapshot> chosen = selector.best(query.limit());
        return new RangeResult(contents(chosen), selector.offered() > chosen.size(), seen);
    }

    /** Reads the pairs in key order, which is the order on disk, and returns them in the given order. */
    private List<EncodedKeyValue> contents(List<KeySnapshot> chosen) {
        Integer[] byKey = new Integer[chosen.size()];
        Arrays.setAll(byKey, i -> i);
        Arrays.sort(byKey, Comparator.comparing(i -> chosen.get(i).key()));
        EncodedKeyValue[] contents = new EncodedKeyValue[byKey.length];
        try (KeyValueFetcher pairs = new KeyValueFetcher(snapshot, revision, byKey.length)) {
            for (int position : byKey) {
                contents[position] = content(chosen.get(position), pairs);
            }
        }
        return List.of(contents);
    }

    /**
     * The size of a result in key order.
     *
     * @param pairBytes the size of its pairs
     * @param more whether the limit leaves out further pairs
     * @param count the number of keys in the range at the revision, regardless of limit and filter
     */
    public record RangeSize(long pairBytes, boolean more, long count) {}

    /** An immutable copy of a {@link KeyState}. */
    private record KeySnapshot(
            Bytes key,
            long modifiedRevision,
            int modifiedSub,
            long createRevision,
            long version,
            @Nullable Bytes pair) implements KeyState {

        static KeySnapshot of(KeyState state, @Nullable Bytes pair) {
            return new KeySnapshot(
                    state.key(),
                    state.modifiedRevision(),
                    state.modifiedSub(),
                    state.createRevision(),
                    state.version(),
                    pair);
        }

        static KeySnapshot of(IndexEntry entry) {
            return new KeySnapshot(
                    entry.key(),
                    entry.modifiedRevision(),
                    entry.modifiedSub(),
                    entry.createRevision(),
                    entry.version(),
                    null);
        }
    }

    /**
     * Selects the best keys of a sorted range. With a limit, it keeps at most that many, so the first few of a million
     * keys need little memory. Equal elements stay in key order.
     */
    private static final class SortedKeySelector {
        /** A key with its sort value: a number, or the value of the pair. */
        private record SortedKey(KeySnapshot found, long number, Bytes value, long position) {}

        private final Sort sort;
        private final long limit;
        private final Comparator<SortedKey> order;
        private final PriorityQueue<SortedKey> worstFirst;
        private long offered;

        /** @param limit the maximum number of keys to keep; 0 or less for all */
        SortedKeySelector(Sort sort, long limit) {
            this.sort = sort;
            this.limit = limit > 0 ? limit : Long.MAX_VALUE;
            Comparator<SortedKey> ascending = switch (sort.target()) {
                case KEY -> Comparator.comparingLong(SortedKey::position);
                case VERSION, CREATE, MOD -> Comparator.comparingLong(SortedKey::number);
                case VALUE -> Comparator.comparing(SortedKey::value);
            };
            Comparator<SortedKey> wanted = sort.order() == SortOrder.DESCEND ? ascending.reversed() : ascending;
            this.order = wanted.thenComparingLong(SortedKey::position);
            this.worstFirst = new PriorityQueue<>(order.reversed());
        }

        void add(KeyState key, KeyValueFetcher pairs) {
            long position = offered++;
            if (canSkip(key)) {
                return;
            }
            if (sort.target() == SortTarget.VALUE) {
                EncodedKeyValue kv = pairs.read(key);
                worstFirst.add(new SortedKey(KeySnapshot.of(key, kv.encoded()), 0, kv.value(), position));
            } else {
                worstFirst.add(new SortedKey(KeySnapshot.of(key, key.pair()), numberOf(key), Bytes.EMPTY, position));
            }
            if (worstFirst.size() > limit) {
                worstFirst.remove();
            }
        }

        /** Returns whether enough better keys are already kept. This avoids creating an object for almost every key. */
        private boolean canSkip(KeyState key) {
            SortedKey worst = worstFirst.size() < limit ? null : worstFirst.peek();
            if (worst == null) {
                return false;
            }
            boolean descending = sort.order() == SortOrder.DESCEND;
            return switch (sort.target()) {
                case KEY -> !descending;
                case VERSION, CREATE, MOD ->
                    descending ? numberOf(key) <= worst.number() : numberOf(key) >= worst.number();
                case VALUE -> false;
            };
        }

        private long numberOf(KeyState key) {
            return switch (sort.target()) {
                case VERSION -> key.version();
                case CREATE -> key.createRevision();
                case MOD -> key.modifiedRevision();
                case KEY, VALUE -> 0;
            };
        }

        long offered() {
            return offered;
        }

        /** Returns the first keys in sort order; all if the limit is 0 or less. */
        List<KeySnapshot> best(long max) {
            List<SortedKey> kept = new ArrayList<>(worstFirst);
            kept.sort(order);
            return kept.stream()
                    .limit(max > 0 ? max : Long.MAX_VALUE)
                    .map(SortedKey::found)
                    .toList();
        }
    }
}
