package dev.pharos.benchmarks.lock;

import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.Options;
import dev.pharos.client.Client;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures a distributed lock under contention:
 * {@code LockMain --endpoint 127.0.0.1:2379 --contenders 10 --seconds 10}. Each contender has its own session and
 * acquires the lock again as soon as it has released it. A handover lasts from the start of a release until the next
 * contender has the lock.
 */
public final class LockMain {
    private static final List<String> NAMES = List.of("endpoint", "contenders", "seconds");
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final long WARM_UP_SECONDS = 5;

    private final Client client;
    private final AtomicLong releasedAt = new AtomicLong();
    private volatile Latencies handOvers = new Latencies();
    private volatile boolean over;

    private LockMain(Client client) {
        this.client = client;
    }

    public static void main(String[] arguments) throws InterruptedException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        try (Client client = Client.connect(options.text("endpoint", "127.0.0.1:2379"))) {
            out.println(new LockMain(client).run(options.number("contenders", 10), options.number("seconds", 10)));
        }
    }

    private String run(long contenders, long seconds) throws InterruptedException {
        List<Thread> threads = new ArrayList<>();
        for (int number = 0; number < contenders; number++) {
            Thread thread = new Thread(this::contend, "contender-" + number);
            thread.start();
            threads.add(thread);
        }
        TimeUnit.SECONDS.sleep(WARM_UP_SECONDS);
        Latencies measured = new Latencies();
        handOvers = measured;
        TimeUnit.SECONDS.sleep(seconds);
        handOvers = new Latencies();
        over = true;
        for (Thread thread : threads) {
            thread.join();
        }
        return String.format(
                Locale.ROOT,
                "%d contenders: %.0f holds/s; hand-over us: p50 %.0f, p99 %.0f, max %.0f",
                contenders,
                (double) measured.count() / seconds,
                measured.percentile(0.5) / 1e3,
                measured.percentile(0.99) / 1e3,
                measured.max() / 1e3);
    }

    private void contend() {
        try (Session session = Session.open(client, TTL)) {
            DistributedLock lock = DistributedLock.of(session, "benchmark/lock");
            while (!over) {
                try (LockHandle handle = lock.acquire(TTL)) {
                    handOvers.record(System.nanoTime() - releasedAt.get());
                    if (!handle.isHeldSafely()) {
                        throw new IllegalStateException("the machine is too slow to measure: " + handle);
                    }
                    releasedAt.set(System.nanoTime());
                }
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
