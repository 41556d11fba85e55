package dev.pharos.server.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.chaos.ProcessResources;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.hostile.ServiceQuality;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Holds many TLS connections beside a client whose calls must not fail, and prints what they cost. For a larger run,
 * use {@code -Dpharos.tls.connections=10000 -Dpharos.tls.heap.mib=384}; both processes need as many open files.
 *
 * <p>In such a run, the threads that open the connections have the lowest priority, because real clients use the
 * processors of other machines. Beside other tests, they would then be too slow to complete a handshake in time.
 */
@Timeout(900)
@Tag("long")
@Tag("campaign")
class TlsConnectionsTest {
    private static final int CONNECTIONS = Integer.getInteger("pharos.tls.connections", Campaigns.length(120, 500));
    private static final boolean IS_MEASUREMENT = System.getProperty("pharos.tls.connections") != null;
    private static final int HEAP_MIB = Integer.getInteger("pharos.tls.heap.mib", 128);
    private static final int THREADS = 8;
    private static final long PAUSE_NANOS = 2_000_000;
    private static final String RANGE = "/etcdserverpb.KV/Range";

    /** Few enough to be measured before the first handshake times out. */
    private static final int MEASURED_HANDSHAKES = 200;

    @TempDir
    private Path folder;

    private final List<Socket> sockets = Collections.synchronizedList(new ArrayList<>());
    private SecuredServer server;
    private Connection connection;
    private UserClient honest;

    private interface Step {
        void run() throws IOException;
    }

    @BeforeEach
    void start() {
        // Without dead objects that a full collection may leave in place, the heap shows what is in use.
        server = new SecuredServer(
                folder, "-Xmx" + HEAP_MIB + "m", "-XX:MarkSweepDeadRatio=0", "-XX:TieredStopAtLevel=4");
        connection = server.connect();
        honest = UserClient.anonymous(connection).enableAuth();
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        connection.close();
        for (Socket socket : List.copyOf(sockets)) {
            socket.close();
        }
    }

    @Test
    void established_connections_stalled_handshakes_and_rapid_resets_do_not_affect_a_client() throws Exception {
        for (int i = 0; i < 4 * CONNECTIONS; i++) {
            timeRead();
        }
        serve("before");
        serveDuring("a busy machine, for comparison", CONNECTIONS / 12, TlsConnectionsTest::spin);
        measure("established", CONNECTIONS, this::establish);
        serve("beside established connections");
        serveDuring("rapid resets", CONNECTIONS / 12, this::resetRapidly);
        // These come last, because they may use up the limit of connections.
        byte[] hello = server.clientHello("TLSv1.3", List.of("h2"));
        measure("stalled after the hello", MEASURED_HANDSHAKES, () -> stall(hello));
        serveDuring("more stalled handshakes", CONNECTIONS / 20, () -> stall(hello));
        server.assertUnharmed();
    }

    /** Each name in ALPN takes two bytes of a hello, and a whole string in the server. */
    @Test
    void stalled_handshakes_with_thousands_of_protocol_names_do_not_exhaust_the_heap() throws Exception {
        byte[] hello = server.clientHello("TLSv1.3", Collections.nCopies(7_500, "x"));
        serveDuring("large hellos", 2 * HEAP_MIB, () -> stall(hello));
        ProcessResources resources = ProcessResources.of(server.process());
        System.out.println("large hellos: " + resources);
        assertThat(resources.heapBytes() >> 20).isLessThan(HEAP_MIB / 2);
        establish();
        server.assertUnharmed();
    }

    private void establish() throws IOException {
        Socket socket = server.openTls(server.ports().client(), "h2");
        sockets.add(socket);
        WireBytes call = new WireBytes().http2().call(1, RANGE).message(1, new byte[0]);
        socket.getOutputStream().write(call.bytes());
        assertThat(socket.getInputStream().read()).isNotNegative();
    }

    private void stall(byte[] hello) throws IOException {
        Socket socket = server.openTcp(server.ports().client());
        sockets.add(socket);
        try {
            socket.getOutputStream().write(hello);
            if (socket.getInputStream().read() < 0) {
                socket.close();
            }
        } catch (SocketException rejected) {
            socket.close();
        }
    }

    /** Takes processor time without involving the server. */
    private static void spin() {
        long start = System.nanoTime();
        while (System.nanoTime() - start < 50 * PAUSE_NANOS) {
            Thread.onSpinWait();
        }
    }

    private void resetRapidly() throws IOException {
        WireBytes calls = new WireBytes().http2();
        for (int stream = 1; stream < 20_000; stream += 2) {
            calls.call(stream, RANGE).frame(WireBytes.RST_STREAM, 0, stream, new byte[] {0, 0, 0, 8});
        }
        Socket socket = server.openTls(server.ports().client(), "h2");
        try (socket) {
            socket.getOutputStream().write(calls.bytes());
            socket.shutdownOutput();
            socket.setSoTimeout(200);
            socket.getInputStream().readAllBytes();
        } catch (IOException disconnected) {
            // The server may close the connection, or stop reading from it.
        }
    }

    private void measure(String what, int count, Step open) throws Exception {
        ProcessResources before = ProcessResources.of(server.process());
        serveDuring(what, count, open);
        ProcessResources after = ProcessResources.of(server.process());
        System.out.printf(
                "%s: %d bytes of heap for each of %d connections; %s; then %s%n",
                what, (after.heapBytes() - before.heapBytes()) / count, count, before, after);
    }

    private void serve(String what) {
        List<Long> nanos =
                Stream.generate(this::timeReadAfterPause).limit(CONNECTIONS / 2).toList();
        System.out.println(what + ": " + ServiceQuality.of(nanos, List.of()));
    }

    private void serveDuring(String what, int count, Step step) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(
                THREADS,
                work -> new Thread(() -> {
                    if (IS_MEASUREMENT) {
                        lowerPriority();
                    }
                    work.run();
                }));
        List<Long> nanos = new ArrayList<>();
        try {
            Callable<Void> task = () -> {
                step.run();
                return null;
            };
            List<Future<Void>> steps =
                    Stream.generate(() -> threads.submit(task)).limit(count).toList();
            for (Future<Void> each : steps) {
                while (!each.isDone() || nanos.isEmpty()) {
                    nanos.add(timeReadAfterPause());
                }
                each.get();
            }
        } finally {
            threads.shutdownNow();
        }
        System.out.println(what + ": " + ServiceQuality.of(nanos, List.of()));
    }

    /** Java's priorities have no effect on Linux. */
    private static void lowerPriority() {
        Prerequisites.linux("the priorities of threads");
        try {
            String thread =
                    Path.of("/proc/thread-self").toRealPath().getFileName().toString();
            new ProcessBuilder("renice", "-n", "19", "-p", thread)
                    .redirectOutput(Redirect.DISCARD)
                    .start()
                    .onExit()
                    .join();
        } catch (IOException unavailable) {
            System.out.println("the connections are opened at normal priority: " + unavailable);
        }
    }

    private long timeReadAfterPause() {
        LockSupport.parkNanos(PAUSE_NANOS);
        return timeRead();
    }

    /** Writes would add their history to the measured heap. */
    private long timeRead() {
        long start = System.nanoTime();
        assertThat(honest.outcome("Range", "key: 'k'"))
                .as(server.process()::describe)
                .isEqualTo("OK");
        return System.nanoTime() - start;
    }
}
