package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the launch scripts of the three tools with an empty environment, a temporary installation and a fake Java. */
@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class ToolLauncherTest {
    @TempDir
    private Path directory;

    @BeforeEach
    void needs_a_shell() {
        Prerequisites.program("/bin/sh");
    }

    /** A fake JDK whose {@code java} prints its arguments, one per line. */
    private Path java(String version) throws IOException {
        Path home = directory.resolve("jdk");
        Launcher.fakeJava(home, "printf '<%s>\\n' \"$@\"\n");
        Launcher.program(home.resolve("bin/javac"), "");
        Files.writeString(home.resolve("release"), "JAVA_VERSION=\"" + version + "\"\n");
        return home;
    }

    private Ended run(Map<String, String> environment, Path script, String... arguments)
            throws IOException, InterruptedException {
        return Launcher.run(script, directory, environment, arguments);
    }

    private Path unpacked(String tool) throws IOException {
        Path root = directory.resolve("unpacked");
        Files.createDirectories(root.resolve("lib"));
        Files.createFile(root.resolve("lib/pharos-cli-1.jar"));
        return Launcher.install(root, tool);
    }

    @ParameterizedTest
    @CsvSource({
        "etcdctl, dev.pharos.cli.etcd.EtcdctlMain",
        "etcdutl, dev.pharos.cli.etcd.etcdutl.EtcdutlMain",
        "pharos, dev.pharos.cli.pharos.PharosMain"
    })
    void arguments_arrive_as_they_are(String tool, String main) throws IOException, InterruptedException {
        Map<String, String> environment = Map.of("JAVA_HOME", java("17.0.9").toString());
        Ended result = run(environment, unpacked(tool), "put", "a b", "$x'\"", "");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).endsWith("<" + main + ">\n<put>\n<a b>\n<$x'\">\n<>\n");
        assertThat(result.err()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "etcdutl"})
    void a_symbolic_link_to_the_script_works(String tool) throws IOException, InterruptedException {
        Path link = Files.createSymbolicLink(directory.resolve("ctl"), unpacked(tool));
        Map<String, String> environment = Map.of("JAVA_HOME", java("21").toString());
        assertThat(run(environment, link, "version").out()).endsWith("<version>\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "etcdutl"})
    void an_existing_class_archive_is_used(String tool) throws IOException, InterruptedException {
        Path script = unpacked(tool);
        Path archive = Files.createFile(directory.resolve("unpacked").resolve(tool + "-17.0.9.jsa"));
        Map<String, String> environment = Map.of("JAVA_HOME", java("17.0.9").toString());
        assertThat(run(environment, script).out()).contains("<-XX:SharedArchiveFile=" + archive.toRealPath() + ">");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "etcdutl"})
    void an_unsupported_java_version_is_reported(String tool) throws IOException, InterruptedException {
        Path home = java("11.0.2");
        Ended result = run(Map.of("JAVA_HOME", home.toString()), unpacked(tool));
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err())
                .startsWith(tool + ": JAVA_HOME=" + home + " contains Java 11.0.2, but Pharos requires");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "etcdutl"})
    void only_the_first_start_builds_the_program(String tool) throws IOException, InterruptedException {
        Path script = Launcher.install(directory.resolve("tree"), tool);
        Launcher.program(directory.resolve("tools/mvn"), """
                echo "[INFO] Building Pharos etcdctl 1   [1/1]"
                echo once >>builds
                mkdir -p cli/target/quick/cli/lib
                : >cli/target/quick/cli/lib/pharos-cli-1.jar
                """);
        Map<String, String> environment =
                Map.of("JAVA_HOME", java("17").toString(), "PATH", directory.resolve("tools") + ":/usr/bin:/bin");
        Ended first = run(environment, script, "version");
        assertThat(first.out()).endsWith("<version>\n").doesNotContain("Building");
        assertThat(first.err()).contains(tool + ":   1 of 1: Pharos etcdctl\n");
        Ended second = run(environment, script, "version");
        assertThat(second.out()).endsWith("<version>\n");
        assertThat(second.err()).isEmpty();
        assertThat(Files.readAllLines(directory.resolve("tree/builds"))).containsExactly("once");
    }

    @ParameterizedTest
    @ValueSource(strings = {"etcdctl", "etcdutl"})
    void a_failed_build_is_reported_with_its_output(String tool) throws IOException, InterruptedException {
        Path script = Launcher.install(directory.resolve("tree"), tool);
        Launcher.program(directory.resolve("tools/mvn"), "echo 'no such plugin'\nexit 1\n");
        Map<String, String> environment =
                Map.of("JAVA_HOME", java("17").toString(), "PATH", directory.resolve("tools") + ":/usr/bin:/bin");
        Ended result = run(environment, script, "version");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.out()).isEmpty();
        assertThat(result.err()).contains("no such plugin\n", "\n" + tool + ": the build failed; its output is in ");
    }

    @Test
    void etcdctlv2_starts_etcdctl_with_the_variable_for_v2() throws IOException, InterruptedException {
        Path script = unpacked("etcdctlv2");
        Launcher.program(script.resolveSibling("etcdctl"), "printf '<%s>' \"$ETCDCTL_API\" \"$@\"\n");
        Path link = Files.createSymbolicLink(directory.resolve("ctl"), script);
        assertThat(run(Map.of("ETCDCTL_API", "3"), link, "set", "a b", "").out())
                .isEqualTo("<2><set><a b><>");
    }

    @Test
    void a_restore_uses_the_optimizing_compiler() throws IOException, InterruptedException {
        Path script = unpacked("etcdutl");
        Map<String, String> environment = Map.of("JAVA_HOME", java("17.0.9").toString(), "PHAROS_JAVA_OPTS", "-Xmx99m");
        assertThat(run(environment, script, "snapshot", "restore", "file").out())
                .containsSubsequence("/tool.options>", "<-XX:TieredStopAtLevel=4>", "<-Xmx99m>", "<restore>");
        assertThat(run(environment, script, "snapshot", "status", "restore.db").out())
                .contains("<-Xmx99m>")
                .doesNotContain("<-XX:TieredStopAtLevel=4>");
    }
}
