package dev.pharos.haproxy.sync;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.haproxy.files.AtomicFileWriter;
import dev.pharos.haproxy.runtime.ControlSocket;
import dev.pharos.haproxy.runtime.ProcessList;
import dev.pharos.haproxy.runtime.RunningHaproxy;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions;
import dev.pharos.haproxy.runtime.SyncTarget;
import dev.pharos.haproxy.runtime.UpdatePlan;
import dev.pharos.wire.internal.platform.Processes;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Runs HAProxy as a child process. It is started when its files are written, restarted when it exits, and stopped with
 * this process. If this process is killed, HAProxy continues, and the next run takes it over.
 *
 * <p><b>Limit.</b> If another process has started the HAProxy at this socket, it is updated, but not stopped.
 */
public final class ChildHaproxyTarget implements SyncTarget {
    private static final System.Logger LOG = System.getLogger(ChildHaproxyTarget.class.getName());
    private static final Duration START = Duration.ofSeconds(30);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(5);

    private final RunningHaproxy proxy;
    private final ControlSocket socket;
    private final List<String> command;
    private final Path pidFile;
    private final Duration drainTime;
    private final Runnable onExit;
    private Optional<ProcessHandle> master = Optional.empty();

    /**
     * The parameters of the HAProxy process.
     *
     * @param program the name or path of HAProxy
     * @param socket the address of the master's socket
     * @param pidFile the file for the master's process id; it shows the next run that this process has started HAProxy
     */
    public record Start(String program, String socket, Path config, Path pidFile) {
        private List<String> command() {
            return List.of(program, "-W", "-S", socket, "-p", pidFile.toString(), "-f", config.toString());
        }
    }

    /** @param onExit is called on another thread when HAProxy has exited */
    public ChildHaproxyTarget(Start start, RunningHaproxyOptions options, Runnable onExit) {
        this.proxy = RunningHaproxy.open(options);
        this.socket = ControlSocket.ofMaster(start.socket());
        this.command = start.command();
        this.pidFile = start.pidFile();
        this.drainTime = options.drainTime();
        this.onExit = onExit;
    }

    @Override
    public UpdatePlan plan(String running, String wanted) {
        return isRunning()
                ? proxy.plan(running, wanted)
                : UpdatePlan.reload(wanted, List.of("HAProxy was not running"));
    }

    @Override
    public ApplyResult apply(UpdatePlan plan) throws InterruptedException {
        return isRunning() ? proxy.apply(plan) : start(plan);
    }

    private ApplyResult start(UpdatePlan plan) throws InterruptedException {
        long start = System.nanoTime();
        List<String> problems;
        try {
            RunningHaproxy.prepare(plan.wanted());
            Process process = new ProcessBuilder(command).inheritIO().start();
            watchProcess(process.toHandle());
            while (!proxy.isRunning() && process.isAlive() && System.nanoTime() - start < START.toNanos()) {
                process.waitFor(10, TimeUnit.MILLISECONDS);
            }
            problems = process.isAlive()
                    ? proxy.drift(plan.wanted())
                    : List.of(command.get(0) + " exited with code " + process.exitValue()
                            + " during startup; see the output of haproxy-template for its messages");
        } catch (IOException failure) {
            problems = List.of(String.valueOf(failure.getMessage()));
        }
        Method method = master.filter(ProcessHandle::isAlive).isPresent() ? Method.RELOADED : Method.FAILED;
        return new ApplyResult(method, 0, plan.reasons(), problems, Duration.ofNanos(System.nanoTime() - start));
    }

    private void watchProcess(ProcessHandle process) {
        master = Optional.of(process);
        detach(process.onExit().thenRun(onExit));
    }

    @Override
    public List<String> drift(String wanted) {
        return proxy.drift(wanted);
    }

    @Override
    public boolean disableServers(String wanted) {
        return proxy.disableServers(wanted);
    }

    @Override
    public boolean isRunning() {
        return master.filter(ProcessHandle::isAlive).isPresent() || takeOverRunning() || socket.isOpen();
    }

    @Override
    public boolean isChild() {
        return true;
    }

    /** Takes over a HAProxy that an earlier run has started; returns false if there is none. */
    private boolean takeOverRunning() {
        try {
            Optional<String> started = socket.isOpen() ? AtomicFileWriter.read(pidFile) : Optional.empty();
            if (started.isEmpty()) {
                return false;
            }
            long process =
                    ProcessList.parse(socket.ask("show proc", RESPONSE_TIMEOUT)).master();
            if (!started.get().strip().equals(Long.toString(process))) {
                return false;
            }
            LOG.log(System.Logger.Level.INFO, "adopting the running HAProxy process {0}", "" + process);
            ProcessHandle.of(process).ifPresent(this::watchProcess);
            return true;
        } catch (IOException unknown) {
            return false;
        }
    }

    /** Stops HAProxy. Its sessions have the drain time to end. */
    @Override
    public void close() {
        proxy.close();
        if (isRunning()) {
            master.filter(ProcessHandle::isAlive).ifPresent(this::end);
        }
    }

    private void end(ProcessHandle process) {
        try {
            Processes.signal("USR1", process.pid());
            process.onExit().get(drainTime.toMillis(), TimeUnit.MILLISECONDS);
        } catch (IOException | ExecutionException | TimeoutException unfinished) {
            // The process is terminated below.
        } catch (InterruptedException interruption) {
            Thread.currentThread().interrupt();
        }
        process.destroy();
    }
}
