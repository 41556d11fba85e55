package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.QueueClaims;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.pharospb.ClaimRequest;
import dev.pharos.wire.proto.pharospb.ClaimResponse;
import dev.pharos.wire.proto.pharospb.QueuesGrpc;
import io.grpc.Status;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;

/** The service {@code pharospb.Queues}. Each claim is a transaction of the caller, with its permissions and quotas. */
public final class QueueService extends QueuesGrpc.QueuesImplBase {
    private static final int MAX_NAME_BYTES = 1024;
    private static final int MAX_SUFFIX_BYTES = 64;

    private final KvOperations kv;
    private final QueueClaims claims;

    public QueueService(KvOperations kv, QueueClaims claims) {
        this.kv = kv;
        this.claims = claims;
    }

    @Override
    public void claim(ClaimRequest request, StreamObserver<ClaimResponse> call) {
        if (request.getName().size() > MAX_NAME_BYTES
                || Math.max(request.getToken().size(), request.getFirstNotDue().size()) > MAX_SUFFIX_BYTES
                || request.getLease() == 0) {
            call.onError(Status.INVALID_ARGUMENT
                    .withDescription("a claim requires a lease, a queue name of at most " + MAX_NAME_BYTES
                            + " bytes, and token and first_not_due fields of at most " + MAX_SUFFIX_BYTES + " bytes")
                    .asRuntimeException());
            return;
        }
        CompletableFuture<ClaimResponse> response =
                claims.claim(kv, ClientCredentials.currentPrincipal(), request, GrpcResponder.currentLoop());
        GrpcResponder.send(call, () -> response);
        ((ServerCallStreamObserver<ClaimResponse>) call)
                .setOnCancelHandler(() -> response.completeExceptionally(EtcdError.CONTEXT_CANCELED.toException()));
    }
}
