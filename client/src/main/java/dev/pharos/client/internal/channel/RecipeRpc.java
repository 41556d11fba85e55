package dev.pharos.client.internal.channel;

import com.google.protobuf.ByteString;
import dev.pharos.client.internal.Namespace;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import dev.pharos.wire.proto.pharospb.CountersGrpc;
import dev.pharos.wire.proto.pharospb.QueuesGrpc;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import dev.pharos.wire.proto.pharospb.TurnRequest;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** The extensions of etcd's API with which Pharos speeds up the recipes. Keys are relative to the namespace. */
public record RecipeRpc(ClusterChannel channel, Namespace namespace, Duration timeout) {
    /** Returns whether the recipes may use the Pharos extensions of etcd's API at the active member. */
    public boolean supportsExtensions() {
        return channel.supportsExtensions();
    }

    /** Lets the server wait until a key is the oldest in its queue. The future completes on the network thread. */
    public CompletableFuture<?> awaitTurn(QueueMembership queue, String key, long createRevision) {
        TurnRequest request = TurnRequest.newBuilder()
                .setName(namespace.addPrefix(queue.name()).toByteString())
                .addAllParts(queue.parts().stream().map(Bytes::toByteString).toList())
                .setKey(namespace.addPrefix(ByteString.copyFromUtf8(key)))
                .setCreateRevision(createRevision)
                .build();
        return channel.call(RpcRequest.of(TurnsGrpc.getAwaitTurnMethod(), request, RpcRequest.UNLIMITED));
    }

    /**
     * Deletes the keys of a lock's holder, and lets the next holder begin before the deletion is committed. The future
     * completes on the network thread, with whether all keys existed.
     */
    public CompletableFuture<Boolean> release(List<String> keys, long createRevision) {
        ReleaseRequest.Builder request = ReleaseRequest.newBuilder().setCreateRevision(createRevision);
        keys.forEach(key -> request.addKeys(namespace.addPrefix(ByteString.copyFromUtf8(key))));
        return channel.call(RpcRequest.of(TurnsGrpc.getReleaseMethod(), request.build(), timeout))
                .thenApply(ReleaseResponse::getDeleted);
    }

    /** Lets the server add a number to a counter. The future completes on the network thread. */
    public CompletableFuture<AddResponse> add(AddRequest request) {
        AddRequest inNamespace = request.toBuilder()
                .setKey(namespace.addPrefix(request.getKey()))
                .setReceiptKey(namespace.addPrefix(request.getReceiptKey()))
                .setFenceKey(namespace.addPrefix(request.getFenceKey()))
                .setTurnPrefix(namespace.addPrefix(request.getTurnPrefix()))
                .build();
        return channel.call(RpcRequest.of(CountersGrpc.getAddMethod(), inNamespace, timeout));
    }

    /** Lets the server claim items of a work queue. The future completes on the network thread. */
    public CompletableFuture<ClaimResponse> claim(ClaimRequest request) {
        ClaimRequest prefixed = request.toBuilder()
                .setName(namespace.addPrefix(request.getName()))
                .build();
        return channel.call(RpcRequest.of(QueuesGrpc.getClaimMethod(), prefixed, timeout));
    }
}
