package dev.pharos.server.api.locks;

import com.google.protobuf.ByteString;
import dev.pharos.kvstore.operations.LockWaiters;
import dev.pharos.kvstore.operations.LockWaiters.Contender;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import dev.pharos.wire.proto.pharospb.TurnRequest;
import dev.pharos.wire.proto.pharospb.TurnResponse;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import dev.pharos.wire.value.Bytes;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** The service {@code pharospb.Turns}. It spares the next holder of a lock a watch, a read and the wait for a sync. */
public final class TurnService extends TurnsGrpc.TurnsImplBase {
    private static final int MAX_PARTS = 3;
    private static final int MAX_KEYS = 2;

    /** The first key of a store has this revision. */
    private static final long FIRST_REVISION = 2;

    private final Supplier<LocalKvClient> clientFactory;

    /** @param clientFactory called on the thread of each call, so that the client acts for that caller */
    public TurnService(Supplier<LocalKvClient> clientFactory) {
        this.clientFactory = clientFactory;
    }

    @Override
    public void awaitTurn(TurnRequest request, StreamObserver<TurnResponse> call) {
        if (request.getCreateRevision() < FIRST_REVISION) {
            reject(call, "invalid create revision " + request.getCreateRevision());
            return;
        }
        if (request.getPartsCount() > MAX_PARTS) {
            reject(call, "a lock queue can have at most " + MAX_PARTS + " parts");
            return;
        }
        QueueMembership queue = new QueueMembership(
                Bytes.fromByteString(request.getName()),
                request.getPartsList().stream().map(Bytes::fromByteString).toList());
        Contender own = new Contender(queue, Bytes.fromByteString(request.getKey()), request.getCreateRevision());
        CompletableFuture<ResponseHeader> turn = clientFactory.get().awaitTurn(own, LockWaiters.Service.TURNS);
        Runnable cancel = () -> turn.completeExceptionally(EtcdError.CONTEXT_CANCELED.toException());
        new CancellableResult<>(turn, cancel)
                .map(header -> TurnResponse.newBuilder().setHeader(header).build())
                .respondTo(call, TurnService::toStatus);
    }

    @Override
    public void release(ReleaseRequest request, StreamObserver<ReleaseResponse> call) {
        if (request.getCreateRevision() < FIRST_REVISION
                || request.getKeysCount() == 0
                || request.getKeysCount() > MAX_KEYS
                || request.getKeysList().contains(ByteString.EMPTY)) {
            reject(call, "a release requires one or two non-empty keys and their create revision");
            return;
        }
        CancellableResult.of(clientFactory.get().release(request)).respondTo(call, TurnService::toStatus);
    }

    private static void reject(StreamObserver<?> call, String reason) {
        call.onError(Status.INVALID_ARGUMENT.withDescription(reason).asRuntimeException());
    }

    /** etcd's lock service reports most errors as {@code UNKNOWN}, which clients treat as a member failure. */
    private static StatusRuntimeException toStatus(Throwable failure) {
        StatusRuntimeException mapped = CoordinationErrorMapper.toGrpcException(failure);
        return EtcdError.withMessage(mapped.getStatus().getDescription())
                .map(error -> error == EtcdError.LOCK_SESSION_EXPIRED
                        ? Status.NOT_FOUND.withDescription("the key is no longer in the lock queue")
                        : error.toStatus())
                .map(Status::asRuntimeException)
                .orElse(mapped);
    }
}
