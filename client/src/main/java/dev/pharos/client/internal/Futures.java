package dev.pharos.client.internal;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.common.util.concurrent.Uninterruptibles;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.internal.CompletionCause;
import io.grpc.Status;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for futures on platform and virtual threads, unwraps their failures, and propagates their cancellation. */
public final class Futures {
    private Futures() {}

    /**
     * Waits for the result. If the thread is interrupted, the future is cancelled and the interrupt flag stays set.
     *
     * @throws CallFailedException if the future failed with it, or if the thread was interrupted
     * @throws IllegalStateException on the client's network thread, which would wait for itself
     */
    public static <A> A await(CompletableFuture<A> future) {
        try {
            return awaitInterruptibly(future);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
            Status status = Status.CANCELLED.withDescription("interrupted while waiting for the response");
            throw CallFailedException.of(status, Outcome.UNKNOWN);
        }
    }

    /** Starts a call and waits for its result. On the network thread or an interrupted thread, it starts nothing. */
    public static <A> A await(Supplier<CompletableFuture<A>> call) {
        rejectTransportThread();
        if (Thread.currentThread().isInterrupted()) {
            throw CallFailedException.of(
                    Status.CANCELLED.withDescription("the thread was interrupted before the call"),
                    Outcome.NOT_APPLIED);
        }
        return await(call.get());
    }

    /**
     * Waits for the result, and throws if the thread is interrupted.
     *
     * @throws CallFailedException if the future failed with it
     * @throws IllegalStateException on the client's network thread, which would wait for itself
     */
    public static <A> A awaitInterruptibly(CompletableFuture<A> future) throws InterruptedException {
        try {
            rejectTransportThread();
            return future.get();
        } catch (InterruptedException | IllegalStateException aborted) {
            future.cancel(true);
            throw aborted;
        } catch (ExecutionException failed) {
            throw toRuntimeException(failed.getCause());
        }
    }

    /** Waits for the result even if the thread is interrupted. The thread keeps its interrupt status. */
    public static <A> A awaitUninterruptibly(CompletableFuture<A> future) {
        rejectTransportThread();
        future.handle((value, failure) -> true).join();
        return await(future);
    }

    /** Like {@link #awaitUninterruptibly(CompletableFuture)}, but returns after the timeout, without cancelling. */
    public static void awaitUninterruptibly(CompletableFuture<?> future, Duration timeout) {
        rejectTransportThread();
        try {
            Uninterruptibles.getUninterruptibly(future, timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException failed) {
            throw toRuntimeException(failed.getCause());
        } catch (TimeoutException late) {
            // The future continues without this thread.
        }
    }

    /** Throws an {@link IllegalStateException} on the client's network thread, which would wait for itself. */
    public static void rejectTransportThread() {
        if (Thread.currentThread() instanceof TransportThread) {
            throw new IllegalStateException("blocking calls are not allowed on the client's network thread;"
                    + " use the asynchronous methods, or run this code on another thread");
        }
    }

    /** Waits until the future has completed in any way, the timeout has passed or the thread is interrupted. */
    public static void awaitCompletion(CompletableFuture<?> future, Duration timeout) {
        try {
            future.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException | CancellationException ended) {
            // The future continues without this thread, or its failure is handled elsewhere.
        }
    }

    /** The stack trace shows the caller; the original exception is the cause. */
    private static RuntimeException toRuntimeException(@Nullable Throwable cause) {
        if (cause instanceof Error error) {
            throw error;
        }
        if (cause instanceof CallFailedException failure) {
            return failure.rethrown();
        }
        return cause instanceof RuntimeException plain ? plain : new IllegalStateException(cause);
    }

    /** Cancels the source when the derived future is cancelled, and returns the derived one. */
    public static <A> CompletableFuture<A> propagateCancellation(
            CompletableFuture<?> source, CompletableFuture<A> derived) {
        whenDone(derived, (value, failure) -> {
            if (derived.isCancelled()) {
                source.cancel(false);
            }
        });
        return derived;
    }

    /** Like {@code thenApply}, but cancelling the result cancels the source. */
    public static <M, A> CompletableFuture<A> map(CompletableFuture<M> source, Function<M, A> mapper) {
        return propagateCancellation(source, source.thenApply(mapper));
    }

    /** Returns the failure of a future as that of a call. An exception of another type gets the given outcome. */
    public static CallFailedException callFailure(Throwable thrown, Outcome outcome) {
        Throwable cause = CompletionCause.of(thrown);
        return cause instanceof CallFailedException known
                ? known
                : CallFailedException.of(Status.fromThrowable(cause), outcome);
    }

    /**
     * Waits for a response. Unlike {@link #await}, it reports an interrupt.
     *
     * @throws CallFailedException if the call fails
     */
    public static <A> A getResponse(CompletableFuture<A> response) throws InterruptedException {
        try {
            return response.get();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof CallFailedException failure) {
                throw failure;
            }
            throw new IllegalStateException(failed.getCause());
        }
    }

    /** Marks the network thread, which must not block: it delivers the responses that a blocking call waits for. */
    public interface TransportThread {}
}
