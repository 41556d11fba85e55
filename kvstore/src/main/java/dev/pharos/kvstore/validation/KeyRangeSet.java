package dev.pharos.kvstore.validation;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A set of keys, stored as disjoint ranges. Not thread-safe. */
public final class KeyRangeSet {
    /** From the first key of a range to its exclusive end. */
    private final NavigableMap<Bytes, Bytes> ranges = new TreeMap<>();

    /** If not null, the set contains all keys from this one on. */
    private @Nullable Bytes openFrom;

    public void add(KeyRange range) {
        if (range.isOpenEnded()) {
            addFrom(range.key());
        } else if (!range.isEmpty()) {
            add(range.key(), range.isSingle() ? range.key().successor() : range.rangeEnd());
        }
    }

    /** Merges two sets; neither may be used afterwards. The time depends on the size of the smaller one. */
    static KeyRangeSet union(KeyRangeSet one, KeyRangeSet other) {
        KeyRangeSet larger = one.ranges.size() >= other.ranges.size() ? one : other;
        KeyRangeSet smaller = larger == one ? other : one;
        smaller.ranges.forEach(larger::add);
        if (smaller.openFrom != null) {
            larger.addFrom(smaller.openFrom);
        }
        return larger;
    }

    private void addFrom(Bytes key) {
        openFrom = openFrom == null ? key : min(openFrom, key);
    }

    private void add(Bytes from, Bytes to) {
        Bytes start = from;
        Bytes end = to;
        Map.Entry<Bytes, Bytes> overlapping = ranges.floorEntry(end);
        while (overlapping != null && overlapping.getValue().compareTo(start) >= 0) {
            start = min(start, overlapping.getKey());
            end = max(end, overlapping.getValue());
            ranges.remove(overlapping.getKey());
            overlapping = ranges.floorEntry(end);
        }
        ranges.put(start, end);
    }

    public boolean contains(Bytes key) {
        if (openFrom != null && key.compareTo(openFrom) >= 0) {
            return true;
        }
        Map.Entry<Bytes, Bytes> range = ranges.floorEntry(key);
        return range != null && key.compareTo(range.getValue()) < 0;
    }

    /** Returns whether the set contains every key of a range. An empty range counts as its first key, as in etcd. */
    public boolean covers(KeyRange range) {
        if (range.isSingle() || range.isEmpty()) {
            return contains(range.key());
        }
        Map.Entry<Bytes, Bytes> first = ranges.floorEntry(range.key());
        Bytes coveredUntil = first == null ? range.key() : max(range.key(), first.getValue());
        return (openFrom != null && openFrom.compareTo(coveredUntil) <= 0)
                || (!range.isOpenEnded() && range.rangeEnd().compareTo(coveredUntil) <= 0);
    }

    public boolean coversAll(KeyRangeSet other) {
        return (other.openFrom == null || covers(KeyRange.fromKey(other.openFrom)))
                && other.ranges.entrySet().stream()
                        .allMatch(range -> covers(KeyRange.from(range.getKey(), range.getValue())));
    }

    /** Returns whether the set contains one of the keys. The time depends on the smaller of the two sets. */
    boolean containsAny(NavigableSet<Bytes> keys) {
        if (keys.size() < ranges.size()) {
            return keys.stream().anyMatch(this::contains);
        }
        if (!keys.isEmpty() && contains(keys.last())) {
            return true;
        }
        return ranges.entrySet().stream().anyMatch(range -> {
            Bytes next = keys.ceiling(range.getKey());
            return next != null && next.compareTo(range.getValue()) < 0;
        });
    }

    /** Returns the parts of a range that are in this set, in order and without overlap. */
    public List<KeyRange> partsOf(KeyRange range) {
        if (covers(range)) {
            return List.of(range);
        }
        if (range.isSingle() || range.isEmpty()) {
            return List.of();
        }
        List<KeyRange> parts = new ArrayList<>();
        Bytes first = Objects.requireNonNullElse(ranges.floorKey(range.key()), range.key());
        for (Map.Entry<Bytes, Bytes> mine : ranges.tailMap(first, true).entrySet()) {
            if (!range.isOpenEnded() && mine.getKey().compareTo(range.rangeEnd()) >= 0) {
                break;
            }
            Bytes from = max(mine.getKey(), range.key());
            Bytes end = range.isOpenEnded() ? mine.getValue() : min(mine.getValue(), range.rangeEnd());
            end = openFrom == null ? end : min(end, openFrom);
            // Compared here, because a KeyRange would interpret an end of one zero byte as open-ended.
            if (from.compareTo(end) < 0) {
                parts.add(KeyRange.from(from, end));
            }
        }
        if (openFrom != null && (range.isOpenEnded() || openFrom.compareTo(range.rangeEnd()) < 0)) {
            parts.add(KeyRange.from(max(openFrom, range.key()), range.rangeEnd()));
        }
        return parts;
    }

    private static Bytes min(Bytes one, Bytes other) {
        return one.compareTo(other) <= 0 ? one : other;
    }

    private static Bytes max(Bytes one, Bytes other) {
        return one.compareTo(other) >= 0 ? one : other;
    }
}
