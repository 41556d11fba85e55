package dev.pharos.server.security;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.Program;
import dev.pharos.server.config.resources.ResourceCloser;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Iterator;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Clients of other projects, with mutual TLS and a user. */
@Tag("long")
@Timeout(180)
class SecureClientsTest {
    private static final String ETCDCTL = "/usr/bin/etcdctl";
    private static final String PYTHON = "/usr/bin/python3";

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private final ResourceCloser resources = new ResourceCloser();
    private TestPki pki;
    private LocalCluster cluster;
    private UserClient root;
    private HttpClient http;

    @BeforeEach
    void start() throws InterruptedException {
        pki = new TestPki(folder.resolve("pki"));
        pki.write("app", pki.issue("app"));
        pki.write("nameless", pki.issue(""));
        cluster = resources.register(LocalCluster.start(folder.resolve("data"), pki.flags("--bcrypt-cost=4")));
        root = UserClient.anonymous(resources.register(pki.connect(cluster.endpoint(), pki.issue(""))))
                .enableAuth();
        root.addUser("app", "permType: READWRITE key: 'app/' range_end: 'app0'");
        http = HttpClient.newBuilder()
                .version(HttpClient.Version.HTTP_1_1)
                .sslContext(pki.client(pki.issue("")).context())
                .build();
    }

    @AfterEach
    void stop() {
        resources.close();
    }

    @Test
    void etcdctl_is_the_user_of_its_password_or_else_of_its_certificate() throws Exception {
        Prerequisites.program(ETCDCTL);
        String user = "--user=app:secret-of-app";
        assertThat(etcdctl("nameless", user, "put", "app/k", "v").out()).isEqualTo("OK\n");
        assertThat(etcdctl("nameless", user, "get", "other").err()).contains("permission denied");
        assertThat(etcdctl("nameless", "--user=app:wrong", "get", "app/k").err())
                .contains("authentication failed");

        assertThat(etcdctl("app", "get", "app/k").out()).isEqualTo("app/k\nv\n");
        assertThat(etcdctl("app", "lock", "app/lock", "echo", "held").out()).isEqualTo("held\n");
        assertThat(etcdctl("app", "user", "list").err()).contains("permission denied");
        assertThat(etcdctl("app", "--user=root:secret-of-root", "user", "list").out())
                .isEqualTo("app\nroot\n");
    }

    private Program.Result etcdctl(String certificate, String... arguments) throws Exception {
        Stream<String> common = Stream.of(
                ETCDCTL,
                "--endpoints=" + cluster.clientUrl(),
                "--dial-timeout=60s",
                "--command-timeout=60s",
                "--cacert=" + pki.file("ca.pem"),
                "--cert=" + pki.file(certificate + ".pem"),
                "--key=" + pki.file(certificate + ".key"));
        return Program.run(folder, Stream.concat(common, Stream.of(arguments)).toArray(String[]::new));
    }

    @Test
    void jetcd_logs_in_and_replaces_an_invalid_token() throws Exception {
        Client client = resources.register(Client.builder()
                .endpoints(cluster.clientUrl())
                .sslContext(pki.client(pki.issue("")))
                .authority("localhost")
                .user(bytes("app"))
                .password(bytes("secret-of-app"))
                .build());
        ByteSequence key = bytes("app/k");
        long lease = client.getLeaseClient().grant(600).get().getID();
        client.getKVClient()
                .put(key, bytes("v"), PutOption.builder().withLeaseId(lease).build())
                .get();
        assertThat(client.getLeaseClient().keepAliveOnce(lease).get().getTTL()).isEqualTo(600);
        CompletableFuture<ByteSequence> watched = new CompletableFuture<>();
        resources.register(client.getWatchClient()
                .watch(
                        key,
                        WatchOption.builder().withRevision(1).build(),
                        response -> response.getEvents()
                                .forEach(event ->
                                        watched.complete(event.getKeyValue().getValue())),
                        watched::completeExceptionally));
        assertThat(watched.get()).isEqualTo(bytes("v"));
        assertThatThrownBy(client.getKVClient().get(bytes("other"))::get).hasMessageContaining("permission denied");

        invalidateTokens();

        assertThat(client.getKVClient().get(key).get().getCount()).isOne();
    }

    @Test
    void the_python_client_logs_in() throws Exception {
        Prerequisites.program(PYTHON);
        Prerequisites.require(
                Program.run(folder, PYTHON, "-c", "import etcd3").exit() == 0, "the package python3-etcd3");
        Path script = folder.resolve("secure_client.py");
        try (InputStream source = getClass().getResourceAsStream("/blackbox/secure_client.py")) {
            Files.copy(Objects.requireNonNull(source), script);
        }
        Program.Result result = Program.run(
                folder,
                PYTHON,
                script.toString(),
                String.valueOf(URI.create(cluster.clientUrl()).getPort()),
                pki.file("ca.pem").toString(),
                pki.file("nameless.pem").toString(),
                pki.file("nameless.key").toString());
        assertThat(result.exit()).as(result.toString()).isZero();
    }

    @Test
    void the_gateway_serves_the_calls_with_which_patroni_holds_its_leader_key() throws Exception {
        String key = "'key':'%s'".formatted(Base64.getEncoder().encodeToString("app/leader".getBytes(UTF_8)));
        String acquire = "{'compare':[{" + key + ",'target':'CREATE','create_revision':0}],"
                + "'success':[{'request_put':{" + key + ",'value':'cGcx','lease':'7'}}]}";
        assertThat(post("kv/txn", "", acquire, 400)).contains("etcdserver: user name is empty");
        String token = logIn("");
        post("lease/grant", token, "{'ID':7,'TTL':600}", 200);
        HttpRequest watch = request("watch", token, "{'create_request':{" + key + "}}");
        try (Stream<String> lines =
                http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> events = lines.iterator();
            assertThat(events.next()).contains("\"created\":true").doesNotContain("canceled");
            assertThat(post("kv/txn", token, acquire, 200)).contains("\"succeeded\":true");
            assertThat(events.next()).contains("\"value\":\"cGcx\"");
        }
        assertThat(post("lease/keepalive", token, "{'ID':7}", 200)).contains("\"TTL\":\"600\"");

        invalidateTokens();

        assertThat(post("kv/txn", token, acquire, 401)).contains("\"code\":16", "etcdserver: invalid auth token");
        assertThat(post("lease/keepalive", token, "{'ID':7}", 401)).contains("etcdserver: invalid auth token");
        token = logIn(token);
        assertThat(post("kv/txn", token, acquire, 200)).doesNotContain("succeeded");
        assertThat(post("lease/keepalive", token, "{'ID':7}", 200)).contains("\"TTL\":\"600\"");
    }

    private void invalidateTokens() {
        root.call("UserChangePassword", UserClient.login("app"));
    }

    private String logIn(String oldToken) throws Exception {
        String body = post("auth/authenticate", oldToken, "{'name':'app','password':'secret-of-app'}", 200);
        return JsonParser.parseString(body).getAsJsonObject().get("token").getAsString();
    }

    private String post(String path, String token, String json, int expectedStatus) throws Exception {
        HttpResponse<String> response = http.send(request(path, token, json), HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(expectedStatus);
        return response.body();
    }

    private HttpRequest request(String path, String token, String json) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(cluster.clientUrl() + "/v3/" + path))
                .header("Content-Type", "application/json")
                .POST(HttpRequest.BodyPublishers.ofString(json.replace('\'', '"')));
        return (token.isEmpty() ? request : request.header("Authorization", token)).build();
    }

    private static ByteSequence bytes(String text) {
        return ByteSequence.from(text, UTF_8);
    }
}
