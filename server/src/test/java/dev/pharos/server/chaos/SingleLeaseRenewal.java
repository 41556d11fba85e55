package dev.pharos.server.chaos;

import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc.LeaseStub;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** Renews a lease once, on its own stream. */
public final class SingleLeaseRenewal implements StreamObserver<LeaseKeepAliveResponse> {
    private final CompletableFuture<Long> answer = new CompletableFuture<>();

    private SingleLeaseRenewal() {}

    /**
     * Returns the new TTL, or 0 if the lease doesn't exist. Throws a {@code StatusRuntimeException} if the call fails.
     */
    public static long ask(LeaseStub leases, long lease) {
        SingleLeaseRenewal renewal = new SingleLeaseRenewal();
        StreamObserver<LeaseKeepAliveRequest> questions = leases.leaseKeepAlive(renewal);
        questions.onNext(LeaseKeepAliveRequest.newBuilder().setID(lease).build());
        try {
            return renewal.answer.join();
        } catch (CompletionException rejected) {
            throw Status.fromThrowable(rejected.getCause()).asRuntimeException();
        } finally {
            questions.onCompleted();
        }
    }

    @Override
    public void onNext(LeaseKeepAliveResponse response) {
        answer.complete(response.getTTL());
    }

    @Override
    public void onError(Throwable cause) {
        answer.completeExceptionally(cause);
    }

    @Override
    public void onCompleted() {
        answer.completeExceptionally(Status.UNAVAILABLE
                .withDescription("the stream ended without an answer")
                .asRuntimeException());
    }
}
