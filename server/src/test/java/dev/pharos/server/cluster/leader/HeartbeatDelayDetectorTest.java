package dev.pharos.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.raft.model.Envelope;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.Heartbeat;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class HeartbeatDelayDetectorTest {
    private static final Duration DEFAULT = Duration.ofMillis(100);

    private final List<RaftMessage> sent = new ArrayList<>();
    private final List<String> late = new ArrayList<>();
    private long nowNanos;
    private final HeartbeatDelayDetector pace = new HeartbeatDelayDetector(
            new Transport() {
                @Override
                public void send(RaftMessage message) {
                    sent.add(message);
                }

                @Override
                public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
                    sent.add(message);
                }
            },
            DEFAULT,
            () -> nowNanos,
            (to, exceeded) -> late.add(to + " by " + exceeded.toMillis()));

    @Test
    void a_heartbeat_is_late_after_twice_the_interval() {
        sendHeartbeatAfter(2, 1, 0);
        sendHeartbeatAfter(2, 1, 200);
        assertThat(late).isEmpty();
        sendHeartbeatAfter(2, 1, 230);
        assertThat(late).containsExactly("2 by 30");
        assertThat(sent).hasSize(3);
    }

    @Test
    void each_member_and_each_term_is_tracked_separately() {
        sendHeartbeatAfter(2, 1, 0);
        sendHeartbeatAfter(3, 1, 150);
        sendHeartbeatAfter(3, 1, 150);
        assertThat(late).isEmpty();
        sendHeartbeatAfter(2, 2, 1000);
        assertThat(late).isEmpty();
        sendHeartbeatAfter(3, 1, 0);
        assertThat(late).containsExactly("3 by 800");
    }

    private void sendHeartbeatAfter(long to, long term, long millis) {
        nowNanos += Duration.ofMillis(millis).toNanos();
        pace.send(new Heartbeat(new Envelope(1, to, term), 0, Payload.EMPTY));
    }
}
