package dev.pharos.client.lease;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.lease.RenewalQueue.RenewalResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC methods of etcd's Lease service. The client may retry a grant. If an earlier attempt has already granted a
 * lease, that lease expires by itself.
 */
public final class LeaseRpc {
    private final ClusterChannel channel;
    private final LeaseRenewalService renewalService;

    /** @hidden */
    @Internal
    public LeaseRpc(ClusterChannel channel, LeaseRenewalService renewalService) {
        this.channel = channel;
        this.renewalService = renewalService;
    }

    List<Endpoint> endpoints() {
        return channel.endpoints();
    }

    LeaseRenewalService renewalService() {
        return renewalService;
    }

    public CompletableFuture<LeaseGrantResponse> grant(LeaseGrantRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(LeaseGrpc.getLeaseGrantMethod(), request, timeout));
    }

    public CompletableFuture<LeaseRevokeResponse> revoke(LeaseRevokeRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(LeaseGrpc.getLeaseRevokeMethod(), request, timeout));
    }

    public CompletableFuture<LeaseTimeToLiveResponse> timeToLive(LeaseTimeToLiveRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(LeaseGrpc.getLeaseTimeToLiveMethod(), request, timeout));
    }

    public CompletableFuture<LeaseLeasesResponse> list(Duration timeout) {
        LeaseLeasesRequest request = LeaseLeasesRequest.getDefaultInstance();
        return channel.call(RpcRequest.of(LeaseGrpc.getLeaseLeasesMethod(), request, timeout));
    }

    /** Renews a lease once. A response with TTL 0 means that the lease doesn't exist. */
    public CompletableFuture<LeaseKeepAliveResponse> renew(long lease, Duration timeout) {
        return Futures.map(renewOnce(lease, timeout), RenewalResult::message);
    }

    /** Renews a lease once. After a timeout the exception describes what is wrong with each endpoint. */
    CompletableFuture<RenewalResult> renewOnce(long lease, Duration timeout) {
        CompletableFuture<RenewalResult> response = renewalService.renew(lease, timeout);
        return Futures.propagateCancellation(
                response, response.exceptionallyCompose(failure -> describeTimeout(failure, lease, timeout)));
    }

    private CompletableFuture<RenewalResult> describeTimeout(Throwable failure, long lease, Duration timeout) {
        String context = "renewal of lease " + Long.toHexString(lease);
        if (CompletionCause.of(failure) instanceof CallFailedException callFailure && callFailure.isTimeout()) {
            return channel.describeEndpointFailures()
                    .thenCompose(endpointFailures -> CompletableFuture.failedFuture(
                            CallFailedException.timeout(callFailure.outcome(), timeout, endpointFailures)
                                    .withContext(context)));
        }
        return CompletableFuture.failedFuture(CompletionCause.of(failure));
    }
}
