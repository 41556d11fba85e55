package dev.pharos.cli.etcd.commands;

import dev.pharos.cli.etcd.commands.LoadGenerator.LoadStatistics;
import dev.pharos.cli.etcd.commands.Workload.Size;
import dev.pharos.cli.frame.Command;
import dev.pharos.cli.frame.CommandSyntax;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.cli.frame.output.OutputBuffer;
import dev.pharos.client.Client;
import dev.pharos.runtime.process.ExitCode;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** {@code check perf}: writes keys for a minute and checks throughput and latency. */
public final class CheckPerfCommand implements Command {
    private static final long SECONDS = 60;
    private static final int KEY_BYTES = 256;
    private static final int VALUE_BYTES = 1_024;
    private static final double MIN_SHARE = 0.9;
    private static final double MAX_SECONDS = 0.5;
    private static final double MAX_DEVIATION = 0.1;

    @Override
    public CommandSyntax syntax() {
        return new CommandSyntax(
                "check perf", "", "Check the performance of the etcd cluster", Workload.flags("/etcdctl-check-perf/"));
    }

    @Override
    public void run(RunningCommand runningCommand) throws InterruptedException {
        Size size = Workload.parse(runningCommand.arguments().string("load"));
        Client client = runningCommand.client();
        TestKeyCleanup cleanup = new TestKeyCleanup(runningCommand, client);
        cleanup.requireNoKeys(command -> "'" + command + "'");
        LoadStatistics statistics = generateLoad(
                runningCommand, size, new LoadGenerator(runningCommand, client, size, KEY_BYTES, VALUE_BYTES));
        cleanup.deleteKeys();
        if (!evaluate(runningCommand.out(), size, statistics)) {
            runningCommand.out().line("FAIL");
            throw ExitException.silent(ExitCode.ERROR.number());
        }
        runningCommand.out().line("PASS");
    }

    private static LoadStatistics generateLoad(RunningCommand runningCommand, Size size, LoadGenerator generator)
            throws InterruptedException {
        ProgressLine progress = runningCommand.progress();
        long start = System.nanoTime();
        long total = SECONDS * size.writesPerSecond();
        for (long write = 0; write < total; write++) {
            long due = start + TimeUnit.SECONDS.toNanos(1) * write / size.writesPerSecond();
            long left = due - System.nanoTime();
            while (left > 0) {
                LockSupport.parkNanos(left);
                left = due - System.nanoTime();
            }
            long elapsed = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start);
            if (elapsed >= SECONDS) {
                break;
            }
            progress.show(elapsed + " of " + SECONDS + " s");
            generator.write();
        }
        LoadStatistics statistics = generator.finish(start);
        progress.clear();
        return statistics;
    }

    private static boolean evaluate(OutputBuffer out, Size size, LoadStatistics statistics) {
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
}
