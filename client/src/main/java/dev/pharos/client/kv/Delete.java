package dev.pharos.client.kv;

import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;

/** A request to delete keys. Missing keys are ignored. */
public final class Delete extends Operation {
    private final DeleteRangeRequest request;

    private Delete(DeleteRangeRequest.Builder request) {
        this.request = request.build();
    }

    public static Delete key(String key) {
        return key(Bytes.fromUtf8(key));
    }

    public static Delete key(Bytes key) {
        return range(KeyRange.single(requireNonEmpty(key)));
    }

    /** Creates a request that deletes all keys with the given prefix. */
    public static Delete prefix(String prefix) {
        return prefix(Bytes.fromUtf8(prefix));
    }

    public static Delete prefix(Bytes prefix) {
        return range(KeyRange.prefix(prefix));
    }

    public static Delete range(KeyRange keys) {
        return new Delete(DeleteRangeRequest.newBuilder()
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString()));
    }

    /** Returns a copy of this request whose result includes the deleted keys and their values. */
    public Delete withPrevious() {
        return new Delete(request.toBuilder().setPrevKv(true));
    }

    @Override
    DeleteRangeRequest request() {
        return request;
    }

    @Override
    RequestOp toRequestOp() {
        return RequestOp.newBuilder().setRequestDeleteRange(request).build();
    }
}
