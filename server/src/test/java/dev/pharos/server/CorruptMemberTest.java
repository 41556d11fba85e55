package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backend.RowBatch;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.AlarmMember;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A member whose data on disk was changed. */
@Tag("long")
class CorruptMemberTest {
    @TempDir
    private Path home;

    @Test
    void a_corrupt_member_does_not_start_with_the_initial_corruption_check() throws Exception {
        try (LocalCluster cluster = start("--feature-gates=InitialCorruptCheck=true")) {
            LocalServer healthy = cluster.followers().get(1);
            LocalServer corrupt = corruptOneFollower(cluster);

            assertThatThrownBy(corrupt::start)
                    .isInstanceOf(ServerStartException.class)
                    .hasMessageEndingWith(" found data inconsistency with peers");
            assertThat(corrupt.isRunning()).isFalse();
            healthy.stop();
            healthy.start();
            try (LocalClusterClient client = new LocalClusterClient(healthy)) {
                assertThat(client.value("a")).isEqualTo("1");
            }
        }
    }

    @Test
    void the_doctor_names_a_corrupt_member_and_raises_no_alarm() throws Exception {
        try (LocalCluster cluster = start()) {
            LocalServer corrupt = corruptOneFollower(cluster);
            corrupt.start();
            String removal =
                    "etcdctl member remove " + Long.toHexString(corrupt.server().memberId());

            for (LocalServer asked : List.of(cluster.leader(), corrupt)) {
                Await.until(
                        "the doctor's page has it",
                        () -> HttpPage.get(asked, "/ui/api/doctor").body().contains(removal));
                assertThat(HttpPage.get(asked, "/ui/api/doctor").body()).containsOnlyOnce("data-differs");
                assertThat(HttpPage.get(asked, "/health").status()).isEqualTo(200);
            }
        }
    }

    @Test
    void the_doctor_asks_a_member_that_has_returned_since_its_last_check() throws Exception {
        try (LocalCluster cluster = start()) {
            LocalServer corrupt = corruptOneFollower(cluster);
            LocalServer asked = cluster.leader();
            String quickCheck = "/ui/api/doctor?quick=1";
            Await.until(
                    "the member is missed",
                    () -> HttpPage.get(asked, quickCheck).body().contains("member-unreachable"));

            corrupt.start();

            Await.until("the member is back", () -> {
                String page = HttpPage.get(asked, quickCheck).body();
                assertThat(page).doesNotContain("member-silent");
                return !page.contains("member-unreachable");
            });
        }
    }

    @Test
    void the_periodic_check_finds_a_corrupt_member_and_stops_writes() throws Exception {
        try (LocalCluster cluster = start("--corrupt-check-time=200ms")) {
            LocalServer corrupt = corruptOneFollower(cluster);
            corrupt.start();

            awaitAlarm(cluster, corrupt);
            for (LocalServer member : cluster.members()) {
                try (LocalClusterClient client = new LocalClusterClient(member)) {
                    Await.until(
                            "all members reject writes",
                            () -> errorOf(() -> client.kv().put(put("b", "1")))
                                    .contains("etcdserver: corrupt cluster"));
                    assertThat(client.get("a").getCount()).isEqualTo(1);
                }
                assertThat(HttpPage.get(member, "/health").body()).contains("ALARM CORRUPT");
                assertThat(HttpPage.get(member, "/readyz").body())
                        .contains("[-]data_corruption failed: alarm activated: CORRUPT");
                assertThat(HttpPage.get(member, "/livez").status()).isEqualTo(200);
            }
        }
    }

    @Test
    void the_compaction_hash_check_finds_a_corrupt_member() throws Exception {
        try (LocalCluster cluster = start("--feature-gates=CompactHashCheck=true", "--compact-hash-check-time=200ms")) {
            LocalServer corrupt = corruptOneFollower(cluster);
            corrupt.start();
            try (LocalClusterClient client = new LocalClusterClient(cluster.leader())) {
                long revision = client.kv().put(put("b", "1")).getHeader().getRevision();
                client.kv()
                        .compact(CompactionRequest.newBuilder()
                                .setRevision(revision)
                                .build());
            }

            awaitAlarm(cluster, corrupt);
        }
    }

    @Test
    void consistent_members_raise_no_alarm_during_writes_and_compactions() throws Exception {
        try (LocalCluster cluster = start(
                        "--corrupt-check-time=50ms",
                        "--feature-gates=CompactHashCheck=true",
                        "--compact-hash-check-time=50ms");
                LocalClusterClient client =
                        new LocalClusterClient(cluster.followers().get(0))) {
            for (int i = 0; i < 300; i++) {
                long revision =
                        client.kv().put(put("a" + i % 10, "" + i)).getHeader().getRevision();
                if (i % 20 == 0) {
                    client.kv()
                            .compact(CompactionRequest.newBuilder()
                                    .setRevision(revision)
                                    .build());
                }
            }
            for (LocalServer follower : cluster.followers()) {
                Await.until(
                        "the leader requests hashes",
                        () -> HttpPage.sumOfMetric(follower, "etcd_mvcc_hash_rev_duration_seconds_count") > 4);
            }
            assertThat(alarms(cluster.leader())).isEmpty();
        }
    }

    private LocalCluster start(String... flags) throws InterruptedException {
        return LocalCluster.start(home, 3, flags);
    }

    /** Returns the follower, which is stopped. */
    private static LocalServer corruptOneFollower(LocalCluster cluster) throws Exception {
        LocalServer follower = cluster.followers().get(0);
        try (LocalClusterClient client = new LocalClusterClient(follower)) {
            client.kv().put(put("a", "1"));
            assertThat(client.value("a")).isEqualTo("1");
        }
        follower.stop();
        Path store = DataDir.at(follower.dataDir(), Optional.empty()).store();
        try (Backend backend = Backend.open(store, BackendOptions.defaults())) {
            RowBatch batch = backend.newBatch();
            try (BackendCursor rows = backend.scan(ColumnFamily.HISTORY)) {
                assertThat(rows.next()).isTrue();
                byte[] record = rows.value();
                record[record.length - 1]++;
                batch.put(ColumnFamily.HISTORY, rows.key(), record);
            }
            backend.write(batch);
            backend.flush();
        }
        return follower;
    }

    private static void awaitAlarm(LocalCluster cluster, LocalServer corrupt) throws Exception {
        AlarmMember expected = AlarmMember.newBuilder()
                .setMemberID(corrupt.server().memberId())
                .setAlarm(AlarmType.CORRUPT)
                .build();
        Await.until("the alarm", () -> alarms(cluster.leader()).equals(List.of(expected)));
    }

    private static List<AlarmMember> alarms(LocalServer member) {
        try (LocalClusterClient client = new LocalClusterClient(member)) {
            return client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsList();
        }
    }
}
