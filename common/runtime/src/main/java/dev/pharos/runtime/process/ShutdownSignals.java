package dev.pharos.runtime.process;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Lets a command react to SIGINT and SIGTERM. A shutdown hook records the signal, and delays the exit of the JVM until
 * the command has set the exit code. Thread-safe.
 */
public final class ShutdownSignals {
    private final CompletableFuture<Void> received = new CompletableFuture<>();
    private final CompletableFuture<Integer> exitStatus = new CompletableFuture<>();

    private final Thread hook = new Thread(this::onShutdown, "shutdown-signals");

    private ShutdownSignals() {}

    public static ShutdownSignals listen() {
        ShutdownSignals signals = new ShutdownSignals();

        Runtime.getRuntime().addShutdownHook(signals.hook);
        return signals;
    }

    private void onShutdown() {
        received.complete(null);
        Runtime.getRuntime().halt(exitStatus.join());
    }

    public boolean isReceived() {
        return received.isDone();
    }

    /** Waits for a signal, up to the given time. Returns whether a signal was received. */
    public boolean await(Duration time) throws InterruptedException {
        try {
            received.get(time.toNanos(), TimeUnit.NANOSECONDS);
            return true;
        } catch (TimeoutException | ExecutionException none) {
            return false;
        }
    }

    /** Waits for the response or a signal. */
    public void awaitResponseOrSignal(CompletableFuture<?> response) throws InterruptedException {
        try {
            CompletableFuture.anyOf(response, received).get();
        } catch (ExecutionException failed) {
            // The call has failed. The caller reads the failure from the future.
        }
    }

    /** Sets the exit code, which stops the JVM if a signal was received. */
    public void end(int status) {
        exitStatus.complete(status);
        try {
            // A JVM that keeps running after the command must not exit with the command's exit code.
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is already running, and stops the JVM.
        }
    }
}
