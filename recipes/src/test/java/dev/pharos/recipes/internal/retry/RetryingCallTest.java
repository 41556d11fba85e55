package dev.pharos.recipes.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.internal.retry.RetryingCall.RetryResult;
import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests retries with planned failures, without a server. */
@Timeout(60)
final class RetryingCallTest {
    private final CallFailedException unavailable = CallFailedException.of(Status.UNAVAILABLE, Outcome.NOT_APPLIED);
    private final CallFailedException lostResponse = CallFailedException.of(Status.UNAVAILABLE, Outcome.UNKNOWN);
    private final CallFailedException rejection =
            CallFailedException.of(EtcdError.PERMISSION_DENIED.toStatus(), Outcome.NOT_APPLIED);

    private final Client client = Client.connect("127.0.0.1:1");

    @AfterEach
    void close() {
        client.close();
    }

    /** Starts a call whose first attempts fail as planned; the next one succeeds. */
    private CompletableFuture<RetryResult<String>> callWithFailures(CallFailedException... failures) {
        Queue<CallFailedException> planned = new ArrayDeque<>(List.of(failures));
        return RetryingCall.start(client, () -> true, () -> {
            CallFailedException failure = planned.poll();
            return failure == null
                    ? CompletableFuture.completedFuture("answer")
                    : CompletableFuture.failedFuture(failure);
        });
    }

    @Test
    void transient_failures_are_retried() {
        assertThat(callWithFailures(unavailable, unavailable).join()).isEqualTo(new RetryResult<>("answer", false));
    }

    @Test
    void the_result_shows_that_an_earlier_attempt_may_have_been_applied() {
        assertThat(callWithFailures(unavailable, lostResponse, unavailable).join())
                .isEqualTo(new RetryResult<>("answer", true));
    }

    @Test
    void a_rejection_is_not_retried() {
        assertThatThrownBy(callWithFailures(unavailable, rejection)::join).hasCause(rejection);
    }

    @Test
    void a_rejection_after_a_lost_response_has_an_unknown_outcome() {
        assertThatThrownBy(callWithFailures(lostResponse, rejection)::join)
                .hasCauseInstanceOf(CallOutcomeUnknownException.class)
                .hasMessageContaining(rejection.description());
    }

    @Test
    void no_retry_follows_when_the_condition_is_false() {
        assertThatThrownBy(
                        RetryingCall.start(client, () -> false, () -> CompletableFuture.failedFuture(unavailable))
                                ::join)
                .hasCause(unavailable);
    }

    @Test
    void cancelling_cancels_the_attempt_in_flight() {
        CompletableFuture<String> call = new CompletableFuture<>();
        RetryingCall.start(client, () -> true, () -> call).cancel(false);
        assertThat(call).isCancelled();
    }
}
