package dev.pharos.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.client.Client;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.runtime.process.CertificateAuthority;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchGrpc;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class DoctorCommandTest {
    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void it_follows_a_cluster_down_to_its_last_member() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder, 3)) {
            Await.until(() -> site.run("doctor").status() == 0);
            assertThat(site.succeed("doctor")).endsWith("No problem found.\n").doesNotContain("Not checked");

            site.member(3).stop();
            Await.until(() -> site.problems().keySet().equals(Set.of("member-unreachable", "quorum-at-risk")));
            assertThat(site.run("doctor").status()).isOne();

            site.member(2).stop();
            Await.until(() -> site.problems().containsKey("no-leader"));
            assertThat(site.json("top --once").getAsJsonArray("missingMembers")).hasSize(2);

            site.member(1).stop();
            assertThat(site.run("doctor --command-timeout 1ms").out()).contains("No member responds", "refused");

            Thread survivor = new Thread(
                    () -> assertThatCode(() -> site.member(1).start()).doesNotThrowAnyException());
            survivor.start();
            Await.until(() -> site.run("doctor --command-timeout 100ms")
                    .out()
                    .contains("Member m0 is running, but is waiting for m1 and m2"));
            site.member(2).start();
            survivor.join();
            Await.until(() -> site.problems().containsKey("quorum-at-risk"));
        }
    }

    @Test
    @Tag("long")
    void it_logs_in_without_a_leader_even_if_the_console_is_off() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder, 3, "--enable-console=false").withUsers()) {
            Map<String, String> application = Map.of(
                    "PHAROS_CREDENTIALS", site.addApplication("orders", "").toString());
            site.member(1).stop();
            site.member(2).stop();

            Await.until(() -> site.run("doctor --command-timeout 1s")
                    .out()
                    .matches("(?s)CRITICAL  The cluster has no leader.*Member m0 is unreachable.*Checked: members.*"));
            assertThat(ServicesCommandsTest.pharos(application, "doctor", "--command-timeout=1s")
                            .out())
                    .contains("Member m0 is unreachable");
            assertThat(site.run("doctor --command-timeout 1s --user root:wrong").err())
                    .contains("password");
        }
    }

    @Test
    void an_expired_certificate_is_not_taken_for_a_dead_member() throws Exception {
        CertificateAuthority authority = CertificateAuthority.create("test", Duration.ofDays(365));
        Path ca = folder.resolve("ca.pem");
        Path certificate = folder.resolve("server.pem");
        Path key = folder.resolve("server.key");
        List<String> hosts = List.of("127.0.0.1");
        CertificateAuthority.write(authority.identity(), ca, folder.resolve("ca.key"));
        CertificateAuthority.write(authority.issue("m", hosts, Duration.ofSeconds(-1)), certificate, key);
        String url = "https://127.0.0.1:" + FreePort.next();
        try (OperatedCluster site = new OperatedCluster(folder.resolve("data"), 1)) {
            site.member(1).stop();
            site.member(1)
                    .start(
                            "--cert-file=" + certificate,
                            "--key-file=" + key,
                            "--listen-client-urls=" + site.member(1).clientUrl() + "," + url);
            String[] doctor = ("doctor --command-timeout 1s --endpoints " + url + " --cacert " + ca).split(" ");

            assertThat(ServicesCommandsTest.pharos(Map.of(), doctor).out())
                    .startsWith("CRITICAL  The certificate of 1 member has expired")
                    .contains("pharos cluster renew")
                    .doesNotContain("quorum", "Start the members")
                    .endsWith("1 problem.\n");

            CertificateAuthority.write(authority.issue("m", hosts, Duration.ofDays(90)), certificate, key);
            Await.until(() -> ServicesCommandsTest.pharos(Map.of(), doctor).status() == 0);
        }
    }

    @Test
    void a_service_is_critical_only_if_no_site_serves_it() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder, 1)) {
            Kv kv = site.connect("", 1).kv();
            String instance = "{host:'10.0.0.1',ports:{http:80}}";
            kv.put("discovery/orders/settings", "{failover:far}");
            kv.put("sites/far/discovery/orders/settings", "{export:'true'}");
            kv.put("sites/far/discovery/orders/instances/x", instance);
            SiteKeys far = new SiteKeys("far");
            var confirmed = Optional.of(new SiteLink.Confirmation(Instant.now(), 1, Duration.ZERO));
            String report = new SiteLink.Report("box", "", Duration.ZERO, confirmed, "", "").encode();
            kv.put(far.reportKey("discovery/"), report);
            kv.put(far.freshKey("discovery/"), "");
            assertThat(site.problems()).isEmpty();

            kv.put("discovery/orders/instances/a", instance);
            awaitMetric(site, "pharos_registry_reachable_instances{registry=\"discovery\",service=\"orders\"} 2");
            kv.delete("discovery/orders/instances/a");
            assertThat(site.run("doctor").out())
                    .startsWith("WARNING   Only another site serves orders: far\n")
                    .endsWith("1 problem.\n");
            awaitMetric(site, "pharos_registry_reachable_instances{registry=\"discovery\",service=\"orders\"} 1");

            kv.put("discovery/orders/settings", "{failover:far,site-drained:'true'}");
            kv.put("discovery/orders/instances/a", instance);
            assertThat(site.problems()).isEmpty();
            kv.delete(Delete.prefix(far.linkPrefix()));
            kv.delete("sites/far/discovery/orders/instances/x");
            kv.put(far.reportKey("discovery/"), report);
            kv.put(far.freshKey("discovery/"), "");
            assertThat(site.problems()).containsOnlyKeys("drained-site-serves");
            assertThat(site.succeed("sites list")).doesNotContain("possibly not exported");

            kv.delete("discovery/orders/instances/a");
            assertThat(site.run("doctor").out())
                    .startsWith("CRITICAL  No site has an instance of orders")
                    .endsWith("1 problem.\n");
            awaitMetric(site, "pharos_registry_reachable_instances{registry=\"discovery\",service=\"orders\"} 0");
            site.member(1).stop();
            site.member(1).start();
            awaitMetric(site, "pharos_registry_reachable_instances{registry=\"discovery\",service=\"orders\"} 0");
            site.succeed("services retire orders");
            assertThat(site.problems()).isEmpty();
            awaitMetric(site, "pharos_top_tenants{measure=\"writes_1m\",tenant=\"address 127.0.0.1\"}");
            awaitMetric(site, "pharos_disk_free_bytes ");
            site.succeed("backup --once --to " + folder.resolve("backup"));
            awaitMetric(site, "pharos_backup_restorable_timestamp_seconds 0\n");
        }
    }

    private static void awaitMetric(OperatedCluster site, String start) throws Exception {
        URI url = URI.create("http://" + site.member(1).endpoint().replace("http://", "") + "/metrics");
        Await.until(() -> {
            try (InputStream page = url.toURL().openStream()) {
                return new String(page.readAllBytes(), ISO_8859_1).contains("\n" + start);
            }
        });
    }

    @Test
    void names_from_clients_are_harmless_and_the_bundle_has_no_secret() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder.resolve("data"), 1, "--unsafe-no-fsync").withUsers()) {
            Client client = site.connect("root", 1);
            client.kv().put("sessions/secret-key", "secret-value");
            client.kv().put("discovery/a';rm\u001b[2J/instances/1", "{\"host\":\"10.0.0.1\"}");
            Path bundle = folder.resolve("bundle.zip");

            ProgramResult result = site.run("doctor --bundle " + bundle);

            assertThat(result.status()).isOne();
            assertThat(result.out())
                    .startsWith("CRITICAL  No instance of a';rm?[2J accepts calls\n")
                    .contains("$ pharos services list 'a'\\'';rm?[2J'\n", "runs with --unsafe-no-fsync");
            assertThat(unzip(bundle))
                    .contains("pharos_build_info", "raft-worker", "sessions/", "--unsafe-no-fsync")
                    .doesNotContain("secret-");
            assertThat(site.run("doctor --bundle=" + bundle).err()).contains("already exists");
        }
    }

    private static String unzip(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        try (ZipInputStream zip = new ZipInputStream(Files.newInputStream(file))) {
            while (zip.getNextEntry() != null) {
                text.append(new String(zip.readAllBytes(), ISO_8859_1));
            }
        }
        return text.toString();
    }

    @Test
    void it_finds_one_wrong_byte_in_the_log_or_the_store_and_changes_nothing() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder, 1)) {
            Client client = site.connect("", 1);
            for (int i = 0; i < 50; i++) {
                client.kv().put("key" + i, "value".repeat(100));
            }
            Path dir = site.member(1).dataDir();
            String doctor = "doctor --data-dir " + dir;
            assertThat(site.run(doctor).err()).contains("use pharos doctor --endpoints");
            site.member(1).stop();

            Map<Path, String> before = describeFiles(dir);
            assertThat(site.succeed(doctor)).contains("Checked: the WAL; the store");
            assertThat(describeFiles(dir)).isEqualTo(before);

            for (Map.Entry<String, Integer> place :
                    Map.of(".wal", 5000, ".sst", 20).entrySet()) {
                Path file = before.keySet().stream()
                        .filter(path -> path.toString().endsWith(place.getKey()))
                        .findFirst()
                        .orElseThrow();
                flip(file, place.getValue());
                assertThat(site.run(doctor).out()).contains("CRITICAL", String.valueOf(file.getFileName()));
                flip(file, place.getValue());
            }
            assertThat(site.run("doctor --data-dir " + folder.resolve("none")).err())
                    .contains("no directory");
            assertThat(site.run("doctor --agent :" + FreePort.next()).out())
                    .contains("nothing is listening at this address");
        }
    }

    private static Map<Path, String> describeFiles(Path dir) throws IOException {
        Map<Path, String> files = new TreeMap<>();
        try (Stream<Path> paths = Files.walk(dir)) {
            paths.forEach(path ->
                    files.put(path, path.toFile().length() + " " + path.toFile().lastModified()));
        }
        return files;
    }

    private static void flip(Path file, int position) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(position);
            int old = bytes.read();
            bytes.seek(position);
            bytes.write(old ^ 1);
        }
    }

    @Test
    void it_lists_what_production_needs_and_the_denied_calls_of_each_application() throws Exception {
        try (OperatedCluster site = new OperatedCluster(folder, 1)) {
            assertThat(site.run("doctor --production -o json").out())
                    .contains(
                            "auth-off",
                            "client-tls-off",
                            "peer-tls-off",
                            "audit-log-off",
                            "v2-enabled",
                            "empty-passwords",
                            "corruption-checks-off",
                            "may-found-again",
                            "too-few-members",
                            "continuous-backup-missing");

            site.withUsers().addUser("legacy");
            site.addApplication("orders", "");
            assertThatThrownBy(() -> site.connect("legacy", 1).kv().put("foreign", "1"))
                    .hasMessageContaining("permission denied");
            watchWithoutReading(site.connect("legacy", 1), "foreign");
            site.succeed("backup --once --to " + folder.resolve("backup"));

            Await.until(() -> site.run("doctor --production")
                    .out()
                    .matches("(?s).*WARNING +([2-9]|\\d\\d+) calls of legacy were denied.*the backup, which is .*"));
            assertThat(site.run("doctor --production").out()).contains("no quota: legacy\n");
            assertThat(site.runAs("legacy", "doctor --production").err()).contains("root");
        }
    }

    /** Creates a watch as etcd's clients do. Our client reads the key first, and would end with that denial. */
    private static void watchWithoutReading(Client client, String key) {
        StreamListener<WatchResponse> ignoring = new StreamListener<>() {
            @Override
            public void onMessage(WatchResponse response) {}

            @Override
            public void onEnd(Optional<CallFailedException> failure) {}
        };
        var stream = client.rpc().channel().open(WatchGrpc.getWatchMethod(), ignoring, LeaderRequirement.REQUIRED);
        stream.request(1);
        stream.send(WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ByteString.copyFromUtf8(key)))
                .build());
    }
}
