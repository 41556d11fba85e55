package dev.pharos.agent.etcd;

import static dev.pharos.agent.etcd.ResetThrottle.BURST;
import static dev.pharos.agent.etcd.ResetThrottle.RESETS_PER_SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.embedded.EmbeddedChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

final class ResetThrottleTest {
    private static final SocketAddress FLOODER = new InetSocketAddress(1);
    private static final SocketAddress OTHER = new InetSocketAddress(2);

    private long nanos;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ResetThrottle throttle = new ResetThrottle(channel.eventLoop(), () -> nanos);
    private final List<String> started = new ArrayList<>();

    ResetThrottleTest() {
        channel.freezeTime();
    }

    @Test
    void calls_do_not_wait_below_the_limit() {
        reset(BURST - 1);
        submit(FLOODER, "call", 10 * BURST);

        assertThat(started).hasSize(10 * BURST);
    }

    @Test
    void calls_that_all_end_in_a_reset_start_at_the_permitted_rate() {
        for (int call = 0; call < 100_000; call++) {
            throttle.submit(new InetSocketAddress(call % 1_000), call, throttle::onReset);
        }
        advanceMillis(10_000);

        assertThat(throttle.resetCount()).isBetween(10L * RESETS_PER_SECOND, 10L * RESETS_PER_SECOND + 2 * BURST);
    }

    @Test
    void a_call_does_not_wait_for_the_backlog_of_another_connection() {
        reset(10 * BURST);
        submit(FLOODER, "flood", 10_000);
        submit(OTHER, "other", 1);
        assertThat(started).isEmpty();
        advanceMillis(1);

        assertThat(started).startsWith("flood0", "other0", "flood1").hasSizeLessThan(100);
    }

    @Test
    void a_withdrawn_call_does_not_start() {
        reset(10 * BURST);
        submit(OTHER, "call", 2);
        throttle.withdraw(OTHER, "call0");
        advanceMillis(1);

        assertThat(started).containsExactly("call1");
    }

    @Test
    void the_throttling_ends_soon_after_any_number_of_resets() {
        reset(1_000_000);
        submit(FLOODER, "flood", 50_000);
        advanceMillis(11_000);
        submit(OTHER, "other", 1);

        assertThat(started).hasSize(50_001);
    }

    private void reset(int streams) {
        for (int i = 0; i < streams; i++) {
            throttle.onReset();
        }
    }

    private void submit(SocketAddress client, String name, int calls) {
        for (int i = 0; i < calls; i++) {
            String call = name + i;
            throttle.submit(client, call, () -> started.add(call));
        }
    }

    private void advanceMillis(int millis) {
        for (int i = 0; i < millis; i++) {
            nanos += TimeUnit.MILLISECONDS.toNanos(1);
            channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
            channel.runPendingTasks();
        }
    }
}
