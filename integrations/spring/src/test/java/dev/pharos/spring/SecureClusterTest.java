package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.spring.coordination.Leaderships;
import dev.pharos.spring.coordination.PharosLeaderOnly;
import dev.pharos.spring.coordination.PharosLocked;
import dev.pharos.spring.internal.actuator.PharosHealthIndicator;
import dev.pharos.spring.internal.discovery.PharosDiscoveryClient;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;
import org.springframework.context.ConfigurableApplicationContext;

/** An application works over TLS with no more than its role, and reports a wrong identity or permission. */
@Timeout(120)
class SecureClusterTest extends ApplicationFixture {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String PASSWORD = "secret";

    @TempDir
    private Path directory;

    static class Jobs {
        @PharosLocked("orders.report")
        public String report() {
            return "done";
        }

        @PharosLeaderOnly
        public void plan() {}
    }

    @Test
    void the_role_of_a_service_suffices() throws Exception {
        TestCertificate certificate = restartWithTls();
        client.kv().put("config/orders/greeting", "hello");
        client.kv().put("discovery/stock/instances/a", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}");
        enableAuth(client.rpc().auth());

        ConfigurableApplicationContext application = start(
                Jobs.class,
                "pharos.credentials=",
                "pharos.endpoints=" + cluster.clientUrl(),
                "pharos.tls.ca-cert=" + certificate.file(),
                "pharos.auth.username=orders",
                "pharos.auth.password-file=" + Files.writeString(directory.resolve("password"), PASSWORD + "\n"),
                "spring.config.import=pharos:",
                "pharos.discovery.port=8080",
                "pharos.discovery.fail-fast=true",
                "pharos.discovery.drain-timeout=90s");

        assertThat(application.getEnvironment().getProperty("greeting")).isEqualTo("hello");
        assertThat(application.getBean(Jobs.class).report()).isEqualTo("done");
        await().until(() ->
                application.getBean(Leaderships.class).held("orders").isPresent());
        assertThat(application.getBean(PharosDiscoveryClient.class).getInstances("stock"))
                .hasSize(1);
        try (Client root = connect(certificate, "root:" + PASSWORD)) {
            await().until(() -> !root.kv()
                    .get(Get.prefix("discovery.consumers/stock/orders/"))
                    .keyValues()
                    .isEmpty());
        }
        // If it couldn't see that it has no consumers, this would take the whole drain timeout.
        assertThat(CompletableFuture.runAsync(application::close)).succeedsWithin(TIMEOUT);
    }

    @Test
    void the_health_indicator_shows_the_command_for_a_denied_permission_until_it_is_granted() {
        ConfigurableApplicationContext application = start(Jobs.class, "management.health.pharos.timeout=1m");
        PharosHealthIndicator indicator = application.getBean(PharosHealthIndicator.class);
        PharosDiscoveryClient lookup = application.getBean(PharosDiscoveryClient.class);
        assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);

        assertThatThrownBy(() -> lookup.getInstances("stock")).hasMessageContaining("permission");

        Health denied = indicator.health();
        assertThat(denied.getStatus()).isEqualTo(Status.UNKNOWN);
        assertThat(denied.getDetails().get("error")).asString().contains("pharos apps add orders --calls stock");
        grant(Grant.CALLS, "stock");
        assertThat(indicator.health().getStatus()).isEqualTo(Status.UP);
    }

    @Test
    void the_credentials_of_another_application_fail_the_start() {
        Path foreign = addApplication("stock");

        assertThatThrownBy(() -> start(Jobs.class, "pharos.credentials=" + foreign))
                .hasMessageContainingAll("this application is orders", foreign + " contains the credentials of stock");
    }

    private TestCertificate restartWithTls() throws InterruptedException {
        client.close();
        cluster.close();
        TestCertificate certificate = TestCertificate.create(directory, "server");
        cluster = LocalCluster.start(
                directory.resolve("data"),
                "--bcrypt-cost=4",
                "--cert-file=" + certificate.file(),
                "--key-file=" + certificate.key());
        client = connect(certificate, "");
        return certificate;
    }

    private Client connect(TestCertificate certificate, String user) {
        return Client.builder()
                .environment(Map.of(
                        "ETCDCTL_ENDPOINTS", cluster.clientUrl(),
                        "ETCDCTL_CACERT", certificate.file().toString(),
                        "ETCDCTL_USER", user))
                .build();
    }

    private static void enableAuth(AuthRpc auth) {
        for (String name : List.of("root", "orders")) {
            var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD);
            var role = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name);
            auth.addUser(user.build(), TIMEOUT).join();
            auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), TIMEOUT)
                    .join();
            auth.grantRole(role.build(), TIMEOUT).join();
        }
        ApplicationRole orders = new ApplicationRole(new ApplicationKeys("orders"), List.of())
                .add(Preset.SERVICE)
                .add(Grant.CALLS, "stock");
        for (Permission permission : orders.permissions()) {
            auth.grantPermission(toRequest(permission), TIMEOUT).join();
        }
        auth.enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT).join();
    }

    private static AuthRoleGrantPermissionRequest toRequest(Permission permission) {
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName("orders")
                .setPerm(permission)
                .build();
    }
}
