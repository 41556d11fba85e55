package dev.pharos.discovery.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.discovery.registration.RegistrationState;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Uses an etcd with the users {@code root} and {@code alice}, who may only read and write keys with the prefix
 * {@code hers/}.
 */
@Timeout(120)
@Tag("long")
@Tag("etcd")
final class PermissionTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @TempDir
    private Path folder;

    private static void addUser(AuthRpc auth, String name, String role) {
        auth.addUser(
                        AuthUserAddRequest.newBuilder()
                                .setName(name)
                                .setPassword(name)
                                .build(),
                        TIMEOUT)
                .join();
        auth.grantRole(
                        AuthUserGrantRoleRequest.newBuilder()
                                .setUser(name)
                                .setRole(role)
                                .build(),
                        TIMEOUT)
                .join();
    }

    private static void enableUsers(String endpoint) {
        try (Client client = Client.connect(endpoint)) {
            AuthRpc auth = client.rpc().auth();
            auth.addRole(AuthRoleAddRequest.newBuilder().setName("hers").build(), TIMEOUT)
                    .join();
            Permission own = Permission.newBuilder()
                    .setPermType(Permission.Type.READWRITE)
                    .setKey(ByteString.copyFromUtf8("hers/"))
                    .setRangeEnd(ByteString.copyFromUtf8("hers0"))
                    .build();
            auth.grantPermission(
                            AuthRoleGrantPermissionRequest.newBuilder()
                                    .setName("hers")
                                    .setPerm(own)
                                    .build(),
                            TIMEOUT)
                    .join();
            addUser(auth, "root", "root");
            addUser(auth, "alice", "hers");
            auth.enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT).join();
        }
    }

    /** The warning about a failed drain contains this diagnosis. */
    @Test
    void a_rejection_is_still_explained_after_the_registration_is_closed() throws InterruptedException {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(folder);
                DiscoveryClient discovery = DiscoveryClient.connect(etcd.endpoint())) {
            Duration tooLong = Duration.ofSeconds(9_000_000_001L);
            Registration registration = discovery.register(RegistrationRequest.of("orders")
                    .withHost("10.0.0.7")
                    .withPort("http", 80)
                    .withTtl(tooLong));
            Await.until(() -> registration.state() == RegistrationState.REJECTED);
            registration.close();
            assertThat(registration.diagnose().join()).hasMessageContaining("too large lease TTL");
        }
    }

    @Test
    void a_missing_permission_is_reported_with_user_and_keys() throws InterruptedException {
        EtcdProcess.requireInstalled();
        try (EtcdProcess etcd = EtcdProcess.start(folder)) {
            enableUsers(etcd.endpoint());
            try (Client alice = Client.builder()
                            .endpoints(List.of(etcd.endpoint()))
                            .credentials(new Credentials.UserPassword("alice", "alice"))
                            .build();
                    DiscoveryClient discovery = DiscoveryClient.of(
                            alice, DiscoveryOptions.defaults().withoutDrainAcks())) {
                ServiceView orders = discovery.service("orders");
                assertThat(orders.explain().join().reason()).isEqualTo(Reason.PERMISSION_DENIED);
                assertThatThrownBy(() -> orders.awaitPick(Duration.ofMillis(1)))
                        .hasMessageContaining("denies the user alice permission to read the prefix discovery/orders/")
                        .hasMessageContaining("etcdctl role grant-permission --prefix ROLE read discovery/orders/")
                        .extracting("reason")
                        .isEqualTo(Reason.PERMISSION_DENIED);
                RegistrationRequest request = RegistrationRequest.of("orders")
                        .withHost("10.0.0.7")
                        .withPort("http", 80)
                        .withDrainTimeout(Duration.ZERO);
                Registration registration = discovery.register(request);
                assertThatThrownBy(() -> registration.awaitRegistered(Duration.ofMillis(1)))
                        .hasMessageContaining("waited 1 ms for orders/10.0.0.7:80 to be registered")
                        .hasMessageContaining(
                                "alice permission to read and write the key discovery/orders/instances/10.0.0.7:80")
                        .hasMessageEndingWith("ROLE readwrite discovery/orders/instances/ --prefix");
                Await.until(() -> registration.state() == RegistrationState.REJECTED);
                assertThat(registration.problem())
                        .contains("the registry rejects the registration", "permission denied");
                assertThat(registration.toString()).contains("orders/10.0.0.7:80");
            }
        }
    }
}
