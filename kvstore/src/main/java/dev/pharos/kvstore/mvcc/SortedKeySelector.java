package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery.Sort;
import dev.pharos.kvstore.model.RangeQuery.SortOrder;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Selects the best keys of a sorted range. With a limit, it keeps at most that many, so the first few of a million keys
 * need little memory. Equal elements stay in key order.
 */
final class SortedKeySelector {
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
        SortedKey sortedKey = switch (sort.target()) {
            case KEY -> new SortedKey(KeySnapshot.of(key), 0, Bytes.EMPTY, position);
            case VERSION -> new SortedKey(KeySnapshot.of(key), key.version(), Bytes.EMPTY, position);
            case CREATE -> new SortedKey(KeySnapshot.of(key), key.createRevision(), Bytes.EMPTY, position);
            case MOD -> new SortedKey(KeySnapshot.of(key), key.modifiedRevision(), Bytes.EMPTY, position);
            case VALUE -> byValue(key, pairs, position);
        };
        worstFirst.add(sortedKey);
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
            case VERSION -> isNoBetter(key.version(), worst.number(), descending);
            case CREATE -> isNoBetter(key.createRevision(), worst.number(), descending);
            case MOD -> isNoBetter(key.modifiedRevision(), worst.number(), descending);
            case VALUE -> false;
        };
    }

    private static boolean isNoBetter(long number, long worst, boolean descending) {
        return descending ? number <= worst : number >= worst;
    }

    private static SortedKey byValue(KeyState key, KeyValueFetcher pairs, long position) {
        EncodedKeyValue kv = pairs.read(key);
        KeySnapshot found = new KeySnapshot(
                key.key(),
                key.modifiedRevision(),
                key.modifiedSub(),
                key.createRevision(),
                key.version(),
                kv.encoded());
        return new SortedKey(found, 0, kv.value(), position);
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
