package dev.pharos.recipes.internal.telemetry;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Identifies this process to operators, as the holder of a lock, a consumer or a reader of the configuration. */
public final class LocalProcess {
    private static final String UNKNOWN_HOST = "unknown-host";

    /** The JDK resolves the name before it returns it, which takes many seconds if the resolver does not respond. */
    private static final CompletableFuture<String> HOST = CompletableFuture.supplyAsync(LocalProcess::lookUp, task -> {
        Thread thread = new Thread(task, "pharos-host-name");
        thread.setDaemon(true);
        thread.start();
    });

    private static final CompletableFuture<String> HOST_IN_TIME =
            HOST.copy().completeOnTimeout(UNKNOWN_HOST, 1, TimeUnit.SECONDS);

    private LocalProcess() {}

    public static long pid() {
        return ProcessHandle.current().pid();
    }

    /** Returns the name of the machine. Blocks during the first second of use at most. */
    public static String host() {
        return (HOST.isDone() ? HOST : HOST_IN_TIME).join();
    }

    private static String lookUp() {
        try {
            return InetAddress.getLocalHost().getHostName();
        } catch (UnknownHostException unresolvable) {
            return System.getenv().getOrDefault("HOSTNAME", UNKNOWN_HOST);
        }
    }
}
