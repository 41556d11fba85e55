package dev.pharos.client.rpc;

import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

/**
 * The gRPC methods of etcd's Lock service. The holder of a lock is identified by its lease: two callers with the same
 * lease hold the lock together.
 */
public final class LockRpc {
    private final ClusterChannel channel;

    /** @hidden */
    @Internal
    public LockRpc(ClusterChannel channel) {
        this.channel = channel;
    }

    /**
     * Completes when the lock is held. Retried after a failure if the request names a lease. Without one, each attempt
     * would queue behind the previous one.
     */
    public CompletableFuture<LockResponse> lock(LockRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(LockGrpc.getLockMethod(), request, timeout));
    }

    /** Never retried: the second request could release the lock after the same lease has acquired it again. */
    public CompletableFuture<UnlockResponse> unlock(UnlockRequest request, Duration timeout) {
        return channel.call(RpcRequest.of(LockGrpc.getUnlockMethod(), request, timeout));
    }
}
