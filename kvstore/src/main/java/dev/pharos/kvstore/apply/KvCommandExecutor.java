package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.ReadMeter;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.kvstore.validation.KeyRangeSet;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;

/**
 * Runs the puts, deletes, ranges and transactions of one log entry inside a store transaction, and attaches and
 * detaches the keys of leases.
 */
final class KvCommandExecutor implements RangeSource {

    private static final RangeResult NOT_READ = new RangeResult(List.of(), false, 0);

    private final WriteTxn txn;
    private final LeaseStore leases;
    private final boolean awaited;

    /** Counts the reads that decide what the command changes. They must run to their end on every member. */
    private final ReadMeter conditionReads;

    /** Limits the reads for the response, which only the member that has proposed the command makes. */
    private final ReadMeter responseReads;

    /** @param awaited whether a caller waits for the responses; previous pairs and ranges are not read otherwise */
    KvCommandExecutor(
            WriteTxn txn, LeaseStore leases, boolean awaited, ReadMeter conditionReads, ReadMeter responseReads) {
        this.conditionReads = conditionReads;
        this.responseReads = responseReads;
        this.txn = txn;
        this.leases = leases;
        this.awaited = awaited;
    }

    @Override
    public long revision() {
        return txn.revision();
    }

    @Override
    public long compactRevision() {
        return txn.compactRevision();
    }

    @Override
    public RangeResult range(RangeQuery query) {
        return txn.range(query, conditionReads);
    }

    @Override
    public boolean allMatch(RangeQuery query, Predicate<EncodedKeyValue> test) {
        return txn.allMatch(query, test, conditionReads);
    }

    @Override
    public long count(KeyRange range) {
        return txn.index().count(range);
    }

    /** Rejects a put whose lease or key doesn't exist. */
    void check(PutRequest request) {
        requireLease(request);
        requireKey(request);
    }

    private void requireLease(PutRequest request) {
        if (request.getLease() != 0 && !leases.exists(request.getLease())) {
            throw new RequestRejectedException(EtcdError.LEASE_NOT_FOUND);
        }
    }

    /** Returns whether the put keeps the current value or lease of the key. */
    private static boolean keepsValueOrLease(PutRequest request) {
        return request.getIgnoreValue() || request.getIgnoreLease();
    }

    private void requireKey(PutRequest request) {
        if (keepsValueOrLease(request) && count(KeyRange.single(Bytes.fromByteString(request.getKey()))) == 0) {
            throw new RequestRejectedException(EtcdError.KEY_NOT_FOUND);
        }
    }

    PutResponse.Builder put(PutRequest request) {
        Bytes key = Bytes.fromByteString(request.getKey());
        PutResponse.Builder response = PutResponse.newBuilder();
        Bytes value = request.getIgnoreValue()
                ? txn.get(key).orElseThrow().value()
                : Bytes.fromByteString(request.getValue());
        if (request.getPrevKv()) {
            readForResponse(RangeQuery.of(KeyRange.single(key)))
                    .kvs()
                    .forEach(pair -> response.setPrevKv(RangeResponseMapper.toMessage(pair)));
        }
        long lease = request.getIgnoreLease() ? leases.leaseOf(key) : request.getLease();
        txn.put(key, value, lease);
        leases.attach(key, lease);
        return response;
    }

    DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
        KeyRange range = KeyRange.from(request.getKey(), request.getRangeEnd());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        if (request.getPrevKv()) {
            for (EncodedKeyValue pair : readForResponse(RangeQuery.of(range)).kvs()) {
                response.addPrevKvs(RangeResponseMapper.toMessage(pair));
            }
        }
        return response.setDeleted(txn.delete(range, leases::detach));
    }

    RangeResponse range(RangeRequest request) {
        return awaited
                ? RangeResponseMapper.toResponse(
                        ResponseHeaderFactory.inTxn(revision()), readForResponse(RangeQueryMapper.of(request)))
                : RangeResponse.getDefaultInstance();
    }

    /** Never interrupts the command because of the read limit, because the other members apply all of it. */
    private RangeResult readForResponse(RangeQuery query) {
        try {
            return awaited && !responseReads.isExceeded() ? txn.range(query, responseReads) : NOT_READ;
        } catch (RequestRejectedException rejected) {
            if (!responseReads.isExceeded()) {
                throw rejected;
            }
            return NOT_READ;
        }
    }

    /** Chooses the branches, checks all their operations, then runs them. The response has no header. */
    TxnResponse.Builder txn(TxnRequest request) {
        TxnBranches branches = TxnBranches.choose(request, this);
        check(request, branches, new KeyRangeSet());
        return run(request, branches);
    }

    /** Checks everything that could reject an operation before the first one runs. */
    private void check(TxnRequest request, TxnBranches branches, KeyRangeSet deleted) {
        Iterator<TxnBranches> nested = branches.nested().iterator();
        for (RequestOp operation : branches.branchOf(request)) {
            switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> checkRevision(operation.getRequestRange());
                case REQUEST_PUT -> check(operation.getRequestPut(), deleted);
                case REQUEST_TXN -> check(operation.getRequestTxn(), nested.next(), deleted);
                case REQUEST_DELETE_RANGE -> {
                    DeleteRangeRequest delete = operation.getRequestDeleteRange();
                    deleted.add(KeyRange.from(delete.getKey(), delete.getRangeEnd()));
                }
                case REQUEST_NOT_SET -> {}
            }
        }
    }

    /** A put can't keep the value or lease of a key that the transaction deletes before it. */
    private void check(PutRequest put, KeyRangeSet deleted) {
        // Inside a transaction, etcd checks the key first.
        requireKey(put);
        requireLease(put);
        if (keepsValueOrLease(put) && deleted.contains(Bytes.fromByteString(put.getKey()))) {
            throw new RequestRejectedException(EtcdError.KEY_NOT_FOUND);
        }
    }

    private TxnResponse.Builder run(TxnRequest request, TxnBranches branches) {
        TxnResponse.Builder response = TxnResponse.newBuilder().setSucceeded(branches.succeeded());
        Iterator<TxnBranches> nested = branches.nested().iterator();
        for (RequestOp operation : branches.branchOf(request)) {
            response.addResponses(run(operation, nested));
        }
        return response;
    }

    private ResponseOp run(RequestOp operation, Iterator<TxnBranches> nested) {
        ResponseOp.Builder response = ResponseOp.newBuilder();
        switch (operation.getRequestCase()) {
            case REQUEST_RANGE -> response.setResponseRange(range(operation.getRequestRange()));
            case REQUEST_PUT -> {
                PutResponse.Builder put = put(operation.getRequestPut());
                response.setResponsePut(put.setHeader(ResponseHeaderFactory.inTxn(revision())));
            }
            case REQUEST_DELETE_RANGE -> {
                DeleteRangeResponse.Builder deleted = delete(operation.getRequestDeleteRange());
                response.setResponseDeleteRange(deleted.setHeader(ResponseHeaderFactory.inTxn(revision())));
            }
            case REQUEST_TXN ->
                response.setResponseTxn(
                        run(operation.getRequestTxn(), nested.next()).setHeader(ResponseHeader.getDefaultInstance()));
            case REQUEST_NOT_SET -> {}
        }
        return response.build();
    }
}
