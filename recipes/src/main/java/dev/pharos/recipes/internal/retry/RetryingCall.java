package dev.pharos.recipes.internal.retry;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.wire.internal.CompletionCause;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * Repeats a call to the cluster until it succeeds. Use it for reads, and for writes whose conditions detect that they
 * were applied before. One request is in flight at a time, and none after the future is done.
 */
public final class RetryingCall<A> {
    private static final Duration MAX_DELAY = Duration.ofSeconds(1);

    /**
     * The response.
     *
     * @param ambiguous whether an earlier attempt had an unknown outcome, so that its request may have been applied
     */
    public record RetryResult<A>(A value, boolean ambiguous) {}

    /** Decides about the retry after a failure. */
    private interface Policy {
        /** Returns a future that completes on a callback thread when the retry is due, or empty to give up. */
        Optional<CompletableFuture<Void>> delayAfter(CallFailedException failure);
    }

    private final Policy policy;
    private final Supplier<CompletableFuture<A>> request;
    private final CompletableFuture<RetryResult<A>> result = new CompletableFuture<>();

    /** The attempt in flight, or the last one. */
    private volatile CompletableFuture<A> attempt = new CompletableFuture<>();

    private boolean ambiguous;

    private RetryingCall(Policy policy, Supplier<CompletableFuture<A>> request) {
        this.policy = policy;
        this.request = request;
    }

    /**
     * Starts the call. The future fails with the failure of the last attempt, or with an unknown outcome if that of any
     * attempt is unknown. Cancelling the future also cancels the attempt in flight.
     *
     * @param mayRetry whether to retry after a transient failure
     * @param request sends the request
     */
    public static <A> CompletableFuture<RetryResult<A>> start(
            Client client, BooleanSupplier mayRetry, Supplier<CompletableFuture<A>> request) {
        RetryBackoff backoff = new RetryBackoff(MAX_DELAY);
        return start(
                failure -> failure.isTransient() && mayRetry.getAsBoolean()
                        ? Optional.of(InternalClients.dispatcher(client).dispatch(backoff.afterFailure()))
                        : Optional.empty(),
                request);
    }

    /**
     * Starts a call whose failure no caller could repair, such as a release. It is also retried after rejections, as
     * one of the client's {@link BackgroundTasks}.
     */
    public static <A> CompletableFuture<RetryResult<A>> inBackground(
            Client client,
            Supplier<String> description,
            BooleanSupplier mayRetry,
            Supplier<CompletableFuture<A>> request) {
        BackgroundTasks.Task task = InternalClients.background(client).newTask(description);
        return start(
                        failure -> !failure.isClientClosed() && mayRetry.getAsBoolean()
                                ? Optional.of(task.retryAfter(failure))
                                : Optional.empty(),
                        request)
                .whenComplete((result, failure) -> {
                    if (failure == null) {
                        task.succeeded();
                    }
                    task.close();
                });
    }

    private static <A> CompletableFuture<RetryResult<A>> start(Policy policy, Supplier<CompletableFuture<A>> request) {
        RetryingCall<A> retryingCall = new RetryingCall<>(policy, request);
        whenDone(retryingCall.result, (value, failure) -> retryingCall.attempt.cancel(false));
        retryingCall.send();
        return retryingCall.result;
    }

    private void send() {
        if (result.isDone()) {
            return;
        }
        CompletableFuture<A> next = request.get();
        attempt = next;
        whenDone(next, (value, failure) -> {
            if (failure == null) {
                result.complete(new RetryResult<>(value, ambiguous));
            } else {
                handleFailure(CompletionCause.of(failure));
            }
        });
        if (result.isDone()) {
            next.cancel(false);
        }
    }

    private void handleFailure(Throwable cause) {
        ambiguous |= cause instanceof CallOutcomeUnknownException;
        Optional<CompletableFuture<Void>> delay =
                cause instanceof CallFailedException call ? policy.delayAfter(call) : Optional.empty();
        if (delay.isPresent()) {
            detach(delay.get().thenRun(this::send));
        } else {
            result.completeExceptionally(ambiguous ? toUnknownOutcome(cause) : cause);
        }
    }

    /**
     * Turns a rejection into an unknown outcome. A rejection means that nothing was applied, which may be wrong for an
     * earlier attempt that got no response.
     */
    static Throwable toUnknownOutcome(Throwable last) {
        return last instanceof CallFailedException rejection && rejection.outcome() == Outcome.NOT_APPLIED
                ? unknownOutcome("then the retry failed: " + rejection.getMessage())
                : last;
    }

    /** The failure of a call whose outcome can no longer be determined. */
    public static CallFailedException unknownOutcome(String circumstances) {
        return CallFailedException.of(
                Status.UNKNOWN.withDescription("a response was lost, " + circumstances), Outcome.UNKNOWN);
    }
}
