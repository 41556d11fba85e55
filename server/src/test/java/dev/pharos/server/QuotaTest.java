package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.either;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.formats.internal.Quota;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmResponse;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuotaTest {
    private static final String FULL = "database space exceeded";
    private static final int QUOTA = 1 << 20;

    @TempDir
    private Path home;

    private LocalCluster cluster;
    private LocalClusterClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.start(home, "--quota-backend-bytes=" + QUOTA);
        client = new LocalClusterClient(cluster);
    }

    @AfterEach
    void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void a_full_store_rejects_writes_until_the_alarm_is_disarmed() {
        fillUp();
        assertThat(alarms(AlarmAction.GET).getAlarmsList()).singleElement().satisfies(alarm -> {
            assertThat(alarm.getMemberID()).isEqualTo(cluster.server().memberId());
            assertThat(alarm.getAlarm()).isEqualTo(AlarmType.NOSPACE);
        });
        assertThat(client.maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getErrorsList())
                .containsExactly(
                        "memberID:" + Long.toUnsignedString(cluster.server().memberId()) + " alarm:NOSPACE");
        assertThat(errorOf(() -> client.kv().put(put("tiny", "1")))).contains(FULL);
        assertThat(errorOf(() -> client.lease()
                        .leaseGrant(LeaseGrantRequest.newBuilder().setTTL(60).build())))
                .contains(FULL);
        assertThat(errorOf(() -> client.kv().txn(either(List.of(op(range("a"))), List.of(op(put("x", "1")))))))
                .contains(FULL);
        assertThat(client.kv().txn(txn(op(delete("none")))).getSucceeded()).isTrue();

        makeRoom();
        assertThat(errorOf(() -> client.kv().put(put("tiny", "1")))).contains(FULL);
        alarms(AlarmAction.DEACTIVATE);
        client.kv().put(put("tiny", "1"));
        assertThat(client.value("tiny")).isEqualTo("1");
    }

    @Test
    void a_quota_can_be_set_and_keys_can_be_deleted_in_a_full_store() {
        fillUp();
        Quota quota = Quota.ofApplication("greedy");
        String key = quota.subject().key().toUtf8();

        client.kv().put(put(key, quota.toJson().toString()));

        assertThat(client.value(key)).isEqualTo(quota.toJson().toString());
        assertThat(errorOf(() -> client.kv().put(put(key, "v".repeat(500_000)))))
                .contains(FULL);
        assertThat(alarms(AlarmAction.GET).getAlarmsList()).hasSize(1);
        assertThat(client.kv().deleteRange(delete("k", "l")).getDeleted()).isPositive();
    }

    @Test
    void one_request_above_the_quota_raises_the_alarm() {
        assertThat(errorOf(() -> client.kv().put(put("large", "v".repeat(QUOTA)))))
                .contains(FULL);
        assertThat(errorOf(() -> client.kv().put(put("small", "v")))).contains(FULL);
    }

    @Test
    void above_the_quota_the_space_error_precedes_other_errors() {
        fillUp();
        badWrites("v".repeat(60_000))
                .forEach((what, call) -> assertThat(errorOf(call)).as(what).contains(FULL));
        assertThat(errorOf(() -> grant(Long.MAX_VALUE))).contains(FULL);
        assertThat(errorOf(() -> client.kv().txn(txn(op(range("")))))).contains("key is not provided");
        assertThat(errorOf(() -> client.kv().deleteRange(delete("")))).contains("key is not provided");
        assertThat(errorOf(() -> client.lease()
                        .leaseRevoke(LeaseRevokeRequest.newBuilder().setID(7).build())))
                .contains("lease not found");
    }

    @Test
    void below_the_quota_the_alarm_rejects_only_valid_requests() {
        alarms(AlarmAction.ACTIVATE);
        badWrites("1")
                .forEach((what, call) -> assertThat(errorOf(call)).as(what).doesNotContain(FULL));
        assertThat(errorOf(() -> client.kv().put(put("a", "1", 7)))).contains(FULL);
        assertThat(errorOf(() -> client.kv().txn(txn(op(put("a", "1", 7)))))).contains(FULL);
        assertThat(errorOf(() -> grant(Long.MAX_VALUE))).contains(FULL);
        assertThat(errorOf(() -> client.kv().put(put("a", "1")))).contains(FULL);
    }

    @Test
    void the_corrupt_alarm_precedes_the_space_alarm() {
        alarms(AlarmAction.ACTIVATE);
        client.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(AlarmAction.ACTIVATE)
                        .setAlarm(AlarmType.CORRUPT)
                        .setMemberID(cluster.server().memberId())
                        .build());
        assertThat(errorOf(() -> client.kv().put(put("a", "1")))).contains("corrupt cluster");
        assertThat(errorOf(() -> grant(Long.MAX_VALUE))).contains("corrupt cluster");
    }

    private Map<String, Runnable> badWrites(String value) {
        return Map.of(
                "no key",
                () -> client.kv().put(put("", value)),
                "a value beside ignore_value",
                () -> client.kv()
                        .put(put("a", value).toBuilder().setIgnoreValue(true).build()),
                "a transaction with no key",
                () -> client.kv().txn(txn(op(put("", value)))),
                "a transaction with a key twice",
                () -> client.kv().txn(txn(op(put("a", value)), op(put("a", "2")))));
    }

    private void grant(long ttl) {
        client.lease().leaseGrant(LeaseGrantRequest.newBuilder().setTTL(ttl).build());
    }

    private void fillUp() {
        String error = "no error";
        for (int i = 0; error.equals("no error"); i++) {
            String key = "k" + i;
            error = errorOf(() -> client.kv().put(put(key, "v".repeat(50_000))));
        }
        assertThat(error).isEqualTo("RESOURCE_EXHAUSTED etcdserver: mvcc: " + FULL);
    }

    private void makeRoom() {
        client.kv().deleteRange(delete("k", "l"));
        long revision = client.get("k").getHeader().getRevision();
        client.kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(revision)
                        .setPhysical(true)
                        .build());
        client.maintenance().defragment(DefragmentRequest.getDefaultInstance());
    }

    private AlarmResponse alarms(AlarmAction action) {
        return client.maintenance()
                .alarm(AlarmRequest.newBuilder()
                        .setAction(action)
                        .setAlarm(action == AlarmAction.GET ? AlarmType.NONE : AlarmType.NOSPACE)
                        .setMemberID(cluster.server().memberId())
                        .build());
    }
}
