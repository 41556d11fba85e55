package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.OpenLoop;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Requests.ReadKind;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;

/** Puts and update transactions on a small store, with keys of 8 bytes and values of 256 bytes. */
final class PutLoads {
    private static final int KEYS = 100_000;
    private static final int COLD_PUTS = 10_000;
    private static final int PACED_PER_SECOND = 4_000;
    private static final int LARGE = 64 << 10;

    private PutLoads() {}

    private static Traffic puts() {
        return Traffic.of(KVGrpc.getPutMethod(), Requests.puts(KEYS, 8, 256));
    }

    static void cold(LoadRun run) throws InterruptedException {
        run.add(Row.START, run.secondsToStart());
        try (Connections connections = run.connect(8)) {
            LoadResult result = ClosedLoop.run(connections, puts(), 64, LoadLength.requests(COLD_PUTS));
            run.add(Row.COLD_PUT, result.verified().perSecond());
        }
    }

    /** Measures what a restart costs until the code is compiled. */
    static void firstMinute(LoadRun run) throws InterruptedException {
        run.restartUnasked();
        run.add(Row.READY, run.secondsToStart());
        run.add(Row.READY_CPU, run.usage().cpuSeconds());
        run.add(Row.READY_MEMORY, run.usage().residentMegabytes());
        try (Connections connections = run.connect(8)) {
            run.add(Row.FIRST_PUTS_CPU, cpuSecondsOfPuts(run, connections, 50_000));
            cpuSecondsOfPuts(run, connections, 200_000);
            run.add(Row.LATER_PUTS_CPU, cpuSecondsOfPuts(run, connections, 50_000));
        }
    }

    private static double cpuSecondsOfPuts(LoadRun run, Connections connections, int count)
            throws InterruptedException {
        double before = run.usage().cpuSeconds();
        ClosedLoop.run(connections, puts(), 64, LoadLength.requests(count)).verified();
        return run.usage().cpuSeconds() - before;
    }

    static void warmUp(LoadRun run) throws InterruptedException {
        LoadLength length = LoadLength.seconds(run.scale().warmUpSeconds());
        Traffic gets = Traffic.of(
                KVGrpc.getRangeMethod(), n -> Requests.get(Requests.key(n % KEYS, 8), ReadKind.LINEARIZABLE));
        try (Connections connections = run.connect(32)) {
            ClosedLoop.run(connections, puts(), 256, length).verified();
            ClosedLoop.run(connections, gets, 256, length).verified();
        }
    }

    static void one(LoadRun run) throws InterruptedException {
        try (Connections connections = run.connect(1)) {
            MeasuredResult measuredResult = run.meterWarm(length -> ClosedLoop.run(connections, puts(), 1, length));
            run.add(Row.PUT_ONE, measuredResult.load().perSecond());
            run.add(Row.PUT_ONE_P50, measuredResult.load().micros(0.5));
            run.add(Row.PUT_ONE_P99, measuredResult.load().micros(0.99));
            run.add(Row.PUT_ONE_CPU, measuredResult.serverMicros());
        }
    }

    static void many(LoadRun run) throws InterruptedException {
        try (Connections connections = run.connect(100)) {
            MeasuredResult measuredResult = run.meterWarm(length -> ClosedLoop.run(connections, puts(), 1000, length));
            run.add(Row.PUT_MANY_CPU, measuredResult.serverMicros());
            run.add(Row.PUT_MANY, measuredResult.load().perSecond());
            run.add(Row.PUT_MANY_P99, measuredResult.load().micros(0.99) / 1e3);
        }
    }

    static void h2load(LoadRun run) throws InterruptedException {
        byte[] request = Requests.puts(KEYS, 8, 256).apply(0);
        H2Load load = new H2Load(run.kind().endpoint(), KVGrpc.getPutMethod(), request);
        load.run(run, run.scale().seconds() * 40_000).ifPresent(measuredResult -> {
            run.add(Row.PUT_H2_CPU, measuredResult.serverMicros());
            run.add(Row.PUT_H2, measuredResult.load().perSecond());
        });
    }

    /** Sends puts at a rate that both servers can handle, to measure latencies without queueing. */
    static void paced(LoadRun run) throws InterruptedException {
        try (Connections connections = run.connect(16)) {
            LoadLength length = LoadLength.seconds(run.scale().seconds() * 2L);
            MeasuredResult measuredResult =
                    run.meter(() -> OpenLoop.run(connections, puts(), PACED_PER_SECOND, length));
            run.add(Row.PUT_PACED_P50, measuredResult.load().micros(0.5));
            run.add(Row.PUT_PACED_P99, measuredResult.load().micros(0.99));
            run.add(Row.PUT_PACED_P999, measuredResult.load().micros(0.999));
        }
    }

    static void large(LoadRun run) throws InterruptedException {
        Traffic traffic = Traffic.of(KVGrpc.getPutMethod(), Requests.puts(1000, 8, LARGE));
        try (Connections connections = run.connect(16)) {
            MeasuredResult measuredResult = run.meterWarm(length -> ClosedLoop.run(connections, traffic, 64, length));
            run.add(Row.PUT_64K, measuredResult.load().perSecond() * LARGE / 1e6);
        }
    }

    static void update(LoadRun run) throws InterruptedException {
        var value = Requests.value(512);
        Traffic traffic = Traffic.of(KVGrpc.getTxnMethod(), n -> Requests.update(Requests.key(n % KEYS, 8), value));
        try (Connections connections = run.connect(16)) {
            MeasuredResult measuredResult = run.meterWarm(length -> ClosedLoop.run(connections, traffic, 256, length));
            run.add(Row.TXN_CPU, measuredResult.serverMicros());
            run.add(Row.TXN, measuredResult.load().perSecond());
        }
    }
}
