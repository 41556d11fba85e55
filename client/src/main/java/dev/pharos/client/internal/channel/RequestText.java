package dev.pharos.client.internal.channel;

import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Describes a request for error messages: the method and the keys, but no values. */
final class RequestText {
    private static final int MAX_KEYS = 4;

    private RequestText() {}

    static String of(RpcRequest<?, ?> request) {
        List<KeyRange> keys =
                keys(request.request()).distinct().limit(MAX_KEYS + 1).toList();
        String keyList = keys.stream().limit(MAX_KEYS).map(KeyRange::toString).collect(Collectors.joining(", "));
        return method(String.valueOf(request.method().getBareMethodName()))
                + (request.request() instanceof TxnRequest && !keys.isEmpty() ? " on" : "")
                + (keys.isEmpty() ? "" : " " + keyList)
                + (keys.size() > MAX_KEYS ? " and more" : "");
    }

    /** Converts {@code LeaseGrant} to {@code lease grant}. */
    private static String method(String name) {
        return name.equals("Range")
                ? "get"
                : name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
    }

    private static Stream<KeyRange> keys(Object request) {
        if (request instanceof RangeRequest get) {
            return Stream.of(KeyRange.from(get.getKey(), get.getRangeEnd()));
        }
        if (request instanceof PutRequest put) {
            return Stream.of(KeyRange.single(Bytes.fromByteString(put.getKey())));
        }
        if (request instanceof DeleteRangeRequest delete) {
            return Stream.of(KeyRange.from(delete.getKey(), delete.getRangeEnd()));
        }
        if (request instanceof TxnRequest txn) {
            Stream<KeyRange> conditions = txn.getCompareList().stream().map(RequestText::keys);
            Stream<RequestOp> operations = Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
            return Stream.concat(conditions, operations.flatMap(RequestText::keys));
        }
        return Stream.empty();
    }

    private static KeyRange keys(Compare condition) {
        return KeyRange.from(condition.getKey(), condition.getRangeEnd());
    }

    private static Stream<KeyRange> keys(RequestOp operation) {
        return switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> keys(operation.getRequestRange());
            case REQUEST_PUT -> keys(operation.getRequestPut());
            case REQUEST_DELETE_RANGE -> keys(operation.getRequestDeleteRange());
            case REQUEST_TXN -> keys(operation.getRequestTxn());
            case REQUEST_NOT_SET -> Stream.empty();
        };
    }
}
