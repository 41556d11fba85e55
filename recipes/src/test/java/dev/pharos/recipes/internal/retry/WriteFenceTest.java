package dev.pharos.recipes.internal.retry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.ServerKind;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Where the fence key is stored, and what it costs. The discovery client's tests attack it through all recipes. */
@Timeout(120)
final class WriteFenceTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private AdversarialProxy network;
    private Client root;

    @BeforeEach
    void start(@TempDir Path directory) throws InterruptedException {
        LocalCluster cluster = resources.push(LocalCluster.start(directory, "--bcrypt-cost=4"));
        network = resources.push(AdversarialProxy.forServer(cluster.endpoint(), ServerKind.PHAROS));
        try (Client anonymous = Client.connect(cluster.endpoint())) {
            addUser(anonymous.rpc().auth(), "root");
            addUser(anonymous.rpc().auth(), "app");
            anonymous
                    .rpc()
                    .auth()
                    .enable(AuthEnableRequest.getDefaultInstance(), LONG)
                    .join();
        }
        root = connect("root");
    }

    private static void addUser(AuthRpc auth, String name) {
        auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), LONG)
                .join();
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setPassword(name)
                                .build(),
                        LONG)
                .join();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole(name)
                                .build(),
                        LONG)
                .join();
    }

    private void grant(Permission.Type type, String prefix) {
        KeyRange keys = KeyRange.prefix(Bytes.fromUtf8(prefix));
        Permission.Builder permission = Permission.newBuilder()
                .setPermType(type)
                .setKey(keys.key().toByteString())
                .setRangeEnd(keys.rangeEnd().toByteString());
        root.rpc()
                .auth()
                .grantPermission(
                        AuthRoleGrantPermissionRequest.newBuilder()
                                .setName("app")
                                .setPerm(permission)
                                .build(),
                        LONG)
                .join();
    }

    private Client connect(String user) {
        return resources.push(Client.builder()
                .endpoints(List.of(network.endpoint()))
                .credentials(new Credentials.UserPassword(user, user))
                .build());
    }

    private Session open(String user) {
        return resources.push(Session.openRecovering(connect(user), LONG));
    }

    private List<String> keys() {
        return root.kv().get(Get.range(KeyRange.all())).keyValues().stream()
                .map(pair -> pair.key().toUtf8())
                .toList();
    }

    private void lockWithALateRequest(Session session) throws InterruptedException {
        DistributedLock lock = DistributedLock.of(session, "app/report");
        lock.acquire(LONG).close();
        network.holdNextWrite();
        lock.acquire(LONG).close();
        network.deliverAll();
    }

    @Test
    void without_a_lost_response_a_lock_costs_two_writes_and_leaves_nothing() throws InterruptedException {
        long before = root.kv().get(Get.key("any")).revision();
        DistributedLock.of(open("root"), "report").acquire(LONG).close();
        assertThat(root.kv().get(Get.key("any")).revision()).isEqualTo(before + 2);
        assertThat(keys()).isEmpty();
    }

    @Test
    void a_lease_has_one_fence_key_however_many_responses_are_lost() throws InterruptedException {
        Session session = open("root");
        lockWithALateRequest(session);
        lockWithALateRequest(session);
        assertThat(keys())
                .containsExactly("app/report.fence/lease-"
                        + Long.toHexString(session.lease().id()));
    }

    @Test
    void a_late_request_does_not_take_a_lock_for_a_caller_that_has_given_up() throws InterruptedException {
        DistributedLock lock = DistributedLock.of(open("root"), "app/report");
        lock.acquire(LONG).close();
        network.holdNextWrite();
        assertThatThrownBy(lock::tryAcquire).isInstanceOf(CallFailedException.class);
        // This attempt waits until the failed one has been cleaned up.
        lock.tryAcquire().orElseThrow().close();

        network.deliverAll();

        assertThat(keys()).noneMatch(key -> key.startsWith("app/report/"));
    }

    @Test
    void a_write_that_was_overtaken_by_the_fence_of_another_one_is_sent_again() {
        Session session = open("root");
        long lease = session.leaseAsync().join().id();
        root.kv().put(Put.of("fences/lease-" + Long.toHexString(lease), ""));
        CompletableFuture<?> written =
                InternalSessions.newFence(session, "fences/").send(lease, Txn.of(Put.of("a", "")));
        written.join();
        assertThat(root.kv().get("a").orElseThrow().version()).isOne();
    }

    @Test
    void a_user_with_a_single_prefix_has_its_fence_beside_the_lock() throws InterruptedException {
        grant(Permission.Type.READWRITE, "app/");
        Session session = open("app");
        lockWithALateRequest(session);
        assertThat(keys())
                .containsExactly("app/report.fence/lease-"
                        + Long.toHexString(session.lease().id()));
    }

    @Test
    void a_user_who_may_only_read_the_fence_gives_up_its_lease_after_a_lost_response() throws InterruptedException {
        grant(Permission.Type.READWRITE, "app/report/");
        grant(Permission.Type.READ, "app/report.fence/");
        Session session = open("app");
        DistributedLock lock = DistributedLock.of(session, "app/report");
        lock.acquire(LONG).close();
        KeepAliveLease lease = session.lease();
        network.holdNextWrite();
        assertThatThrownBy(lock::tryAcquire).isInstanceOf(CallFailedException.class);
        assertThat(lease.lost().join()).isEqualTo(LeaseLossReason.ABANDONED);
    }

    @Test
    void a_denial_of_the_lock_names_the_lock_and_its_fence() {
        assertThatThrownBy(DistributedLock.of(open("app"), "app/report")::tryAcquire)
                .hasMessageContainingAll("app/report was not acquired", "app/report.fence/", "permission denied");
    }
}
