package dev.pharos.cli.golden;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.cli.golden.GoldenTranscript.Action;
import dev.pharos.client.Client;
import dev.pharos.client.TlsOptions;
import dev.pharos.client.TlsOptions.Verification;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.testkit.tls.TestCertificate;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the output of {@code etcdctl} with golden files, which were recorded with the original tool.
 * {@code -Dpharos.etcdctl=FILE} runs another program instead of this one, for example the original tool. Together with
 * {@code -Dpharos.rewrite}, it records the files again.
 */
@Timeout(300)
@Tag("long")
final class GoldenTest {
    private static final Path FOLDER = Path.of("src/test/resources/golden");
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final ByteString KEY = ByteString.copyFromUtf8("caught up");
    private static final String OTHER = System.getProperty("pharos.etcdctl", "");

    @TempDir
    private Path folder;

    private EtcdctlProgram program() {
        return OTHER.isEmpty() ? EtcdctlProgram.inProcess() : EtcdctlProgram.at(Path.of(OTHER), folder);
    }

    @ParameterizedTest
    @ValueSource(strings = {"keys", "txn", "leases", "members", "endpoints", "arguments", "users"})
    void the_output_matches_that_of_etcdctl(String name) throws IOException, InterruptedException {
        // On a busy machine, a password of the default cost can take longer than etcdctl's two seconds for a login.
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4")) {
            compare(name, names(cluster), Map.of());
        }
    }

    @Test
    void membership_changes_are_printed_as_by_etcdctl() throws IOException, InterruptedException {
        // Without strict checks, because a new member counts as unhealthy for five seconds.
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--strict-reconfig-check=false")) {
            LocalServer newcomer = cluster.newMember(folder.resolve("newcomer"));
            Map<String, String> names = names(cluster);
            names.put("NEW_PEER", newcomer.peerUrl());
            names.put("NEW_CLIENT", newcomer.clientUrl());
            compare("changes", names, Map.of("start it", () -> {
                newcomer.start();
                catchUp(cluster, newcomer);
            }));
        }
    }

    /** Waits until a learner has received enough of the log to be promoted. */
    private static void catchUp(LocalCluster cluster, LocalServer learner) {
        PutRequest put = PutRequest.newBuilder().setKey(KEY).build();
        RangeRequest look =
                RangeRequest.newBuilder().setKey(KEY).setSerializable(true).build();
        try (Client leader = Client.connect(cluster.endpoint());
                Client follower = Client.connect(learner.endpoint())) {
            for (int i = 0; i < 100; i++) {
                leader.rpc().kv().put(put, TIMEOUT).join();
            }
            RangeResponse seen = RangeResponse.getDefaultInstance();
            while (seen.getCount() == 0 || seen.getKvs(0).getVersion() < 100) {
                seen = follower.rpc().kv().range(look, TIMEOUT).join();
            }
        }
    }

    /** The original tool has neither this command nor these hints and flags. */
    @Test
    void missing_permissions_are_explained() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--bcrypt-cost=4")) {
            for (String setup : List.of(
                    "user add root:pw",
                    "user add app:pw",
                    "role add app",
                    "role grant-permission app read a/ --prefix",
                    "user grant-role app app",
                    "auth enable")) {
                run(cluster, setup);
            }
            String app = " --user=app --password-file=" + Files.writeString(folder.resolve("password"), "old\npw\n");
            String grants = "; its role \"app\" grants read [a/, a0)\n";

            assertThat(run(cluster, "auth can-i app read a/b/ --prefix" + app))
                    .isEqualTo(new ProgramResult(0, "yes\n", ""));
            assertThat(run(cluster, "auth can-i app write a/b" + app))
                    .isEqualTo(new ProgramResult(1, "no\nuser \"app\" may not write a/b" + grants, ""));
            assertThat(run(cluster, "auth can-i root write b --user=root:pw").out())
                    .isEqualTo("yes\n");
            for (String command : List.of("get b", "watch b")) {
                assertThat(run(cluster, command + app).err()).contains("Hint: user \"app\" may not read b" + grants);
            }
        }
    }

    private static ProgramResult run(LocalCluster cluster, String words) throws IOException, InterruptedException {
        return EtcdctlProgram.inProcess()
                .run(
                        List.of((words + " --dial-timeout=30s --command-timeout=30s --endpoints=" + cluster.endpoint())
                                .split(" ", -1)),
                        "");
    }

    @Test
    void an_expired_token_is_replaced() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"), "--auth-token-ttl=2")) {
            compare("tokens", names(cluster), Map.of());
        }
    }

    /** The messages contain the TLS alerts of a Go server. */
    @Test
    @Tag("etcd")
    void tls_errors_are_printed_as_by_etcdctl() throws IOException, InterruptedException {
        Prerequisites.appliesOnlyIf(EtcdProcess.isAtLeast36(), "The golden file has the messages of etcd 3.6.");
        TestCertificate server = TestCertificate.create(folder, "server");
        TestCertificate client = TestCertificate.create(folder, "client");
        TestCertificate.create(folder, "stranger");
        TlsOptions tls = new TlsOptions(
                Optional.of(server.file()),
                Optional.of(client.file()),
                Optional.of(client.key()),
                Verification.CHECKED,
                Optional.empty());
        String endpoint = "127.0.0.1:" + FreePort.next();
        EtcdProcess etcd = EtcdProcess.builder(folder)
                .clientUrl("https://" + endpoint)
                .flags("--cert-file=" + server.file(), "--key-file=" + server.key())
                .flags("--client-cert-auth", "--trusted-ca-file=" + client.file())
                .launch();
        try (etcd;
                Client trusted =
                        Client.builder().endpoints(List.of(endpoint)).tls(tls).build()) {
            Map<String, String> names = names(trusted, endpoint);
            names.put("FOLDER", folder.toString());
            compare("tls", names, Map.of());
        }
    }

    private void compare(String name, Map<String, String> names, Map<String, Action> actions)
            throws IOException, InterruptedException {
        Path file = FOLDER.resolve(name + ".txt");
        String expected = GoldenTranscript.read(file);
        String actual = new GoldenTranscript(program(), names, actions).replay(expected);
        if (Boolean.getBoolean("pharos.rewrite")) {
            Files.writeString(file, actual);
        }
        assertThat(actual).isEqualTo(expected);
    }

    private static Map<String, String> names(LocalCluster cluster) {
        try (Client client = Client.connect(cluster.endpoint())) {
            Map<String, String> names = names(client, cluster.endpoint());
            names.put("PEER", cluster.peerUrl());
            return names;
        }
    }

    private static Map<String, String> names(Client client, String endpoint) {
        StatusResponse status = client.rpc()
                .maintenance()
                .status(StatusRequest.getDefaultInstance(), TIMEOUT)
                .join();
        long member = status.getHeader().getMemberId();
        long cluster = status.getHeader().getClusterId();
        Map<String, String> names = new LinkedHashMap<>();
        names.put("EP", endpoint);
        names.put("MEMBER", Long.toHexString(member));
        names.put("MEMBER#", Long.toUnsignedString(member));
        names.put("CLUSTER", Long.toHexString(cluster));
        names.put("CLUSTER#", Long.toUnsignedString(cluster));
        return names;
    }
}
