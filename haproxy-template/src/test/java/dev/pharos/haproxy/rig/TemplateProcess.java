package dev.pharos.haproxy.rig;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.haproxy.HaproxyTemplateMain;
import dev.pharos.haproxy.command.HaproxyTemplateCommands;
import dev.pharos.haproxy.runtime.RunningHaproxy;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testservers.TestApplications;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Runs {@code haproxy-template} in its own process, like a user does, with a HAProxy as its child process. */
public final class TemplateProcess implements AutoCloseable {
    public static final String APPLICATION = "lb-1";

    private static final long TIMEOUT_SECONDS = 60;

    private final Path home;
    private final int port;
    private final List<String> options;
    private final Process process;

    private TemplateProcess(Path home, int port, List<String> options, Process process) {
        this.home = home;
        this.port = port;
        this.options = options;
        this.process = process;
    }

    /**
     * Secures a cluster, and adds or extends the proxy's application. {@code pharos apps} would grant it the calls of
     * each service that an application may register.
     */
    public static void allow(String endpoint, Map<Grant, List<String>> grants) {
        try (TestApplications applications = TestApplications.secure(endpoint)) {
            applications.add(APPLICATION, Preset.HAPROXY_TEMPLATE, grants);
        }
    }

    /** Writes the proxy's credentials into a folder, and returns their flag. They also work without authentication. */
    public static String credentials(Path folder, String endpoint) {
        return "--credentials=" + TestApplications.credentials(folder, APPLICATION, endpoint);
    }

    /** Returns a client of root. */
    public static Client operator(String... endpoints) {
        String root = TestApplications.ROOT;
        return Client.builder()
                .endpoints(List.of(endpoints))
                .credentials(new Credentials.UserPassword(root, TestApplications.passwordOf(root)))
                .build();
    }

    /**
     * Starts the process; returns at once.
     *
     * @param home the folder for the configuration and the sockets; the state and the log are next to it
     * @param arguments additional options
     */
    public static TemplateProcess start(Path home, String endpoint, String... arguments) {
        RealHaproxy.program();
        int port = FreePort.next();
        int stats = FreePort.next();
        while (stats == port) {
            stats = FreePort.next();
        }
        List<String> options = List.of(
                credentials(home.resolveSibling("credentials"), endpoint),
                "--home=" + home,
                "--state=" + state(home),
                "--check=" + RealHaproxy.program() + " -c -f {file}",
                "--set=http=127.0.0.1:" + port,
                "--set=stats=127.0.0.1:" + stats,
                // Log only failed requests.
                "--set=log=stdout format raw local0 notice");
        List<String> all = new ArrayList<>(List.of("run", "--exec=" + RealHaproxy.program()));
        all.addAll(options);
        all.addAll(List.of(arguments));
        return new TemplateProcess(home, port, options, start(home, all));
    }

    private static Process start(Path home, List<String> arguments) {
        List<String> command = TestJvm.command(HaproxyTemplateMain.class.getName(), "-Xmx256m");
        command.addAll(arguments);
        try {
            Files.createDirectories(home);
            ProcessBuilder builder = new ProcessBuilder(command);
            // A minimal system lacks even programs such as kill.
            builder.environment().put("PATH", home.toString());
            return builder.redirectErrorStream(true)
                    .redirectOutput(Redirect.appendTo(log(home).toFile()))
                    .start();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns HAProxy's port for clients. */
    public int port() {
        return port;
    }

    public Path home() {
        return home;
    }

    public String log() {
        return read(log(home));
    }

    private static Path log(Path home) {
        return home.resolveSibling("log");
    }

    private static Path state(Path home) {
        return home.resolveSibling("state");
    }

    /** Returns the status file, in JSON. */
    public String status() {
        return read(state(home).resolve("status.json"));
    }

    /** Waits until the status file contains a text. */
    public void awaitStatus(String text) throws InterruptedException {
        await(this::status, text);
    }

    /** Waits until the log contains a text. */
    public void awaitLog(String text) throws InterruptedException {
        await(this::log, text);
    }

    private void await(Supplier<String> words, String text) throws InterruptedException {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
        while (!words.get().contains(text)) {
            if (System.nanoTime() > end || process.waitFor(20, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException("it does not say " + text + " but " + status() + "\n" + log());
            }
        }
    }

    private static String read(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException failure) {
            return failure.toString();
        }
    }

    /** Waits until exactly these servers answer requests for a service. */
    public void awaitServers(String service, Set<String> names) throws InterruptedException {
        Set<String> found = visit(service);
        for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS); !found.equals(names); ) {
            if (System.nanoTime() > end || process.waitFor(20, TimeUnit.MILLISECONDS)) {
                throw new IllegalStateException(found + " answer for " + service + "\n" + log() + "\n"
                        + read(home.resolve("haproxy.cfg")) + "\n" + status());
            }
            found = visit(service);
        }
    }

    /** Returns the names of the servers that answer, and the errors of failed requests. */
    public Set<String> visit(String service) {
        Set<String> names = new HashSet<>();
        for (int each = 0; each < 40; each++) {
            try (TestHttpClient client = new TestHttpClient(port, service)) {
                names.add(client.get("/"));
            } catch (IOException rejected) {
                names.add(rejected.getMessage());
            }
        }
        return names;
    }

    /** Waits until the running HAProxy matches the configuration file. */
    public void awaitAgreement() throws InterruptedException {
        try (RunningHaproxy proxy = RunningHaproxy.open(RunningHaproxyOptions.master(master()))) {
            long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
            List<String> drift = proxy.drift(read(home.resolve("haproxy.cfg")));
            while (!drift.isEmpty()) {
                if (System.nanoTime() > end || process.waitFor(20, TimeUnit.MILLISECONDS)) {
                    throw new IllegalStateException(drift + "\n" + log());
                }
                drift = proxy.drift(read(home.resolve("haproxy.cfg")));
            }
        }
    }

    public String master() {
        return home.resolve("haproxy-master.sock").toString();
    }

    /**
     * Runs another command with the same files. Returns its output, followed by its exit code.
     *
     * @param arguments the name of the command, followed by its options
     */
    public String command(String... arguments) {
        return execute(options, arguments);
    }

    /** Returns what a new installation without any state would do with the same registry. */
    public String newcomer(Path otherHome) {
        List<String> others = options.stream()
                .filter(option -> !option.startsWith("--state="))
                .map(option -> option.startsWith("--home=") ? "--home=" + otherHome : option)
                .toList();
        return execute(others, "run", "--dry-run");
    }

    private static String execute(List<String> options, String... arguments) {
        List<String> all = new ArrayList<>(List.of(arguments));
        all.addAll(options);
        StringWriter said = new StringWriter();
        PrintWriter out = new PrintWriter(said, true);
        int code = HaproxyTemplateCommands.execute(all.toArray(String[]::new), out, out);
        return said + "ended with " + code;
    }

    /** Kills HAProxy but not this program, to simulate a crash. */
    public void killHaproxy() {
        process.descendants().forEach(ProcessHandle::destroyForcibly);
    }

    /** Kills this program but not HAProxy, to simulate a crash. */
    public void kill() throws InterruptedException {
        process.destroyForcibly().waitFor();
    }

    /** Stops the program, and waits until it has ended. */
    @Override
    public void close() {
        process.destroy();
        try {
            if (!process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
                process.descendants().forEach(ProcessHandle::destroyForcibly);
                process.destroyForcibly();
            }
        } catch (InterruptedException interruption) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }
}
