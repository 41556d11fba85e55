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
import dev.pharos.wire.internal.platform.Processes;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for the application that uses the files: how it is checked, reached and reloaded. */
final class ProgramOptions {
    @Option(
            names = "--check",
            paramLabel = "COMMAND",
            description = "command that validates new files before they are installed; empty disables validation"
                    + " (default: haproxy -c -f {file})")
    @Nullable
    String check;

    @Option(
            names = "--master",
            paramLabel = "SOCKET",
            description = "HAProxy's master socket, as set with its option -S (default: /run/haproxy-master.sock)")
    @Nullable
    String master;

    @Option(
            names = "--stats",
            paramLabel = "SOCKET",
            description =
                    "HAProxy's 'stats socket' with level admin; together with --reload, it replaces the master socket")
    @Nullable
    String stats;

    @Option(
            names = "--reload",
            paramLabel = "COMMAND",
            description = "command that reloads the configuration; without --stats, the application need not be"
                    + " HAProxy (for example, nginx)")
    @Nullable
    String reload;

    @Option(
            names = "--exec",
            paramLabel = "PROGRAM",
            arity = "0..1",
            fallbackValue = "haproxy",
            description = "start HAProxy with its master socket at --master, and restart it whenever it exits (default"
                    + " PROGRAM: haproxy)")
    @Nullable
    String exec;

    @Option(names = "--static-servers", description = "never add or delete servers in a running HAProxy")
    boolean staticServers;

    @Option(
            names = "--drain",
            paramLabel = "TIME",
            defaultValue = "30s",
            description = "how long the sessions of a removed server may continue before they are closed (default:"
                    + " ${DEFAULT-VALUE})")
    Duration drain = Duration.ofSeconds(30);

    @Option(
            names = "--reload-gap",
            paramLabel = "TIME",
            defaultValue = "1s",
            description = "minimum interval between two reloads (default: ${DEFAULT-VALUE})")
    Duration reloadGap = Duration.ofSeconds(1);

    @Option(
            names = "--reload-every",
            paramLabel = "TIME",
            defaultValue = "10s",
            description = "minimum interval between reloads after a burst of ten (default: ${DEFAULT-VALUE})")
    Duration reloadEvery = Duration.ofSeconds(10);

    private static final int BURST = 10;

    ConfigValidator validator() {
        String program = exec == null ? "haproxy" : "'" + exec.replace("'", "'\\''") + "'";
        return new ConfigValidator(check != null ? check : program + " -c -f " + ConfigValidator.FILE);
    }

    ReloadRateLimiter rateLimiter() {
        return new ReloadRateLimiter(BURST, reloadEvery, reloadGap, System.nanoTime());
    }

    /** Returns the application to update. Doesn't connect yet. */
    SyncTarget target(FileOptions files) {
        if (reload != null && stats == null) {
            return new CommandTarget(reload);
        }
        RunningHaproxyOptions options = reload != null && stats != null
                ? RunningHaproxyOptions.stats(stats, Reloader.withCommand(Processes.inShell(reload)))
                : RunningHaproxyOptions.master(masterAddress(files));
        return RunningHaproxy.open(withServerOptions(options));
    }

    private String masterAddress(FileOptions files) {
        return master != null ? master : files.socket("haproxy-master.sock").toString();
    }

    private RunningHaproxyOptions withServerOptions(RunningHaproxyOptions options) {
        return options.withDrainTime(drain).withServers(staticServers ? ServerUpdates.STATIC : ServerUpdates.DYNAMIC);
    }

    /** Like {@link #target(FileOptions)}, but runs HAProxy with {@code --exec}, and reports when it exits. */
    SyncTarget target(FileOptions files, Runnable onExit) {
        if (exec == null) {
            return target(files);
        }
        if (reload != null || stats != null) {
            throw new IllegalArgumentException(
                    "--exec cannot be combined with --reload or --stats, because it uses the master socket");
        }
        String address = masterAddress(files);
        ChildHaproxyTarget.Start start =
                new ChildHaproxyTarget.Start(exec, address, files.first(), files.socket("haproxy-exec.pid"));
        return new ChildHaproxyTarget(start, withServerOptions(RunningHaproxyOptions.master(address)), onExit);
    }
}
