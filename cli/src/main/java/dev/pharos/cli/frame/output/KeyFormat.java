package dev.pharos.cli.frame.output;

import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;

/** Output of responses about keys and leases. A format doesn't support what it doesn't override. */
public interface KeyFormat extends NamedFormat {
    default void range(RangeResponse response) {
        throw unsupported();
    }

    default void put(PutResponse response) {
        throw unsupported();
    }

    default void deleted(DeleteRangeResponse response) {
        throw unsupported();
    }

    default void txn(TxnResponse response) {
        throw unsupported();
    }

    default void watch(WatchResponse response) {
        throw unsupported();
    }

    default void leaseGranted(LeaseGrantResponse response) {
        throw unsupported();
    }

    default void leaseRevoked(long lease, LeaseRevokeResponse response) {
        throw unsupported();
    }

    default void leaseRenewed(LeaseKeepAliveResponse response) {
        throw unsupported();
    }

    default void leaseTimeToLive(LeaseTimeToLiveResponse response, AttachedKeys keys) {
        throw unsupported();
    }

    default void leases(LeaseLeasesResponse response) {
        throw unsupported();
    }

    /** Whether the keys of a lease were requested. */
    enum AttachedKeys {
        SHOWN,
        OMITTED
    }
}
