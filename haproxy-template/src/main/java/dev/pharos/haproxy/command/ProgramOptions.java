package dev.pharos.haproxy.command;

import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.runtime.Reloader;
import dev.pharos.haproxy.runtime.RunningHaproxy;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.sync.ChildHaproxyTarget;
import dev.pharos.haproxy.sync.CommandTarget;
import dev.pharos.haproxy.sync.ReloadRateLimiter;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the program that uses the files: how it is checked, reached and reloaded. */
final class ProgramOptions {
    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description = "judges files before they are in place; empty for none (haproxy -c -f {file})")
    @Nullable
    String check;

    @Option(
            names = "--master",
            paramLabel = "SOCKET",
            description = "what HAProxy was started with as -S (/run/haproxy-master.sock)")
    @Nullable
    String master;

    @Option(
            names = "--stats",
            paramLabel = "SOCKET",
            description = "HAProxy's 'stats socket' of level admin; with --reload, no master is needed")
    @Nullable
    String stats;

    @Option(
            names = "--reload",
            paramLabel = "COMMAND",
            description = "lets the program read its files again; without --stats it is any program, such as nginx")
    @Nullable
    String reload;

    @Option(
            names = "--exec",
            paramLabel = "PROGRAM",
            arity = "0..1",
            fallbackValue = "haproxy",
            description = "start HAProxy, with a master at --master, and start it again whenever it ends")
    @Nullable
    String exec;

    @Option(names = "--static-servers", description = "never add or delete servers in a running HAProxy")
    boolean staticServers;

    @Option(
            names = "--drain",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "for so long sessions may last whose server goes (${DEFAULT-VALUE})")
    Duration drain = Duration.ofSeconds(30);

    @Option(
            names = "--reload-gap",
            paramLabel = "TIME",
            defaultValue = "1s",
            description = "between two reloads at least (${DEFAULT-VALUE})")
    Duration reloadGap = Duration.ofSeconds(1);

    @Option(
            names = "--reload-every",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "after ten reloads without a rest, one in this time (${DEFAULT-VALUE})")
    Duration reloadEvery = Duration.ofSeconds(10);

    private static final int BURST = 10;

    ConfigValidator validator() {
        String program = exec == null ? "haproxy" : "'" + exec.replace("'", "'\\''") + "'";
        return new ConfigValidator(check != null ? check : program + " -c -f " + ConfigValidator.FILE);
    }

    ReloadRateLimiter budget() {
        return new ReloadRateLimiter(BURST, reloadEvery, reloadGap, System.nanoTime());
    }

    /** Returns the program to update. Doesn't connect yet. */
    SyncTarget target(FileOptions files) {
        if (reload != null && stats == null) {
            return new CommandTarget(reload);
        }
        RunningHaproxyOptions options = reload != null && stats != null
                ? RunningHaproxyOptions.stats(stats, Reloader.withCommand(List.of("/bin/sh", "-c", reload)))
                : RunningHaproxyOptions.master(masterAddress(files));
        return RunningHaproxy.open(withServerOptions(options));
    }

    private String masterAddress(FileOptions files) {
        return master != null ? master : files.socket("haproxy-master.sock").toString();
    }

    private RunningHaproxyOptions withServerOptions(RunningHaproxyOptions options) {
        return options.withDrainTime(drain).withServers(staticServers ? ServerUpdates.STATIC : ServerUpdates.DYNAMIC);
    }

    /** The same, but with {@code --exec} a child process. Another thread calls {@code whenEnded} when it has ended. */
    SyncTarget target(FileOptions files, Runnable whenEnded) {
        if (exec == null) {
            return target(files);
        }
        if (reload != null || stats != null) {
            throw new IllegalArgumentException(
                    "--exec reloads by its master; it goes with neither --reload nor --stats");
        }
        String address = masterAddress(files);
        ChildHaproxyTarget.Start start =
                new ChildHaproxyTarget.Start(exec, address, files.first(), files.socket("haproxy-exec.pid"));
        return new ChildHaproxyTarget(start, withServerOptions(RunningHaproxyOptions.master(address)), whenEnded);
    }
}
