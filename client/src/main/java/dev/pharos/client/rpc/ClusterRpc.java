package dev.pharos.client.rpc;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/** The gRPC methods of etcd's Cluster service: the members of the cluster. */
public final class ClusterRpc {
    private final ClusterChannel channel;

    /** @hidden */
    @Internal
    public ClusterRpc(ClusterChannel channel) {
        this.channel = channel;
    }

    public CompletableFuture<MemberListResponse> list(MemberListRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ClusterGrpc.getMemberListMethod(), request, timeout));
    }

    public CompletableFuture<MemberAddResponse> add(MemberAddRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ClusterGrpc.getMemberAddMethod(), request, timeout));
    }

    public CompletableFuture<MemberRemoveResponse> remove(MemberRemoveRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ClusterGrpc.getMemberRemoveMethod(), request, timeout));
    }

    public CompletableFuture<MemberUpdateResponse> update(MemberUpdateRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ClusterGrpc.getMemberUpdateMethod(), request, timeout));
    }

    public CompletableFuture<MemberPromoteResponse> promote(MemberPromoteRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(ClusterGrpc.getMemberPromoteMethod(), request, timeout));
    }
}
