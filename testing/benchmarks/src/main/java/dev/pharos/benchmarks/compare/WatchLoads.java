package dev.pharos.benchmarks.compare;

import com.google.protobuf.ByteString;
import dev.pharos.benchmarks.load.ClosedLoop;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.OpenLoop;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.Requests;
import dev.pharos.benchmarks.load.Traffic;
import dev.pharos.benchmarks.load.WatchLoad;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import io.grpc.ClientCall;
import java.util.ArrayList;
import java.util.List;

/** Watch loads: many watchers of one key with a steady rate of puts, and watchers that don't read. */
final class WatchLoads {
    private static final ByteString KEY = ByteString.copyFromUtf8("watched");
    private static final int VALUE_BYTES = 256;
    private static final int STALLED = 10;
    private static final int STALLED_VALUE_BYTES = 4096;

    private WatchLoads() {}

    static void square(LoadRun run) throws InterruptedException {
        fanOut(run, new Shape(100, 100, 5), Row.WATCH_SQUARE_CPU, Row.WATCH_SQUARE_P99);
    }

    static void deep(LoadRun run) throws InterruptedException {
        fanOut(run, new Shape(10, 100, 100), Row.WATCH_DEEP_CPU, Row.WATCH_DEEP_P99);
    }

    static void wide(LoadRun run) throws InterruptedException {
        fanOut(run, new Shape(100, 1, 300), Row.WATCH_WIDE_CPU, Row.WATCH_WIDE_P99);
    }

    private static void fanOut(LoadRun run, Shape shape, Row cpu, Row p99) throws InterruptedException {
        Traffic puts = Traffic.of(KVGrpc.getPutMethod(), n -> Requests.stampedPut(KEY, VALUE_BYTES));
        LoadLength length = LoadLength.seconds(run.scale().seconds() * 2L);
        try (Connections connections = run.connect(shape.streams());
                Connections writer = run.connect(1);
                WatchLoad crowd = WatchLoad.open(connections, WatchLoad.key(KEY), shape.streams(), shape.watchers())) {
            OpenLoop.run(
                    writer,
                    puts,
                    shape.putsPerSecond(),
                    LoadLength.seconds(run.scale().warmUpSeconds()));
            long before = crowd.events();
            MeasuredResult measuredResult = run.meter(() -> {
                var sent = OpenLoop.run(writer, puts, shape.putsPerSecond(), length);
                crowd.awaitEvents(before + sent.answers() * shape.streams() * shape.watchers());
                return sent;
            });
            run.add(cpu, measuredResult.serverMicrosPer(crowd.events() - before));
            run.add(p99, crowd.latencies().percentile(0.99) / 1e6);
        }
    }

    /** Streams that stop reading must neither slow down writers nor take unlimited memory. */
    static void stalled(LoadRun run) throws InterruptedException {
        Traffic puts = Traffic.of(
                KVGrpc.getPutMethod(), n -> Requests.stampedPut(Requests.key(n % 1000, 8), STALLED_VALUE_BYTES));
        var all = dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest.newBuilder()
                .setKey(ByteString.copyFrom(new byte[1]))
                .setRangeEnd(ByteString.copyFrom(new byte[1]))
                .build();
        try (Connections connections = run.connect(STALLED);
                Connections writers = run.connect(16)) {
            List<ClientCall<byte[], byte[]>> calls = new ArrayList<>();
            for (int i = 0; i < STALLED; i++) {
                calls.add(WatchLoad.stalled(connections, i, all));
            }
            ProcessUsage.forgetPeak(run.pid());
            double before = run.usage().residentMegabytes();
            LoadLength length = LoadLength.seconds(run.scale().seconds() * 2L);
            MeasuredResult measuredResult = run.meter(() -> ClosedLoop.run(writers, puts, 64, length));
            run.add(Row.STALLED_P99, measuredResult.load().micros(0.99) / 1e3);
            run.add(Row.STALLED_GROWTH, run.usage().peakMegabytes() - before);
            calls.forEach(call -> call.cancel("the load is over", null));
        }
    }

    private record Shape(int streams, int watchers, int putsPerSecond) {}
}
