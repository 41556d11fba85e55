package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.kvstore.operations.ResponseMemoryBudget.MemoryReservation;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.GlobalEventExecutor;
import io.netty.util.internal.ThreadExecutorMap;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;

/** Sends the results of operations as gRPC responses, and maps their failures to gRPC statuses. */
final class GrpcResponder {
    private static final System.Logger LOG = System.getLogger(GrpcResponder.class.getName());

    private GrpcResponder() {}

    /** Runs an asynchronous operation and responds with its result. The operation may also throw. */
    static <T> void send(StreamObserver<T> call, Supplier<CompletionStage<T>> operation) {
        ignoreCancellation(call);
        CompletionStage<T> response;
        try {
            response = operation.get();
        } catch (RuntimeException failure) {
            call.onError(toStatusException(failure));
            return;
        }
        response.whenComplete((message, failure) -> {
            if (failure == null) {
                call.onNext(message);
                call.onCompleted();
            } else {
                call.onError(toStatusException(failure));
            }
        });
    }

    /** Runs a synchronous operation and responds with its result. */
    static <T> void sendNow(StreamObserver<T> call, Supplier<T> operation) {
        ignoreCancellation(call);
        T response;
        try {
            response = operation.get();
        } catch (RuntimeException failure) {
            call.onError(toStatusException(failure));
            return;
        }
        call.onNext(response);
        call.onCompleted();
    }

    /** Accepts cancellation. Without a handler, gRPC throws when the service responds to a canceled call. */
    static void ignoreCancellation(StreamObserver<?> call) {
        if (call instanceof ServerCallStreamObserver<?> server) {
            server.setOnCancelHandler(() -> {});
        }
    }

    /** Keeps the current stream charged until a wait ends that a cancellation doesn't stop. Returns the wait. */
    static <T> CompletionStage<T> charged(CompletionStage<T> wait) {
        ChargedCall.current().ifPresent(call -> call.retainUntil(wait));
        return wait;
    }

    /** Returns the event loop that runs the current call, or Netty's global executor on any other thread. */
    static EventExecutor currentLoop() {
        return Objects.requireNonNullElse(ThreadExecutorMap.currentExecutor(), GlobalEventExecutor.INSTANCE);
    }

    /**
     * Tracks the memory of the response to this call and releases it once the response is sent. Must be called before
     * the first request of the call returns, because gRPC accepts the handlers only until then.
     */
    static MemoryReservation trackMemory(ResponseMemoryBudget budget, StreamObserver<?> call) {
        MemoryReservation reservation = budget.reserve(ChargedCall.currentAccount());
        ServerCallStreamObserver<?> server = (ServerCallStreamObserver<?>) call;
        server.setOnCloseHandler(reservation::responseSent);
        server.setOnCancelHandler(reservation::responseSent);
        return reservation;
    }

    static StatusRuntimeException toStatusException(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        if (cause instanceof RequestRejectedException rejectedException) {
            return ErrorExplanation.attach(rejectedException.error().toStatus(), rejectedException.advice());
        }
        if (cause instanceof BackendClosedException) {
            return EtcdError.STOPPED.toException();
        }
        if (cause instanceof RejectedExecutionException) {
            return EtcdError.TOO_MANY_REQUESTS.toException();
        }
        if (cause instanceof StatusRuntimeException known) {
            return known;
        }
        if (cause instanceof StatusException known) {
            return known.getStatus().asRuntimeException();
        }
        LOG.log(System.Logger.Level.ERROR, "a request failed with an unexpected error", cause);
        return Status.UNKNOWN
                .withDescription(String.valueOf(cause.getMessage()))
                .asRuntimeException();
    }
}
