package dev.pharos.cli.pharos.cluster;

import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.DetachedProcess;
import dev.pharos.wire.internal.platform.DetachedProcess.State;
import dev.pharos.wire.internal.platform.OperatingSystem;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;

/**
 * A member with its directory and its process.
 *
 * @param directory has the name of the member
 */
record LocalMember(Path directory, boolean isSecure, int clientPort, int peerPort) {
    private static final String SETTINGS = "settings";
    private static final int LOG_TAIL_BYTES = 8192;
    private static final int LOG_TAIL_LINES = 5;

    static boolean isIn(Path directory) {
        return Files.isRegularFile(directory.resolve(SETTINGS));
    }

    static LocalMember read(Path directory, boolean isSecure) throws IOException {
        Properties settings = settings(directory);
        try {
            return new LocalMember(
                    directory,
                    isSecure,
                    Integer.parseInt(settings.getProperty("client", "")),
                    Integer.parseInt(settings.getProperty("peer", "")));
        } catch (NumberFormatException damaged) {
            throw new IOException(directory.resolve(SETTINGS) + " does not contain valid ports", damaged);
        }
    }

    private static Properties settings(Path directory) throws IOException {
        Properties settings = new Properties();
        settings.load(new StringReader(Files.readString(directory.resolve(SETTINGS))));
        return settings;
    }

    /**
     * Saves the settings, which adds this member to the cluster directory.
     *
     * @param state {@code new} or {@code existing}, for its first start
     * @param cluster the members at that time, as for {@code --initial-cluster}
     */
    void save(String state, String cluster) throws IOException {
        DurableFiles.replace(
                Files.createDirectories(directory).resolve(SETTINGS),
                String.join(
                        "\n", "client=" + clientPort, "peer=" + peerPort, "state=" + state, "cluster=" + cluster, ""));
    }

    String name() {
        return directory.getFileName().toString();
    }

    List<Integer> ports() {
        return List.of(clientPort, peerPort);
    }

    String clientUrl() {
        return url(clientPort);
    }

    String peerUrl() {
        return url(peerPort);
    }

    private String url(int port) {
        return (isSecure ? "https://" : "http://") + ClusterDirectory.HOST + ":" + port;
    }

    Path data() {
        return directory.resolve("data");
    }

    Path log() {
        return directory.resolve("log");
    }

    String logTail() throws IOException {
        try (InputStream in = Files.newInputStream(log())) {
            in.skipNBytes(Math.max(0, Files.size(log()) - LOG_TAIL_BYTES));
            List<String> lines = new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .toList();
            return String.join("\n", lines.subList(Math.max(0, lines.size() - LOG_TAIL_LINES), lines.size()));
        }
    }

    static boolean isFree(int port) {
        try (ServerSocket probe = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
            return probe.isBound();
        } catch (IOException taken) {
            return false;
        }
    }

    /**
     * Starts the process without waiting for it. It continues when this command exits.
     *
     * @param environment the environment of this process, which contains the launcher's path
     */
    void launch(Map<String, String> environment, List<String> flags) throws IOException {
        for (int port : ports()) {
            if (!isFree(port)) {
                throw new IllegalStateException("cannot start " + name() + ": port " + port + " is already in use");
            }
        }
        Properties settings = settings(directory);
        List<String> command =
                new ArrayList<>(List.of(ByteText.toUnicode(environment.getOrDefault("PHAROS_COMMAND", "pharos"))));
        command.addAll(List.of("--name", name(), "--data-dir", data().toString()));
        command.addAll(List.of("--listen-client-urls", clientUrl(), "--advertise-client-urls", clientUrl()));
        command.addAll(List.of("--listen-peer-urls", peerUrl(), "--initial-advertise-peer-urls", peerUrl()));
        command.addAll(List.of("--initial-cluster", settings.getProperty("cluster", "")));
        command.addAll(List.of("--initial-cluster-state", settings.getProperty("state", "")));
        command.addAll(flags);
        command.replaceAll(word -> RawProcessArguments.encodeForChild(ByteText.ofUnicode(word)));
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        // Only flags configure these members.
        builder.environment().keySet().removeIf(name -> name.matches("ETCD_.*|PHAROS_(?!HEAP$|FAILPOINTS$).*"));
        builder.environment().put("PHAROS_JAVA_OPTS", environment.getOrDefault("PHAROS_MEMBER_JAVA_OPTS", ""));
        Files.writeString(
                log(), "---- " + Instant.now() + " start\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        DetachedProcess process = DetachedProcess.start(OperatingSystem.current(), builder);
        Files.writeString(directory.resolve("pid"), process.pid() + " " + process.startTime() + "\n");
    }

    /** Returns the process, unless it has ended. */
    Optional<DetachedProcess> process() {
        try {
            String[] known = Files.readString(directory.resolve("pid")).strip().split(" ", 2);
            return Optional.of(new DetachedProcess(
                            OperatingSystem.current(), Long.parseLong(known[0]), known[known.length - 1]))
                    .filter(process -> process.state() != State.ENDED);
        } catch (IOException | NumberFormatException neverStarted) {
            return Optional.empty();
        }
    }

    State state() {
        return process().map(DetachedProcess::state).orElse(State.ENDED);
    }

    boolean isRunning() {
        return process().isPresent();
    }

    /** Whether the process runs and isn't frozen. */
    boolean isActive() {
        State state = state();
        return state != State.ENDED && state != State.FROZEN;
    }
}
