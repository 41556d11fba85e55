package dev.pharos.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallListener;
import dev.pharos.kvstore.activestore.ActiveStore.StoreCallbacks;
import dev.pharos.kvstore.activestore.ActiveStore.StoreLocation;
import dev.pharos.kvstore.alarm.Alarm;
import dev.pharos.kvstore.alarm.Alarm.Kind;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.server.config.ServerOptions.HttpOptions.MetricsDetail;
import dev.pharos.server.observation.metrics.ServerInfoMetrics;
import dev.pharos.server.observation.metrics.ServerMetrics;
import dev.pharos.server.process.telemetry.MetricsBindings;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AlarmMetricsTest {
    private static final BackendOptions LITTLE_MEMORY = new BackendOptions(4 << 20, 4 << 20, 2);

    @TempDir
    private Path home;

    @Test
    void an_installed_snapshot_replaces_the_alarms_in_the_metrics() {
        ServerMetrics metrics = new ServerMetrics(MetricsDetail.BASIC);
        metrics.serverInfo().alarmRaised(new ServerInfoMetrics.Alarm(1, "NOSPACE"));
        metrics.serverInfo().alarmRaised(new ServerInfoMetrics.Alarm(2, "CORRUPT"));
        DataDir dir = DataDir.at(home, Optional.empty());
        StoreLocation location = new StoreLocation(dir, LITTLE_MEMORY, new StoreOptions(1000, Duration.ZERO, 0));
        LeaseStore leases = new LeaseStore(LeaseOptions.of(2, Checkpoints.ON), () -> 0, Runnable::run);
        try (DiskLock lock = dir.lock(Duration.ZERO, LITTLE_MEMORY);
                ActiveStore installed = ActiveStore.open(
                        location,
                        leases,
                        new ResponseHeaderFactory(1, 1),
                        new StoreCallbacks(failure -> {}, SnapshotInstallListener.NONE))) {
            assertThat(lock).isNotNull();
            installed.replicatedState().alarms().raise(new Alarm(1, Kind.NOSPACE));
            installed.replicatedState().alarms().raise(new Alarm(3, Kind.CORRUPT));
            MetricsBindings.instrument((snapshot, present) -> installed.state(), metrics)
                    .install(Snapshot.NONE, AppliedState.NOTHING);
        }

        assertThat(alarms(metrics))
                .containsExactlyInAnyOrder(
                        "{alarm_type=\"NOSPACE\",server_id=\"1\"} 1",
                        "{alarm_type=\"CORRUPT\",server_id=\"2\"} 0",
                        "{alarm_type=\"CORRUPT\",server_id=\"3\"} 1");
    }

    private static List<String> alarms(ServerMetrics metrics) {
        String name = "etcd_debugging_server_alarms";
        ByteArrayOutputStream page = new ByteArrayOutputStream();
        metrics.write(page);
        return page.toString(UTF_8)
                .lines()
                .filter(line -> line.startsWith(name + "{"))
                .map(line -> line.substring(name.length()))
                .toList();
    }
}
