package dev.pharos.client.kv;

import dev.pharos.client.internal.Namespace;
import dev.pharos.client.model.KeyValue;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.List;
import java.util.Optional;

/** Converts protobuf responses to results and removes the namespace from their keys. */
record ResultDecoder(Namespace namespace) {
    GetResult get(RangeResponse response) {
        return new GetResult(
                response.getHeader().getRevision(),
                pairs(response.getKvsList()),
                response.getCount(),
                response.getMore());
    }

    PutResult put(PutResponse response) {
        return new PutResult(
                response.getHeader().getRevision(),
                response.hasPrevKv() ? Optional.of(namespace.removePrefix(response.getPrevKv())) : Optional.empty());
    }

    DeleteResult delete(DeleteRangeResponse response) {
        return new DeleteResult(
                response.getHeader().getRevision(), response.getDeleted(), pairs(response.getPrevKvsList()));
    }

    TxnResult txn(TxnResponse response) {
        OperationResult[] results = new OperationResult[response.getResponsesCount()];
        for (int index = 0; index < results.length; index++) {
            results[index] = operationResult(response.getResponses(index));
        }
        return new TxnResult(response.getHeader().getRevision(), response.getSucceeded(), List.of(results));
    }

    private List<KeyValue> pairs(List<dev.pharos.wire.proto.mvccpb.KeyValue> encoded) {
        KeyValue[] pairs = new KeyValue[encoded.size()];
        for (int index = 0; index < pairs.length; index++) {
            pairs[index] = namespace.removePrefix(encoded.get(index));
        }
        return List.of(pairs);
    }

    private OperationResult operationResult(ResponseOp response) {
        return switch (response.getResponseCase()) {
            case RESPONSE_RANGE -> get(response.getResponseRange());
            case RESPONSE_PUT -> put(response.getResponsePut());
            case RESPONSE_DELETE_RANGE -> delete(response.getResponseDeleteRange());
            case RESPONSE_TXN -> txn(response.getResponseTxn());
            case RESPONSE_NOT_SET ->
                throw new IllegalStateException("the server returned an operation without a result");
        };
    }
}
