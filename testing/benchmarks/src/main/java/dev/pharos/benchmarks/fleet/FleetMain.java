package dev.pharos.benchmarks.fleet;

import dev.pharos.benchmarks.cluster.MemberProcess;
import dev.pharos.benchmarks.cluster.ProcessCluster;
import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.Options;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.DiscoveryJsonCodec;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.wire.value.Bytes;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/** Measures three members under a fleet of programs: idle, with changes, in a deployment, and through failures. */
public final class FleetMain {

    private static final List<String> NAMES =
            List.of("pharos", "programs", "instances", "ttl", "seconds", "wave", "restarts", "only", "work");

    /** Below the range of ephemeral ports. */
    private static final int FIRST_PORT = 13_800;

    private static final int DEPLOYED = 100;

    private static final int CHANGES_PER_SECOND = 100;

    private static final Duration TIMEOUT = Duration.ofMinutes(30);

    private static final PrintStream OUT =
            new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8);

    private final Options options;

    private final ProcessCluster cluster;

    private final Client client;

    private final DiscoveryClient discovery;

    private final Queue<Registration> deployed = new ArrayDeque<>();

    private int names;

    private FleetMain(Options options, ProcessCluster cluster, Client client, DiscoveryClient discovery) {
        this.options = options;
        this.cluster = cluster;
        this.client = client;
        this.discovery = discovery;
    }

    public static void main(String[] arguments) throws Exception {
        Options options = Options.read(List.of(arguments), NAMES);
        if (options.number("programs", 10_000) % Fleet.GROUP != 0) {
            throw new IllegalArgumentException("--programs must be a multiple of " + Fleet.GROUP);
        }
        Path folder = Files.createTempDirectory(
                        Files.createDirectories(Path.of(options.text("work", "target"))), "fleet")
                .toAbsolutePath();
        List<String> pharos = List.of(options.text("pharos", "bin/pharos").split(" "));
        try (ProcessCluster cluster = new ProcessCluster(folder, pharos, FIRST_PORT, 3);
                Client client = Client.connect(cluster.nodes().stream()
                        .map(node -> "http://" + node.endpoint())
                        .toArray(String[]::new));
                DiscoveryClient discovery = DiscoveryClient.of(client)) {
            new FleetMain(options, cluster, client, discovery).run();
        }
        DurableDirectories.remove(folder);
    }

    private Map<String, Step> steps() {
        Map<String, Step> steps = new LinkedHashMap<>();
        steps.put("idle", unused -> idle());
        steps.put("changes", this::changes);
        steps.put("fan-out", this::fanOut);
        steps.put("deploy", unused -> deploy());
        steps.put("kill", this::killLeader);
        steps.put("restart", this::restartAll);
        return steps;
    }

    private void run() throws Exception {
        options.requireAmong("only", steps().keySet());
        int programs = (int) options.number("programs", 10_000);
        int each = (int) Math.max(1, options.number("instances", 10L * programs) / programs);
        register(DEPLOYED);
        List<Endpoint> members =
                cluster.nodes().stream().map(MemberProcess::endpoint).toList();
        long start = System.nanoTime();
        try (Fleet fleet = new Fleet(members, programs, each, Duration.ofSeconds(options.number("ttl", 10)))) {
            await(fleet.joined());
            print(programs + " programs with " + programs * each + " instances have joined, s", secondsSince(start));
            printTroubles(fleet);
            for (Map.Entry<String, Step> step : steps().entrySet()) {
                if (options.chooses("only", step.getKey())) {
                    step.getValue().run(fleet);
                    printTroubles(fleet);
                }
            }
        }
    }

    private static void printTroubles(Fleet fleet) {
        fleet.takeTroubles().forEach(FleetMain::print);
    }

    private interface Step {
        void run(Fleet fleet) throws Exception;
    }

    /** The first half lets the compilers finish with what the joining has left them. */
    private void idle() throws InterruptedException {
        long seconds = options.number("seconds", 20);
        TimeUnit.SECONDS.sleep(seconds);
        double before = cluster.cpuSeconds();
        TimeUnit.SECONDS.sleep(seconds);
        print("idle: cores of all members", (cluster.cpuSeconds() - before) / seconds);
        print("idle: resident memory of the leader, MiB", cluster.leader().residentMegabytes());
    }

    private void changes(Fleet fleet) throws Exception {
        Latencies latencies = new Latencies();
        long count = options.number("seconds", 20) * CHANGES_PER_SECOND;
        List<CompletableFuture<Void>> all = new ArrayList<>();
        long start = System.nanoTime();
        for (int i = 0; i < count + count / 2; i++) {
            TimeUnit.NANOSECONDS.sleep(start + TimeUnit.SECONDS.toNanos(i) / CHANGES_PER_SECOND - System.nanoTime());
            all.add(fleet.change(i, i < count / 2 ? new Latencies() : latencies));
        }
        await(CompletableFuture.allOf(all.toArray(CompletableFuture<?>[]::new)));
        print("100 changes a second: from request to follower, median, ms", latencies.percentile(0.5) / 1e6);
        print("100 changes a second: from request to follower, p99, ms", latencies.percentile(0.99) / 1e6);
    }

    private void fanOut(Fleet fleet) throws Exception {
        double[] seconds = new double[5];
        for (int i = 0; i < seconds.length; i++) {
            seconds[i] = reachAll(fleet, System.nanoTime());
        }
        Arrays.sort(seconds);
        print("one change reaches all programs, median, s", seconds[seconds.length / 2]);
        print("one change reaches all programs, longest, s", seconds[seconds.length - 1]);
    }

    /** Returns the seconds from a moment until all programs have a new instance. */
    private double reachAll(Fleet fleet, long since) throws Exception {
        ServiceInstance instance = Fleet.instance(Fleet.COMMON, "marker-" + names++);
        String key = DiscoveryKeys.defaults().key(instance.service(), DiscoveryKeys.KeyType.INSTANCE, instance.id());
        CompletableFuture<Void> everywhere = fleet.expectEverywhere(key);
        // Unlike a put, this may be repeated when its outcome is unknown.
        Txn once = Txn.when(Compare.absent(key)).then(Put.of(Bytes.fromUtf8(key), DiscoveryJsonCodec.encode(instance)));
        while (true) {
            try {
                client.kv().commit(once);
                await(everywhere);
                return secondsSince(since);
            } catch (CallFailedException failure) {
                if (secondsSince(since) > TIMEOUT.toSeconds()) {
                    throw failure;
                }
            }
        }
    }

    /** Real registrations replace each other in waves, and each waits until all programs have seen its drain. */
    private void deploy() throws Exception {
        int wave = (int) options.number("wave", 10);
        Latencies drains = new Latencies();
        ExecutorService closers = Executors.newCachedThreadPool();
        long revision = revision();
        long start = System.nanoTime();
        for (int left = DEPLOYED; left > 0; left -= wave) {
            List<CompletableFuture<Void>> closed = new ArrayList<>();
            for (int i = register(Math.min(wave, left)); i > 0; i--) {
                Registration old = deployed.remove();
                closed.add(CompletableFuture.runAsync(
                        () -> {
                            long began = System.nanoTime();
                            old.close();
                            drains.record(System.nanoTime() - began);
                        },
                        closers));
            }
            await(CompletableFuture.allOf(closed.toArray(CompletableFuture<?>[]::new)));
        }
        closers.shutdown();
        print("deployment of " + DEPLOYED + " instances, " + wave + " at a time: s", secondsSince(start));
        print("deployment: writes", (double) revision() - revision);
        print("deployment: drain, median, s", drains.percentile(0.5) / 1e9);
        print("deployment: drain, longest, s", drains.max() / 1e9);
    }

    private long revision() {
        return client.kv().get(Get.key("none")).revision();
    }

    /** Returns the count. The drain timeout is long, so that a drain's time is that of the acknowledgements. */
    private int register(int count) throws InterruptedException {
        List<Registration> added = IntStream.range(0, count)
                .mapToObj(i -> discovery.register(RegistrationRequest.of(Fleet.COMMON)
                        .withId("instance-" + names++)
                        .withHost("10.20.30.40")
                        .withPort(RegistrationRequest.MAIN_PORT, 8080)
                        .withDrainTimeout(Duration.ofSeconds(30))))
                .toList();
        for (Registration registration : added) {
            registration.awaitRegistered(TIMEOUT);
        }
        deployed.addAll(added);
        return count;
    }

    private void killLeader(Fleet fleet) throws Exception {
        MemberProcess leader = cluster.leader();
        leader.kill();
        print("leader killed: all programs are current after, s", reachAll(fleet, System.nanoTime()));
        leader.start();
        cluster.awaitOneLeader();
        awaitExpiries(fleet);
    }

    private void restartAll(Fleet fleet) throws Exception {
        for (long left = options.number("restarts", 1); left > 0; left--) {
            for (MemberProcess member : cluster.nodes()) {
                member.kill();
            }
            long start = System.nanoTime();
            cluster.nodes().forEach(MemberProcess::start);
            print("all members killed and started: all programs are current after, s", reachAll(fleet, start));
            awaitExpiries(fleet);
        }
    }

    /** A lease that wasn't renewed in time ends within this. */
    private static void awaitExpiries(Fleet fleet) throws InterruptedException {
        TimeUnit.SECONDS.sleep(fleet.ttl().toSeconds() + 5);
    }

    private static void await(CompletableFuture<?> future) throws Exception {
        future.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    }

    private static double secondsSince(long start) {
        return (System.nanoTime() - start) / 1e9;
    }

    private static void print(String row, double value) {
        OUT.printf(Locale.ROOT, "| %s | %,.2f |%n", row, value);
    }
}
