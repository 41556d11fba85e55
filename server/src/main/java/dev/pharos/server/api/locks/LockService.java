package dev.pharos.server.api.locks;

import dev.pharos.wire.proto.v3lockpb.LockGrpc;
import dev.pharos.wire.proto.v3lockpb.LockRequest;
import dev.pharos.wire.proto.v3lockpb.LockResponse;
import dev.pharos.wire.proto.v3lockpb.UnlockRequest;
import dev.pharos.wire.proto.v3lockpb.UnlockResponse;
import io.grpc.stub.StreamObserver;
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
}
