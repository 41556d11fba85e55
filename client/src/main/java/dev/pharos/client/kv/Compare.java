package dev.pharos.client.kv;

import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareResult;
import dev.pharos.wire.proto.etcdserverpb.Compare.CompareTarget;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;

/**
 * A condition of a {@link Txn}. If the key does not exist, its version, revisions and lease are treated as 0, and any
 * comparison of its value is false.
 *
 * @param condition the protobuf message
 */
public record Compare(dev.pharos.wire.proto.etcdserverpb.Compare condition) {
    /** A comparison operator. The key's property is the left operand, and the given value is the right operand. */
    public enum Operator {
        EQUAL(CompareResult.EQUAL),
        NOT_EQUAL(CompareResult.NOT_EQUAL),
        GREATER(CompareResult.GREATER),
        LESS(CompareResult.LESS);

        private final CompareResult result;

        Operator(CompareResult result) {
            this.result = result;
        }
    }

    public static Compare exists(String key) {
        return exists(Bytes.fromUtf8(key));
    }

    public static Compare exists(Bytes key) {
        return createRevision(key, Operator.GREATER, 0);
    }

    public static Compare absent(String key) {
        return absent(Bytes.fromUtf8(key));
    }

    public static Compare absent(Bytes key) {
        return createRevision(key, Operator.EQUAL, 0);
    }

    /** Returns a condition that holds if the key has not been written or deleted since {@code seen} was read. */
    public static Compare unchanged(KeyValue seen) {
        return modRevision(seen.key(), Operator.EQUAL, seen.modRevision());
    }

    public static Compare value(String key, Operator operator, String value) {
        return value(Bytes.fromUtf8(key), operator, Bytes.fromUtf8(value));
    }

    public static Compare value(Bytes key, Operator operator, Bytes value) {
        return new Compare(builder(key, operator, CompareTarget.VALUE)
                .setValue(value.toByteString())
                .build());
    }

    public static Compare version(String key, Operator operator, long version) {
        return version(Bytes.fromUtf8(key), operator, version);
    }

    public static Compare version(Bytes key, Operator operator, long version) {
        return new Compare(builder(key, operator, CompareTarget.VERSION)
                .setVersion(version)
                .build());
    }

    public static Compare createRevision(String key, Operator operator, long revision) {
        return createRevision(Bytes.fromUtf8(key), operator, revision);
    }

    public static Compare createRevision(Bytes key, Operator operator, long revision) {
        return new Compare(builder(key, operator, CompareTarget.CREATE)
                .setCreateRevision(revision)
                .build());
    }

    public static Compare modRevision(String key, Operator operator, long revision) {
        return modRevision(Bytes.fromUtf8(key), operator, revision);
    }

    public static Compare modRevision(Bytes key, Operator operator, long revision) {
        return new Compare(builder(key, operator, CompareTarget.MOD)
                .setModRevision(revision)
                .build());
    }

    public static Compare lease(String key, Operator operator, long lease) {
        return lease(Bytes.fromUtf8(key), operator, lease);
    }

    public static Compare lease(Bytes key, Operator operator, long lease) {
        return new Compare(
                builder(key, operator, CompareTarget.LEASE).setLease(lease).build());
    }

    private static dev.pharos.wire.proto.etcdserverpb.Compare.Builder builder(
            Bytes key, Operator operator, CompareTarget target) {
        return dev.pharos.wire.proto.etcdserverpb.Compare.newBuilder()
                .setKey(Operation.requireNonEmpty(key).toByteString())
                .setResult(operator.result)
                .setTarget(target);
    }

    /**
     * Returns a condition that applies this comparison to every key in the range. If the range contains no keys, the
     * condition is evaluated as for a missing key.
     */
    public Compare forAll(KeyRange keys) {
        return new Compare(condition.toBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .build());
    }
}
