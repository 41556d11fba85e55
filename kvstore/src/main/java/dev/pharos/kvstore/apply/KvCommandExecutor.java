package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.kvstore.validation.RangeQueryMapper;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Optional;

/** Runs puts, deletes and ranges inside a store transaction, and attaches and detaches the keys of leases. */
final class KvCommandExecutor implements RangeSource {

    private final WriteTxn txn;
    private final LeaseStore leases;
    private final boolean awaited;
    private final long maxReadBytes;
    private long readBytes;

    /** @param awaited whether a caller waits for the responses; previous pairs and ranges are not read otherwise */
    KvCommandExecutor(WriteTxn txn, LeaseStore leases, boolean awaited, long maxReadBytes) {
        this.maxReadBytes = maxReadBytes;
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
        return txn.range(query);
    }

    /** Rejects a put whose lease or key doesn't exist. */
    void check(PutRequest request) {
        requireLease(request);
        requireKey(request);
    }

    /** Like {@link #check}, but inside a transaction etcd checks the key first. */
    void checkInTxn(PutRequest request) {
        requireKey(request);
        requireLease(request);
    }

    private void requireLease(PutRequest request) {
        if (request.getLease() != 0 && !leases.exists(request.getLease())) {
            throw new RequestRejectedException(EtcdError.LEASE_NOT_FOUND);
        }
    }

    /** Returns whether the put keeps the current value or lease of the key. */
    static boolean keepsValueOrLease(PutRequest request) {
        return request.getIgnoreValue() || request.getIgnoreLease();
    }

    private void requireKey(PutRequest request) {
        if (keepsValueOrLease(request)
                && txn.get(Bytes.fromByteString(request.getKey())).isEmpty()) {
            throw new RequestRejectedException(EtcdError.KEY_NOT_FOUND);
        }
    }

    PutResponse.Builder put(PutRequest request) {
        Bytes key = Bytes.fromByteString(request.getKey());
        PutResponse.Builder response = PutResponse.newBuilder();
        Bytes value = Bytes.fromByteString(request.getValue());
        boolean returnsPrevious = awaited && request.getPrevKv();
        if (request.getIgnoreValue() || returnsPrevious) {
            Optional<EncodedKeyValue> previous = txn.get(key);
            value = request.getIgnoreValue() ? previous.orElseThrow().value() : value;
            previous.filter(pair -> returnsPrevious)
                    .ifPresent(pair -> response.setPrevKv(RangeResponseMapper.toMessage(pair)));
        }
        long lease = request.getIgnoreLease() ? leases.leaseOf(key) : request.getLease();
        txn.put(key, value, lease);
        leases.attach(key, lease);
        return response;
    }

    DeleteRangeResponse.Builder delete(DeleteRangeRequest request) {
        KeyRange range = KeyRange.from(request.getKey(), request.getRangeEnd());
        DeleteRangeResponse.Builder response = DeleteRangeResponse.newBuilder();
        if (awaited && request.getPrevKv()) {
            for (EncodedKeyValue pair : txn.range(RangeQuery.of(range)).kvs()) {
                response.addPrevKvs(RangeResponseMapper.toMessage(pair));
            }
        }
        return response.setDeleted(txn.delete(range, leases::detach));
    }

    RangeResponse range(RangeRequest request) {
        if (!awaited || hasReadTooMuch()) {
            return RangeResponse.getDefaultInstance();
        }
        RangeResponse response = RangeResponseMapper.toResponse(
                ResponseHeaderFactory.inTxn(revision()), txn.range(RangeQueryMapper.of(request)));
        readBytes += response.getSerializedSize();
        return response;
    }

    /** Whether further ranges are left out, so that the response must not be sent. */
    boolean hasReadTooMuch() {
        return readBytes > maxReadBytes;
    }
}
