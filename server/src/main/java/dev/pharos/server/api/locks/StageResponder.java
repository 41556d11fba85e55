package dev.pharos.server.api.locks;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends the result of an asynchronous operation as the response to a gRPC call. */
final class StageResponder {
    private StageResponder() {}

    static <T> void respond(CompletionStage<T> result, StreamObserver<T> call) {
        respondCancellable(new CancellableResult<>(result, () -> {}), call);
    }

    /** Cancels the operation when the client cancels the call. Without a handler, gRPC would throw at the response. */
    static <T> void respondCancellable(CancellableResult<T> result, StreamObserver<T> call) {
        respondCancellable(result, call, CoordinationErrorMapper::toGrpcException);
    }

    static <T> void respondCancellable(
            CancellableResult<T> result, StreamObserver<T> call, Function<Throwable, StatusRuntimeException> toStatus) {
        ((ServerCallStreamObserver<T>) call).setOnCancelHandler(result::cancel);
        result.outcome().whenComplete((response, failure) -> {
            if (failure != null) {
                call.onError(toStatus.apply(failure));
            } else {
                call.onNext(response);
                call.onCompleted();
            }
        });
    }
}
