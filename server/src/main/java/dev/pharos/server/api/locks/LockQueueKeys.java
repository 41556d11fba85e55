package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;

/**
 * The queue of a lock or an election: the keys with the prefix {@code name/}. The oldest key by create revision holds
 * the lock.
 */
record LockQueueKeys(ByteString name) {
    private static final ByteString SLASH = ByteString.copyFromUtf8("/");

    ByteString prefix() {
        return name.concat(SLASH);
    }

    KeyRange range() {
        return KeyRange.prefix(Bytes.fromByteString(prefix()));
    }

    /** The key of a lease; a negative lease ID has a sign before its hexadecimal digits. */
    ByteString keyOf(long lease) {
        String digits = lease < 0 ? "-" + Long.toHexString(-lease) : Long.toHexString(lease);
        return prefix().concat(ByteString.copyFromUtf8(digits));
    }

    private RangeRequest.Builder queueRequest() {
        KeyRange range = range();
        return RangeRequest.newBuilder()
                .setKey(range.key().toByteString())
                .setRangeEnd(range.rangeEnd().toByteString());
    }

    /** Counts the keys at a revision, or the current ones for 0. */
    RangeRequest countRequest(long revision) {
        return queueRequest().setCountOnly(true).setRevision(revision).build();
    }

    RangeRequest oldestKeyRequest() {
        return queueRequest()
                .setSortTarget(RangeRequest.SortTarget.CREATE)
                .setSortOrder(RangeRequest.SortOrder.ASCEND)
                .setLimit(1)
                .build();
    }

    /**
     * Puts the key and counts the queue. If the key exists, the response contains that pair and the oldest key instead.
     * Finding the oldest key takes a scan on the apply thread, so a new contender leaves that to its wait.
     */
    TxnRequest enqueueRequest(ByteString key, ByteString value, long lease) {
        return TxnRequest.newBuilder()
                .addCompare(compareCreateRevision(key, 0))
                .addSuccess(put(key, value, lease))
                .addSuccess(toOperation(countRequest(0)))
                .addFailure(toOperation(RangeRequest.newBuilder().setKey(key).build()))
                .addFailure(toOperation(oldestKeyRequest()))
                .build();
    }

    LockWaiters.Contender contender(QueuedKey key) {
        return new LockWaiters.Contender(
                new QueueMembership(Bytes.fromByteString(name), List.of()),
                Bytes.fromByteString(key.key()),
                key.createRevision());
    }

    /**
     * A queued key, identified by its create revision: the same key with another create revision belongs to another
     * owner.
     */
    record QueuedKey(ByteString key, long createRevision) {
        TxnRequest updateRequest(ByteString value, long lease) {
            return TxnRequest.newBuilder()
                    .addCompare(compareCreateRevision(key, createRevision))
                    .addSuccess(put(key, value, lease))
                    .build();
        }

        /** Deletes the key if it is still the same. */
        TxnRequest deleteRequest() {
            RequestOp.Builder delete = RequestOp.newBuilder();
            delete.getRequestDeleteRangeBuilder().setKey(key);
            return TxnRequest.newBuilder()
                    .addCompare(compareCreateRevision(key, createRevision))
                    .addSuccess(delete)
                    .build();
        }

        /** Deletes the key unless it has been written again since a revision. */
        TxnRequest deleteIfWrittenAt(long revision) {
            return deleteRequest().toBuilder()
                    .addCompare(Compare.newBuilder()
                            .setKey(key)
                            .setTarget(Compare.CompareTarget.MOD)
                            .setModRevision(revision))
                    .build();
        }
    }

    /** Returns the key of a pair as a copy. The original may share its memory with the value, which isn't charged. */
    static KeyRange rangeOf(KeyValue pair) {
        return KeyRange.single(Bytes.wrapUnsafe(pair.getKey().toByteArray()));
    }

    private static Compare compareCreateRevision(ByteString key, long revision) {
        return Compare.newBuilder()
                .setKey(key)
                .setTarget(Compare.CompareTarget.CREATE)
                .setResult(Compare.CompareResult.EQUAL)
                .setCreateRevision(revision)
                .build();
    }

    private static RequestOp put(ByteString key, ByteString value, long lease) {
        return RequestOp.newBuilder()
                .setRequestPut(
                        PutRequest.newBuilder().setKey(key).setValue(value).setLease(lease))
                .build();
    }

    private static RequestOp toOperation(RangeRequest request) {
        return RequestOp.newBuilder().setRequestRange(request).build();
    }
}
