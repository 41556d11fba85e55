package dev.pharos.benchmarks.compare;

import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Requests.ReadKind;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;

/** Gets of single keys, spread over the keys that the puts have written. */
final class GetLoads {
    private static final int KEYS = 10_000;

    private GetLoads() {}

    private static Traffic gets(ReadKind kind) {
        return Traffic.of(KVGrpc.getRangeMethod(), n -> Requests.get(Requests.key(n % KEYS, 8), kind));
    }

    static void linearizable(LoadRun run) throws InterruptedException {
        MeasuredResult measuredResult = many(run, ReadKind.LINEARIZABLE);
        run.add(Row.GET_CPU, measuredResult.serverMicros());
        run.add(Row.GET, measuredResult.load().perSecond());
        run.add(Row.GET_P99, measuredResult.load().micros(0.99) / 1e3);
    }

    static void serializable(LoadRun run) throws InterruptedException {
        run.add(Row.GET_SERIALIZABLE_CPU, many(run, ReadKind.SERIALIZABLE).serverMicros());
    }

    static void one(LoadRun run) throws InterruptedException {
        try (Connections connections = run.connect(1)) {
            Traffic traffic = gets(ReadKind.LINEARIZABLE);
            MeasuredResult measuredResult = run.meterWarm(length -> ClosedLoop.run(connections, traffic, 1, length));
            run.add(Row.GET_ONE, measuredResult.load().perSecond());
        }
    }

    static void h2load(LoadRun run) throws InterruptedException {
        byte[] request = Requests.get(Requests.key(0, 8), ReadKind.LINEARIZABLE);
        H2Load load = new H2Load(run.kind().endpoint(), KVGrpc.getRangeMethod(), request);
        load.run(run, run.scale().seconds() * 80_000).ifPresent(measuredResult -> {
            run.add(Row.GET_H2_CPU, measuredResult.serverMicros());
            run.add(Row.GET_H2, measuredResult.load().perSecond());
        });
    }

    private static MeasuredResult many(LoadRun run, ReadKind kind) throws InterruptedException {
        try (Connections connections = run.connect(100)) {
            return run.meterWarm(length -> ClosedLoop.run(connections, gets(kind), 1000, length));
        }
    }
}
