package dev.pharos.client.kv;

import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.value.Bytes;

/** A request to write a key. By default, the write detaches the key from its current lease. */
public final class Put extends Operation {
    private final PutRequest request;

    private Put(PutRequest.Builder request) {
        this.request = request.build();
    }

    public static Put of(String key, String value) {
        return of(Bytes.fromUtf8(key), Bytes.fromUtf8(value));
    }

    public static Put of(String key, Bytes value) {
        return of(Bytes.fromUtf8(key), value);
    }

    public static Put of(Bytes key, Bytes value) {
        return new Put(PutRequest.newBuilder()
                .setKey(requireNonEmpty(key).toByteString())
                .setValue(value.toByteString()));
    }

    /**
     * Returns a copy of this request that binds the key to a lease. The key is deleted when the lease expires or is
     * revoked.
     */
    public Put withLease(long lease) {
        return new Put(request.toBuilder().setLease(lease));
    }

    /** Returns a copy of this request that keeps the key's current lease. The key must exist. */
    public Put keepLease() {
        return new Put(request.toBuilder().setLease(0).setIgnoreLease(true));
    }

    /** Returns a copy of this request whose result includes the previous value. */
    public Put withPrevious() {
        return new Put(request.toBuilder().setPrevKv(true));
    }

    @Override
    PutRequest request() {
        return request;
    }

    @Override
    RequestOp toRequestOp() {
        return RequestOp.newBuilder().setRequestPut(request).build();
    }
}
