package dev.pharos.cli.etcd.v2;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.cli.etcd.v2.client.V2CallException;
import dev.pharos.cli.etcd.v2.client.V2Client;
import dev.pharos.cli.etcd.v2.client.V2NodeReader;
import dev.pharos.cli.etcd.v2.client.V2Request;
import dev.pharos.cli.etcd.v2.client.V2Watch;
import dev.pharos.cli.golden.ProgramResult;
import dev.pharos.runtime.process.CertificateAuthority;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the v2 client with servers that fail in ways that a real one can't be made to. */
@Timeout(60)
final class V2ClientTest {
    private static final String OK = "HTTP/1.1 200 OK\r\nConnection: close\r\nX-Etcd-Index: 7\r\n";
    private static final String EVENT =
            OK + "\r\n{\"action\":\"set\",\"node\":{\"key\":\"/a\",\"value\":\"1\",\"modifiedIndex\":9}}";
    private static final String SERVER_ERROR = "HTTP/1.1 500 Error\r\n\r\n{\"errorCode\":300,\"cause\":\"timed out\"}";

    /** Answers one request on each connection with the next of its texts, and then closes the connection. */
    private static final class ScriptedServer implements AutoCloseable {
        private final ServerSocket listener = new ServerSocket(0, 5, InetAddress.getLoopbackAddress());
        private final List<String> requests = new CopyOnWriteArrayList<>();

        ScriptedServer(String... responses) throws IOException {
            new Thread(() -> serve(responses), "scripted-server").start();
        }

        private void serve(String... responses) {
            for (String response : responses) {
                try (Socket socket = listener.accept()) {
                    BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), ISO_8859_1));
                    requests.add(in.readLine());
                    socket.getOutputStream().write(response.getBytes(ISO_8859_1));
                } catch (IOException closed) {
                    return;
                }
            }
        }

        String url() {
            return "http://127.0.0.1:" + listener.getLocalPort();
        }

        @Override
        public void close() throws IOException {
            listener.close();
        }
    }

    private static ProgramResult run(String line) throws InterruptedException {
        return V2Tool.OURS.run(Map.of("ETCDCTL_API", "2"), line, "");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", SERVER_ERROR})
    void a_write_with_an_unknown_outcome_is_not_repeated_but_a_read_is(String failure) throws Exception {
        try (ScriptedServer first = new ScriptedServer(failure, failure);
                ScriptedServer second = new ScriptedServer(EVENT)) {
            String flags = "--no-sync --endpoints " + first.url() + "," + second.url();
            ProgramResult write = run(flags + " set /a 1");
            assertThat(write.status()).isEqualTo(4);
            assertThat(write.err()).contains("the change may have taken effect");
            assertThat(second.requests).isEmpty();
            assertThat(run(flags + " get /a")).isEqualTo(new ProgramResult(0, "1\n", ""));
        }
    }

    @Test
    void a_silent_endpoint_is_left_after_the_timeout() throws Exception {
        try (ScriptedServer silent = new ScriptedServer();
                ScriptedServer second = new ScriptedServer(EVENT)) {
            assertThat(run("--total-timeout 50ms --endpoints " + silent.url() + " get /a"))
                    .isEqualTo(new ProgramResult(2, "", "Error:  context deadline exceeded\n"));
            assertThat(run("--no-sync --timeout 500ms --endpoints " + silent.url() + "," + second.url() + " get /a"))
                    .isEqualTo(new ProgramResult(0, "1\n", ""));
        }
    }

    @Test
    void a_watch_that_loses_its_connection_continues_where_it_began() throws Exception {
        String chunked = OK + "Transfer-Encoding: chunked\r\n\r\n";
        try (ScriptedServer server = new ScriptedServer(chunked, chunked + "0\r\n\r\n", EVENT, EVENT);
                V2Client client = V2Cluster.client(server.url())) {
            V2Watch watch = new V2Watch(client, "/a", V2Watch.Scope.KEY, 0);
            assertThat(watch.next().node().value()).isEqualTo("1");
            watch.next();
            assertThat(server.requests)
                    .map(request -> request.replaceAll(".*waitIndex=([0-9]+).*", "$1"))
                    .containsExactly("0", "8", "8", "10");
        }
    }

    @Test
    void a_listing_that_breaks_off_is_an_error() throws Exception {
        try (ScriptedServer server =
                        new ScriptedServer(OK + "\r\n{\"node\":{\"dir\":true,\"nodes\":[{\"key\":\"/a\"}");
                V2Client client = V2Cluster.client(server.url())) {
            V2NodeReader listing = new V2NodeReader(client, V2Request.forKey("GET", "/"));
            assertThat(listing.next().orElseThrow().isDirectory()).isTrue();
            assertThat(listing.next().orElseThrow().key()).isEqualTo("/a");
            assertThatThrownBy(listing::next).isInstanceOf(V2CallException.class);
        }
    }

    @Test
    void a_server_without_the_v2_api_causes_a_hint() throws Exception {
        String notFound = "HTTP/1.1 404 Not Found\r\n\r\n404 page not found\n";
        try (ScriptedServer server = new ScriptedServer(notFound, notFound)) {
            assertThat(run("--endpoints " + server.url() + " ls").err())
                    .endsWith("start the server with --enable-v2\n");
        }
    }

    @Test
    void a_password_is_not_sent_without_tls_if_tls_was_asked_for(@TempDir Path folder) throws Exception {
        Path authority = folder.resolve("ca.pem");
        CertificateAuthority.write(
                CertificateAuthority.create("test", Duration.ofDays(1)).identity(), authority, folder.resolve("key"));
        try (ScriptedServer server = new ScriptedServer(EVENT)) {
            ProgramResult result =
                    run("--no-sync -u root:s3cret --ca-file " + authority + " --endpoints " + server.url() + " get /a");
            assertThat(result.err()).contains("the password is not sent");
            assertThat(server.requests).isEmpty();
        }
    }
}
