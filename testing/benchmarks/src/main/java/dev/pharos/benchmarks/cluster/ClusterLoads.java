package dev.pharos.benchmarks.cluster;

import dev.pharos.benchmarks.cluster.CatchUpLoad.Demand;
import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.Endpoint;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.RawMethods;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Requests.ReadKind;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import io.grpc.MethodDescriptor;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** The loads for a cluster of three members. Keys have 8 bytes and values 256, unless stated otherwise. */
final class ClusterLoads {
    private static final MethodDescriptor<byte[], byte[]> PUT = RawMethods.of(KVGrpc.getPutMethod());
    private static final int KEYS = 100_000;
    private static final int MANY = 1000;
    private static final int CONNECTIONS = 100;
    private static final long PUT_SECONDS = 30;
    private static final int LARGE = 4096;

    private final ProcessCluster cluster;
    private final int seconds;
    private final Recorder recorder;

    /**
     * Receives results.
     *
     * @param figures receives the name and the value of a table row
     * @param progress receives a line about the progress, for the person who waits
     */
    record Recorder(BiConsumer<String, Double> figures, Consumer<String> progress) {
        void add(String row, double value) {
            progress.accept("  " + row + ": " + ComparisonTable.number(value));
            figures.accept(row, value);
        }
    }

    ClusterLoads(ProcessCluster cluster, int seconds, Recorder recorder) {
        this.cluster = cluster;
        this.seconds = seconds;
        this.recorder = recorder;
    }

    private static Traffic puts(int valueBytes) {
        return Traffic.of(KVGrpc.getPutMethod(), Requests.puts(KEYS, 8, valueBytes));
    }

    private static Traffic gets() {
        return Traffic.of(KVGrpc.getRangeMethod(), n -> Requests.get(Requests.key(n % KEYS, 8), ReadKind.LINEARIZABLE));
    }

    private static LoadResult run(Endpoint endpoint, Traffic traffic, int outstanding, LoadLength length)
            throws InterruptedException {
        try (Connections connections = new Connections(endpoint, Math.min(outstanding, CONNECTIONS))) {
            return ClosedLoop.run(connections, traffic, outstanding, length).verified();
        }
    }

    /** Runs until the code that all loads use is compiled. */
    void warmUp() throws InterruptedException {
        for (MemberProcess process : cluster.nodes()) {
            run(process.endpoint(), puts(256), MANY, LoadLength.seconds(3L * seconds));
            run(process.endpoint(), gets(), MANY, LoadLength.seconds(2L * seconds));
            run(process.endpoint(), puts(256), 1, LoadLength.seconds(seconds));
            run(process.endpoint(), gets(), 1, LoadLength.seconds(seconds));
        }
    }

    void put() throws InterruptedException {
        metered("put through the leader, 1,000 outstanding", cluster.leader(), puts(256), MANY);
        metered("put through a follower, 1,000 outstanding", cluster.follower(), puts(256), MANY);
    }

    void putOne() throws InterruptedException {
        metered("put through the leader, 1 client", cluster.leader(), puts(256), 1);
    }

    void get() throws InterruptedException {
        metered("linearizable get through the leader, 1,000 outstanding", cluster.leader(), gets(), MANY);
        metered("linearizable get through a follower, 1,000 outstanding", cluster.follower(), gets(), MANY);
        metered("linearizable get through a follower, 1 client", cluster.follower(), gets(), 1);
    }

    private void metered(String name, MemberProcess process, Traffic traffic, int outstanding)
            throws InterruptedException {
        double before = cluster.cpuSeconds();
        LoadResult result = run(process.endpoint(), traffic, outstanding, LoadLength.seconds(seconds));
        double used = cluster.cpuSeconds() - before;
        recorder.add(name + ", us CPU of all three", used * 1e6 / result.answers());
        recorder.add(name + ", /s", result.perSecond());
        recorder.add(name + ", p50 us", result.micros(0.5));
        recorder.add(name + ", p99 us", result.micros(0.99));
    }

    /** Measures the time from killing the leader to the next put that another member acknowledges. */
    void failover() throws InterruptedException {
        MemberProcess leader = cluster.leader();
        MemberProcess other = cluster.follower();
        try (Connections one = new Connections(other.endpoint(), 1)) {
            byte[] put = Requests.put(Requests.key(1, 8), Requests.value(256), 0);
            byte[] unused = one.ask(PUT, put, PUT_SECONDS);
            long begun = System.nanoTime();
            leader.kill();
            while (!isAcknowledged(one, put)) {
                if (System.nanoTime() - begun > TimeUnit.SECONDS.toNanos(PUT_SECONDS)) {
                    throw new LoadException("no put after the leader's death", null);
                }
            }
            recorder.add("leader killed to the next put, ms", (System.nanoTime() - begun) / 1e6);
        }
        leader.start();
        cluster.awaitOneLeader();
    }

    /**
     * Each attempt ends after 100 ms. Otherwise, one that was sent to the dead leader would wait for its whole timeout.
     */
    private static boolean isAcknowledged(Connections one, byte[] put) throws InterruptedException {
        try {
            byte[] unused = one.ask(PUT, put, Duration.ofMillis(100));
            return true;
        } catch (LoadException notYet) {
            return false;
        }
    }

    /** Measures a member that catches up on this number of entries while the other members are under load. */
    void catchUp(int entries, Demand demand) throws InterruptedException {
        String row = "away for " + ComparisonTable.number(entries) + " entries of 256 bytes";
        new CatchUpLoad(cluster, seconds, recorder, row, demand).after(entries, 256);
    }

    /** Measures the same with so much data that the member needs a snapshot. */
    void catchUpBySnapshot(int megabytes, Demand demand) throws InterruptedException {
        String row = "away for " + ComparisonTable.number(megabytes) + " MB in values of 4 KiB";
        new CatchUpLoad(cluster, seconds, recorder, row, demand).after(megabytes * 1_000_000 / LARGE, LARGE);
    }
}
