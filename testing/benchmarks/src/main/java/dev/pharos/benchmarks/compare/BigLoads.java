package dev.pharos.benchmarks.compare;

import com.google.protobuf.ByteString;
import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;

/** Loads with much data: values of 1 MiB, written as fast as the server accepts them, and ten million small keys. */
final class BigLoads {
    private static final int MEBIBYTE = 1 << 20;
    private static final int TEN_MILLION = 10_000_000;
    private static final int KEYS_PER_TXN = 100;
    private static final int KEY_BYTES = 16;

    private BigLoads() {}

    static void values(LoadRun run) throws InterruptedException {
        Traffic traffic = Traffic.of(KVGrpc.getPutMethod(), Requests.puts(100, 8, MEBIBYTE));
        try (Connections connections = run.connect(16)) {
            ProcessUsage.forgetPeak(run.pid());
            LoadLength length = LoadLength.requests(run.scale().bigValues());
            // A server may reject values that it has no room for, but it must not fail.
            LoadResult result = ClosedLoop.run(connections, traffic, 64, length);
            run.add(Row.BIG, result.perSecond() * MEBIBYTE / 1e6);
            run.add(Row.BIG_REJECTED, 100.0 * result.failures() / (result.answers() + result.failures()));
            run.add(Row.BIG_PEAK, run.usage().peakMegabytes());
        }
    }

    static void tenMillionKeys(LoadRun run) throws InterruptedException {
        int keys = TEN_MILLION / (run.scale().equals(Scale.SMOKE) ? 500 : 1);
        ByteString value = Requests.value(KEY_BYTES);
        Traffic puts =
                Traffic.of(KVGrpc.getTxnMethod(), n -> Requests.puts(n * KEYS_PER_TXN, KEYS_PER_TXN, KEY_BYTES, value));
        Traffic count = Traffic.of(
                KVGrpc.getRangeMethod(),
                Requests.everything().setCountOnly(true).build().toByteArray());
        try (Connections connections = run.connect(16)) {
            LoadLength txns = LoadLength.requests(keys / KEYS_PER_TXN);
            MeasuredResult filled = run.meter(() -> ClosedLoop.run(connections, puts, 64, txns));
            run.add(Row.TEN_MILLION, filled.load().perSecond() * KEYS_PER_TXN);
            run.add(Row.TEN_MILLION_MEMORY, run.usage().residentMegabytes());
            MeasuredResult counted = run.meter(() -> ClosedLoop.run(connections, count, 1, LoadLength.requests(10)));
            run.add(Row.TEN_MILLION_COUNT, counted.load().micros(0.5) / 1e3);
        }
        run.restart(RunningServer.Ending.STOPPED);
        run.add(Row.TEN_MILLION_RESTART, run.secondsToStart());
    }
}
