package dev.pharos.discovery.loadbalancer;

import dev.pharos.discovery.TestInstances;
import dev.pharos.discovery.loadbalancer.BalancedCall.Result;
import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.net.URI;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Callers with real load balancers, and the instances that they call, in simulated time. */
final class Simulation {
    static final Instant START = Instant.ofEpochSecond(3600);

    private static final double NANOS_PER_SECOND = 1e9;

    final SplittableRandom random;
    ServiceSnapshot snapshot;
    double timeoutSeconds = 2;

    /** Reactive clients report their timeouts as cancellations. */
    Result resultOfTimeout = Result.TIMED_OUT;

    private final PriorityQueue<Event> events = new PriorityQueue<>(Comparator.comparingLong(Event::nanos));
    private final Map<String, Behavior> behaviors = new HashMap<>();
    private long nanos;
    private Counts counts = new Counts();

    private record Event(long nanos, Runnable action) {}

    record Reply(Result result, double seconds) {
        static Reply after(double seconds) {
            return new Reply(Result.SUCCESS, seconds);
        }

        static Reply of(Result result) {
            return new Reply(result, 0.002);
        }
    }

    interface Behavior {
        Reply reply(String path);
    }

    /** What happened during one {@link #run}. */
    static final class Counts {
        final Map<String, Integer> attempts = new TreeMap<>();
        int calls;
        int failed;
        /** Successful calls that took at least 400 ms. */
        int slow;

        int ejections;

        int allAttempts() {
            return attempts.values().stream().mapToInt(Integer::intValue).sum();
        }

        double shareOf(String id) {
            return attempts.getOrDefault(id, 0) / (double) allAttempts();
        }

        @Override
        public String toString() {
            return "%d calls, %d failed, %d slow, %d ejections, attempts %s"
                    .formatted(calls, failed, slow, ejections, attempts);
        }
    }

    Simulation(long seed, ServiceInstance... instances) {
        this.random = new SplittableRandom(seed);
        this.snapshot = TestInstances.snapshot(instances);
        setAll(path -> healthy());
    }

    double now() {
        return nanos / NANOS_PER_SECOND;
    }

    Reply healthy() {
        return Reply.after(logNormal(0.005, 0.5));
    }

    double logNormal(double median, double sigma) {
        return median * Math.exp(sigma * random.nextGaussian());
    }

    void set(String id, Behavior behavior) {
        behaviors.put(id, behavior);
    }

    void setAll(Behavior behavior) {
        snapshot.instances().forEach(instance -> set(instance.id(), behavior));
    }

    /** Adds a caller with the default options that sends GET and POST requests for one URL at a fixed rate. */
    void addCaller(double perSecond) {
        addCaller(LoadBalancerOptions.defaults(), perSecond, () -> random.nextBoolean() ? "GET /" : "POST /");
    }

    /** @param requests returns the method and the path of each request */
    void addCaller(LoadBalancerOptions options, double perSecond, Supplier<String> requests) {
        BalancerEnvironment environment =
                new BalancerEnvironment(() -> nanos, () -> START.plusNanos(nanos), random::nextDouble);
        ServiceLoadBalancer balancer = new ServiceLoadBalancer(
                () -> snapshot,
                options,
                meter -> counts.ejections += meter == DiscoveryMeter.EJECTIONS ? 1 : 0,
                environment);
        schedule(random.nextDouble() / perSecond, () -> call(balancer, 1 / perSecond, requests));
    }

    private void call(ServiceLoadBalancer balancer, double interval, Supplier<String> requests) {
        schedule(interval, () -> call(balancer, interval, requests));
        String[] request = requests.get().split(" ", -1);
        counts.calls++;
        attempt(
                balancer,
                BalancedCall.http(request[0], URI.create(request[1]), request[0].equals("GET")),
                request[1],
                now());
    }

    private void attempt(ServiceLoadBalancer balancer, BalancedCall call, String path, double startedAt) {
        String id = call.choose(balancer, LoadBalancingStrategy.minLoaded(), any -> true)
                .orElseThrow()
                .start()
                .id();
        counts.attempts.merge(id, 1, Integer::sum);
        Reply reply = behaviors.get(id).reply(path);
        Result result = reply.seconds() < timeoutSeconds ? reply.result() : resultOfTimeout;
        schedule(Math.min(reply.seconds(), timeoutSeconds), () -> {
            if (call.finish(result)) {
                attempt(balancer, call, path, startedAt);
            } else if (result != Result.SUCCESS) {
                counts.failed++;
            } else if (now() - startedAt >= 0.4) {
                counts.slow++;
            }
        });
    }

    private void schedule(double seconds, Runnable action) {
        events.add(new Event(nanos + (long) (seconds * NANOS_PER_SECOND), action));
    }

    Counts run(double seconds) {
        counts = new Counts();
        long end = nanos + (long) (seconds * NANOS_PER_SECOND);
        while (events.element().nanos() < end) {
            Event next = events.remove();
            nanos = next.nanos();
            next.action().run();
        }
        nanos = end;
        return counts;
    }
}
