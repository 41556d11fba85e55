package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

final class ApplyQueueTest {
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final List<String> proposed = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Void> applied = new CompletableFuture<>();

    @AfterEach
    void stop() {
        timer.shutdownNow();
    }

    private CompletableFuture<Void> submit(ApplyQueue queue, String user) {
        return queue.submit(new Tenant(Tenant.Kind.USER, user), 1, () -> {
                    proposed.add(user);
                    return applied;
                })
                .toCompletableFuture();
    }

    @Test
    void expensive_commands_enter_the_log_one_at_a_time_and_tenants_take_turns() {
        ApplyQueue queue = new ApplyQueue(timer, Duration.ofHours(1));
        List<CompletableFuture<Void>> writes = Stream.of("a", "a", "a", "a", "b")
                .map(user -> submit(queue, user))
                .toList();
        assertThat(proposed).containsExactly("a");

        applied.complete(null);
        writes.forEach(CompletableFuture::join);
        assertThat(proposed).containsExactly("a", "a", "b", "a", "a");
    }

    @Test
    void a_command_that_waits_too_long_is_never_proposed_and_a_failure_frees_the_queue() {
        ApplyQueue queue = new ApplyQueue(timer, Duration.ZERO);
        CompletableFuture<Void> first = submit(queue, "first");
        assertThatThrownBy(submit(queue, "late")::join).hasMessageContaining("too many requests");

        applied.cancel(false);
        assertThat(List.of(first, submit(queue, "next"))).allMatch(CompletableFuture::isDone);
        assertThat(proposed).containsExactly("first", "next");
    }
}
