package dev.pharos.client.rpc;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import dev.pharos.wire.proto.etcdserverpb.DefragmentResponse;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest;
import dev.pharos.wire.proto.etcdserverpb.DowngradeResponse;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.MaintenanceGrpc;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderResponse;
import dev.pharos.wire.proto.etcdserverpb.SnapshotRequest;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC methods of etcd's Maintenance service. Most methods apply to the member that receives the call. To choose
 * that member, use {@code Client.forEndpoint}.
 */
public final class MaintenanceRpc {
    private final ClusterChannel channel;

    /** @hidden */
    @Internal
    public MaintenanceRpc(ClusterChannel channel) {
        this.channel = channel;
    }

    public CompletableFuture<AlarmResponse> alarm(AlarmRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getAlarmMethod(), request, timeout));
    }

    public CompletableFuture<StatusResponse> status(StatusRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getStatusMethod(), request, timeout));
    }

    public CompletableFuture<DefragmentResponse> defragment(DefragmentRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getDefragmentMethod(), request, timeout));
    }

    public CompletableFuture<HashKVResponse> hashKv(HashKVRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getHashKVMethod(), request, timeout));
    }

    public CompletableFuture<MoveLeaderResponse> moveLeader(MoveLeaderRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getMoveLeaderMethod(), request, timeout));
    }

    public CompletableFuture<DowngradeResponse> downgrade(DowngradeRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(MaintenanceGrpc.getDowngradeMethod(), request, timeout));
    }

    /** Streams a snapshot of the member's database, followed by its hash. */
    public ResponseStream<SnapshotResponse> snapshot() {
        SnapshotRequest request = SnapshotRequest.getDefaultInstance();
        return new ResponseStream<>(
                channel, MaintenanceGrpc.getSnapshotMethod(), request, LeaderRequirement.NOT_REQUIRED);
    }
}
