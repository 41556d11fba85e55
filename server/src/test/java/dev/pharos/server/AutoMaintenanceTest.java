package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.auth.Caller;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.operations.AutoMaintenance;
import dev.pharos.kvstore.operations.AutoMaintenance.History;
import dev.pharos.kvstore.operations.ClusterLimits;
import dev.pharos.kvstore.operations.ClusterLimits.MemberLimits;
import dev.pharos.kvstore.operations.KvOperations;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.QuotaEnforcer;
import dev.pharos.kvstore.operations.WriteGate;
import dev.pharos.kvstore.quota.TenantQuotas;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc.ClusterBlockingStub;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.pharospb.BackupsGrpc;
import dev.pharos.wire.proto.pharospb.ChangesRequest;
import dev.pharos.wire.proto.pharospb.HistoryUse;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Most tests turn the member's own maintenance off, and run it on a clock of their own. */
final class AutoMaintenanceTest {
    private static final String FULL = "database space exceeded";
    private static final String FINE = "no error";
    private static final int QUOTA = 1 << 20;
    private static final Duration HOUR = Duration.ofHours(1);

    @TempDir
    private Path home;

    private LocalCluster cluster;
    private LocalClusterClient client;
    private MemberContext member;
    private MvccStore store;
    private AutoMaintenance maintenance;

    /** The revision at each time of the test's clock. */
    private final NavigableMap<Long, Long> revisions = new TreeMap<>();

    private long nowNanos;
    private HistoryUse use =
            HistoryUse.newBuilder().setHeaviestWriter("the flood").build();

    private void start(int members, String... flags) throws InterruptedException {
        cluster = LocalCluster.start(home, members, flags);
        client = new LocalClusterClient(cluster);
        member = cluster.server().member();
        store = member.store();
    }

    private void startWithOwnClock(long heapShareBytes) throws InterruptedException {
        startWithOwnClock(heapShareBytes, Duration.ofMinutes(1));
    }

    private void startWithOwnClock(long heapShareBytes, Duration minRetention) throws InterruptedException {
        start(1, "--quota-backend-bytes=" + QUOTA, "--auto-maintenance=false", "--unsafe-no-fsync");
        revisions.put(Long.MIN_VALUE, 0L);
        maintenance = new AutoMaintenance(
                member,
                enforcer(QUOTA, heapShareBytes),
                Optional.of(new History(
                        minRetention, this::revisionAgo, () -> CompletableFuture.completedFuture(List.of(use)))),
                nowNanos);
    }

    private QuotaEnforcer enforcer(long quotaBytes, long keyBytes) {
        ClusterLimits limits = new ClusterLimits(
                member.memberId(), new MemberLimits(keyBytes, 1, 1, 1, 1), member::cluster, home.resolve("limits"));
        return new QuotaEnforcer(
                new MemberContext(
                        member.node(), member.proposer(), member.reads(), member.state(), member.listener(), limits),
                quotaBytes,
                true,
                Optional.empty(),
                null);
    }

    private long revisionAgo(Duration age) {
        return revisions.floorEntry(nowNanos - age.toNanos()).getValue();
    }

    /** Lets time pass, and waits for what the maintenance then does. */
    private void pass(Duration time) {
        revisions.put(nowNanos, store.revision());
        nowNanos += time.toNanos();
        maintenance.check(nowNanos);
        alarms();
        Await.until(() -> !store.isCompacting());
    }

    /** This goes through the log, behind the maintenance's proposal. */
    private int alarms() {
        return client.maintenance().alarm(AlarmRequest.getDefaultInstance()).getAlarmsCount();
    }

    private String write(String key, int bytes) {
        return errorOf(() -> client.kv().put(put(key, "v".repeat(bytes))));
    }

    private String fill(String keyFormat, int bytes) {
        String error = FINE;
        for (int i = 0; error.equals(FINE); i++) {
            error = write(keyFormat.formatted(i), bytes);
        }
        return error;
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void history_uses_the_free_room_and_never_stops_a_write() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE);
        for (int day = 0; day < 400; day++) {
            assertThat(write("instance", 10_000)).isEqualTo(FINE);
            pass(Duration.ofDays(1));

            assertThat(store.usedBytes()).isBetween(Math.min(day * 10_000L, QUOTA * 55L / 100), QUOTA * 72L / 100);
        }
        assertThat(store.fileBytes()).isLessThan(QUOTA * 72L / 100);
    }

    @Test
    void deleted_keys_are_compacted_when_their_memory_runs_short() throws InterruptedException {
        long heapShare = 100_000;
        startWithOwnClock(heapShare);
        for (int hour = 0; hour < 500; hour++) {
            PutRequest lock = put(Integer.toString(hour).repeat(100), "");
            client.kv().put(lock);
            client.kv()
                    .deleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(lock.getKey())
                            .build());
            pass(HOUR);

            assertThat(store.indexBytes()).isLessThan(heapShare);
        }
        assertThat(store.compactRevision()).isPositive();
    }

    @Test
    void leases_that_fill_the_memory_cost_no_history() throws InterruptedException {
        startWithOwnClock(1);
        for (int hour = 0; hour < 3; hour++) {
            client.lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(600).build());
            assertThat(write("setting", 10)).isEqualTo(FINE);
            pass(HOUR);
        }
        assertThat(store.compactRevision()).isZero();
    }

    @Test
    void the_alarm_of_a_removed_member_ends() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE);
        ClusterBlockingStub members = ClusterGrpc.newBlockingStub(client.channel());
        long id = members.memberAdd(MemberAddRequest.newBuilder()
                        .addPeerURLs("http://127.0.0.1:1")
                        .setIsLearner(true)
                        .build())
                .getMember()
                .getID();
        client.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmRequest.AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.NOSPACE)
                        .setMemberID(id)
                        .build());
        pass(HOUR);
        assertThat(alarms()).isOne();

        members.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());

        Await.until(() -> {
            pass(HOUR);
            return alarms() == 0;
        });
    }

    @Test
    void a_configured_retention_is_kept_even_if_that_raises_the_alarm() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE, HOUR);
        assertThat(fill("flood", 20_000)).contains(FULL);
        for (int minute = 1; minute < 60; minute++) {
            pass(Duration.ofMinutes(1));
        }
        assertThat(store.compactRevision()).isNotPositive();
        assertThat(alarms()).isOne();

        pass(Duration.ofMinutes(1));
        for (int second = 0; second < 30; second++) {
            pass(Duration.ofSeconds(1));
        }

        assertThat(alarms()).isZero();
        assertThat(write("next", 20_000)).isEqualTo(FINE);
    }

    private void writeHistoryUpTo(int percent) {
        while (store.usedBytes() < QUOTA / 100L * percent) {
            assertThat(write("flood", 5_000)).isEqualTo(FINE);
        }
    }

    @Test
    void the_last_hour_gives_way_but_the_last_minute_does_not() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE);
        writeHistoryUpTo(90);
        pass(Duration.ofSeconds(59));
        assertThat(store.compactRevision()).isZero();
        assertThat(maintenance.shortenedBy(nowNanos)).isEmpty();

        for (int second = 0; second < 10; second++) {
            pass(Duration.ofSeconds(1));
        }
        assertThat(store.usedBytes()).isBetween(QUOTA * 60L / 100, QUOTA * 70L / 100);
        assertThat(maintenance.shortenedBy(nowNanos)).hasValue("the flood");
        assertThat(maintenance.shortenedBy(nowNanos + 2 * HOUR.toNanos())).isEmpty();
    }

    @Test
    void watches_and_then_backups_are_overtaken_only_when_the_space_requires_it() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE);
        use = use.toBuilder().setWatchRevision(3).setBackupRevision(6).build();
        assertThat(nextCompactionAt(73)).isEqualTo(3);
        pass(Duration.ofMinutes(2));
        assertThat(store.compactRevision()).isEqualTo(3);

        assertThat(nextCompactionAt(90)).isEqualTo(6);
        assertThat(nextCompactionAt(97)).isGreaterThan(6);
    }

    /** The maintenance skips a check while its previous step is still completing. */
    private long nextCompactionAt(int percent) {
        long before = store.compactRevision();
        Await.until(() -> {
            writeHistoryUpTo(percent);
            pass(Duration.ofMinutes(2));
            return store.compactRevision() > before;
        });
        return store.compactRevision();
    }

    @Test
    @Tag("long")
    void a_writer_that_outruns_the_compaction_is_slowed_down_without_an_error() throws InterruptedException {
        start(3, "--quota-backend-bytes=" + (10 << 20), "--auto-compaction-min-retention=2s", "--unsafe-no-fsync");
        for (int i = 0; i < 500; i++) {
            assertThat(write("flood", 50_000)).isEqualTo(FINE);
            assertThat(store.usedBytes()).isLessThan(10 << 20);
        }
        assertThat(alarms()).isZero();
    }

    @Test
    @Tag("long")
    void all_members_wait_for_a_backup_that_reads_from_one_of_them() throws InterruptedException {
        start(3, "--quota-backend-bytes=" + QUOTA, "--auto-compaction-min-retention=1s", "--unsafe-no-fsync");
        writeHistoryUpTo(3);
        long position = BackupsGrpc.newBlockingStub(client.channel())
                .readChanges(ChangesRequest.getDefaultInstance())
                .getTo()
                .getRevision();

        writeHistoryUpTo(90);

        Await.until(() -> store.compactRevision() >= position);
        assertThat(store.compactRevision()).isEqualTo(position);
    }

    @Test
    void a_deletion_whose_records_exceed_the_quota_does_not_stop_other_writers() throws InterruptedException {
        start(1, "--quota-backend-bytes=" + (10 << 20), "--unsafe-no-fsync");
        for (int i = 0; i < 80; i++) {
            assertThat(write("long/" + i + "k".repeat(100_000), 0)).isEqualTo(FINE);
        }
        client.kv().deleteRange(delete("long/", "long0"));
        assertThat(store.usedBytes()).isGreaterThan(15 << 20);

        for (int i = 0; i < 20; i++) {
            assertThat(write("orders/" + i, 100)).isEqualTo(FINE);
        }
        assertThat(write("flood/", 500_000)).contains("too many requests");
        assertThat(alarms()).isZero();
    }

    @Test
    void a_periodic_compaction_counts_the_time_before_a_restart() throws Exception {
        start(1);
        write("old", 1);
        write("old", 1);
        long revision = store.revision();
        write("new", 1);
        stop();
        long millis = System.currentTimeMillis() - 2 * HOUR.toMillis();
        try (Stream<Path> files = Files.walk(home)) {
            Files.write(
                    files.filter(file -> file.endsWith("timeline")).findAny().orElseThrow(),
                    ByteBuffer.allocate(24)
                            .putLong(revision)
                            .putLong(millis)
                            .putLong(millis)
                            .array());
        }

        start(1, "--auto-compaction-retention=1h");
        Await.until(() -> store.compactRevision() == revision);
    }

    @Test
    void nobody_has_to_defragment() throws InterruptedException {
        startWithOwnClock(Long.MAX_VALUE);
        for (int round = 0; round < 3; round++) {
            assertThat(write("large", QUOTA / 3)).isEqualTo(FINE);
            assertThat(write("large", round == 0 ? QUOTA / 2 : 1)).isEqualTo(FINE);
            assertThat(write("large", 1)).isEqualTo(FINE);
            client.kv()
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(store.revision())
                            .setPhysical(true)
                            .build());
        }
    }

    @Test
    void a_flood_is_rejected_first_and_others_go_on() throws InterruptedException {
        start(1, "--quota-backend-bytes=16777216", "--unsafe-no-fsync");
        LeaseGrantRequest lease = LeaseGrantRequest.newBuilder().setTTL(600).build();
        client.lease().leaseGrant(lease);

        assertThat(fill("jobs/%d", 40_000)).contains(FULL);
        assertThat(write("jobs/2", 40_000)).contains(FULL);
        assertThat(fill("reports/%d", 40_000)).contains(FULL);

        assertThat(alarms()).isZero();
        client.lease().leaseGrant(lease);
        for (int i = 0; i < 100; i++) {
            assertThat(write("discovery/orders/instances/" + i, 300)).isEqualTo(FINE);
        }
    }

    @Test
    @Tag("long")
    void a_flood_of_leases_is_rejected_before_the_memory_is_full() throws InterruptedException {
        start(1, "--unsafe-no-fsync");
        QuotaEnforcer quota = enforcer(0, 10 << 20);
        TenantQuotas quotas = new TenantQuotas(member::applied, System::nanoTime);
        WriteGate gate = new WriteGate(member, quotas, quota, (principal, request) -> (response, failure) -> {}, null);
        LeaseOperations leases = new LeaseOperations(
                new KvOperations(member, gate, new KvOperations.KvLimits(128, null), FairExecutor.direct()),
                null,
                gate,
                null);
        LeaseGrantRequest lease = LeaseGrantRequest.newBuilder().setTTL(600).build();
        Function<String, CompletableFuture<?>> grant = user -> leases.grant(
                        new Principal(
                                Caller.ANONYMOUS, new Tenant(Tenant.Kind.USER, user), new Principal.Origin("", "", "")),
                        lease)
                .toCompletableFuture();

        assertThatThrownBy(() -> {
                    while (true) {
                        CompletableFuture.allOf(Stream.generate(() -> grant.apply("leaky"))
                                        .limit(500)
                                        .toArray(CompletableFuture<?>[]::new))
                                .join();
                    }
                })
                .cause()
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejection -> assertThat(rejection.advice())
                                .startsWith("the memory for keys and leases is 8")
                                .contains("leaky"));

        grant.apply("orders").join();
        assertThat(alarms()).isZero();
    }

    @Test
    void a_client_that_has_the_store_to_itself_raises_the_alarm() throws InterruptedException {
        start(1, "--quota-backend-bytes=16777216", "--unsafe-no-fsync");

        assertThat(fill("jobs/%d", 400_000)).contains(FULL);

        assertThat(alarms()).isOne();
    }

    @Test
    @Tag("long")
    void three_members_recover_from_a_flood_by_themselves() throws InterruptedException {
        start(3, "--quota-backend-bytes=" + QUOTA, "--auto-compaction-min-retention=2s", "--enable-console=false");
        assertThat(fill("flood", 100_000)).contains(FULL);

        Await.until("the alarm has ended", () -> alarms() == 0);

        assertThat(write("next", 100_000)).isEqualTo(FINE);
        assertThat(store.usedBytes()).isGreaterThan(QUOTA / 2);
    }
}
