package dev.pharos.benchmarks.compare;

import com.google.protobuf.ByteString;
import dev.pharos.benchmarks.load.Connections;
import dev.pharos.benchmarks.load.LoadException;
import dev.pharos.benchmarks.load.LoadLength;
import dev.pharos.benchmarks.load.LoadResult;
import dev.pharos.benchmarks.load.ProcessUsage;
import dev.pharos.benchmarks.load.Requests;
import java.nio.file.Path;

/**
 * One run of loads against one server, with what they need and with methods to record their results. Not thread-safe.
 */
final class LoadRun {
    private static final int CORES = Runtime.getRuntime().availableProcessors();
    private static final ByteString FIRST_KEY = Requests.key(0, 16);

    private final ComparisonPlan plan;
    private final Results results;
    private String loadName = "";
    private RunningServer server;

    private LoadRun(RunningServer server, ComparisonPlan plan, Results results) {
        this.server = server;
        this.plan = plan;
        this.results = results;
    }

    /** Runs the loads in a folder of their own. If one fails, records that and continues with the next one. */
    static void run(ComparisonPlan plan, ServerKind kind, Path folder, Results results) throws InterruptedException {
        RunningServer server;
        try {
            server = RunningServer.start(kind, folder, FIRST_KEY);
        } catch (LoadException failure) {
            results.failed("start", String.valueOf(failure.getMessage()));
            return;
        }
        LoadRun run = new LoadRun(server, plan, results);
        try {
            for (Load load : plan.loads()) {
                run.run(load, folder);
            }
        } catch (LoadException failure) {
            results.failed("restart", String.valueOf(failure.getMessage()));
        } finally {
            run.server.discard();
        }
    }

    private void run(Load load, Path folder) throws InterruptedException {
        loadName = load.name();
        plan.barrier().arriveAndAwaitAdvance();
        plan.progress().accept(loadName);
        try {
            load.step().run(this);
        } catch (LoadException failure) {
            results.failed(loadName, String.valueOf(failure.getMessage()));
            plan.progress().accept("failed: " + failure.getMessage());
            if (!server.isAlive()) {
                server = RunningServer.start(server.kind(), folder, FIRST_KEY);
            }
        }
    }

    Scale scale() {
        return plan.scale();
    }

    ServerKind kind() {
        return server.kind();
    }

    long pid() {
        return server.pid();
    }

    double secondsToStart() {
        return server.secondsToStart();
    }

    Connections connect(int count) throws InterruptedException {
        return new Connections(kind().endpoint(), count);
    }

    void restart(RunningServer.Ending ending) throws InterruptedException {
        server = server.again(ending, FIRST_KEY);
    }

    /** Kills the server and starts it again. The new process has received no requests when this method returns. */
    void restartUnasked() throws InterruptedException {
        server = server.restartUntilReady();
    }

    ProcessUsage usage() {
        return ProcessUsage.of(pid());
    }

    void add(Row row, double value) {
        results.add(row, value);
        plan.progress().accept("  " + row.title + ": " + Report.number(value) + " " + row.unit);
    }

    /** Runs a load and measures the processor time of server, generator and all other processes. */
    MeasuredResult meter(Measured measured) throws InterruptedException {
        plan.barrier().arriveAndAwaitAdvance();
        long self = ProcessHandle.current().pid();
        double machine = ProcessUsage.machineBusySeconds();
        double ours = ProcessUsage.of(self).cpuSeconds();
        double theirs = usage().cpuSeconds();
        long begun = System.nanoTime();
        LoadResult result = measured.run().verified();
        double wall = (System.nanoTime() - begun) / 1e9;
        theirs = usage().cpuSeconds() - theirs;
        ours = ProcessUsage.of(self).cpuSeconds() - ours;
        machine = ProcessUsage.machineBusySeconds() - machine;
        MeasuredResult measuredResult =
                new MeasuredResult(result, theirs, ours, Math.max(0, machine - ours - theirs) / wall / CORES);
        results.circumstances(loadName, measuredResult.foreignShare(), measuredResult.clientMicros());
        return measuredResult;
    }

    /**
     * Runs a load twice, first for half the time without measuring. This compiles the code that only this load uses,
     * and lets the server finish the work that earlier loads have left.
     */
    MeasuredResult meterWarm(LoadFor load) throws InterruptedException {
        load.run(LoadLength.seconds(Math.max(1, scale().seconds() / 2)));
        return meter(() -> load.run(LoadLength.seconds(scale().seconds())));
    }

    /** A load that can be interrupted. */
    interface Measured {
        LoadResult run() throws InterruptedException;
    }

    /** A load with a given length. */
    interface LoadFor {
        LoadResult run(LoadLength length) throws InterruptedException;
    }
}
