package dev.pharos.haproxy.rig;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.runtime.ControlSocket;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A real HAProxy in master-worker mode, in its own process. Its configuration is in a folder of the test. */
public final class RealHaproxy implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 60;

    private final Path folder;
    private final int port;
    private final Process process;

    private RealHaproxy(Path folder, int port, Process process) {
        this.folder = folder;
        this.port = port;
        this.process = process;
    }

    /** Returns the installed HAProxy, or the one that {@code -Dpharos.haproxy} names, as a prerequisite of the test. */
    public static Path program() {
        return Prerequisites.program(System.getProperty("pharos.haproxy", "haproxy"));
    }

    /** Validates a configuration. Fails with HAProxy's output if there is an error or a warning. */
    public static void check(Path config) throws IOException, InterruptedException {
        Process check = new ProcessBuilder(program().toString(), "-c", "-f", config.toString())
                .redirectErrorStream(true)
                .start();
        String words = new String(check.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(check.waitFor()).as(words).isZero();
        assertThat(words).doesNotContain("WARNING");
    }

    /**
     * Starts HAProxy, and waits until it serves.
     *
     * @param backends the configuration after the frontend {@code web}, which listens on {@link #port()}
     */
    public static RealHaproxy start(Path folder, String backends) throws InterruptedException {
        int port = FreePort.next();
        write(folder, text(folder, port, backends));
        try {
            Process process = new ProcessBuilder(
                            program().toString(),
                            "-W",
                            "-S",
                            master(folder),
                            "-p",
                            folder.resolve("pid").toString(),
                            "-f",
                            folder.resolve("haproxy.cfg").toString())
                    .redirectErrorStream(true)
                    .redirectOutput(folder.resolve("log").toFile())
                    .start();
            RealHaproxy haproxy = new RealHaproxy(folder, port, process);
            haproxy.awaitService();
            return haproxy;
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private void awaitService() throws InterruptedException, IOException {
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!isServing()) {
            if (process.waitFor(10, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                throw new IllegalStateException("HAProxy does not serve: " + log());
            }
        }
    }

    /**
     * Returns whether a worker answers through the master. The master or the worker may be ready first, depending on
     * the version.
     */
    private boolean isServing() {
        try {
            return ControlSocket.ofMaster(master())
                    .ask("@1 show info", Duration.ofSeconds(5))
                    .contains("Pid: ");
        } catch (IOException failure) {
            return false;
        }
    }

    /** Returns the complete configuration with these backends; one of them must be called {@code app}. */
    public String text(String backends) {
        return text(folder, port, backends);
    }

    private static String text(Path folder, int port, String backends) {
        return """
                global
                    stats socket %s mode 600 level admin
                    server-state-file %s
                    hard-stop-after 10s
                defaults
                    mode http
                    option redispatch
                    option idle-close-on-response
                    retries 3
                    retry-on conn-failure
                    timeout connect 2s
                    timeout client 20s
                    timeout server 20s
                    load-server-state-from-file global
                frontend web
                    bind 127.0.0.1:%d
                    default_backend app
                """.formatted(folder.resolve("stats"), folder.resolve("states"), port) + backends;
    }

    /** Writes the configuration file, which HAProxy reads at the next reload. */
    public void write(String text) {
        write(folder, text);
    }

    private static void write(Path folder, String text) {
        try {
            Files.writeString(folder.resolve("haproxy.cfg"), text);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns the address of the master's socket. */
    public String master() {
        return master(folder);
    }

    private static String master(Path folder) {
        return folder.resolve("master").toString();
    }

    /** Returns the address of the worker's socket. */
    public String stats() {
        return folder.resolve("stats").toString();
    }

    public Path pidFile() {
        return folder.resolve("pid");
    }

    /** Returns the port for clients. */
    public int port() {
        return port;
    }

    public String log() throws IOException {
        return Files.readString(folder.resolve("log"));
    }

    @Override
    public void close() {
        List<ProcessHandle> workers = process.descendants().toList();
        process.destroy();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        } catch (InterruptedException interruption) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
        workers.forEach(ProcessHandle::destroyForcibly);
    }
}
