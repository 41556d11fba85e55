package dev.pharos.benchmarks.compare;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.Latencies;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.OpenLoop;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.RawMethods;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Loads on a store with a million keys of 16 bytes and values of 256 bytes, whose results depend on the size of the
 * store.
 */
final class MillionLoads {
    private static final int KEY_BYTES = 16;
    private static final int VALUE_BYTES = 256;
    private static final int PROBES_PER_SECOND = 100;

    private MillionLoads() {}

    static void fill(LoadRun run) throws InterruptedException {
        int keys = run.scale().keys();
        Traffic puts = Traffic.of(KVGrpc.getPutMethod(), Requests.puts(keys, KEY_BYTES, VALUE_BYTES));
        try (Connections connections = run.connect(32)) {
            MeasuredResult measuredResult =
                    run.meter(() -> ClosedLoop.run(connections, puts, 1000, LoadLength.requests(keys)));
            run.add(Row.FILL, measuredResult.load().perSecond());
            run.add(Row.FILL_CPU, measuredResult.serverMicros());
        }
        // Servers continue to write in the background after they have responded.
        Thread.sleep(2000);
        run.add(Row.MILLION_MEMORY, run.usage().residentMegabytes());
    }

    static void limited(LoadRun run) throws InterruptedException {
        MeasuredResult measuredResult =
                ranges(run, Requests.everything().setLimit(1000).build().toByteArray());
        run.add(Row.LIMITED_CPU, measuredResult.serverMicros() / 1e3);
        run.add(Row.LIMITED_P50, measuredResult.load().micros(0.5) / 1e3);
    }

    static void count(LoadRun run) throws InterruptedException {
        byte[] request = Requests.everything().setCountOnly(true).build().toByteArray();
        try (Connections connections = run.connect(1)) {
            byte[] answer = connections.ask(RawMethods.of(KVGrpc.getRangeMethod()), request, 30);
            long counted = RangeResponse.parseFrom(answer).getCount();
            if (counted < run.scale().keys()) {
                throw new LoadException("counted " + counted + " keys", null);
            }
        } catch (InvalidProtocolBufferException malformed) {
            throw new LoadException("not an answer", malformed);
        }
        MeasuredResult measuredResult = ranges(run, request);
        run.add(Row.COUNT_CPU, measuredResult.serverMicros() / 1e3);
        run.add(Row.COUNT_P50, measuredResult.load().micros(0.5) / 1e3);
    }

    private static MeasuredResult ranges(LoadRun run, byte[] request) throws InterruptedException {
        Traffic traffic = new Traffic(RawMethods.discarding(KVGrpc.getRangeMethod()), n -> request);
        try (Connections connections = run.connect(2)) {
            int seconds = Math.max(1, run.scale().seconds() / 2);
            ClosedLoop.run(connections, traffic, 1, LoadLength.seconds(seconds));
            return run.meter(() -> ClosedLoop.run(connections, traffic, 1, LoadLength.seconds(seconds)));
        }
    }

    static void list(LoadRun run) throws InterruptedException {
        byte[] request = Requests.everything().build().toByteArray();
        Traffic traffic = new Traffic(RawMethods.discarding(KVGrpc.getRangeMethod()), n -> request);
        try (Connections connections = run.connect(1)) {
            ProcessUsage.forgetPeak(run.pid());
            double before = run.usage().residentMegabytes();
            double stall = longestPutDuring(run, () -> {
                LoadLength length = LoadLength.requests(run.scale().lists());
                MeasuredResult measuredResult = run.meter(() -> ClosedLoop.run(connections, traffic, 1, length));
                run.add(Row.LIST, measuredResult.load().micros(0.5) / 1e6);
                run.add(Row.LIST_CPU, measuredResult.serverMicros() / 1e6);
            });
            run.add(Row.LIST_GROWTH, run.usage().peakMegabytes() - before);
            run.add(Row.LIST_STALL, stall);
        }
    }

    static void restart(LoadRun run) throws InterruptedException {
        run.restart(RunningServer.Ending.STOPPED);
        run.add(Row.RESTART, run.secondsToStart());
        run.restart(RunningServer.Ending.KILLED);
        run.add(Row.RECOVERY, run.secondsToStart());
    }

    static void compact(LoadRun run) throws InterruptedException {
        int overwritten = run.scale().overwritten();
        Traffic puts = Traffic.of(KVGrpc.getPutMethod(), Requests.puts(overwritten, KEY_BYTES, VALUE_BYTES));
        try (Connections connections = run.connect(32)) {
            ClosedLoop.run(connections, puts, 1000, LoadLength.requests(overwritten))
                    .verified();
            byte[] compaction = CompactionRequest.newBuilder()
                    .setRevision(run.scale().keys() + (long) overwritten)
                    .setPhysical(true)
                    .build()
                    .toByteArray();
            double stall = longestPutDuring(run, () -> {
                long begun = System.nanoTime();
                connections.ask(RawMethods.of(KVGrpc.getCompactMethod()), compaction, 300);
                run.add(Row.COMPACTION, (System.nanoTime() - begun) / 1e9);
            });
            run.add(Row.COMPACTION_STALL, stall);
        }
    }

    /** Sends puts at a steady rate while an operation runs. Returns the longest latency in milliseconds. */
    private static double longestPutDuring(LoadRun run, Something something) throws InterruptedException {
        ByteString key = ByteString.copyFromUtf8("probe");
        Traffic probe = Traffic.of(KVGrpc.getPutMethod(), n -> Requests.stampedPut(key, Long.BYTES));
        AtomicBoolean over = new AtomicBoolean();
        Latencies probes = new Latencies();
        try (Connections connections = run.connect(1)) {
            Thread prober = new Thread(() -> {
                try {
                    while (!over.get()) {
                        LoadResult result =
                                OpenLoop.run(connections, probe, PROBES_PER_SECOND, LoadLength.requests(10));
                        probes.addAll(result.latencies());
                    }
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
            });
            prober.start();
            try {
                something.run();
            } finally {
                over.set(true);
                prober.join();
            }
        }
        return probes.max() / 1e6;
    }

    private interface Something {
        void run() throws InterruptedException;
    }
}
