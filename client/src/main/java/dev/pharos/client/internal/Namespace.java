package dev.pharos.client.internal;

import com.google.protobuf.ByteString;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;

/**
 * A key prefix that is invisible to the application. It is added to all keys that are sent and removed from all that
 * are received. Lease ids are not affected.
 */
public record Namespace(Bytes prefix) {
    public static final Namespace NONE = new Namespace(Bytes.EMPTY);

    private static final Bytes NO_END = KeyRange.all().rangeEnd();

    /** Returns the range of these keys in the store. */
    public KeyRange addPrefix(KeyRange keys) {
        if (prefix.isEmpty()) {
            return keys;
        }
        Bytes end = keys.rangeEnd();
        if (keys.isOpenEnded()) {
            end = KeyRange.prefixEnd(prefix);
        } else if (!keys.isSingle()) {
            end = prefix.concat(end);
        }
        return KeyRange.from(keys.key().equals(NO_END) && !keys.isSingle() ? prefix : addPrefix(keys.key()), end);
    }

    public Bytes addPrefix(Bytes key) {
        return prefix.concat(key);
    }

    public KeyValue removePrefix(KeyValue pair) {
        return prefix.isEmpty() ? pair : pair.withKey(pair.key().slice(prefix.length()));
    }

    public KeyValue removePrefix(dev.pharos.wire.proto.mvccpb.KeyValue pair) {
        return removePrefix(new KeyValue(
                Bytes.fromByteString(pair.getKey()),
                Bytes.fromByteString(pair.getValue()),
                pair.getCreateRevision(),
                pair.getModRevision(),
                pair.getVersion(),
                pair.getLease()));
    }

    public RangeRequest addPrefix(RangeRequest request) {
        KeyRange keys = addPrefix(KeyRange.from(request.getKey(), request.getRangeEnd()));
        return request.toBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .build();
    }

    public PutRequest addPrefix(PutRequest request) {
        return request.toBuilder().setKey(addPrefix(request.getKey())).build();
    }

    public DeleteRangeRequest addPrefix(DeleteRangeRequest request) {
        KeyRange keys = addPrefix(KeyRange.from(request.getKey(), request.getRangeEnd()));
        return request.toBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .build();
    }

    public TxnRequest addPrefix(TxnRequest request) {
        if (prefix.isEmpty()) {
            return request;
        }
        return TxnRequest.newBuilder()
                .addAllCompare(
                        request.getCompareList().stream().map(this::addPrefix).toList())
                .addAllSuccess(addPrefix(request.getSuccessList()))
                .addAllFailure(addPrefix(request.getFailureList()))
                .build();
    }

    private List<RequestOp> addPrefix(List<RequestOp> operations) {
        return operations.stream().map(this::addPrefix).toList();
    }

    private RequestOp addPrefix(RequestOp operation) {
        RequestOp.Builder builder = RequestOp.newBuilder();
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE ->
                builder.setRequestRange(addPrefix(operation.getRequestRange())).build();
            case REQUEST_PUT ->
                builder.setRequestPut(addPrefix(operation.getRequestPut())).build();
            case REQUEST_DELETE_RANGE ->
                builder.setRequestDeleteRange(addPrefix(operation.getRequestDeleteRange()))
                        .build();
            case REQUEST_TXN ->
                builder.setRequestTxn(addPrefix(operation.getRequestTxn())).build();
            case REQUEST_NOT_SET -> operation;
        };
    }

    private Compare addPrefix(Compare condition) {
        KeyRange keys = addPrefix(KeyRange.from(condition.getKey(), condition.getRangeEnd()));
        return condition.toBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString())
                .build();
    }

    public ByteString addPrefix(ByteString key) {
        return prefix.toByteString().concat(key);
    }
}
