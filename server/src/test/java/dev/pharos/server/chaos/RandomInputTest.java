package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.proxy.ServerProxy;
import dev.pharos.testkit.selection.Campaigns;
import java.io.IOException;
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

    /** The server keeps the other client's writes, so they must be few enough not to look like a leak. */
    private static final Duration WRITE_INTERVAL = Duration.ofMillis(100);

    private static final Duration TIMEOUT_WITH_CLOSING = Duration.ofSeconds(30);

    @TempDir
    private Path folder;

    @Test
    void nothing_is_left_behind_and_others_are_served() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).fixedMemory();
        int port = setting.ports().client();
        SplittableRandom random = new SplittableRandom(SEED);
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            serve(port);
            int listening = ProcessResources.of(server).sockets();
            sendFromManyThreads(port, random, 3);
            ProcessResources before = atRest(server, listening);
            int connections = sendFromManyThreads(port, random, SECONDS);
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

    /**
     * No budget counts a closed connection, so not even a timer of a few seconds may refer to one. The agent's tests
     * run this against its etcd endpoint, too.
     */
    @Test
    void closed_connections_are_not_kept() throws Exception {
        ServerSettings setting = ServerSettings.in(folder);
        try (TestServerProcess server = TestServerProcess.start(setting);
                ServerProxy proxy = ServerProxy.processInFrontOf(
                        "127.0.0.1:" + setting.ports().client(), folder)) {
            long pid = proxy.pid().orElse(server.pid());
            serve(proxy.port());
            int sockets = ProcessResources.sockets(pid);
            sendFromManyThreads(proxy.port(), new SplittableRandom(SEED), Math.min(SECONDS, 10));
            awaitSockets(pid, sockets);

            assertThat(ProcessResources.connectionsInHeap(pid)).isLessThanOrEqualTo(sockets);
        }
    }

    /** Measures the server after both sides have closed the connections. */
    private static ProcessResources atRest(TestServerProcess server, int listening) {
        awaitSockets(server.pid(), listening);
        return ProcessResources.of(server);
    }

    private static void awaitSockets(long pid, int expected) {
        long deadline = System.nanoTime() + TIMEOUT_WITH_CLOSING.toNanos();
        while (ProcessResources.sockets(pid) > expected) {
            assertThat(System.nanoTime())
                    .as("%d sockets, not %d", ProcessResources.sockets(pid), expected)
                    .isLessThan(deadline);
            LockSupport.parkNanos(10_000_000);
        }
    }

    private static void serve(int port) throws InterruptedException {
        assertThat(new LargeValueLoad(port, 10).run(10, 1, 2).answers()).containsOnlyKeys("OK");
    }

    /** Sends random input for some seconds, and returns the number of connections. */
    private static int sendFromManyThreads(int port, SplittableRandom random, int seconds) throws Exception {
        ExecutorService threads = Executors.newFixedThreadPool(SPEAKERS);
        try {
            long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
            List<Future<Integer>> speakers = new ArrayList<>();
            for (int i = 0; i < SPEAKERS; i++) {
                SplittableRandom own = random.split();
                speakers.add(threads.submit(() -> sendUntil(port, own, end)));
            }
            do {
                serve(port);
                LockSupport.parkNanos(WRITE_INTERVAL.toNanos());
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
            input.sendTo(port);
            connections++;
        }
        return connections;
    }
}
