package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Sends random input to a server that must keep serving another client. */
@Timeout(600)
@Tag("long")
@Tag("campaign")
class RandomInputTest {
    private static final int MIB = 1 << 20;
    private static final int SECONDS = Campaigns.length(4, 60);
    private static final long SEED = Campaigns.seed(7);
    private static final int SPEAKERS = 4;
    private static final int TIMEOUT_MILLIS = 100;
    private static final Duration TIMEOUT_WITH_CLOSING = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @Test
    void nothing_is_left_behind_and_others_are_served() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).fixedMemory();
        SplittableRandom random = new SplittableRandom(SEED);
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            serve(setting);
            int listening = ProcessResources.of(server).sockets();
            sendFromManyThreads(setting, random, 3);
            ProcessResources before = atRest(server, listening);
            int connections = sendFromManyThreads(setting, random, SECONDS);
            ProcessResources after = atRest(server, listening);
            String seen = connections + " connections in " + SECONDS + " s; " + before + "; " + after;
            System.out.println("nonsense: " + seen);
            assertThat(server.isAlive()).as(server::describe).isTrue();
            assertThat(after.threads()).as(seen).isLessThan(before.threads() + 10);
            // The store and the log open another file from time to time.
            assertThat(after.files()).as(seen).isLessThan(before.files() + 20);
            assertThat(after.heapBytes() - before.heapBytes()).as(seen).isLessThan(8 * MIB);
            assertThat(after.directBytes() - before.directBytes()).as(seen).isLessThan(16 * MIB);
        }
    }

    /** Measures the server after both sides have closed the connections. */
    private static ProcessResources atRest(TestServerProcess server, int listening) {
        long deadline = System.nanoTime() + TIMEOUT_WITH_CLOSING.toNanos();
        while (ProcessResources.sockets(server) > listening) {
            assertThat(System.nanoTime())
                    .as("%d sockets, not %d", ProcessResources.sockets(server), listening)
                    .isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
        return ProcessResources.of(server);
    }

    private static void serve(ServerSettings setting) throws InterruptedException {
        assertThat(new LargeValueLoad(setting.ports().client(), 10)
                        .run(10, 1, 2)
                        .answers())
                .containsOnlyKeys("OK");
    }

    /** Sends random input for some seconds, and returns the number of connections. */
    private static int sendFromManyThreads(ServerSettings setting, SplittableRandom random, int seconds)
            throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(SPEAKERS);
        try {
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            List<Future<Integer>> speakers = new ArrayList<>();
            for (int i = 0; i < SPEAKERS; i++) {
                SplittableRandom own = random.split();
                speakers.add(threads.submit(() -> sendUntil(setting.ports().client(), own, end)));
            }
            do {
                serve(setting);
            } while (System.nanoTime() < end);
            return sum(speakers);
        } finally {
            threads.shutdownNow();
        }
    }

    private static int sum(List<Future<Integer>> counts) throws InterruptedException, ExecutionException {
        int sum = 0;
        for (Future<Integer> count : counts) {
            sum += count.get();
        }
        return sum;
    }

    private static int sendUntil(int port, SplittableRandom random, long end) throws IOException {
        RandomInput input = new RandomInput(random);
        int connections = 0;
        while (System.nanoTime() < end) {
            sendAndDisconnect(port, input.next(), random);
            connections++;
        }
        return connections;
    }

    /** Sends the bytes and disconnects: immediately, with a reset, or after reading the response. */
    private static void sendAndDisconnect(int port, byte[] words, SplittableRandom random) throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout(TIMEOUT_MILLIS);
            socket.getOutputStream().write(words);
            switch (random.nextInt(4)) {
                case 0 -> socket.setSoLinger(true, 0);
                case 1 -> socket.shutdownInput();
                case 2 -> readAll(socket);
                default -> {
                    socket.shutdownOutput();
                    readAll(socket);
                }
            }
        } catch (SocketException reset) {
            // The server may reset the connection. The next connection shows whether it still accepts any.
            return;
        }
    }

    private static void readAll(Socket socket) throws IOException {
        try {
            socket.getInputStream().transferTo(java.io.OutputStream.nullOutputStream());
        } catch (SocketTimeoutException silent) {
            return;
        }
    }
}
