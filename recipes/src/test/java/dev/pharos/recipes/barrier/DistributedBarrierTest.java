package dev.pharos.recipes.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class DistributedBarrierTest extends SharedServerTestBase {
    private static final Duration LONG = Duration.ofMinutes(2);
    private static final Duration SHORT = Duration.ofMillis(50);

    DistributedBarrierTest(TestServer server) {
        super(server, "barrier", "countdown");
    }

    @Test
    void a_held_barrier_blocks_until_it_is_released() throws InterruptedException {
        DistributedBarrier barrier = DistributedBarrier.of(client, "barrier");
        assertThat(barrier.waitOnBarrier(LONG)).isTrue();
        barrier.setBarrier();
        barrier.setBarrier();
        assertThat(barrier.isSet()).isTrue();
        assertThat(barrier.waitOnBarrier(SHORT)).isFalse();
        CompletableFuture<Void> released = barrier.waitOnBarrierAsync();
        // Nothing shows when the wait has begun, and a release before that doesn't count.
        Await.until(() -> {
            barrier.removeBarrier();
            barrier.setBarrier();
            return released.isDone();
        });
        released.join();
    }

    @Test
    void a_barrier_is_released_when_its_session_ends() throws InterruptedException {
        DistributedBarrier barrier = DistributedBarrier.of(client, "barrier");
        try (Session session = Session.open(client, Duration.ofSeconds(60))) {
            barrier.setBarrier(session);
            assertThat(barrier.isSet()).isTrue();
        }
        assertThat(barrier.waitOnBarrier(LONG)).isTrue();
    }

    @Test
    void a_latch_opens_at_zero() throws InterruptedException {
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, "countdown");
        assertThat(latch.count()).isEmpty();
        assertThatThrownBy(latch::countDown).isInstanceOf(IllegalStateException.class);
        CompletableFuture<Void> opened = latch.awaitAsync();
        assertThat(latch.trySetCount(2)).isTrue();
        assertThat(latch.trySetCount(5)).isFalse();
        assertThat(latch.countDown()).isEqualTo(1);
        assertThat(latch.await(SHORT)).isFalse();
        assertThat(opened).isNotDone();
        assertThat(latch.countDown()).isZero();
        opened.join();
        assertThat(latch.countDown()).isZero();
        assertThat(latch.count()).isEqualTo(Optional.of(0L));
        latch.delete();
        assertThat(latch.trySetCount(1)).isTrue();
    }

    @Test
    void invalid_arguments_are_rejected() {
        assertThatThrownBy(
                        () -> DistributedCountDownLatch.of(client, "countdown").trySetCount(0))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> DistributedBarrier.of(client, "")).isInstanceOf(IllegalArgumentException.class);
    }
}
