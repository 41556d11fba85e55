package dev.pharos.client.kv;

import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;

/** A request to read keys. By default it returns all matching keys at the current revision, sorted by key. */
public final class Get extends Operation {
    private final RangeRequest request;

    private Get(RangeRequest.Builder request) {
        this.request = request.build();
    }

    public static Get key(String key) {
        return key(Bytes.fromUtf8(key));
    }

    public static Get key(Bytes key) {
        return range(KeyRange.single(requireNonEmpty(key)));
    }

    /** Creates a request that reads all keys with the given prefix. */
    public static Get prefix(String prefix) {
        return prefix(Bytes.fromUtf8(prefix));
    }

    public static Get prefix(Bytes prefix) {
        return range(KeyRange.prefix(prefix));
    }

    public static Get range(KeyRange keys) {
        return new Get(RangeRequest.newBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString()));
    }

    /** Returns a copy of this request that reads at an earlier revision. The revision must not have been compacted. */
    public Get atRevision(long revision) {
        return new Get(request.toBuilder().setRevision(requireNonNegative(revision)));
    }

    /** Returns a copy of this request that reads at most the given number of keys. Zero means no limit. */
    public Get limit(long keys) {
        return new Get(request.toBuilder().setLimit(requireNonNegative(keys)));
    }

    public Get ascendingBy(SortField field) {
        return new Get(request.toBuilder().setSortOrder(SortOrder.ASCEND).setSortTarget(field.target));
    }

    public Get descendingBy(SortField field) {
        return new Get(request.toBuilder().setSortOrder(SortOrder.DESCEND).setSortTarget(field.target));
    }

    /** Returns a copy of this request that reads the keys without their values. */
    public Get keysOnly() {
        return new Get(request.toBuilder().setKeysOnly(true));
    }

    /** Returns a copy of this request that only counts the keys. */
    public Get countOnly() {
        return new Get(request.toBuilder().setCountOnly(true));
    }

    /**
     * Returns a copy of this request that performs a serializable read. The member responds from its local state, which
     * is faster but may be stale.
     */
    public Get serializable() {
        return new Get(request.toBuilder().setSerializable(true));
    }

    /**
     * Returns a copy of this request that reads only keys that were created between the given revisions, inclusive.
     * Zero means no bound.
     */
    public Get createdBetween(long first, long last) {
        return new Get(request.toBuilder()
                .setMinCreateRevision(requireNonNegative(first))
                .setMaxCreateRevision(requireNonNegative(last)));
    }

    /**
     * Returns a copy of this request that reads only keys that were last modified between the given revisions,
     * inclusive. Zero means no bound.
     */
    public Get modifiedBetween(long first, long last) {
        return new Get(request.toBuilder()
                .setMinModRevision(requireNonNegative(first))
                .setMaxModRevision(requireNonNegative(last)));
    }

    /**
     * Returns the request for a {@link Scan}, without the sort order: keys are sorted anyway, and a server would sort
     * again.
     *
     * @throws IllegalArgumentException if the order is not by ascending key, or if only the count is wanted
     */
    RangeRequest toScanRequest() {
        boolean byKey = request.getSortTarget() == SortTarget.KEY && request.getSortOrder() != SortOrder.DESCEND;
        if (!byKey || request.getCountOnly()) {
            throw new IllegalArgumentException(
                    "a scan supports neither countOnly nor an order other than ascending keys: " + this);
        }
        return request.toBuilder().clearSortOrder().build();
    }

    private static long requireNonNegative(long number) {
        if (number < 0) {
            throw new IllegalArgumentException("revisions and limits must not be negative: " + number);
        }
        return number;
    }

    @Override
    RangeRequest request() {
        return request;
    }

    @Override
    RequestOp toRequestOp() {
        return RequestOp.newBuilder().setRequestRange(request).build();
    }

    /** The property that results are sorted by. */
    public enum SortField {
        KEY(SortTarget.KEY),
        VALUE(SortTarget.VALUE),
        VERSION(SortTarget.VERSION),
        CREATE_REVISION(SortTarget.CREATE),
        MOD_REVISION(SortTarget.MOD);

        private final SortTarget target;

        SortField(SortTarget target) {
            this.target = target;
        }
    }
}
