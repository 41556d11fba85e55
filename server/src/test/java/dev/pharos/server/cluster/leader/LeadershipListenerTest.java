package dev.pharos.server.cluster.leader;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.raft.model.RaftEvent.RoleChanged;
import dev.pharos.raft.model.RoleName;
import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.server.observation.log.LogLevel;
import dev.pharos.server.observation.log.LogOptions.LogFormat;
import dev.pharos.server.observation.log.ServerLog;
import dev.pharos.server.observation.metrics.ServerMetrics;
import java.io.ByteArrayOutputStream;
import java.time.Clock;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class LeadershipListenerTest {
    private static final long SELF = 1;
    private static final long OTHER = 2;

    private final AtomicLong clock = new AtomicLong();
    private final LeaseStore leases = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), clock::get, Runnable::run);
    private final LeadershipListener listener = new LeadershipListener(
            leases,
            Duration.ZERO,
            new ServerMetrics(MetricsDetail.BASIC),
            ServerLog.into(new ByteArrayOutputStream(), LogLevel.INFO, LogFormat.JSON, Clock.systemUTC()),
            failure -> {},
            heartbeat -> {});

    @Test
    void the_second_leader_after_a_restart_of_all_members_keeps_the_grace_of_the_leases() {
        listener.onEvent(new RoleChanged(RoleName.FOLLOWER, 5, 0));
        listener.onEvent(new RoleChanged(RoleName.FOLLOWER, 5, OTHER));

        assertThat(secondsLeftAfterLeading(6)).isZero();
    }

    @Test
    void a_member_that_restarted_alone_gives_no_grace() {
        listener.onEvent(new RoleChanged(RoleName.PRE_CANDIDATE, 5, 0));
        listener.onEvent(new RoleChanged(RoleName.FOLLOWER, 5, OTHER));

        assertThat(secondsLeftAfterLeading(6)).isNegative();
    }

    /** Returns the remaining TTL of a lease that wasn't renewed; it is negative if the lease has expired. */
    private long secondsLeftAfterLeading(long term) {
        LongStream.rangeClosed(1, 2000).forEach(id -> leases.grant(id, 2));
        listener.onEvent(new RoleChanged(RoleName.CANDIDATE, term, 0));
        listener.onEvent(new RoleChanged(RoleName.LEADER, term, SELF));
        listener.termStarted(term);
        clock.addAndGet(TimeUnit.SECONDS.toNanos(10));
        return leases.timeToLive(1).orElseThrow().remainingSeconds();
    }
}
