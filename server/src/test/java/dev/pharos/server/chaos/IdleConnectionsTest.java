package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.resource.ResourceStack;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Opens many connections that stay idle. {@code -Dpharos.chaos.connections=10000} opens more; this process and the
 * server need as many open files.
 */
@Timeout(300)
@Tag("long")
class IdleConnectionsTest {
    private static final int MIB = 1 << 20;
    private static final int CONNECTIONS = Integer.getInteger("pharos.chaos.connections", 1_000);
    private static final String PREFACE = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";
    private static final String NO_SETTINGS = "\0\0\0\4\0\0\0\0\0";
    private static final long MAX_HEAP_OF_ONE = 16 << 10;

    @TempDir
    private Path folder;

    @Test
    void silent_connections_and_partial_requests_do_no_harm() throws IOException, InterruptedException {
        hold("", "PRI * HTTP/2.0\r\n", "GET /health HTT", "POST /v3/kv/range HTTP/1.1\r\n");
    }

    @Test
    void idle_client_connections_do_no_harm() throws IOException, InterruptedException {
        int open = hold(
                PREFACE + NO_SETTINGS,
                PREFACE + NO_SETTINGS,
                PREFACE + NO_SETTINGS,
                "GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n");
        assertThat(open).isGreaterThanOrEqualTo(CONNECTIONS);
    }

    /** Each connection ends a long read with an incomplete frame, which keeps the whole buffer of that read. */
    @Test
    void connections_are_closed_before_their_buffers_exhaust_direct_memory() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m", "-XX:MaxDirectMemorySize=300m");
        WireBytes frames = new WireBytes().http2();
        IntStream.range(0, 6).forEach(i -> frames.frame(0xfa, 0, 0, new byte[16_000]));
        byte[] bytes = frames.bytes();
        try (TestServerProcess server = TestServerProcess.start(setting);
                ResourceStack sockets = new ResourceStack()) {
            // A new connection from the flood's own address could not be told from the flood, and might be closed too.
            InetAddress attacker = InetAddress.getByName("127.0.0.2");
            for (int i = 0; i < 4_500; i++) {
                Socket socket = sockets.push(new Socket(
                        InetAddress.getLoopbackAddress(), setting.ports().client(), attacker, 0));
                try {
                    socket.getOutputStream().write(bytes, 0, bytes.length - 1);
                } catch (SocketException evicted) {
                    // The newest connection is the first that the server closes.
                }
            }

            server.awaitOutput("rejecting connections");
            assertThat(new LargeValueLoad(setting.ports().client(), 100)
                            .run(200, 4, 16)
                            .answers())
                    .as(server::describe)
                    .containsOnlyKeys("OK");
            assertThat(server.describe())
                    .doesNotContainIgnoringCase("OutOfMemory")
                    .doesNotContain("OutOfDirectMemory");
        }
    }

    /** Returns the number of connections that the server keeps open. */
    private int hold(String... beginnings) throws IOException, InterruptedException {
        ServerSettings setting = ServerSettings.in(folder).fixedMemory();
        List<Socket> idle = new ArrayList<>();
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            new LargeValueLoad(setting.ports().client(), MIB / 4).run(100, 2, 8);
            ProcessResources before = ProcessResources.of(server);
            for (int i = 0; i < CONNECTIONS; i++) {
                Socket socket = new Socket(
                        InetAddress.getLoopbackAddress(), setting.ports().client());
                idle.add(socket);
                socket.getOutputStream().write(beginnings[i % 4].getBytes(StandardCharsets.US_ASCII));
            }
            LargeValueLoad good = new LargeValueLoad(setting.ports().client(), 100).run(200, 4, 16);
            assertThat(good.answers()).as(server::describe).containsOnlyKeys("OK");
            ProcessResources with = ProcessResources.of(server);
            String seen = CONNECTIONS + " connections: " + before + "; " + with;
            System.out.println(seen);
            assertThat(with.heapBytes() - before.heapBytes()).as(seen).isLessThan(CONNECTIONS * MAX_HEAP_OF_ONE);
            assertThat(with.residentBytes() - before.residentBytes()).as(seen).isLessThan(100L * MIB);
            return with.sockets() - before.sockets();
        } finally {
            for (Socket socket : idle) {
                socket.close();
            }
        }
    }
}
