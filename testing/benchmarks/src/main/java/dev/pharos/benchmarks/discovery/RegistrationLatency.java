package dev.pharos.benchmarks.discovery;

import dev.pharos.client.Client;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import java.io.PrintStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * Measures how soon clients see that an instance registers or leaves. Each follower of the service has its own client.
 */
final class RegistrationLatency {
    private static final String SERVICE = "orders";
    private static final long PAUSE_MILLIS = 50;

    private final String endpoint;
    private final PrintStream out;

    RegistrationLatency(String endpoint, PrintStream out) {
        this.endpoint = endpoint;
        this.out = out;
    }

    /** A condition that a view is to meet, and the time when it does. */
    private record Wish(Predicate<ServiceSnapshot> wanted, CompletableFuture<Long> seenAt) {}

    private static final class Follower {
        private final Client client;
        private final DiscoveryClient discovery;
        private final ServiceView view;
        private final List<Wish> wishes = new ArrayList<>();

        Follower(String endpoint) {
            client = Client.connect(endpoint);
            discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
            view = discovery.service(SERVICE);
            view.addListener((before, after) -> onSnapshot(after));
        }

        private synchronized void onSnapshot(ServiceSnapshot snapshot) {
            long now = System.nanoTime();
            wishes.removeIf(
                    wish -> wish.wanted().test(snapshot) && wish.seenAt().complete(now));
        }

        synchronized CompletableFuture<Long> until(Predicate<ServiceSnapshot> wanted) {
            Wish wish = new Wish(wanted, new CompletableFuture<>());
            wishes.add(wish);
            onSnapshot(view.snapshot());
            return wish.seenAt();
        }

        void close() {
            discovery.close();
            client.close();
        }
    }

    void measure(int instances, int followers, int rounds) throws InterruptedException {
        List<Follower> all = new ArrayList<>();
        for (int i = 0; i < followers; i++) {
            all.add(new Follower(endpoint));
        }
        try (Client client = Client.connect(endpoint)) {
            DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults());
            for (int i = 0; i < instances; i++) {
                Registration unused = discovery.register(offer(i));
            }
            all.forEach(
                    one -> one.until(snapshot -> snapshot.size() == instances).join());
            rounds(discovery, all, instances, rounds / 5);
            List<long[]> times = rounds(discovery, all, instances, rounds);
            String what = instances + " instances, " + followers + " followers, ms: ";
            out.println(what + "registered to seen " + describe(times.get(0)));
            out.println(what + "leaving to not called any more " + describe(times.get(1)));
        }
        // The remaining registrations are not closed, because each would wait for its grace period. Their leases
        // expire.
        all.forEach(Follower::close);
    }

    private static RegistrationRequest offer(int number) {
        return RegistrationRequest.of(SERVICE)
                .withId("i" + number)
                .withHost("10.0.0.1")
                .withPort("http", 1 + number % 60_000)
                .withTtl(Duration.ofSeconds(30));
    }

    /** The times that each follower needed to see the new instances, and to see them leave. */
    private static List<long[]> rounds(DiscoveryClient discovery, List<Follower> all, int number, int rounds)
            throws InterruptedException {
        List<Long> came = new ArrayList<>();
        List<Long> went = new ArrayList<>();
        for (int round = 0; round < rounds; round++) {
            String id = "i" + (number + round);
            List<CompletableFuture<Long>> seen = all.stream()
                    .map(one -> one.until(snapshot -> snapshot.find(id).isPresent()))
                    .toList();
            long begun = System.nanoTime();
            Registration coming = discovery.register(offer(number + round));
            seen.forEach(at -> came.add(at.join() - begun));
            TimeUnit.MILLISECONDS.sleep(PAUSE_MILLIS);
            List<CompletableFuture<Long>> gone = all.stream()
                    .map(one -> one.until(snapshot -> snapshot.find(id)
                            .filter(instance -> instance.isAvailable())
                            .isEmpty()))
                    .toList();
            long leaving = System.nanoTime();
            coming.close();
            gone.forEach(at -> went.add(at.join() - leaving));
        }
        return List.of(sorted(came), sorted(went));
    }

    private static long[] sorted(List<Long> nanos) {
        return nanos.stream().mapToLong(Long::longValue).sorted().toArray();
    }

    private static String describe(long[] nanos) {
        return Arrays.stream(new double[] {0.5, 0.99, 1})
                .mapToObj(part -> String.format(
                        Locale.ROOT,
                        "p%.0f %.1f",
                        100 * part,
                        nanos[(int) Math.min(nanos.length - 1, part * nanos.length)] / 1e6))
                .reduce((a, b) -> a + ", " + b)
                .orElseThrow();
    }
}
