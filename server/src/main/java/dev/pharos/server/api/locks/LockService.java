package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.server.api.locks.AcquisitionAttempt.ExistingValue;
import dev.pharos.server.api.locks.AcquisitionAttempt.QueueEntry;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockResponse;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The service {@code v3lockpb.Lock}: locks that are held by leases. A holder that was paused for longer than the TTL
 * has lost the lock without noticing, so its writes should use the create revision of the key as a fencing token.
 */
public final class LockService extends LockGrpc.LockImplBase {
    private final Supplier<LocalKvClient> clientFactory;

    /** @param clientFactory called on the thread of each call, so that the client acts for that caller */
    public LockService(Supplier<LocalKvClient> clientFactory) {
        this.clientFactory = clientFactory;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> call) {
        lock(clientFactory.get(), request).respondTo(call);
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
        CancellableResult.of(unlock(clientFactory.get(), request)).respondTo(call);
    }

    /** Completes when the lock is acquired; at once if the lease already holds it. */
    static CancellableResult<LockResponse> lock(LocalKvClient client, LockRequest request) {
        QueueEntry entry = new QueueEntry(
                new LockQueueKeys(request.getName()), request.getLease(), ByteString.EMPTY, ExistingValue.KEEP);
        return AcquisitionAttempt.start(client, entry)
                .map(acquired -> LockResponse.newBuilder()
                        .setHeader(acquired.acquireHeader())
                        .setKey(acquired.key().key())
                        .build());
    }

    /** Releases a lock. Succeeds even if the key doesn't exist. */
    static CompletionStage<UnlockResponse> unlock(LocalKvClient client, UnlockRequest request) {
        DeleteRangeRequest deletion =
                DeleteRangeRequest.newBuilder().setKey(request.getKey()).build();
        return client.deleteRange(deletion)
                .thenApply(response -> UnlockResponse.newBuilder()
                        .setHeader(response.getHeader())
                        .build());
    }
}
