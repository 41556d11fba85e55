package dev.pharos.benchmarks.sites;

import dev.pharos.benchmarks.cluster.DelayedNetwork;
import dev.pharos.benchmarks.cluster.ProcessCluster;
import dev.pharos.benchmarks.load.Options;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Operation;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.kvstore.datadir.DurableDirectories;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.LongStream;

/** Copies changes of instances from one cluster to another over a long line: with a link, and with make-mirror. */
public final class SitesMain {
    private static final List<String> NAMES = List.of("pharos", "etcdctl", "round-trip", "rate", "seconds", "work");

    /** Below the range of ephemeral ports. */
    private static final int SOURCE_PORT = 13_700;

    private static final int TARGET_PORT = 13_750;
    private static final int SERVICES = 20;
    private static final int PUTS_PER_TXN = 10;
    private static final int SINGLE_CHANGES = 51;
    private static final Duration MAX_CATCH_UP = Duration.ofSeconds(10);
    private static final String COPY = "sites/a/discovery/";
    private static final String INSTANCE =
            "{\"host\":\"10.0.0.1\",\"ports\":{\"http\":8080},\"zone\":\"a\",\"version\":\"2.1\"}";
    private static final PrintStream OUT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    private final Options options;
    private final Client source;
    private final Client target;

    private SitesMain(Options options, Client source, Client target) {
        this.options = options;
        this.source = source;
        this.target = target;
    }

    public static void main(String[] arguments) throws Exception {
        Options options = Options.read(List.of(arguments), NAMES);
        OUT.println("| copied by | changes/s, first round | second | third | behind at its end, ms"
                + " | a single change, median ms | longest |");
        OUT.println("|---|---|---|---|---|---|---|");
        for (boolean isLink : List.of(true, false)) {
            Path folder = Files.createTempDirectory(
                            Files.createDirectories(Path.of(options.text("work", "target"))), "sites")
                    .toAbsolutePath();
            measure(options, folder, isLink);
            DurableDirectories.remove(folder);
        }
    }

    private static void measure(Options options, Path folder, boolean isLink) throws Exception {
        String pharos = options.text("pharos", "bin/pharos");
        try (ProcessCluster a = new ProcessCluster(
                        Files.createDirectory(folder.resolve("a")), List.of(pharos), SOURCE_PORT, 1);
                ProcessCluster b = new ProcessCluster(
                        Files.createDirectory(folder.resolve("b")), List.of(pharos), TARGET_PORT, 1);
                Client source = Client.connect(a.leader().endpoint().toString());
                Client target = Client.connect(b.leader().endpoint().toString());
                DelayedNetwork line = new DelayedNetwork(Duration.ofMillis(options.number("round-trip", 200) / 2))) {
            for (int i = 0; i < SERVICES; i++) {
                source.kv().put("discovery/s" + i + "/settings", "{\"export\":\"true\"}");
            }
            String near = "http://" + b.leader().endpoint();
            // Both run in the receiving site, which is the faster place for make-mirror, too.
            List<String> command = isLink
                    ? List.of(
                            pharos,
                            "agent",
                            "--site=b",
                            "--endpoints=" + near,
                            "--import=a=" + "http://127.0.0.1:"
                                    + line.portTo(a.leader().endpoint().port()),
                            "--data-dir=" + folder.resolve("agent"),
                            "--import-max-bytes=134217728",
                            "--dns-addr=off",
                            "--http-addr=off",
                            "--listen-addr=off")
                    : List.of(
                            options.text("etcdctl", "etcdctl"),
                            "--endpoints=" + "http://127.0.0.1:"
                                    + line.portTo(a.leader().endpoint().port()),
                            "make-mirror",
                            "--prefix=discovery/",
                            "--dest-prefix=" + COPY,
                            near);
            Process copier = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("log").toFile())
                    .start();
            try {
                OUT.println("| " + (isLink ? "a link" : "`etcdctl make-mirror`") + " | "
                        + new SitesMain(options, source, target).run() + " |");
            } finally {
                copier.destroyForcibly().waitFor();
            }
        }
    }

    private String run() throws Exception {
        if (!awaitCount(SERVICES, Duration.ofMinutes(1))) {
            throw new IllegalStateException("nothing was copied within a minute; see the log in the folder of --work");
        }
        double[] single = singleChanges();
        Round first = round("first");
        Round second = round("second");
        Round third = round("third");
        return String.format(
                Locale.ROOT,
                "%,.0f | %,.0f | %,.0f | %s | %.0f | %.0f",
                first.rate(),
                second.rate(),
                third.rate(),
                third.behind(),
                single[single.length / 2],
                single[single.length - 1]);
    }

    /** Returns the times from a put to its event in the target, in ascending milliseconds. */
    private double[] singleChanges() throws InterruptedException {
        Semaphore arrivals = new Semaphore(0);
        double[] millis = new double[SINGLE_CHANGES];
        Watcher watcher = target.watch(WatchOptions.prefix(COPY), batch -> arrivals.release());
        for (int i = 0; i < millis.length; i++) {
            long start = System.nanoTime();
            source.kv().put("discovery/s0/instances/single-" + i, INSTANCE);
            if (!arrivals.tryAcquire(1, TimeUnit.MINUTES)) {
                throw new IllegalStateException("a change has not arrived within a minute");
            }
            millis[i] = (System.nanoTime() - start) / 1e6;
        }
        watcher.close();
        Arrays.sort(millis);
        return millis;
    }

    /** @param rate of the arrivals, from the first write until the last one has arrived, or the wait ends */
    private record Round(double rate, String behind) {}

    private Round round(String name) throws InterruptedException {
        long rate = options.number("rate", 12_000);
        long changes = rate * options.number("seconds", 10);
        long before = count(target, COPY);
        Semaphore open = new Semaphore(100);
        long start = System.nanoTime();
        for (long sent = 0; sent < changes; sent += PUTS_PER_TXN) {
            LockSupport.parkNanos(start + sent * 1_000_000_000 / rate - System.nanoTime());
            Operation[] puts = LongStream.range(sent, sent + PUTS_PER_TXN)
                    .mapToObj(i -> Put.of("discovery/s" + i % SERVICES + "/instances/" + name + i, INSTANCE))
                    .toArray(Operation[]::new);
            open.acquire();
            var unused = source.kv().async().commit(Txn.of(puts)).whenComplete((done, failure) -> open.release());
        }
        open.acquire(100);
        long written = System.nanoTime();
        boolean isComplete = awaitCount(count(source, "discovery/"), MAX_CATCH_UP);
        long end = System.nanoTime();
        return new Round(
                (count(target, COPY) - before) * 1e9 / (end - start),
                isComplete ? Long.toString((end - written) / 1_000_000) : "more than " + MAX_CATCH_UP.toMillis());
    }

    private static long count(Client cluster, String prefix) {
        return cluster.kv().get(Get.prefix(prefix).countOnly()).count();
    }

    private boolean awaitCount(long keys, Duration timeout) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (count(target, COPY) < keys) {
            if (System.nanoTime() - deadline > 0) {
                return false;
            }
            Thread.sleep(10);
        }
        return true;
    }
}
