package dev.pharos.kvstore.mvcc;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RangeQuery.SortOrder;
import dev.pharos.kvstore.model.RangeQuery.SortTarget;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.zip.CRC32C;

/** The expected behaviour of the store, defined on a list of all events. */
final class ModelStore {
    private final List<Event> events = new ArrayList<>();
    private long revision = 1;
    private long compactRevision = -1;

    ModelStore copy() {
        ModelStore copy = new ModelStore();
        copy.events.addAll(events);
        copy.revision = revision;
        copy.compactRevision = compactRevision;
        return copy;
    }

    List<Event> events() {
        return events;
    }

    long revision() {
        return revision;
    }

    long compactRevision() {
        return compactRevision;
    }

    /** The changes of one transaction. */
    final class Txn {
        private int changes;

        long revision() {
            return changes == 0 ? revision : revision + 1;
        }

        EncodedKeyValue put(Bytes key, Bytes value, long lease) {
            Event newest = newestOf(key, Long.MAX_VALUE);
            boolean live = newest != null && newest.kind() == Kind.PUT;
            long created = live ? newest.kv().createRevision() : revision + 1;
            long version = live ? newest.kv().version() + 1 : 1;
            EncodedKeyValue kv = EncodedKeyValue.of(key, value, new Metadata(created, revision + 1, version, lease));
            events.add(new Event(Kind.PUT, revision + 1, changes++, kv, placeOf(newest)));
            return kv;
        }

        List<EncodedKeyValue> delete(KeyRange range) {
            List<EncodedKeyValue> gone =
                    new ArrayList<>(within(range, Long.MAX_VALUE).values());
            for (EncodedKeyValue kv : gone) {
                SubRevision newest = placeOf(newestOf(kv.key(), Long.MAX_VALUE));
                EncodedKeyValue shown = EncodedKeyValue.of(kv.key(), Bytes.EMPTY, new Metadata(0, revision + 1, 0, 0));
                events.add(new Event(Kind.DELETE, revision + 1, changes++, shown, newest));
            }
            return gone;
        }

        RangeResult range(RangeQuery query) {
            return ModelStore.this.range(query, revision());
        }

        void end() {
            revision += changes > 0 ? 1 : 0;
        }
    }

    Txn begin() {
        return new Txn();
    }

    void compact(long at) {
        if (at <= compactRevision) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        if (at > revision) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        compactRevision = at;
    }

    private static SubRevision placeOf(Event event) {
        return event == null ? SubRevision.NONE : new SubRevision(event.revision(), event.sub());
    }

    private Event newestOf(Bytes key, long at) {
        Event newest = null;
        for (Event event : events) {
            if (event.revision() <= at && event.key().equals(key)) {
                newest = event;
            }
        }
        return newest;
    }

    private NavigableMap<Bytes, EncodedKeyValue> within(KeyRange range, long at) {
        NavigableMap<Bytes, EncodedKeyValue> live = new TreeMap<>();
        for (Event event : events) {
            if (event.revision() <= at && range.contains(event.key())) {
                if (event.kind() == Kind.PUT) {
                    live.put(event.key(), event.kv());
                } else {
                    live.remove(event.key());
                }
            }
        }
        return live;
    }

    RangeResult range(RangeQuery query) {
        return range(query, revision);
    }

    RangeResult range(RangeQuery query, long now) {
        if (query.revision() > now) {
            throw new RequestRejectedException(EtcdError.FUTURE_REVISION);
        }
        if (query.revision() > 0 && query.revision() < compactRevision) {
            throw new RequestRejectedException(EtcdError.COMPACTED);
        }
        List<EncodedKeyValue> all = new ArrayList<>(within(query.range(), query.revision() > 0 ? query.revision() : now)
                .values());
        if (query.content() == Content.COUNT_ONLY) {
            return new RangeResult(List.of(), false, all.size());
        }
        List<EncodedKeyValue> kvs = new ArrayList<>(all);
        boolean ordered = query.sort().order() != SortOrder.NONE;
        if (!ordered && query.filter().isNone() && query.limit() > 0) {
            kvs = new ArrayList<>(kvs.subList(0, (int) Math.min(kvs.size(), query.limit() + 1)));
        }
        kvs.removeIf(kv -> !query.filter().passes(kv.createRevision(), kv.modRevision()));
        if (ordered || query.sort().target() != SortTarget.KEY) {
            Comparator<EncodedKeyValue> ascending = comparator(query.sort().target());
            kvs.sort(query.sort().order() == SortOrder.DESCEND ? ascending.reversed() : ascending);
        }
        boolean more = query.limit() > 0 && kvs.size() > query.limit();
        if (more) {
            kvs = kvs.subList(0, (int) query.limit());
        }
        if (query.content() == Content.KEYS_ONLY) {
            boolean byValue = query.sort().target() == SortTarget.VALUE;
            kvs = kvs.stream().map(kv -> keyOnly(kv, byValue)).toList();
        }
        return new RangeResult(List.copyOf(kvs), more, all.size());
    }

    private static EncodedKeyValue keyOnly(EncodedKeyValue kv, boolean withLease) {
        Metadata metadata =
                new Metadata(kv.createRevision(), kv.modRevision(), kv.version(), withLease ? kv.lease() : 0);
        return EncodedKeyValue.of(kv.key(), Bytes.EMPTY, metadata);
    }

    private static Comparator<EncodedKeyValue> comparator(SortTarget target) {
        return switch (target) {
            case KEY -> Comparator.comparing(EncodedKeyValue::key);
            case VERSION -> Comparator.comparingLong(EncodedKeyValue::version);
            case CREATE -> Comparator.comparingLong(EncodedKeyValue::createRevision);
            case MOD -> Comparator.comparingLong(EncodedKeyValue::modRevision);
            case VALUE -> Comparator.comparing(EncodedKeyValue::value);
        };
    }

    /** The records on disk after the compaction has finished. */
    List<Event> stored() {
        Set<SubRevision> superseded = new HashSet<>();
        for (Event event : events) {
            if (event.revision() <= compactRevision) {
                superseded.add(event.previous());
            }
        }
        return events.stream()
                .filter(event -> event.revision() > compactRevision
                        || (event.kind() == Kind.PUT
                                ? !superseded.contains(new SubRevision(event.revision(), event.sub()))
                                : event.revision() == compactRevision))
                .toList();
    }

    static KeyBucketRow row(Event event) {
        Bytes pair = event.kind() == Kind.PUT
                ? event.kv().encoded()
                : EncodedKeyValue.tombstone(event.key()).encoded();
        return new KeyBucketRow(KeyBucketRow.key(event.kind(), new SubRevision(event.revision(), event.sub())), pair);
    }

    long bytes() {
        return stored().stream()
                .mapToLong(event ->
                        KeyBucketRow.storageBytes(event.kind(), row(event).value()))
                .sum();
    }

    /** The definition of HashKV, applied literally. */
    KeyValueHash hash(long at) {
        return hash(at, event -> event.kind() == Kind.PUT);
    }

    /** The hash that a compaction keeps; it includes the tombstones of its revision. */
    KeyValueHash hashOfCompaction(long at) {
        return hash(at, event -> event.kind() == Kind.PUT || event.revision() == at);
    }

    private KeyValueHash hash(long at, Predicate<Event> kept) {
        Map<Bytes, Event> newest = new HashMap<>();
        events.stream().filter(event -> event.revision() <= at).forEach(event -> newest.put(event.key(), event));
        Set<SubRevision> keep = new HashSet<>();
        newest.values().stream().filter(kept).forEach(event -> keep.add(placeOf(event)));
        CRC32C crc = new CRC32C();
        crc.update("key".getBytes(UTF_8));
        for (Event event : stored()) {
            boolean old = event.revision() <= compactRevision;
            boolean dropped = old && !keep.isEmpty() && !keep.contains(placeOf(event));
            boolean lastTombstone = event.kind() == Kind.DELETE && event.revision() == compactRevision;
            if (event.revision() <= at && !dropped && !lastTombstone) {
                crc.update(row(event).key().toByteArray());
                crc.update(row(event).value().toByteArray());
            }
        }
        return new KeyValueHash((int) crc.getValue(), at, compactRevision);
    }

    List<Bytes> keys() {
        Set<Bytes> keys = new HashSet<>();
        events.forEach(event -> keys.add(event.key()));
        List<Bytes> sorted = new ArrayList<>(keys);
        Collections.sort(sorted);
        return sorted;
    }
}
