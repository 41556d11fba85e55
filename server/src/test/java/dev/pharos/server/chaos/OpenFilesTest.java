package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Opens more connections than the number of files that the server process may open. */
@Timeout(300)
@Tag("long")
class OpenFilesTest {
    private static final int FILES = 600;
    private static final int CONNECTIONS = 1_500;
    private static final int TIMEOUT_MILLIS = 60_000;
    private static final String CLIENT_AT_REST = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0";

    @TempDir
    private Path folder;

    @Test
    void more_clients_than_files_are_rejected_and_the_member_goes_on() throws IOException, InterruptedException {
        // With these settings, the store and the log create new files frequently.
        ServerSettings setting =
                ServerSettings.in(folder).forgetful().withBefore(List.of("prlimit", "--nofile=" + FILES));
        int port = setting.ports().client();
        List<Socket> clients = new ArrayList<>();
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection early = new PlainGrpcConnection(port)) {
            put(early, 1);
            for (int i = 0; i < CONNECTIONS; i++) {
                clients.add(connect(port));
            }
            int open = 0;
            for (Socket client : clients) {
                open += isServed(client) ? 1 : 0;
            }
            assertThat(open).as("clients that were let in").isBetween(FILES / 4, FILES);
            put(early, 300);
            assertThat(server.isAlive()).as(server::describe).isTrue();
            server.awaitOutput("rejecting connections");
            assertThat(server.tail())
                    .as("few lines, however many are refused")
                    .filteredOn(line -> line.contains("rejecting connections"))
                    .hasSizeBetween(1, 20);

            for (Socket client : clients) {
                client.close();
            }
            assertThat(new LargeValueLoad(port, 100).run(100, 8, 16).answers()).containsOnlyKeys("OK");
        } finally {
            for (Socket client : clients) {
                client.close();
            }
        }
    }

    @Test
    void silent_connections_do_not_keep_members_from_the_peer_port() throws IOException {
        ServerSettings setting = ServerSettings.in(folder).withBefore(List.of("prlimit", "--nofile=1024"));
        List<Socket> silent = new ArrayList<>();
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            for (int i = 0; i < 300; i++) {
                silent.add(new Socket(
                        InetAddress.getLoopbackAddress(), setting.ports().peer()));
            }

            try (Socket member =
                    new Socket(InetAddress.getLoopbackAddress(), setting.ports().peer())) {
                member.setSoTimeout(TIMEOUT_MILLIS);
                member.getOutputStream()
                        .write("GET /members HTTP/1.1\r\nHost: localhost\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                assertThat(isServed(member)).as(server::describe).isTrue();
            }
        } finally {
            for (Socket socket : silent) {
                socket.close();
            }
        }
    }

    @Test
    void a_member_that_finds_no_more_files_ends_instead_of_hanging() throws IOException, InterruptedException {
        ServerSettings setting = ServerSettings.in(folder).forgetful();
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection client =
                        new PlainGrpcConnection(setting.ports().client())) {
            put(client, 1);
            limitFiles(server, 20);
            assertThatThrownBy(() -> put(client, 1_000)).isInstanceOf(StatusRuntimeException.class);
            assertThat(server.awaitEnd()).as(server::describe).isEqualTo(1);
        }
    }

    @Test
    void connections_are_accepted_again_when_there_are_files_again() throws IOException, InterruptedException {
        ServerSettings setting = ServerSettings.in(folder);
        int port = setting.ports().client();
        try (TestServerProcess server = TestServerProcess.start(setting);
                Socket first = connect(port)) {
            // Loads the classes that a connection needs. The JVM never retries a class that it once failed to load.
            assertThat(isServed(first)).isTrue();
            limitFiles(server, 20);
            try (Socket waiting = connect(port)) {
                waiting.setSoTimeout(2_000);
                assertThatThrownBy(() -> isServed(waiting)).isInstanceOf(SocketTimeoutException.class);
                limitFiles(server, FILES);
                waiting.setSoTimeout(TIMEOUT_MILLIS);
                assertThat(isServed(waiting)).as(server::describe).isTrue();
            }
        }
    }

    @Test
    void a_limit_that_is_too_low_for_a_member_is_rejected() throws IOException {
        ServerSettings setting = ServerSettings.in(folder).withBefore(List.of("prlimit", "--nofile=200"));
        try (TestServerProcess server = TestServerProcess.launch(setting)) {
            assertThat(server.awaitEnd()).isEqualTo(1);
            assertThat(server.describe()).contains("the open file limit of this process is 200,", "LimitNOFILE");
        }
    }

    /** Changes the limit of open files. Files that are open stay open. */
    private static void limitFiles(TestServerProcess server, int files) throws IOException, InterruptedException {
        Process prlimit = new ProcessBuilder("prlimit", "--pid=" + server.pid(), "--nofile=" + files + ":")
                .inheritIO()
                .start();
        assertThat(prlimit.waitFor()).isZero();
    }

    private static Socket connect(int port) throws IOException {
        Socket client = new Socket(InetAddress.getLoopbackAddress(), port);
        client.setSoTimeout(TIMEOUT_MILLIS);
        try {
            client.getOutputStream().write(CLIENT_AT_REST.getBytes(StandardCharsets.US_ASCII));
        } catch (SocketException rejected) {
            // The next read reports that the connection is closed.
        }
        return client;
    }

    /** Returns whether the server sends something instead of closing the connection. */
    private static boolean isServed(Socket client) throws IOException {
        try {
            return client.getInputStream().read() >= 0;
        } catch (SocketException rejected) {
            return false;
        }
    }

    private static void put(PlainGrpcConnection client, int pairs) {
        for (int i = 0; i < pairs; i++) {
            client.kv()
                    .put(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("k" + i))
                            .setValue(ByteString.copyFrom(new byte[1000]))
                            .build());
        }
    }
}
