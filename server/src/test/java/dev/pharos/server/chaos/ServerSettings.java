package dev.pharos.server.chaos;

import dev.pharos.testkit.jvm.NativeFolder;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.process.FakeClock;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The settings of a server process.
 *
 * @param before a command that starts the server in a changed environment, such as {@code prlimit}; may be empty
 */
public record ServerSettings(
        Path folder,
        Ports ports,
        List<String> before,
        List<String> jvm,
        List<String> flags,
        Map<String, String> environment) {
    private static final String FAILPOINTS = "GOFAIL_FAILPOINTS";

    public static ServerSettings in(Path folder) {
        List<String> jvm = List.of("-Xmx256m", "-ea", "-Dio.netty.leakDetection.level=simple");
        return new ServerSettings(folder, Ports.choose(), List.of(), jvm, List.of(), Map.of());
    }

    public ServerSettings withFlags(String... more) {
        return new ServerSettings(folder, ports, before, jvm, joined(flags, List.of(more)), environment);
    }

    /** Adds options of the JVM. The last one of a kind wins. */
    public ServerSettings withJvm(String... more) {
        return new ServerSettings(folder, ports, before, joined(jvm, List.of(more)), flags, environment);
    }

    /** Fixes the size of the heap and touches all of it at the start, so that any growth comes from other memory. */
    ServerSettings fixedMemory() {
        return withJvm(
                "-Xms256m",
                "-Xmx256m",
                "-XX:+AlwaysPreTouch",
                "-XX:MaxDirectMemorySize=128m",
                "-XX:NativeMemoryTracking=summary");
    }

    ServerSettings withBefore(List<String> command) {
        return new ServerSettings(folder, ports, command, jvm, flags, environment);
    }

    /** Enables a failpoint at the start, in addition to earlier ones. */
    public ServerSettings failpoint(String name, String term) {
        String others = environment.containsKey(FAILPOINTS) ? environment.get(FAILPOINTS) + ";" : "";
        return environment(FAILPOINTS, others + name + "=" + term);
    }

    /** Creates snapshots frequently and keeps little of the log, so that a member that was down needs a snapshot. */
    public ServerSettings forgetful() {
        return withFlags("--snapshot-count=50", "--snapshot-catchup-entries=20")
                .failpoint("walSegmentBytes", "return(\"16384\")")
                .failpoint("walMostSegments", "return(\"1\")");
    }

    ServerSettings environment(String name, String value) {
        Map<String, String> more = new HashMap<>(environment);
        more.put(name, value);
        return new ServerSettings(folder, ports, before, jvm, flags, more);
    }

    /** Returns settings for a process whose wall clock is {@link #clock}. */
    ServerSettings withFakeClock() {
        Map<String, String> more = new HashMap<>(environment);
        more.putAll(clock().install());
        return new ServerSettings(folder, ports, before, jvm, flags, more);
    }

    FakeClock clock() {
        return new FakeClock(folder.resolve("clock"));
    }

    /** Returns the same settings with other ports. */
    public ServerSettings elsewhere() {
        return new ServerSettings(folder, Ports.choose(), before, jvm, flags, environment);
    }

    /** Returns the peer URL of the member when it is first started. */
    public String peerUrl() {
        return "http://127.0.0.1:" + ports.peer();
    }

    public Path dataDir() {
        return folder.resolve("data");
    }

    /** Returns the directory for temporary files, such as native libraries. */
    Path scratch() {
        return NativeFolder.path().resolve("scratch-" + ports.client());
    }

    List<String> command() {
        List<String> command = new ArrayList<>(before);
        command.addAll(TestJvm.server(
                joined(jvm, List.of("-Djava.io.tmpdir=" + scratch())).toArray(String[]::new)));
        String clients = "http://127.0.0.1:" + ports.client();
        String peers = peerUrl();
        command.addAll(List.of("--name", "one", "--data-dir", dataDir().toString()));
        command.addAll(List.of("--listen-client-urls", clients, "--advertise-client-urls", clients));
        command.addAll(List.of("--listen-peer-urls", peers, "--initial-advertise-peer-urls", peers));
        command.addAll(List.of("--initial-cluster", "one=" + peers));
        if (environment.keySet().stream().anyMatch(name -> name.startsWith("GOFAIL_"))) {
            command.add("--enable-failpoints");
        }
        command.addAll(flags);
        return command;
    }

    private static <T> List<T> joined(List<T> first, List<T> second) {
        List<T> all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
