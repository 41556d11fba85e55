package dev.pharos.cli.pharos.services;

import dev.pharos.cli.frame.ChildProcess;
import dev.pharos.cli.frame.RunningCommand;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.wire.internal.platform.Processes;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Runs a command and registers its service meanwhile. Not thread-safe.
 *
 * <pre>
 *   started --accepts connections--&gt; registered --signal--&gt; drained --SIGTERM--&gt; ended
 *      |                                 |
 *      +-------- command ends -----------+--&gt; deregistered
 * </pre>
 *
 * @param awaitsPort whether to register only when the command accepts connections at the first port
 */
record SupervisedProcess(RunningCommand runningCommand, RegistrationReporter reporter, boolean awaitsPort) {
    private static final long POLL_MILLIS = 100;
    private static final int CONNECT_TIMEOUT_MILLIS = 500;

    /** @throws ExitException with the exit code of the command if that isn't 0 */
    void run(List<String> command) throws InterruptedException {
        ShutdownSignals signals = runningCommand.signals();
        Process process = ChildProcess.start(runningCommand, command);
        Processes.forwardSignalsTo(process.pid());
        try {
            supervise(process, signals);
            reporter.deregister();
        } finally {
            // Also after an exception: nothing else would stop the command.
            Processes.terminate(process.toHandle());
        }
        int status = process.waitFor();
        if (status != 0) {
            throw ExitException.silent(status);
        }
    }

    /** Returns when the command ends or this process is interrupted. */
    private void supervise(Process process, ShutdownSignals signals) throws InterruptedException {
        boolean isRegistered = false;
        boolean isRunning = true;
        while (isRunning && !signals.isReceived()) {
            if (!isRegistered && (!awaitsPort || acceptsConnections())) {
                reporter.register();
                isRegistered = true;
            }
            reporter.reportState();
            isRunning = !process.waitFor(POLL_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    /** Tries all addresses at which the command may listen. */
    private boolean acceptsConnections() {
        int port = reporter.request().ports().values().iterator().next();
        return acceptsConnections("localhost", port)
                || reporter.request()
                        .host()
                        .filter(host -> acceptsConnections(host, port))
                        .isPresent()
                || acceptsConnections(reporter.ownHost(), port);
    }

    private static boolean acceptsConnections(String host, int port) {
        try (Socket socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), CONNECT_TIMEOUT_MILLIS);
            return true;
        } catch (IOException notYet) {
            return false;
        }
    }
}
