package dev.pharos.agent.etcd;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Keys with their values in memory. It answers range requests as a server does. */
final class SortedKeyValues {
    /** The estimated heap overhead of an entry. */
    private static final int ENTRY_OVERHEAD_BYTES = 200;

    private final NavigableMap<Bytes, KeyValue> entries = new TreeMap<>();
    private long sizeBytes;

    /** Whether a request is valid and needs only the current keys. */
    static boolean canAnswer(RangeRequest request) {
        boolean isLimitedBeforeSorting = request.getSortOrder() == SortOrder.NONE
                && request.getSortTarget() != SortTarget.KEY
                && request.getLimit() > 0;
        return !request.getKey().isEmpty()
                && request.getRevision() <= 0
                && request.getSortOrder() != SortOrder.UNRECOGNIZED
                && request.getSortTarget() != SortTarget.UNRECOGNIZED
                && !isLimitedBeforeSorting
                && request.getUnknownFields().asMap().isEmpty();
    }

    /** Returns an estimate of the heap that the entries take. */
    long sizeBytes() {
        return sizeBytes;
    }

    void put(KeyValue entry) {
        sizeBytes += sizeOf(entry) - sizeOf(entries.put(Bytes.fromByteString(entry.getKey()), entry));
    }

    void apply(Event event) {
        if (event.getType() == Event.EventType.PUT) {
            put(event.getKv());
        } else {
            sizeBytes -=
                    sizeOf(entries.remove(Bytes.fromByteString(event.getKv().getKey())));
        }
    }

    private static long sizeOf(@Nullable KeyValue entry) {
        return entry == null ? 0 : (long) entry.getSerializedSize() + ENTRY_OVERHEAD_BYTES;
    }

    /** Returns the response without its header. */
    RangeResponse.Builder read(RangeRequest request) {
        Collection<KeyValue> range = select(KeyRange.from(request.getKey(), request.getRangeEnd()));
        RangeResponse.Builder response = RangeResponse.newBuilder().setCount(range.size());
        if (request.getCountOnly()) {
            return response;
        }
        for (KeyValue entry : isInKeyOrder(request) ? range : sort(range, request)) {
            if (!isWithin(entry.getModRevision(), request.getMinModRevision(), request.getMaxModRevision())
                    || !isWithin(
                            entry.getCreateRevision(),
                            request.getMinCreateRevision(),
                            request.getMaxCreateRevision())) {
                continue;
            }
            if (request.getLimit() > 0 && response.getKvsCount() == request.getLimit()) {
                return response.setMore(true);
            }
            response.addKvs(request.getKeysOnly() ? withoutValue(entry, request) : entry);
        }
        return response;
    }

    /** Whether any of these keys was written after a revision. */
    boolean hasWriteAfter(KeyRange keys, long revision) {
        return select(keys).stream().anyMatch(entry -> entry.getModRevision() > revision);
    }

    private Collection<KeyValue> select(KeyRange keys) {
        if (keys.isSingle()) {
            KeyValue entry = entries.get(keys.key());
            return entry == null ? List.of() : List.of(entry);
        }
        if (keys.isEmpty()) {
            return List.of();
        }
        return (keys.isOpenEnded() ? entries.tailMap(keys.key()) : entries.subMap(keys.key(), keys.rangeEnd()))
                .values();
    }

    private static boolean isWithin(long revision, long min, long max) {
        return (min == 0 || revision >= min) && (max == 0 || revision <= max);
    }

    private static boolean isInKeyOrder(RangeRequest request) {
        return request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
    }

    private static List<KeyValue> sort(Collection<KeyValue> range, RangeRequest request) {
        Comparator<ByteString> bytewise = ByteString.unsignedLexicographicalComparator();
        Comparator<KeyValue> order = switch (request.getSortTarget()) {
            case KEY, UNRECOGNIZED -> Comparator.comparing(KeyValue::getKey, bytewise);
            case VERSION -> Comparator.comparingLong(KeyValue::getVersion);
            case CREATE -> Comparator.comparingLong(KeyValue::getCreateRevision);
            case MOD -> Comparator.comparingLong(KeyValue::getModRevision);
            case VALUE -> Comparator.comparing(KeyValue::getValue, bytewise);
        };
        return range.stream()
                .sorted(request.getSortOrder() == SortOrder.DESCEND ? order.reversed() : order)
                .toList();
    }

    /** Pharos and etcd 3.7 also leave out the lease, unless they have to read the values for sorting. */
    private static KeyValue withoutValue(KeyValue entry, RangeRequest request) {
        KeyValue.Builder key = entry.toBuilder().clearValue();
        return (request.getSortTarget() == SortTarget.VALUE ? key : key.clearLease()).build();
    }
}
