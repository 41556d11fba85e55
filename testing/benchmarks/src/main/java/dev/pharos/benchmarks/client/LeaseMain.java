package dev.pharos.benchmarks.client;

import dev.pharos.benchmarks.load.Options;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.ThreadUsage;
import dev.pharos.client.Client;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Measures what a client needs to keep leases alive:
 * {@code LeaseMain --endpoint 127.0.0.1:2379 --leases 10000 --ttl 60}. The processor time is that of this process
 * alone. It is measured after each lease has been renewed three times.
 */
public final class LeaseMain {
    private static final List<String> NAMES = List.of("endpoint", "leases", "ttl", "seconds");
    private static final int GRANTED_AT_ONCE = 500;

    private LeaseMain() {}

    public static void main(String[] arguments) throws InterruptedException {
        PrintStream out = new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);
        Options options = Options.read(List.of(arguments), NAMES);
        int leases = (int) options.number("leases", 10_000);
        Duration ttl = Duration.ofSeconds(options.number("ttl", 60));
        Duration measured = Duration.ofSeconds(options.number("seconds", 60));
        try (Client client = Client.connect(options.text("endpoint", "127.0.0.1:2379"))) {
            List<KeepAliveLease> kept = granted(client, leases, ttl);
            TimeUnit.NANOSECONDS.sleep(ttl.toNanos());
            long pid = ProcessHandle.current().pid();
            double before = ProcessUsage.of(pid).cpuSeconds();
            ThreadUsage threads = ThreadUsage.of(pid);
            long begun = System.nanoTime();
            TimeUnit.NANOSECONDS.sleep(measured.toNanos());
            double seconds = (System.nanoTime() - begun) / 1e9;
            ProcessUsage after = ProcessUsage.of(pid);
            long held = kept.stream()
                    .filter(lease -> lease.state() == LeaseState.HELD)
                    .count();
            out.printf(
                    Locale.ROOT,
                    "%d leases, TTL %d s: %.2f %% of one core, %d held, %.0f MB%n",
                    leases,
                    ttl.toSeconds(),
                    100 * (after.cpuSeconds() - before) / seconds,
                    held,
                    after.residentMegabytes());
            long renewals = Math.round(3 * leases * seconds / ttl.toSeconds());
            ThreadUsage.of(pid).since(threads, renewals).forEach(out::println);
            kept.forEach(KeepAliveLease::close);
        }
    }

    private static List<KeepAliveLease> granted(Client client, int leases, Duration ttl) {
        List<KeepAliveLease> kept = new ArrayList<>();
        while (kept.size() < leases) {
            List<CompletableFuture<KeepAliveLease>> some = new ArrayList<>();
            while (some.size() < GRANTED_AT_ONCE && kept.size() + some.size() < leases) {
                some.add(client.leases().keepAliveAsync(ttl));
            }
            some.forEach(lease -> kept.add(lease.join()));
        }
        return kept;
    }
}
