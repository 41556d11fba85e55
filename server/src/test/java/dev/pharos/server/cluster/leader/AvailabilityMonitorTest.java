package dev.pharos.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AvailabilityMonitorTest implements AvailabilityMonitor.Listener {
    private final AtomicLong leader = new AtomicLong(1);
    private final Queue<CompletableFuture<Void>> reads = new ArrayDeque<>();
    private final List<String> reports = new ArrayList<>();
    private final AvailabilityMonitor monitor = new AvailabilityMonitor(leader::get, () -> {
        CompletableFuture<Void> read = new CompletableFuture<>();
        reads.add(read);
        return read;
    });

    @Override
    public void leaderLost() {
        reports.add("lost");
    }

    @Override
    public void stalled() {
        reports.add("stalled");
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            monitor.check(this);
        }
    }

    @Test
    void a_loss_is_reported_from_the_third_check_until_there_is_a_leader_again() {
        leader.set(0);
        check(2);
        assertThat(reports).isEmpty();
        check(4);
        leader.set(1);
        check(1);
        leader.set(0);
        check(2);
        assertThat(reports).containsExactly("lost", "lost", "lost", "lost");
        assertThat(monitor.isStalled()).isFalse();
    }

    @Test
    void a_member_is_stalled_after_three_election_timeouts_until_a_read_completes() {
        check(3);
        assertThat(reports).isEmpty();
        check(2);
        assertThat(reports).containsExactly("stalled", "stalled");
        reads.remove().completeExceptionally(new IllegalStateException("timed out"));
        assertThat(monitor.isStalled()).isTrue();
        reads.remove().complete(null);
        assertThat(monitor.isStalled()).isFalse();
    }

    @Test
    void an_election_is_not_reported() {
        check(2);
        leader.set(0);
        check(2);
        leader.set(2);
        check(2);
        assertThat(reports).isEmpty();
    }

    @Test
    void a_member_that_lags_but_makes_progress_keeps_serving() {
        check(3);
        for (int i = 0; i < 20; i++) {
            reads.remove().complete(null);
            check(2);
        }
        assertThat(reports).isEmpty();
    }
}
