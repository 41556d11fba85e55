package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.KeyRange;
import java.util.Iterator;
import java.util.function.Predicate;

/** Runs a read-only transaction on one published view. It needs no log entry. */
public final class ReadOnlyTxn {
    private ReadOnlyTxn() {}

    /**
     * Runs the transaction and returns the response with its header.
     *
     * @throws dev.pharos.kvstore.model.RequestRejectedException if a range reads a revision that is compacted or in the
     *     future
     */
    public static TxnResponse run(TxnRequest txn, ReadView view, ResponseHeader header) {
        RangeSource state = new ViewReader(view);
        return run(txn, TxnBranches.choose(txn, state), state, header);
    }

    private static TxnResponse run(TxnRequest txn, TxnBranches path, RangeSource state, ResponseHeader header) {
        TxnResponse.Builder response =
                TxnResponse.newBuilder().setHeader(header).setSucceeded(path.succeeded());
        Iterator<TxnBranches> nested = path.nested().iterator();
        for (RequestOp operation : path.branchOf(txn)) {
            ResponseOp.Builder result = ResponseOp.newBuilder();
            if (operation.hasRequestTxn()) {
                result.setResponseTxn(
                        run(operation.getRequestTxn(), nested.next(), state, ResponseHeader.getDefaultInstance()));
            } else {
                state.checkRevision(operation.getRequestRange());
                result.setResponseRange(RangeResponseMapper.toResponse(
                        ResponseHeaderFactory.inTxn(state.revision()),
                        state.range(RangeQueryMapper.of(operation.getRequestRange()))));
            }
            response.addResponses(result);
        }
        return response.build();
    }

    private record ViewReader(ReadView view) implements RangeSource {
        @Override
        public long revision() {
            return view.revision();
        }

        @Override
        public long compactRevision() {
            return view.lastCompaction();
        }

        @Override
        public RangeResult range(RangeQuery query) {
            return view.range(query);
        }

        @Override
        public boolean allMatch(RangeQuery query, Predicate<EncodedKeyValue> test) {
            return view.allMatch(query, test);
        }

        @Override
        public long count(KeyRange range) {
            return view.count(range);
        }
    }
}
