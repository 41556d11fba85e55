package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.watch.RangeSnapshotReader.ConcurrencyLimiter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

final class ConcurrencyLimiterTest {
    private final ConcurrencyLimiter limiter = new ConcurrencyLimiter(2);

    @Test
    void calls_above_the_limit_wait_in_order() {
        List<CompletableFuture<String>> started = new ArrayList<>();
        List<CompletableFuture<String>> answers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            answers.add(limiter.submit(() -> {
                started.add(new CompletableFuture<>());
                return started.get(started.size() - 1);
            }));
        }
        assertThat(started).hasSize(2);
        started.get(1).complete("done");
        assertThat(answers.get(1)).isCompletedWithValue("done");
        assertThat(started).hasSize(3);
        started.get(0).completeExceptionally(new IllegalStateException("failed"));
        assertThat(answers.get(0)).isCompletedExceptionally();
        assertThat(started).hasSize(4);
    }

    @Test
    void calls_that_complete_at_once_do_not_overflow_the_stack() {
        CompletableFuture<String> holding = new CompletableFuture<>();
        List<CompletableFuture<String>> answers = new ArrayList<>();
        answers.add(limiter.submit(() -> holding));
        answers.add(limiter.submit(() -> holding));
        for (int i = 0; i < 100_000; i++) {
            answers.add(limiter.submit(() -> CompletableFuture.completedFuture("done")));
        }
        holding.complete("done");
        assertThat(answers).allMatch(CompletableFuture::isDone);
    }
}
