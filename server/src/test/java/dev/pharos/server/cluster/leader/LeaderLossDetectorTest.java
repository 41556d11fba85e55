package dev.pharos.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class LeaderLossDetectorTest {
    private final AtomicBoolean hasLeader = new AtomicBoolean(true);
    private final AtomicInteger told = new AtomicInteger();
    private final LeaderLossDetector watch = new LeaderLossDetector(hasLeader::get, told::incrementAndGet);

    @Test
    void the_third_check_without_a_leader_reports_the_loss() {
        check(5);
        hasLeader.set(false);
        check(2);
        assertThat(told).hasValue(0);
        check(1);
        assertThat(told).hasValue(1);
    }

    @Test
    void the_loss_is_reported_until_there_is_a_leader_again() {
        hasLeader.set(false);
        check(5);
        assertThat(told).hasValue(3);
        hasLeader.set(true);
        check(1);
        hasLeader.set(false);
        check(2);
        assertThat(told).hasValue(3);
    }

    private void check(int times) {
        for (int i = 0; i < times; i++) {
            watch.check();
        }
    }
}
