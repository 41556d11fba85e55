package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.frame.ProcessContext;
import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.cli.pharos.PharosMain;
import dev.pharos.cli.pharos.PharosProgram;
import dev.pharos.client.Client;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A directory with a {@code bin/pharos} that starts the programs of this build, and the members that were started
 * there.
 */
final class ClusterShell implements AutoCloseable {

    private static final HttpClient HTTP = HttpClient.newHttpClient();

    /** Each member takes two consecutive ports. */
    private static final int PORTS = 12;

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final Path root;

    private final Map<String, String> environment = new HashMap<>();

    private ClusterShell(Path root) {
        this.root = root;
        environment.put("PHAROS_COMMAND", root.resolve("bin/pharos").toString());
        environment.put("PHAROS_CLUSTER_DIR", cluster().toString());
        environment.put("PHAROS_CLUSTER_PORT", Integer.toString(FreePort.consecutive(PORTS)));
        environment.put("ETCDCTL_API", "3");
        environment.put("HOME", root.toString());
    }

    /** @param startsMember the lines of a shell that stand in for the server */
    static ClusterShell with(Path root, String startsMember) throws IOException {
        Prerequisites.linux("its shell and /proc");
        Files.createDirectories(root.resolve("scratch"));
        Launcher.program(
                root.resolve("bin/pharos"),
                "case $1 in init | doctor | cluster | apps | config | services | backup | restore | undo) "
                        + exec(TestJvm.program(PharosMain.class.getName()))
                        + ";;\nagent) shift; " + exec(TestJvm.program("dev.pharos.agent.AgentMain")) + ";; esac\n"
                        + startsMember);
        return new ClusterShell(root);
    }

    static ClusterShell in(Path root) throws IOException {
        return with(root, exec(TestJvm.server("-Xmx160m", "-Djava.io.tmpdir=" + root.resolve("scratch"))));
    }

    private static String exec(List<String> words) {
        return "MALLOC_ARENA_MAX=2 exec '" + String.join("' '", words) + "' \"$@\"";
    }

    Path root() {
        return root;
    }

    Path cluster() {
        return root.resolve("pharos-cluster");
    }

    int basePort() {
        return Integer.parseInt(environment.get("PHAROS_CLUSTER_PORT"));
    }

    void set(String variable, String value) {
        environment.put(variable, value);
    }

    /** Runs a command of {@code pharos cluster} in this JVM. */
    Ended run(String... arguments) throws InterruptedException {
        return pharos(Stream.concat(Stream.of("cluster"), Stream.of(arguments)).toList());
    }

    /** Runs any command of {@code pharos} in this JVM. */
    Ended pharos(List<String> arguments) throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new PharosProgram(
                        new ProcessContext(InputStream.nullInputStream(), out, err, environment, Set.of(), 3))
                .run(arguments);
        return new Ended(status, out.toString(StandardCharsets.UTF_8), err.toString(StandardCharsets.UTF_8), 0);
    }

    /** Runs shell commands in this directory, as a user would. The first failure ends them. */
    Ended shell(String lines) throws IOException, InterruptedException {

        return Launcher.run(Path.of("/bin/bash"), root, environment, "-e", "-o", "pipefail", "-c", lines);
    }

    /** Starts a client of the cluster, which logs to {@code NAME/log} and ends with this shell at the latest. */
    ProcessHandle background(String name, String command) throws IOException, InterruptedException {
        shell(". pharos-cluster/env; mkdir -p %1$s; %2$s >>%1$s/log 2>&1 & echo $! >%1$s/pid".formatted(name, command));
        return ProcessHandle.of(Long.parseLong(
                        Files.readString(root.resolve(name + "/pid")).strip()))
                .orElseThrow();
    }

    /** Connects as the cluster's file {@code env} says. */
    Client connect() {
        try (Stream<String> lines = Files.lines(cluster().resolve("env"))) {
            return Client.builder()
                    .environment(lines.map(line -> line.replace("export ", "").split("=", 2))
                            .collect(Collectors.toMap(parts -> parts[0], parts -> parts[1])))
                    .build();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /** Returns the rows of the status table, without its header. */
    List<Row> status() throws IOException, InterruptedException {
        Ended ended = run("status");
        if (ended.exitCode() != 0 && !ended.err().contains("is unavailable")) {
            throw new AssertionError(ended);
        }
        return ended.out().lines().skip(1).map(Row::of).toList();
    }

    /** Returns the status once the members that run are healthy and in the term of their leader. */
    List<Row> awaitLeader() throws IOException, InterruptedException {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (true) {
            List<Row> rows = status();
            List<Row> running = rows.stream()
                    .filter(row -> !Set.of("stopped", "frozen", "elsewhere").contains(row.health()))
                    .toList();
            if (running.stream().anyMatch(row -> row.role().equals("leader"))
                    && running.stream()
                            .allMatch(row -> row.health().equals("ok")
                                    && row.term().equals(running.get(0).term()))) {
                return rows;
            }
            assertThat(System.nanoTime()).as("a leader in %s", rows).isLessThan(deadline);
            LockSupport.parkNanos(100_000_000);
        }
    }

    /** The status of one member; a dash replaces a missing value. */
    record Row(String name, String id, String pid, String role, String clients, String term, String health) {
        static Row of(String line) {
            String[] words = line.trim().split(" +", 10);
            return new Row(words[0], words[1], words[2], words[3], words[4], words[6], words[9]);
        }
    }

    Row row(String name) throws IOException, InterruptedException {
        return status().stream()
                .filter(row -> row.name().equals(name))
                .findAny()
                .orElseThrow(() -> new AssertionError("no row of " + name));
    }

    /** Returns whether the process is running. A zombie has ended, although its id still exists. */
    static boolean runs(String pid) {
        try {
            String stat = Files.readString(Path.of("/proc", pid, "stat"));
            return stat.charAt(stat.lastIndexOf(')') + 2) != 'Z';
        } catch (IOException gone) {
            return false;
        }
    }

    private String clients(String name) throws IOException {
        return Files.readAllLines(cluster().resolve(name + "/settings")).get(0).replace("client=", "127.0.0.1:");
    }

    /** Calls the JSON gateway of a member. */
    String ask(String name, String path, String json) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + clients(name) + path))
                .POST(BodyPublishers.ofString(json))
                .timeout(TIMEOUT)
                .build();
        HttpResponse<String> answer = HTTP.send(request, BodyHandlers.ofString());
        if (answer.statusCode() != 200) {
            throw new AssertionError(path + " " + json + " answers " + answer.body());
        }
        return answer.body();
    }

    /** Kills all processes that were started here. */
    @Override
    public void close() {
        try (Stream<Path> files = Files.walk(root, 4)) {
            List<ProcessHandle> left = new ArrayList<>();
            for (Path file : files.filter(each -> each.endsWith("pid")).toList()) {
                long pid = Long.parseLong(Files.readString(file).strip().replaceFirst(" .*", ""));
                ProcessHandle.of(pid).filter(this::isOurs).ifPresent(left::add);
            }
            left.forEach(ProcessHandle::destroyForcibly);
            left.forEach(process -> process.onExit().join());
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    private boolean isOurs(ProcessHandle process) {
        try {
            return Files.readSymbolicLink(Path.of("/proc/" + process.pid() + "/cwd"))
                            .startsWith(root)
                    || Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"))
                            .contains(root.toString());
        } catch (IOException gone) {
            return false;
        }
    }
}
