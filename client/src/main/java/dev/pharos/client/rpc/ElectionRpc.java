package dev.pharos.client.rpc;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3electionpb.ResignResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC methods of etcd's Election service. A candidate is identified by its lease.
 */
public final class ElectionRpc {
    private final ClusterChannel channel;

    /** @hidden */
    @Internal
    public ElectionRpc(ClusterChannel channel) {
        this.channel = channel;
    }

    /**
     * Completes when the candidate is the leader. Retried after a failure if the request names a lease. Without one,
     * each attempt would be a new candidate that competes with the previous one.
     */
    public CompletableFuture<CampaignResponse> campaign(CampaignRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ElectionGrpc.getCampaignMethod(), request, timeout));
    }

    /** Streams the current leader and every later leader or proclaimed value. The stream fails with its server. */
    public ResponseStream<LeaderResponse> observe(LeaderRequest request) {
        return new ResponseStream<>(channel, ElectionGrpc.getObserveMethod(), request, LeaderRequirement.REQUIRED);
    }

    public CompletableFuture<ResignResponse> resign(ResignRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ElectionGrpc.getResignMethod(), request, timeout));
    }
}
