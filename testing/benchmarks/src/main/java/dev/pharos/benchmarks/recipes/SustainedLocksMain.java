package dev.pharos.benchmarks.recipes;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.Options;
import dev.pharos.client.Client;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Acquires and releases locks with ever new names at full speed, on a member without any flags, beside a watch and a
 * continuous backup. It fails after an error, after a gap in the watch or the backup, and if the rate declines.
 */
public final class SustainedLocksMain {
    private static final String ENDPOINT = "127.0.0.1:2379";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int WINDOW_MINUTES = 5;
    private static final double MIN_FINAL_RATE = 0.8;
    private static final PrintStream OUT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    private final Options options;
    private final Path directory;
    private final AtomicLong acquisitions = new AtomicLong();
    private final Semaphore watchedReleases = new Semaphore(0);
    private final CompletableFuture<Void> failure = new CompletableFuture<>();

    private SustainedLocksMain(Options options) throws IOException {
        this.options = options;
        this.directory = Files.createTempDirectory(
                Files.createDirectories(Path.of(options.text("work", "target"))), "sustained");
    }

    public static void main(String[] arguments) throws Exception {
        Runtime.getRuntime()
                .addShutdownHook(
                        new Thread(() -> ProcessHandle.current().descendants().forEach(ProcessHandle::destroy)));
        new SustainedLocksMain(Options.read(List.of(arguments), List.of("pharos", "minutes", "concurrency", "work")))
                .run();
    }

    private Process pharos(String log, String... arguments) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                Path.of(options.text("pharos", "bin/pharos")).toAbsolutePath().toString());
        command.command().addAll(List.of(arguments));
        return command.directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve(log).toFile())
                .start();
    }

    private void run() throws Exception {
        // Fails if the port is taken, so that the load never reaches another server.
        new ServerSocket(2379, 1, InetAddress.getLoopbackAddress()).close();
        OUT.println("The logs, the data and the backup are in " + directory);
        pharos("member.log");
        try (Client client = Client.connect(ENDPOINT);
                Client observer = Client.connect(ENDPOINT)) {
            client.kv().withTimeout(TIMEOUT.multipliedBy(5)).put("started", "");
            Process backup = pharos("backup.log", "backup", "--to", "backup");
            observer.watch(
                            WatchOptions.prefix("locks/").failOnCompaction(),
                            batch -> watchedReleases.release((int) batch.events().stream()
                                    .filter(WatchEvent::isDelete)
                                    .count()))
                    .ready()
                    .get();
            List<Long> perMinute = lock(client);
            require(
                    watchedReleases.tryAcquire(acquisitions.intValue(), TIMEOUT.toSeconds(), TimeUnit.SECONDS),
                    "the watch has missed releases");
            verify(backup);
            report(perMinute);
        }
    }

    /** Returns the acquisitions of each minute. */
    private List<Long> lock(Client client) throws InterruptedException {
        int concurrency = (int) options.number("concurrency", 256);
        Semaphore permits = new Semaphore(concurrency);
        List<Long> perMinute = new ArrayList<>();
        try (Session session = Session.open(client, Duration.ofSeconds(15))) {
            while (perMinute.size() < options.number("minutes", 30) && !failure.isDone()) {
                long before = acquisitions.get();
                for (long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(1); end - System.nanoTime() > 0; ) {
                    permits.acquire();
                    whenDone(
                            DistributedLock.of(session, "locks/orders/" + UUID.randomUUID())
                                    .acquireAsync()
                                    .thenCompose(LockHandle::closeAsync),
                            (done, error) -> {
                                if (error == null) {
                                    acquisitions.incrementAndGet();
                                } else {
                                    failure.completeExceptionally(error);
                                }
                                permits.release();
                            });
                }
                perMinute.add(acquisitions.get() - before);
                OUT.println("minute " + perMinute.size() + ": " + (acquisitions.get() - before) / 60 + " per second");
            }
            permits.acquire(concurrency);
        }
        failure.getNow(null);
        return perMinute;
    }

    private void verify(Process backup) throws IOException, InterruptedException {
        require(backup.isAlive(), "the backup has ended");
        backup.destroy();
        backup.waitFor();
        require(!Files.readString(directory.resolve("backup.log")).contains("compacted"), "the backup has a gap");
        require(
                pharos("verify.log", "backup", "verify", "--from", "backup").waitFor() == 0,
                "the backup cannot be restored");
    }

    private void report(List<Long> perMinute) {
        int width = Math.min(WINDOW_MINUTES, perMinute.size());
        List<Long> rates = IntStream.rangeClosed(width, perMinute.size())
                .mapToObj(end -> perMinute.subList(end - width, end).stream().reduce(0L, Long::sum) / width / 60)
                .toList();
        long best = Collections.max(rates);
        long last = rates.get(rates.size() - 1);
        OUT.printf(
                "%d acquisitions without an error or a gap; %d per second in the best %d minutes, %d in the last%n",
                acquisitions.get(), best, width, last);
        require(last >= MIN_FINAL_RATE * best, "the rate has declined");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) {
            throw new LoadException(problem, null);
        }
    }
}
