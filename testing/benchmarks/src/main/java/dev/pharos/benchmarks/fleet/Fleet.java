package dev.pharos.benchmarks.fleet;

import com.google.protobuf.ByteString;
import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.TcpClientLoop;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/**
 * Programs on one thread. Ten of them run the same services and follow the first service of the next ten. All follow
 * {@link #COMMON}. Thread-safe.
 */
final class Fleet implements AutoCloseable {

    static final String COMMON = "common";

    static final int GROUP = 10;

    /** The programs that start at a time have so many instances together. */
    private static final int MAX_JOINING_INSTANCES = 500;

    private final List<Endpoint> members;

    private final Duration ttl;

    private final TcpClientLoop loop;

    private final List<Program> programs = new ArrayList<>();

    private final CompletableFuture<Void> joined = new CompletableFuture<>();

    private final Map<ByteString, Change> changes = new ConcurrentHashMap<>();

    private final Map<String, Integer> troubles = new ConcurrentHashMap<>();

    /** Owned by the loop, like the next field. */
    private int started;

    private int joinedPrograms;

    /** A write on its way to its followers. */
    private record Change(long sentAt, AtomicInteger missing, Latencies latencies, CompletableFuture<Void> done) {}

    Fleet(List<Endpoint> members, int size, int instancesEach, Duration ttl) {
        this.members = members;
        this.ttl = ttl;
        this.loop = new TcpClientLoop(members.get(0));
        for (int number = 0; number < size; number++) {
            List<ServiceInstance> own = new ArrayList<>();
            for (int i = 0; i < instancesEach; i++) {
                own.add(instance("service-" + number / GROUP + "-" + i / GROUP, number + "-" + i));
            }
            String next = "service-" + (number / GROUP + 1) % (size / GROUP) + "-0";
            programs.add(new Program(this, number, own, List.of(next, COMMON)));
        }
        int atOnce = Math.max(1, MAX_JOINING_INSTANCES / Math.max(GROUP, instancesEach));
        loop.execute(() -> IntStream.range(0, atOnce).forEach(each -> startNext()));
    }

    static ServiceInstance instance(String service, String id) {
        return new ServiceInstance(
                service,
                id,
                "10.20.30.40",
                Map.of(RegistrationRequest.MAIN_PORT, 8080),
                InstanceAttributes.EMPTY,
                ServiceInstance.DEFAULT_WEIGHT,
                InstanceStatus.UP,
                Instant.now());
    }

    private void startNext() {
        if (started < programs.size()) {
            programs.get(started++).start();
        }
    }

    void onJoined() {
        startNext();
        if (++joinedPrograms == programs.size()) {
            joined.complete(null);
        }
    }

    CompletableFuture<Void> joined() {
        return joined;
    }

    /** Lets a program change an instance. Completes when its followers have the event. */
    CompletableFuture<Void> change(int number, Latencies latencies) {
        CompletableFuture<Void> done = new CompletableFuture<>();
        long sentAt = System.nanoTime();
        loop.execute(() -> changes.put(
                programs.get(number % programs.size()).change(),
                new Change(sentAt, new AtomicInteger(GROUP), latencies, done)));
        return done;
    }

    /** Completes when all programs have an event of a key of {@link #COMMON}, which is about to be written. */
    CompletableFuture<Void> expectEverywhere(String key) {
        Change change = new Change(
                System.nanoTime(), new AtomicInteger(programs.size()), new Latencies(), new CompletableFuture<>());
        changes.put(ByteString.copyFromUtf8(key), change);
        return change.done();
    }

    void onEvent(ByteString key) {
        Change change = changes.get(key);
        if (change != null) {
            change.latencies().record(System.nanoTime() - change.sentAt());
            if (change.missing().decrementAndGet() == 0) {
                changes.remove(key);
                change.done().complete(null);
            }
        }
    }

    void countTrouble(String what) {
        troubles.merge(what, 1, Integer::sum);
    }

    /** Returns what went wrong since the last call, and how often. */
    Map<String, Integer> takeTroubles() {
        Map<String, Integer> taken = new TreeMap<>();
        troubles.keySet().forEach(what -> taken.put(what, troubles.remove(what)));
        return taken;
    }

    Endpoint member(int number) {
        return members.get(number % members.size());
    }

    Duration ttl() {
        return ttl;
    }

    TcpClientLoop loop() {
        return loop;
    }

    @Override
    public void close() {
        loop.close();
    }
}
