package dev.pharos.runtime.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Runs the queue on an event loop with a virtual clock. */
final class LoginQueueTest {
    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final LoginQueue queue = new LoginQueue(clock.eventLoop());
    private final List<String> started = new ArrayList<>();

    @BeforeEach
    void freezeTime() {
        clock.freezeTime();
    }

    private CompletableFuture<String> logIn(String name, String address, boolean isRight) {
        return queue.submit(name, String.valueOf(isRight), address, () -> {
            started.add(name);
            return isRight
                    ? CompletableFuture.completedFuture(name)
                    : CompletableFuture.failedFuture(new IOException());
        });
    }

    private void pass(int millis) {
        for (int passed = 0; passed < millis; passed += 10) {
            clock.runPendingTasks();
            clock.advanceTimeBy(10, TimeUnit.MILLISECONDS);
        }
    }

    @Test
    void wrong_passwords_stay_below_the_rates_at_which_members_reject_the_agent() {
        for (int guess = 0; guess < 100; guess++) {
            var unusedForOneName = logIn("root", "10.0.0.1", false);
            var unusedForManyNames = logIn("user" + guess, "10.0.0.2", false);
        }

        pass(2950);

        assertThat(started).hasSize(12).filteredOn("root"::equals).hasSizeBetween(1, 3);
    }

    @Test
    void a_flood_from_one_address_delays_another_by_one_pause_and_expires() {
        List<CompletableFuture<String>> guesses = IntStream.range(0, 300)
                .mapToObj(i -> logIn("user" + i, "10.0.0.1", false))
                .toList();
        pass(100);

        CompletableFuture<String> honest = logIn("orders", "10.0.0.2", true);
        pass(1000);

        assertThat(honest).isCompletedWithValue("orders");
        pass(5000);
        assertThat(guesses).allMatch(CompletableFuture::isCompletedExceptionally);
        assertThat(started).hasSizeLessThan(30);
    }

    @Test
    void right_passwords_are_not_paced() {
        List<CompletableFuture<String>> logins = IntStream.range(0, 50)
                .mapToObj(i -> logIn("user" + i, "10.0.0.1", true))
                .toList();

        pass(500);

        assertThat(logins).allMatch(login -> login.isDone() && !login.isCompletedExceptionally());
    }

    @Test
    void a_login_whose_password_was_not_checked_causes_no_pause() {
        List<CompletableFuture<Object>> logins = IntStream.range(0, 20)
                .mapToObj(i -> queue.submit(
                        "orders", "secret", i, () -> CompletableFuture.failedFuture(new CancellationException())))
                .toList();
        pass(500);
        assertThat(logins).allMatch(CompletableFuture::isDone);
    }
}
