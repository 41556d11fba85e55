package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.KeyRangeArguments.RawKeyRange;
import dev.pharos.cli.etcd.commands.LoadGenerator.LoadStatistics;
import dev.pharos.cli.frame.BatchedDeletion;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.Flag;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.model.Endpoint;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.DefragmentRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.value.KeyRange;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;

/** The commands that begin with {@code check}. They put a load on a cluster, and delete their keys afterwards. */
public final class CheckCommands {
    private static final long PERF_SECONDS = 60;
    private static final int PERF_KEY_BYTES = 256;
    private static final int PERF_VALUE_BYTES = 1_024;
    private static final double MIN_SHARE = 0.9;
    private static final double MAX_SECONDS = 0.5;
    private static final double MAX_DEVIATION = 0.1;

    private static final String MEMORY_METRIC = "process_resident_memory_bytes ";
    private static final int METRICS_TIMEOUT_MILLIS = 5_000;
    private static final int SCALE_KEY_BYTES = 512;
    private static final int SCALE_VALUE_BYTES = 512;
    private static final double MEBIBYTE = 1024 * 1024;

    /**
     * The size of a load, with the numbers of etcd's tool.
     *
     * @param clients the number of requests in flight
     */
    private record Size(int writesPerSecond, int clients, int pairs) {}

    private final RunningCommand command;
    private final Size size;
    private final Client client;
    private final RawKeyRange range;

    private CheckCommands(RunningCommand command) throws InterruptedException {
        String load = command.arguments().string("load");
        this.command = command;
        this.size = switch (load) {
            case "s", "small" -> new Size(150, 50, 10_000);
            case "m", "medium" -> new Size(1_000, 200, 100_000);
            case "l", "large" -> new Size(8_000, 500, 1_000_000);
            case "xl", "xLarge" -> new Size(15_000, 1_000, 3_000_000);
            default -> throw new ExitException(ExitCode.BAD_FEATURE, "unknown load option " + load);
        };
        this.client = command.client();
        this.range = KeyRangeArguments.prefix(command.arguments().string("prefix"));
    }

    public static List<Command> all() {
        return List.of(
                Command.of(
                        new CommandSyntax(
                                "check perf",
                                "",
                                "Check the performance of the etcd cluster",
                                flags("/etcdctl-check-perf/")),
                        command -> new CheckCommands(command).checkPerformance()),
                Command.of(
                        new CommandSyntax(
                                "check datascale",
                                "",
                                "Check the memory usage of holding data for different workloads on a given server"
                                        + " endpoint.",
                                flags("/etcdctl-check-datascale/")),
                        command -> new CheckCommands(command).checkDataScale()));
    }

    private static List<Flag> flags(String prefix) {
        return List.of(
                Flag.bool("auto-compact", "Compact storage with last revision after test is finished."),
                Flag.bool("auto-defrag", "Defragment storage after test is finished."),
                Flag.string(
                        "load",
                        "s",
                        "The workload model. Accepted workloads: s(small), m(medium), l(large), xl(xLarge)"),
                Flag.string(
                        "prefix",
                        prefix,
                        "The prefix for writing the test keys. It must be empty, and is deleted at the end."));
    }

    /** {@code check perf}: writes keys for a minute and checks throughput and latency. */
    private void checkPerformance() throws InterruptedException {
        requireNoKeys(line -> "'" + line + "'");
        LoadStatistics statistics = writeAtFixedRate();
        deleteKeys();
        if (!evaluate(statistics)) {
            command.out().line("FAIL");
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        command.out().line("PASS");
    }

    private LoadStatistics writeAtFixedRate() throws InterruptedException {
        LoadGenerator generator = new LoadGenerator(command, client, size.clients(), PERF_KEY_BYTES, PERF_VALUE_BYTES);
        ProgressLine progress = command.progress();
        long start = System.nanoTime();
        long total = PERF_SECONDS * size.writesPerSecond();
        for (long write = 0; write < total; write++) {
            long due = start + TimeUnit.SECONDS.toNanos(1) * write / size.writesPerSecond();
            long left = due - System.nanoTime();
            while (left > 0) {
                LockSupport.parkNanos(left);
                left = due - System.nanoTime();
            }
            long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            if (elapsed >= PERF_SECONDS) {
                break;
            }
            progress.show(elapsed + " of " + PERF_SECONDS + " s");
            generator.write();
        }
        LoadStatistics statistics = generator.finish(start);
        progress.clear();
        return statistics;
    }

    private boolean evaluate(LoadStatistics statistics) {
        OutputBuffer out = command.out();
        boolean passes = !statistics.printErrors(out);
        long throughput = (long) statistics.writesPerSecond() + 1;
        if (statistics.writesPerSecond() / size.writesPerSecond() <= MIN_SHARE) {
            out.line("FAIL: Throughput too low: " + throughput + " writes/s");
            passes = false;
        } else {
            out.line("PASS: Throughput is " + throughput + " writes/s");
        }
        if (statistics.slowestSeconds() > MAX_SECONDS) {
            out.line("Slowest request took too long: " + seconds(statistics.slowestSeconds()));
            passes = false;
        } else {
            out.line("PASS: Slowest request took " + seconds(statistics.slowestSeconds()));
        }
        if (statistics.deviationSeconds() > MAX_DEVIATION) {
            out.line("Stddev too high: " + seconds(statistics.deviationSeconds()));
            return false;
        }
        out.line("PASS: Stddev is " + seconds(statistics.deviationSeconds()));
        return passes;
    }

    private static String seconds(double value) {
        return String.format(Locale.ROOT, "%fs", value);
    }

    /** {@code check datascale}: writes keys and prints how much memory of the member they take. */
    private void checkDataScale() throws InterruptedException {
        requireNoKeys(UnaryOperator.identity());
        double before = memory("before");
        command.out()
                .line("Start data scale check for work load [" + size.pairs() + " key-value pairs, "
                        + (SCALE_KEY_BYTES + SCALE_VALUE_BYTES) + " bytes per key-value, " + size.clients()
                        + " concurrent clients].")
                .flush();
        LoadStatistics statistics = writeAllPairs();
        double after = memory("after");
        deleteKeys();
        if (statistics.printErrors(command.out())) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        String used = String.format(Locale.ROOT, "%.2f", (after - before) / MEBIBYTE);
        command.out().line("PASS: Approximate system memory used : " + used + " MB.");
    }

    private LoadStatistics writeAllPairs() throws InterruptedException {
        LoadGenerator generator =
                new LoadGenerator(command, client, size.clients(), SCALE_KEY_BYTES, SCALE_VALUE_BYTES);
        ProgressLine progress = command.progress();
        long start = System.nanoTime();
        for (int i = 0; i < size.pairs(); i++) {
            progress.show(i + " of " + size.pairs() + " pairs");
            generator.write();
        }
        LoadStatistics statistics = generator.finish(start);
        progress.clear();
        return statistics;
    }

    private double memory(String when) {
        OptionalDouble bytes = readResidentBytes(command.endpoints().get(0));
        if (bytes.isEmpty()) {
            command.out().line("FAIL: Could not read process_resident_memory_bytes " + when + " the put operations.");
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        return bytes.getAsDouble();
    }

    /** The resident memory of a member, from its metrics; empty if it can't be read. */
    private static OptionalDouble readResidentBytes(String endpoint) {
        String address = endpoint.contains("://") ? endpoint : "http://" + endpoint;
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(address + "/metrics").toURL().openConnection();
            connection.setConnectTimeout(METRICS_TIMEOUT_MILLIS);
            connection.setReadTimeout(METRICS_TIMEOUT_MILLIS);
            try (BufferedReader lines =
                    new BufferedReader(new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
                return lines.lines()
                        .filter(line -> line.startsWith(MEMORY_METRIC))
                        .mapToDouble(line -> Double.parseDouble(line.substring(MEMORY_METRIC.length())))
                        .findFirst();
            }
        } catch (IOException | IllegalArgumentException unreadable) {
            // The caller reports that the metric is not available.
            return OptionalDouble.empty();
        }
    }

    /**
     * Requires that there are no keys with the prefix, because the check would delete them.
     *
     * @param quoting formats the command in the error that deletes the keys
     * @throws ExitException if there are keys
     */
    private void requireNoKeys(UnaryOperator<String> quoting) throws InterruptedException {
        RangeRequest request = RangeRequest.newBuilder()
                .setKey(range.key())
                .setRangeEnd(range.rangeEnd())
                .setLimit(1)
                .build();
        if (command.await(client.rpc().kv().range(request, command.timeout())).getKvsCount() > 0) {
            String prefix = command.arguments().string("prefix");
            throw new ExitException(
                    ExitCode.INVALID_INPUT,
                    "prefix " + GoStringLiterals.quote(prefix) + " has keys. Delete with "
                            + quoting.apply("etcdctl del --prefix " + prefix) + " first");
        }
    }

    private void deleteKeys() throws InterruptedException {
        KeyRange keys = KeyRange.from(range.key(), range.rangeEnd());
        Kv kv = client.kv().withTimeout(command.unlimited());
        long revision = BatchedDeletion.withTrimming(
                        () -> BatchedDeletion.trim(kv, keys), () -> kv.delete(Delete.range(keys)))
                .revision();
        if (command.arguments().isTrue("auto-compact")) {
            compact(revision);
        }
        if (command.arguments().isTrue("auto-defrag")) {
            for (String endpoint : command.endpoints()) {
                defragment(endpoint);
            }
        }
    }

    private void compact(long revision) throws InterruptedException {
        command.out().line("Compacting with revision " + revision).flush();
        CompactionRequest request = CompactionRequest.newBuilder()
                .setRevision(revision)
                .setPhysical(true)
                .build();
        command.await(client.rpc().kv().compact(request, command.unlimited()));
        command.out().line("Compacted with revision " + revision).flush();
    }

    private void defragment(String endpoint) throws InterruptedException {
        command.out().line("Defragmenting " + GoStringLiterals.quote(endpoint)).flush();
        try (Client one = client.forEndpoint(Endpoint.parse(endpoint))) {
            command.await(
                    one.rpc().maintenance().defragment(DefragmentRequest.getDefaultInstance(), command.unlimited()));
        }
        command.out().line("Defragmented " + GoStringLiterals.quote(endpoint)).flush();
    }
}
