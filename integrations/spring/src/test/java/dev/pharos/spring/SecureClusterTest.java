package dev.pharos.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.rpc.AuthRpc;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.spring.coordination.Leaderships;
import dev.pharos.spring.coordination.PharosLeaderOnly;
import dev.pharos.spring.coordination.PharosLocked;
import dev.pharos.spring.internal.discovery.PharosDiscoveryClient;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.AuthEnableRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthRoleGrantPermissionRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserAddRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthUserGrantRoleRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.context.ConfigurableApplicationContext;

/** An application works over TLS with no more than the grants in {@code docs/use/spring.md}. */
@Timeout(120)
class SecureClusterTest extends ApplicationFixture {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final Pattern GRANT = Pattern.compile("`(read|readwrite)` on `([^`]+)`");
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
    void the_documented_grants_suffice() throws Exception {
        TestCertificate certificate = restartWithTls();
        client.kv().put("config/orders/greeting", "hello");
        client.kv().put("discovery/stock/instances/a", "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":80}}");
        enableAuth(client.rpc().auth());

        ConfigurableApplicationContext application = start(
                Jobs.class,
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
                    .get(Get.prefix("discovery.followers/stock/"))
                    .keyValues()
                    .isEmpty());
        }
        // If it couldn't see that it has no consumers, this would take the whole drain timeout.
        assertThat(CompletableFuture.runAsync(application::close)).succeedsWithin(TIMEOUT);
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

    private static void enableAuth(AuthRpc auth) throws IOException {
        for (String name : List.of("root", "orders")) {
            var user = AuthUserAddRequest.newBuilder().setName(name).setPassword(PASSWORD);
            var role = AuthUserGrantRoleRequest.newBuilder().setUser(name).setRole(name);
            auth.addUser(user.build(), TIMEOUT).join();
            auth.addRole(AuthRoleAddRequest.newBuilder().setName(name).build(), TIMEOUT)
                    .join();
            auth.grantRole(role.build(), TIMEOUT).join();
        }
        GRANT.matcher(Files.readString(Path.of("../../docs/use/spring.md")))
                .results()
                .forEach(
                        grant -> auth.grantPermission(toRequest(grant), TIMEOUT).join());
        auth.enable(AuthEnableRequest.getDefaultInstance(), TIMEOUT).join();
    }

    private static AuthRoleGrantPermissionRequest toRequest(MatchResult grant) {
        byte[] end = KeyRange.prefixEnd(Bytes.fromUtf8(grant.group(2))).toByteArray();
        return AuthRoleGrantPermissionRequest.newBuilder()
                .setName("orders")
                .setPerm(Permission.newBuilder()
                        .setPermType(Permission.Type.valueOf(grant.group(1).toUpperCase(Locale.ROOT)))
                        .setKey(ByteString.copyFromUtf8(grant.group(2)))
                        .setRangeEnd(ByteString.copyFrom(end)))
                .build();
    }
}
