package dev.pharos.client.kv;

import dev.pharos.client.internal.Namespace;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import java.util.Optional;

/** Converts protobuf responses to results and removes the namespace from their keys. */
record ResultDecoder(Namespace namespace) {
    GetResult get(RangeResponse response) {
        return new GetResult(
                response.getHeader().getRevision(),
                response.getKvsList().stream().map(namespace::removePrefix).toList(),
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
                response.getHeader().getRevision(),
                response.getDeleted(),
                response.getPrevKvsList().stream().map(namespace::removePrefix).toList());
    }

    TxnResult txn(TxnResponse response) {
        return new TxnResult(
                response.getHeader().getRevision(),
                response.getSucceeded(),
                response.getResponsesList().stream().map(this::operationResult).toList());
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
