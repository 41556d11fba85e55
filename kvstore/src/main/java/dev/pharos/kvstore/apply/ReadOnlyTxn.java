package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;

/** Runs a read-only transaction on one published view. It needs no log entry. */
public final class ReadOnlyTxn {
    private ReadOnlyTxn() {}

    /**
     * Runs the transaction and returns the response with its header.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException if a range reads a revision that is compacted or in the
     *     future
     */
    public static TxnResponse run(TxnRequest txn, RangeSource state, ResponseHeader header) {
        TxnBranches path = TxnBranches.choose(txn, state);
        for (RequestOp operation : path.branchOf(txn)) {
            state.checkRevision(operation.getRequestRange());
        }
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(path.succeeded());
        for (RequestOp operation : path.branchOf(txn)) {
            RangeResponse range = RangeResponseMapper.toResponse(
                    ResponseHeaderFactory.inTxn(state.revision()),
                    state.range(RangeQueryMapper.of(operation.getRequestRange())));
            response.addResponses(ResponseOp.newBuilder().setResponseRange(range));
        }
        return response.build();
    }
}
