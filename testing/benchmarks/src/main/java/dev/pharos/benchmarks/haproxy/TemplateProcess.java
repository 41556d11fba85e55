package dev.pharos.benchmarks.haproxy;

import dev.pharos.benchmarks.load.LoadException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs {@code haproxy-template} as users do, with a HAProxy of its own. */
final class TemplateProcess implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final Path home;
    private final Process process;

    private TemplateProcess(Path home, Process process) {
        this.home = home;
        this.process = process;
    }

    /** Starts the program and returns without waiting for it. */
    static TemplateProcess start(String tool, Path home, String endpoint) {
        List<String> command = List.of(
                tool,
                "--home=" + home,
                "--exec=haproxy",
                // Clients keep their connections open, and the next run must not find this HAProxy.
                "--drain=2s",
                "--endpoints=" + endpoint,
                "--set=http=127.0.0.1:" + freePort(),
                "--set=stats=127.0.0.1:" + freePort());
        try {
            Process process = new ProcessBuilder(command)
                    .redirectErrorStream(true)
                    .redirectOutput(home.resolve("log").toFile())
                    .start();
            return new TemplateProcess(home, process);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    static int freePort() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return socket.getLocalPort();
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    /** How often an event has occurred, from the status of the program. */
    long count(String event) {
        try {
            Matcher found = Pattern.compile("\"" + event + "\": (\\d+)")
                    .matcher(Files.readString(home.resolve("state/status.json")));
            return found.find() ? Long.parseLong(found.group(1)) : 0;
        } catch (IOException notYet) {
            return 0;
        }
    }

    /** Waits until a server answers at the visitor's port. */
    void await(ServerNameClient client) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!client.isServed()) {
            if (System.nanoTime() > end || process.waitFor(20, TimeUnit.MILLISECONDS)) {
                throw new LoadException("HAProxy does not serve; see " + home.resolve("log"), null);
            }
        }
    }

    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (InterruptedException interrupted) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
