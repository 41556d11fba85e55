package dev.pharos.benchmarks.discovery;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.registration.Registration;
import java.io.IOException;
import java.io.PrintStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** Measures how long the instances of killed processes stay visible. */
final class CrashDetectionLatency {
    private static final String SERVICE = "mortal";
    private static final Duration TTL = Duration.ofSeconds(5);

    private final String endpoint;
    private final PrintStream out;

    CrashDetectionLatency(String endpoint, PrintStream out) {
        this.endpoint = endpoint;
        this.out = out;
    }

    /** The process that registers an instance and is killed. */
    static final class KilledInstance {
        private KilledInstance() {}

        public static void main(String[] arguments) throws InterruptedException {
            DiscoveryClient discovery = DiscoveryClient.connect(arguments[0]);
            Registration here = discovery.register(arguments[1], 80, TTL);
            here.registered().join();
            new CountDownLatch(1).await();
        }
    }

    void measure(int programs) throws IOException, InterruptedException {
        List<Process> all = new ArrayList<>();
        try (Client client = Client.connect(endpoint);
                DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults())) {
            for (int i = 0; i < programs; i++) {
                all.add(start(SERVICE + i));
            }
            for (int i = 0; i < programs; i++) {
                seen(discovery.service(SERVICE + i), 1).join();
            }
            // Waits for a TTL, so that the renewals of the processes are spread over time.
            TimeUnit.MILLISECONDS.sleep(TTL.toMillis());
            List<CompletableFuture<Long>> gone = new ArrayList<>();
            for (int i = 0; i < programs; i++) {
                gone.add(seen(discovery.service(SERVICE + i), 0));
            }
            long killed = System.nanoTime();
            all.forEach(Process::destroyForcibly);
            double[] seconds =
                    gone.stream().mapToDouble(at -> (at.join() - killed) / 1e9).toArray();
            Arrays.sort(seconds);
            out.printf(
                    Locale.ROOT,
                    "%d programs killed, TTL %d s: gone after %.2f to %.2f s%n",
                    programs,
                    TTL.toSeconds(),
                    seconds[0],
                    seconds[programs - 1]);
        } finally {
            all.forEach(Process::destroyForcibly);
        }
    }

    private Process start(String service) throws IOException {
        return new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx64m",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        KilledInstance.class.getName(),
                        endpoint,
                        service)
                .redirectErrorStream(true)
                .redirectOutput(Redirect.DISCARD)
                .start();
    }

    /** Completes when a change leaves the view with this number of instances. The result is the time. */
    private static CompletableFuture<Long> seen(ServiceView view, int instances) {
        CompletableFuture<Long> at = new CompletableFuture<>();
        Subscription unused = view.addListener((before, after) -> {
            if (after.size() == instances) {
                at.complete(System.nanoTime());
            }
        });
        return at;
    }
}
