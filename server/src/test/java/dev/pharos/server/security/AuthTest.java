package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tokens, certificates, revocations and the audit log on running members. */
@Timeout(120)
class AuthTest {
    private static final String APP = "permType: READWRITE key: 'app/' range_end: 'app0'";
    private static final String REVOKE_APP = "role: 'app' key: 'app/' range_end: 'app0'";
    private static final String KEY = "key: 'app/k'";
    private static final String INVALID = "invalid auth token";

    @TempDir
    private Path folder;

    private final ResourceCloser resources = new ResourceCloser();
    private LocalCluster cluster;
    private UserClient root;

    @AfterEach
    void stop() {
        resources.close();
    }

    private UserClient start(int members, String... flags) throws InterruptedException {
        cluster = resources.register(LocalCluster.start(
                folder.resolve("data"),
                members,
                Stream.concat(Stream.of("--bcrypt-cost=4"), Stream.of(flags)).toArray(String[]::new)));
        root = UserClient.anonymous(connect(cluster.leader())).enableAuth();
        root.addUser("app", APP);
        return root.logIn("app");
    }

    private Connection connect(LocalServer member) {
        return resources.register(Connection.to(member.endpoint()));
    }

    @Test
    @Tag("core")
    void tokens_end_with_their_password_their_user_or_authentication() throws Exception {
        UserClient app = start(1);
        var watch = app.stream("Watch", "create_request {" + KEY + "}");
        root.call("UserChangePassword", "name: 'app' password: 'new'");
        root.call("Put", KEY);
        assertThat(watch.end()).startsWith("UNAVAILABLE");
        assertThat(app.outcome("Range", KEY)).isEqualTo(INVALID);
        assertThat(app.outcome("Authenticate", UserClient.login("app"))).startsWith("authentication failed");

        root.call("UserChangePassword", UserClient.login("app"));
        app = app.logIn("app");
        root.call("UserDelete", "name: 'app'");
        root.call("UserAdd", UserClient.login("app"));
        assertThat(app.outcome("Range", KEY)).isEqualTo(INVALID);

        root.call("AuthDisable", "");
        root.call("AuthEnable", "");
        assertThat(root.outcome("Range", KEY)).isEqualTo(INVALID);
    }

    @Test
    @Tag("long")
    void leases_and_unused_tokens_expire() throws Exception {
        UserClient app = start(1, "--auth-token-ttl=3");
        app.call("LeaseGrant", "ID: 1 TTL: 5");
        app.call("Put", KEY + " lease: 1");

        Await.until("the lease expires", () -> ((RangeResponse) root.call("Range", KEY)).getCount() == 0);

        assertThat(app.outcome("Range", KEY)).isEqualTo(INVALID);
    }

    @Test
    void a_revocation_ends_the_streams_that_it_concerns() throws Exception {
        UserClient app = start(1);
        app.call("Put", KEY);
        var watch = app.stream("Watch", "create_request {" + KEY + "}");
        var rootWatch = root.stream("Watch", "create_request {" + KEY + "}");
        var observation = app.stream("Observe", "name: 'app'");
        root.addUser("other");
        root.call("Put", KEY + " value: 'public'");
        for (var stream : List.of(watch, rootWatch, observation)) {
            assertThat(stream.next().toString()).contains("public");
        }

        root.call("RoleRevokePermission", REVOKE_APP);
        root.call("Put", KEY + " value: 'private'");

        assertThat(watch.end()).startsWith("UNAVAILABLE");
        assertThat(observation.end()).contains("permission denied");
        assertThat(watch.unread()).isEmpty();
        assertThat(observation.unread()).isEmpty();
        assertThat(rootWatch.next().toString()).contains("private");
    }

    @Test
    @Tag("long")
    void followers_honour_logins_grants_and_revocations_at_once() throws Exception {
        start(3);
        Connection follower = connect(cluster.followers().get(0));
        for (int i = 0; i < 60; i++) {
            String method = i % 2 == 0 ? "Put" : "Range";
            UserClient app = root.logIn("app").at(follower);
            assertThat(app.outcome(method, KEY)).isEqualTo("OK");
            root.call("RoleRevokePermission", REVOKE_APP);
            assertThat(app.outcome(method, KEY)).isEqualTo("permission denied");
            root.call("RoleGrantPermission", "name: 'app' perm {" + APP + "}");
            assertThat(app.outcome(method, KEY)).isEqualTo("OK");
        }
    }

    @Test
    @Tag("long")
    void writes_that_cross_a_change_of_other_users_are_applied_once() throws Exception {
        UserClient app = start(1);
        for (int i = 0; i < 100; i++) {
            CompletableFuture<Message> change = root.start("RoleAdd", "name: 'role" + i + "'");
            app.call("Put", KEY);
            change.join();
        }
        assertThat(((RangeResponse) app.call("Range", KEY)).getKvs(0).getVersion())
                .isEqualTo(100);
    }

    @Test
    @Tag("long")
    void users_survive_kill_9_but_tokens_do_not_and_no_password_is_on_disk() throws Exception {
        ServerSettings settings = ServerSettings.in(folder).withFlags("--bcrypt-cost=4");
        TestServerProcess server = resources.register(TestServerProcess.start(settings));
        String endpoint = "127.0.0.1:" + settings.ports().client();
        root = UserClient.anonymous(resources.register(Connection.to(endpoint))).enableAuth();
        root.addUser("app", APP);
        root.logIn("app").call("Put", KEY);

        server.kill9();
        resources.register(TestServerProcess.start(settings));

        root = root.at(resources.register(Connection.to(endpoint)));
        assertThat(root.outcome("Range", KEY)).isEqualTo(INVALID);
        assertThat(((RangeResponse) root.logIn("app").call("Range", KEY)).getCount())
                .isOne();
        try (DirectoryStream<Path> log =
                        Files.newDirectoryStream(settings.dataDir().resolve("member/wal"), "*.wal");
                InputStream segment = Files.newInputStream(log.iterator().next())) {
            assertThat(new String(segment.readNBytes(1 << 16), US_ASCII))
                    .contains("app/k")
                    .doesNotContain("secret-of");
        }
    }

    @Test
    void a_jwt_is_outdated_by_any_change_of_users_but_survives_a_restart() throws Exception {
        UserClient app = start(
                1,
                "--auth-token=jwt,sign-method=ES256,priv-key=" + new TestPki(folder.resolve("pki")).file("member.key"));
        cluster.member(0).stop();
        cluster.member(0).start();
        app = app.at(connect(cluster.member(0)));
        assertThat(app.outcome("Put", KEY)).isEqualTo("OK");

        app.logIn("root").addUser("other");

        assertThat(app.outcome("Put", KEY)).isEqualTo("revision of auth store is old");
        assertThat(app.outcome("Lock", "name: 'app/lock'")).isEqualTo("revision of auth store is old");
        assertThat(app.logIn("app").outcome("Put", KEY)).isEqualTo("OK");
    }

    @Test
    void cve_2018_16886_a_common_name_is_a_user_over_grpc_but_not_at_the_gateway() throws Exception {
        TestPki pki = new TestPki(folder.resolve("pki"));
        pki.write("member", pki.issue("root", "127.0.0.1"));
        cluster = resources.register(LocalCluster.start(folder.resolve("data"), pki.flags("--bcrypt-cost=4")));
        UserClient app = UserClient.anonymous(resources.register(pki.connect(cluster.endpoint(), pki.issue("app"))));
        root = app.enableAuth();
        assertThat(app.explanation("Put", KEY)).isEqualTo("user \"app\" does not exist");
        root.addUser("app", APP);

        assertThat(app.outcome("Put", KEY)).isEqualTo("OK");
        assertThat(app.outcome("UserList", "")).isEqualTo("permission denied");
        assertThat(listUsers(HttpClient.newBuilder()
                        .sslContext(pki.client(pki.issue("root")).context())))
                .startsWith("CommonName of client");
        assertThat(listUsers(HttpClient.newBuilder()
                        .sslContext(pki.client(pki.issue("")).context())))
                .contains("user name is empty");
    }

    private String listUsers(HttpClient.Builder client) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(cluster.clientUrl() + "/v3/auth/user/list"))
                .header("Grpc-Metadata-Pharos-Client-Address", "forged")
                .POST(HttpRequest.BodyPublishers.noBody())
                .build();
        return client.build()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    @Test
    @Tag("long")
    void ten_thousand_logins_at_once_all_succeed() throws Exception {
        // One check each would take ten minutes.
        start(1, "--bcrypt-cost=10");
        root.addUser("fleet");

        List<CompletableFuture<Message>> logins = Stream.generate(
                        () -> root.start("Authenticate", UserClient.login("fleet")))
                .limit(10_000)
                .toList();

        assertThat(root.outcome("Put", KEY)).isEqualTo("OK");
        assertThat(logins.stream().map(CompletableFuture::join).distinct().count())
                .isEqualTo(10_000);
    }

    @Test
    void a_password_of_up_to_72_bytes_counts_in_full() throws Exception {
        start(1);
        String login = "name: 'long' password: '" + "x".repeat(71);

        assertThat(root.outcome("UserAdd", login + "ab'")).contains("exceeds 72 bytes");
        assertThat(root.outcome("UserAdd", login + "a'")).isEqualTo("OK");
        assertThat(root.outcome("Authenticate", login + "a'")).isEqualTo("OK");
        assertThat(root.outcome("Authenticate", login + "b'")).startsWith("authentication failed");
    }

    @Test
    @EnabledOnOs(value = OS.LINUX, disabledReason = "uses POSIX permissions or links")
    void the_audit_log_records_who_did_what_without_values_and_secrets() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file);
        app.call("Txn", "success {request_put {" + KEY + " value: 'confidential'}}");
        app.call("Range", "key: 'app/' range_end: 'app0'");
        app.outcome("Watch", "create_request {key: 'other\\n'}");
        app.outcome("Authenticate", "name: 'root' password: 'confidential'");
        listUsers(HttpClient.newBuilder());
        resources.close();

        assertThat(Files.readString(file).replace("\"", ""))
                .contains(
                        "user:app,address:127.0.0.1,call:etcdserverpb.KV/Txn,keys:[app/k],",
                        "KV/Range,keys:[[app/, app0)],revision:2,result:OK",
                        "Watch/Watch,keys:[other\\\\x0a],result:PERMISSION_DENIED",
                        "Authenticate,details:{name:root},result:INVALID_ARGUMENT",
                        "RoleGrantPermission,keys:[[app/, app0)],details:{name:app,permType:READWRITE}",
                        "address:127.0.0.1,call:etcdserverpb.Auth/UserList")
                .doesNotContain("confidential", "secret-of", app.token(), "forged");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void a_call_that_is_parked_until_authentication_is_enabled_is_rejected() throws Exception {
        start(1);
        root.call("AuthDisable", "");
        RecordingStreamObserver<Message> snapshot = new RecordingStreamObserver<>();
        StreamObserver<Message> parked = new UserClient(root.channel(), "").open("Snapshot", snapshot);
        parked.onNext(UserClient.request("Snapshot", ""));

        root.call("AuthEnable", "");
        parked.onCompleted();

        assertThat(snapshot.end()).contains("user name is empty");
    }

    @Test
    @Tag("long")
    void logins_with_long_names_cannot_fill_the_heap() throws Exception {
        start(1, "--bcrypt-cost=12");
        // These keep the others waiting.
        List<CompletableFuture<Message>> logins = new ArrayList<>();
        IntStream.range(0, 100).forEach(i -> logins.add(root.start("Authenticate", UserClient.login("guess" + i))));
        String longName = "name: '" + "n".repeat(16_000) + "'";

        IntStream.range(0, 800).forEach(i -> logins.add(root.start("Authenticate", longName)));

        assertThatThrownBy(logins.get(logins.size() - 1)::join).hasMessageContaining("too many requests");
    }

    @Test
    @Tag("long")
    void the_audit_log_can_neither_be_flooded_by_strangers_nor_miss_a_written_key() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file);
        String padding = IntStream.range(0, 128)
                .mapToObj(i -> "compare {key: 'app/c%d'} success {request_range {key: 'app/r%d'}}".formatted(i, i))
                .collect(Collectors.joining());
        UserClient stranger = new UserClient(root.channel(), "");

        stranger.outcome("Txn", padding);
        List<CompletableFuture<Message>> flood = Stream.generate(() -> stranger.start("AuthStatus", ""))
                .limit(3_000)
                .toList();
        flood.forEach(CompletableFuture::join);
        app.call("Txn", padding + " failure {request_delete_range {key: 'app/hidden'}}");
        resources.close();

        assertThat(Files.readString(file)).contains("app/hidden", "\"omitted-keys\":255");
        assertThat(Files.readAllLines(file).size()).isLessThan(1_500);
    }

    @Test
    @Tag("long")
    void routine_writes_do_not_rotate_away_logins_and_administration() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file, "--audit-log-max-size=1", "--audit-log-max-backups=1");
        String puts = IntStream.range(0, 100)
                .mapToObj(i -> "success {request_put {key: 'app/%d%s'}}".formatted(i, "k".repeat(200)))
                .collect(Collectors.joining());

        for (int i = 0; i < 160; i++) {
            app.call("Txn", puts);
        }
        resources.close();

        assertThat(Files.readString(file)).doesNotContain("UserAdd");
        assertThat(Files.readString(folder.resolve("audit-admin.log")))
                .contains("UserAdd", "RoleGrantPermission", "AuthEnable", "Authenticate")
                .doesNotContain("Txn");
    }

    @Test
    @Tag("long")
    void deletions_that_change_nothing_are_limited_in_the_audit_log_and_hide_no_real_one() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file);
        String absent = "key: 'app/" + "\\001".repeat(250) + "'";
        app.call("Put", KEY);

        for (int round = 0; round < 60; round++) {
            Stream.generate(() -> app.start("DeleteRange", absent))
                    .limit(100)
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        app.call("DeleteRange", KEY);
        resources.close();

        List<String> records = Files.readAllLines(file);
        assertThat(records.size()).isLessThan(5_000);
        assertThat(records).anyMatch(record -> record.contains("DeleteRange") && record.contains("app/k"));
    }

    @Test
    @Tag("long")
    void long_records_of_a_user_are_shortened_before_they_fill_the_audit_log() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file);
        String reads = IntStream.range(0, 128)
                .mapToObj(i -> "success {request_range {key: 'app/%d%s'}}".formatted(i, "\\001".repeat(250)))
                .collect(Collectors.joining());

        for (int i = 0; i < 60; i++) {
            app.call("Txn", reads);
        }
        app.call("Range", "key: 'app/later'");
        resources.close();

        assertThat(Files.size(file)).isLessThan(6 << 20);
        assertThat(Files.readString(file)).contains("\"omitted-keys\":127", "app/later");
    }

    @Test
    @Tag("long")
    void a_user_cannot_flush_the_audit_log_with_calls_that_take_no_rights() throws Exception {
        Path file = folder.resolve("audit.log");
        UserClient app = start(1, "--audit-log=" + file);
        String forbidden = "key: '" + "\\001".repeat(256) + "'";

        for (int i = 0; i < 600; i++) {
            app.outcome("Put", forbidden);
            app.call("Txn", "");
            app.call("MemberList", "");
        }
        app.call("Put", KEY);
        root.call("RoleAdd", "name: 'last'");
        Await.until("the skipped calls are counted", () -> {
            app.call("Status", "");
            return Files.readString(file).contains("\"skipped\":");
        });

        assertThat(Files.readString(file)).contains("[\"app/k\"]", "\"last\"").hasSizeLessThan(300_000);
    }

    @Test
    @Tag("long")
    void a_founder_reaches_its_discovery_cluster_with_tls_and_a_user() throws Exception {
        TestPki pki = new TestPki(folder.resolve("pki"));
        cluster = resources.register(LocalCluster.start(folder.resolve("data"), pki.flags("--bcrypt-cost=4")));
        root = UserClient.anonymous(resources.register(pki.connect(cluster.endpoint(), pki.issue(""))))
                .enableAuth();
        root.call("Put", "key: '/_etcd/registry/t/_config/size' value: '1'");
        Function<String, String[]> flags = user -> new String[] {
            "--initial-cluster=",
            "--discovery-token=t",
            "--discovery-endpoints=" + cluster.endpoint(),
            "--discovery-cacert=" + pki.file("ca.pem"),
            "--discovery-cert=" + pki.file("member.pem"),
            "--discovery-key=" + pki.file("member.key"),
            "--discovery-user=" + user
        };

        assertThatThrownBy(() -> LocalCluster.start(folder.resolve("a"), flags.apply("root:wrong")))
                .hasMessageContaining("check --discovery-user");
        assertThat(resources
                        .register(LocalCluster.start(folder.resolve("b"), flags.apply("root:secret-of-root")))
                        .server()
                        .leader())
                .isNotZero();
    }
}
