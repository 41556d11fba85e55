package dev.pharos.benchmarks.cluster;

import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.OpenLoop;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.StatusResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Measures how a stopped member catches up after its restart, and what that costs the other members, which are under
 * load.
 */
final class CatchUpLoad {
    private static final int MANY = 1000;
    private static final int CONNECTIONS = 100;
    private static final int KEYS = 100_000;
    private static final long TIMEOUT_SECONDS = 1200;

    /** Long enough to include the writes of earlier entries to the disk, which go on for some seconds. */
    private static final int COMPARED_SECONDS = 40;

    /** Polling more often took a twentieth of a core from the members that are measured. */
    private static final int REST_MILLIS = 1000;

    private static final Traffic PUTS = Traffic.of(KVGrpc.getPutMethod(), Requests.puts(KEYS, 8, 256));

    private final ProcessCluster cluster;
    private final int seconds;
    private final ClusterLoads.Recorder recorder;
    private final String name;
    private final Demand demand;

    /** The load on the other members. */
    enum Demand {
        /** As many requests as they can handle. */
        ALL,
        /** Half of that. */
        HALF
    }

    CatchUpLoad(ProcessCluster cluster, int seconds, ClusterLoads.Recorder recorder, String name, Demand demand) {
        this.cluster = cluster;
        this.seconds = seconds;
        this.recorder = recorder;
        this.name = name + (demand == Demand.HALF ? ", at half that load" : "");
        this.demand = demand;
    }

    /** One part of a load that is repeated until the measurement ends. */
    private interface Load {
        LoadResult run(Connections connections) throws InterruptedException;
    }

    /** The result of all parts together. */
    private record Sum(double perSecond, long rejected) {}

    void after(int entries, int valueBytes) throws InterruptedException {
        Load all = connections -> ClosedLoop.run(connections, PUTS, MANY, LoadLength.seconds(seconds));
        double before = baselineRate(all);
        MemberProcess absent = miss(Traffic.of(KVGrpc.getPutMethod(), Requests.puts(entries, 16, valueBytes)), entries);
        if (demand == Demand.HALF) {
            double half = before / 2;
            Sum meanwhile = measureCatchUp(
                    absent, connections -> OpenLoop.run(connections, PUTS, half, LoadLength.seconds(seconds)));
            recorder.add(name + ": share of what is wanted", meanwhile.perSecond() / half);
            return;
        }
        Sum meanwhile = measureCatchUp(absent, all);
        double usual = (before + baselineRate(all)) / 2;
        recorder.add(name + ": puts of three members before and after, /s", usual);
        recorder.add(name + ": share of that until it is back", meanwhile.perSecond() / usual);
        absent.stop();
        recorder.add(name + ": puts of two members alone, /s", baselineRate(all));
        absent.start();
    }

    private MemberProcess miss(Traffic missed, int entries) throws InterruptedException {
        MemberProcess absent = cluster.follower();
        absent.stop();
        try (Connections connections = new Connections(cluster.leader().endpoint(), CONNECTIONS)) {
            LoadResult unused = ClosedLoop.run(connections, missed, MANY, LoadLength.requests(entries))
                    .verified();
        }
        return absent;
    }

    private double baselineRate(Load load) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(COMPARED_SECONDS);
        return repeat(cluster.leader(), load, () -> System.nanoTime() > end).perSecond();
    }

    private static Sum repeat(MemberProcess leader, Load load, BooleanSupplier isEnough) throws InterruptedException {
        List<LoadResult> parts = new ArrayList<>();
        try (Connections connections = new Connections(leader.endpoint(), CONNECTIONS)) {
            do {
                parts.add(load.run(connections));
            } while (!isEnough.getAsBoolean());
        }
        return new Sum(
                parts.stream().mapToDouble(LoadResult::perSecond).average().orElse(0),
                parts.stream().mapToLong(LoadResult::failures).sum());
    }

    private Sum measureCatchUp(MemberProcess absent, Load load) throws InterruptedException {
        MemberProcess leader = cluster.leader();
        long begun = System.nanoTime();
        absent.start();
        CompletableFuture<Double> back = new CompletableFuture<>();
        Thread watching = new Thread(() -> watch(absent, leader, begun, back), "catch-up");
        watching.setDaemon(true);
        watching.start();
        Sum meanwhile = repeat(leader, load, back::isDone);
        recorder.add(name + ": back after, s", back.join());
        recorder.add(name + ": puts until it is back, /s", meanwhile.perSecond());
        recorder.add(name + ": puts refused until it is back", (double) meanwhile.rejected());
        return meanwhile;
    }

    /** Waits until the member has applied everything that the leader had committed shortly before. */
    private static void watch(MemberProcess absent, MemberProcess leader, long begun, CompletableFuture<Double> back) {
        try {
            while (System.nanoTime() - begun < TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS)) {
                Optional<StatusResponse> there = leader.status();
                Thread.sleep(100);
                Optional<StatusResponse> here = absent.status();
                if (there.isPresent()
                        && here.isPresent()
                        && here.get().getRaftAppliedIndex() >= there.get().getRaftIndex()) {
                    back.complete((System.nanoTime() - begun) / 1e9);
                    return;
                }
                Thread.sleep(REST_MILLIS);
            }
            back.completeExceptionally(new LoadException("it did not catch up", null));
        } catch (InterruptedException interrupted) {
            back.completeExceptionally(interrupted);
        }
    }
}
