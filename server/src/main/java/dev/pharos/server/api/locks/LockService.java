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

/** The service {@code v3lockpb.Lock}. */
public final class LockService extends LockGrpc.LockImplBase {
    private final Supplier<LocalKvClient> clientFactory;

    /**
     * Creates the service.
     *
     * @param clientFactory called on the thread of each call, so that the client acts for that caller
     */
    public LockService(Supplier<LocalKvClient> clientFactory) {
        this.clientFactory = clientFactory;
    }

    @Override
    public void lock(LockRequest request, StreamObserver<LockResponse> call) {
        StageResponder.respondCancellable(new Locks(clientFactory.get()).lock(request), call);
    }

    @Override
    public void unlock(UnlockRequest request, StreamObserver<UnlockResponse> call) {
        StageResponder.respond(new Locks(clientFactory.get()).unlock(request), call);
    }

    /** Locks that are held by leases, on behalf of one caller. Thread-safe. */
    static final class Locks {
        private final LocalKvClient client;

        Locks(LocalKvClient client) {
            this.client = client;
        }

        /** Completes when the lock is acquired; at once if the lease already holds it. */
        CancellableResult<LockResponse> lock(LockRequest request) {
            QueueEntry entry = new QueueEntry(
                    new LockQueueKeys(request.getName()), request.getLease(), ByteString.EMPTY, ExistingValue.KEEP);
            return AcquisitionAttempt.start(client, entry)
                    .map(acquired -> LockResponse.newBuilder()
                            .setHeader(acquired.acquireHeader())
                            .setKey(acquired.key().key())
                            .build());
        }

        /** Releases a lock. Succeeds even if the key doesn't exist. */
        CompletionStage<UnlockResponse> unlock(UnlockRequest request) {
            return client.deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(request.getKey())
                            .build())
                    .thenApply(response -> UnlockResponse.newBuilder()
                            .setHeader(response.getHeader())
                            .build());
        }
    }
}
