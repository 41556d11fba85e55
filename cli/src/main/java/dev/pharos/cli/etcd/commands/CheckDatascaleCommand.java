package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.LoadGenerator.LoadStatistics;
import dev.pharos.cli.etcd.commands.Workload.Size;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.client.Client;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.OptionalDouble;
import java.util.function.UnaryOperator;

/** {@code check datascale}: writes keys and prints how much memory of the member they take. */
public final class CheckDatascaleCommand implements Command {
    private static final int KEY_BYTES = 512;
    private static final int VALUE_BYTES = 512;
    private static final double MEBIBYTE = 1024 * 1024;

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "check datascale",
                "",
                "Check the memory usage of holding data for different workloads on a given server endpoint.",
                Workload.flags("/etcdctl-check-datascale/"));
    }

    @Override
    public void run(RunningCommand command) throws InterruptedException {
        Size size = Workload.parse(command.arguments().string("load"));
        Client client = command.client();
        TestKeyCleanup cleanup = new TestKeyCleanup(command, client);
        cleanup.requireNoKeys(UnaryOperator.identity());
        double before = memory(command, "before");
        command.out()
                .line("Start data scale check for work load [" + size.pairs() + " key-value pairs, "
                        + (KEY_BYTES + VALUE_BYTES) + " bytes per key-value, " + size.clients()
                        + " concurrent clients].")
                .flush();
        LoadStatistics statistics =
                write(command, size, new LoadGenerator(command, client, size, KEY_BYTES, VALUE_BYTES));
        double after = memory(command, "after");
        cleanup.deleteKeys();
        if (statistics.printErrors(command.out())) {
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        String used = String.format(Locale.ROOT, "%.2f", (after - before) / MEBIBYTE);
        command.out().line("PASS: Approximate system memory used : " + used + " MB.");
    }

    private static LoadStatistics write(RunningCommand command, Size size, LoadGenerator generator)
            throws InterruptedException {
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

    private static double memory(RunningCommand command, String when) {
        OptionalDouble bytes = ResidentMemory.readBytes(command.endpoints().get(0));
        if (bytes.isEmpty()) {
            command.out().line("FAIL: Could not read process_resident_memory_bytes " + when + " the put operations.");
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        return bytes.getAsDouble();
    }

    /** Reads the resident memory of a member from its metrics. */
    private static final class ResidentMemory {
        private static final String METRIC = "process_resident_memory_bytes ";
        private static final int TIMEOUT_MILLIS = 5_000;

        /** The memory in bytes; empty if it can't be read. */
        static OptionalDouble readBytes(String endpoint) {
            String address = endpoint.contains("://") ? endpoint : "http://" + endpoint;
            try {
                HttpURLConnection connection = (HttpURLConnection)
                        URI.create(address + "/metrics").toURL().openConnection();
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                try (BufferedReader lines = new BufferedReader(
                        new InputStreamReader(connection.getInputStream(), StandardCharsets.UTF_8))) {
                    return lines.lines()
                            .filter(line -> line.startsWith(METRIC))
                            .mapToDouble(line -> Double.parseDouble(line.substring(METRIC.length())))
                            .findFirst();
                }
            } catch (IOException | IllegalArgumentException unreadable) {
                // The caller reports that the metric is not available.
                return OptionalDouble.empty();
            }
        }
    }
}
