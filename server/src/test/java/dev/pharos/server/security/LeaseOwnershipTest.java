package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.pharospb.ReleaseResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The leases of applications, against a neighbour with whom they share a lock, and against a plain user. */
@Timeout(120)
final class LeaseOwnershipTest {
    private static final Failpoint APPLY = Failpoint.BEFORE_APPLY_ONE_ENTRY_NORMAL;
    private static final String DENIED = "permission denied";
    private static final String SHARE = "permType: READWRITE key: 'shared/a/' range_end: 'shared/a0'";

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private UserClient root;
    private UserClient orders;
    private UserClient shop;
    private UserClient plain;

    private void start(int members) throws InterruptedException {
        cluster = resources.push(LocalCluster.start(
                folder, members, "--bcrypt-cost=4", "--snapshot-count=20", "--snapshot-catchup-entries=5"));
        root = at(cluster.leader()).enableAuth();
        for (String name : List.of("orders", "shop")) {
            root.addUser(name, SHARE, "permType: READWRITE key: 'apps/%1$s/' range_end: 'apps/%1$s0'".formatted(name));
        }
        root.addUser("plain", SHARE);
        orders = root.logIn("orders");
        shop = root.logIn("shop");
        plain = root.logIn("plain");
    }

    private UserClient at(LocalServer member) {
        return UserClient.anonymous(resources.push(Connection.to(member.endpoint())));
    }

    private static long grant(UserClient user) {
        return ((LeaseGrantResponse) user.call("LeaseGrant", "TTL: 600")).getID();
    }

    private static List<String> uses(UserClient user, long id) {
        return List.of(
                user.outcome("LeaseKeepAlive", "ID: " + id),
                user.outcome("Attend", "lease: " + id),
                user.outcome("Put", "key: 'shared/a/k' lease: " + id),
                user.carriedOutcome("Txn", "failure {request_put {key: 'shared/a/k' lease: " + id + "}}"),
                user.outcome("Lock", "name: 'shared/a/lock' lease: " + id),
                user.outcome("LeaseRevoke", "ID: " + id));
    }

    @Test
    void only_its_application_and_root_use_a_lease_or_its_id() throws Exception {
        start(1);
        long lease = grant(orders);
        // The name alone does not make a user one of the application.
        root.addUser("orders@2", SHARE);
        UserClient successor = root.logIn("orders@2");
        for (UserClient other : List.of(shop, plain, successor)) {
            assertThat(uses(other, lease)).containsOnly(DENIED);
        }

        root.call("UserGrantRole", "user: 'orders@2' role: 'orders'");
        root.call("UserDelete", "name: 'orders'");
        assertThat(uses(plain, lease)).containsOnly(DENIED);
        assertThat(uses(successor, lease)).containsOnly("OK");
        assertThat(plain.outcome("LeaseGrant", "TTL: 100000000 ID: " + lease)).isEqualTo(DENIED);
        assertThat(uses(root, grant(successor))).containsOnly("OK");
        assertThat(uses(shop, grant(plain))).containsOnly("OK");

        root.call("Put", "key: 'pharos.quotas/user/orders' value: '{\"keys\":1}'");
        successor.call("Put", "key: 'apps/orders/first'");
        Await.until(() -> successor
                .outcome("Put", "key: 'apps/orders/" + UUID.randomUUID() + "'")
                .contains("quota exceeded"));
    }

    @Test
    void a_member_protects_leases_from_a_snapshot_and_leases_that_it_has_not_applied_yet() throws Exception {
        // With a short log, the member that was away needs a snapshot.
        resources.push(Failpoint.WAL_SEGMENT_BYTES::disable);
        resources.push(Failpoint.WAL_MOST_SEGMENTS::disable);
        resources.push(Failpoint.APPLY_AFTER_OPEN_SNAPSHOT::disable);
        Failpoint.WAL_SEGMENT_BYTES.enable(point -> Optional.of("16384"));
        Failpoint.WAL_MOST_SEGMENTS.enable(point -> Optional.of("1"));
        CountDownLatch installed = new CountDownLatch(1);
        Failpoint.APPLY_AFTER_OPEN_SNAPSHOT.enable(installed::countDown);
        start(3);
        LocalServer away = cluster.followers().get(0);
        away.stop();

        long lease = grant(orders);
        for (int write = 0; write < 200; write++) {
            root.call("Put", "key: 'filler' value: '" + "x".repeat(1000) + "'");
        }

        away.start();
        installed.await();

        UserClient stranger = at(away);
        Await.until(() ->
                stranger.outcome("Authenticate", UserClient.login("plain")).equals("OK"));
        UserClient intruder = stranger.logIn("plain");
        assertThat(uses(intruder, lease)).containsOnly(DENIED);

        String threadsOfMember = "-" + Long.toHexString(away.server().memberId());
        resources.push(APPLY::disable);
        CountDownLatch blocked = new CountDownLatch(1);
        CompletableFuture<Void> resumed = new CompletableFuture<>();
        resources.push(() -> resumed.complete(null));
        APPLY.enable(() -> {
            if (Thread.currentThread().getName().endsWith(threadsOfMember)) {
                blocked.countDown();
                resumed.join();
            }
        });
        CompletableFuture<Message> revoked = intruder.start("LeaseRevoke", "ID: " + grant(orders));
        blocked.await();
        intruder.call("Range", "key: 'shared/a/k' serializable: true");
        resumed.complete(null);
        assertThatThrownBy(revoked::join).hasMessageContaining(DENIED);
    }

    @Test
    void a_release_that_deletes_nothing_hands_nothing_over() throws Exception {
        start(1);
        long holder = enter(orders, "1");
        for (UserClient user : List.of(shop, orders)) {
            assertThat(((ReleaseResponse) user.call(
                                    "Release",
                                    "keys: 'shared/a/job/1' keys: 'shared/a/missing' create_revision: " + holder))
                            .getDeleted())
                    .isFalse();
        }
        CompletableFuture<Message> turn = shop.start(
                "AwaitTurn",
                "name: 'shared/a/job' parts: '' key: 'shared/a/job/2' create_revision: " + enter(shop, "2"));
        root.call("Put", "key: 'barrier'");
        root.call("Range", "key: 'barrier'");
        assertThat(turn).isNotDone();

        orders.call("Release", "keys: 'shared/a/job/1' create_revision: " + holder);
        turn.get();
    }

    private static long enter(UserClient user, String key) {
        return ((PutResponse) user.call("Put", "key: 'shared/a/job/" + key + "' lease: " + grant(user)))
                .getHeader()
                .getRevision();
    }
}
