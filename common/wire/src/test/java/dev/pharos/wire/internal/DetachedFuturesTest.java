package dev.pharos.wire.internal;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.netty.util.concurrent.ImmediateEventExecutor;
import java.io.IOException;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class DetachedFuturesTest {
    private final Logger logger = Logger.getLogger(DetachedFutures.class.getName());
    private final List<Throwable> warnings = new ArrayList<>();

    @BeforeEach
    void recordWarnings() {
        logger.setFilter(entry -> !warnings.add(entry.getThrown()));
    }

    @AfterEach
    void stopRecording() {
        logger.setFilter(null);
    }

    @Test
    void a_bug_in_a_callback_is_logged_even_if_the_callback_was_handling_a_failure() {
        CompletableFuture<Void> succeeding = new CompletableFuture<>();
        CompletableFuture<Void> failing = new CompletableFuture<>();
        detach(succeeding.thenRun(() -> List.of().get(1)));
        whenDone(failing, (result, failure) -> List.of().get(1));
        detach(ImmediateEventExecutor.INSTANCE.newFailedFuture(new NullPointerException()));
        succeeding.complete(null);
        failing.completeExceptionally(Status.UNAVAILABLE.asRuntimeException());
        assertThat(warnings).hasSize(3);
    }

    @Test
    void a_periodic_task_runs_again_after_it_has_failed() throws InterruptedException {
        ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
        CountDownLatch runs = new CountDownLatch(2);
        try {
            Runnable failsOnce = () -> {
                runs.countDown();
                if (runs.getCount() == 1) {
                    throw new IllegalStateException();
                }
            };
            repeat(timer, failsOnce, 0, 1, TimeUnit.MILLISECONDS);
            assertThat(runs.await(1, TimeUnit.MINUTES)).isTrue();
            assertThat(warnings).hasSize(1);
        } finally {
            timer.shutdownNow();
        }
    }

    @Test
    void cancellations_failed_calls_and_handled_failures_cause_no_warning() {
        CompletableFuture<Void> cancelled = new CompletableFuture<>();
        detach(cancelled.thenRun(() -> {}));
        cancelled.cancel(false);
        detach(CompletableFuture.failedFuture(Status.UNAVAILABLE.asRuntimeException()));
        detach(ImmediateEventExecutor.INSTANCE.newFailedFuture(new IOException("closed")));
        detach(ImmediateEventExecutor.INSTANCE.newFailedFuture(new NotYetConnectedException()));
        whenDone(CompletableFuture.failedFuture(new IllegalStateException()), (result, handled) -> {});
        assertThat(warnings).isEmpty();
    }
}
