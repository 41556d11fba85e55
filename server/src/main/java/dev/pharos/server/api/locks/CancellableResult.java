package dev.pharos.server.api.locks;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The result of an operation that may wait for a long time, and can be canceled. Thread-safe. */
record CancellableResult<T>(CompletionStage<T> outcome, Runnable cancellation) {
    /** Returns the result of a short operation, which continues even if it is canceled. */
    static <T> CancellableResult<T> of(CompletionStage<T> outcome) {
        return new CancellableResult<>(outcome, () -> {});
    }

    /** Cancels the operation; does nothing once it is complete. */
    void cancel() {
        cancellation.run();
    }

    <U> CancellableResult<U> map(Function<? super T, ? extends U> mapper) {
        return new CancellableResult<>(outcome.thenApply(mapper), cancellation);
    }

    void respondTo(StreamObserver<T> call) {
        respondTo(call, CoordinationErrorMapper::toGrpcException);
    }

    /** Cancels the operation when the client cancels the call. Without a handler, gRPC would throw at the response. */
    void respondTo(StreamObserver<T> call, Function<Throwable, StatusRuntimeException> toStatus) {
        ((ServerCallStreamObserver<T>) call).setOnCancelHandler(cancellation);
        outcome.whenComplete((response, failure) -> {
            if (failure != null) {
                call.onError(toStatus.apply(failure));
            } else {
                call.onNext(response);
                call.onCompleted();
            }
        });
    }
}
