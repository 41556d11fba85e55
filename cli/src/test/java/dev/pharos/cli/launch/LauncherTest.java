package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.cli.launch.Launcher.Started;
import dev.pharos.cli.pharos.PharosProgram;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
class LauncherTest {
    @TempDir
    private Path folder;

    @BeforeEach
    void needs_a_shell() {
        Prerequisites.program("/bin/sh");
        Prerequisites.program("flock");
    }

    @AfterEach
    void awaitTrainingRun() throws IOException, InterruptedException {
        Launcher.awaitTrainingRun(folder.resolve("tree"));
    }

    private Path distribution() throws IOException {
        Path root = folder.resolve("unpacked");
        Files.createDirectories(root.resolve("lib"));
        for (String module : List.of("server", "cli", "agent")) {
            Files.createFile(root.resolve("lib/pharos-" + module + "-1.jar"));
        }
        Path script = Launcher.install(root, "pharos");
        Files.copy(Launcher.SCRIPT.resolveSibling("etcdctl"), script.resolveSibling("etcdctl"));
        return script;
    }

    @Test
    void the_help_is_a_map_of_all_commands_and_needs_no_java() throws IOException, InterruptedException {
        Path link = Files.createSymbolicLink(folder.resolve("etcd"), Launcher.SCRIPT);
        Ended ended = Launcher.run(link, folder, Map.of("JAVA_HOME", "/none"), "help");

        assertThat(ended.exitCode()).isZero();
        assertThat(PharosProgram.COMMANDS)
                .allSatisfy(command -> assertThat(ended.out()).containsPattern("\n  pharos \\[?" + command.text()));
    }

    @ParameterizedTest
    @CsvSource({
        "server --name a, ServerMain server --name a",
        "--version, ServerMain --version",
        "--help, ServerMain --help",
        "help server, ServerMain server --help",
        "agent --dns-addr off, AgentMain agent --dns-addr off",
        "grpc-proxy start, AgentMain grpc-proxy start",
        "help services drain, PharosMain services drain --help",
        "etcdctl get a, EtcdctlMain get a",
        "cluster status, PharosMain cluster status",
        "nonsense, PharosMain nonsense"
    })
    void each_command_reaches_its_program(String line, String call) throws IOException, InterruptedException {
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        Ended ended = Launcher.run(distribution(), folder, Map.of("JAVA_HOME", java.toString()), line.split(" "));

        assertThat(ended.out()).endsWith("." + call.replace(" ", ">\n<") + ">\n");
    }

    @Test
    void the_server_takes_the_place_of_the_script_and_gets_its_arguments() throws IOException, InterruptedException {
        Path script = distribution();
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        Ended ended = Launcher.run(
                script, folder, Map.of("JAVA_HOME", java.toString()), "--name", "a b", "--data-dir=$x'\"", "");
        assertThat(ended.exitCode()).isZero();
        assertThat(ended.out())
                .contains("pid=" + ended.pid() + "\n", "arenas=2\n")
                .endsWith("<dev.pharos.server.ServerMain>\n<--name>\n<a b>\n<--data-dir=$x'\">\n<>\n");
        assertThat(ended.out()).containsPattern("<-Xms[0-9]+m>\n<-Xmx[0-9]+m>").doesNotContain("java24");
    }

    @Test
    void heap_and_options_can_be_chosen() throws IOException, InterruptedException {
        Path java = Launcher.java(folder.resolve("jdk"), "25");
        Map<String, String> environment =
                Map.of("JAVA_HOME", java.toString(), "PHAROS_HEAP", "77m", "PHAROS_JAVA_OPTS", "-Da=1 -Db=2");
        Ended ended = Launcher.run(distribution(), folder, environment);
        assertThat(ended.out()).contains("<-Xms77m>\n<-Xmx77m>\n", "<-Da=1>\n<-Db=2>\n", "java24.options>");
    }

    @Test
    void a_class_archive_is_used_without_its_machine_code() throws IOException {
        Path script = distribution();
        Files.createFile(script.getParent().resolveSibling("pharos-25.aot"));
        Path java = Launcher.java(folder.resolve("jdk"), "25");

        assertThat(run(script, Map.of("JAVA_HOME", java.toString())).out()).contains("<-XX:AOTCache=", "/aot.options>");
    }

    @Test
    void the_server_and_the_tests_share_their_options() throws IOException {
        Path script = distribution();
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        assertThat(run(script, Map.of("JAVA_HOME", java.toString())).out())
                .contains("<@" + script.toRealPath().resolveSibling("libexec/jvm.options") + ">", "<-XX:+UseG1GC>")
                .doesNotContain("netty", "-Xlog", "Warnings");
        assertThat(System.getProperty("io.netty.buffer.checkBounds")).isEqualTo("true");
    }

    @Test
    void the_variables_of_the_jvm_apply_and_may_choose_the_collector() throws IOException {
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        Ended ended = run(distribution(), Map.of("JAVA_HOME", java.toString(), "JAVA_TOOL_OPTIONS", "-XX:+UseZGC"));
        assertThat(ended.out()).contains("tool-options=-XX:+UseZGC").doesNotContain("G1");
    }

    @Test
    void a_failed_training_run_keeps_its_output() throws IOException {
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        Ended ended = run(distribution(), Map.of("JAVA_HOME", java.toString(), "PHAROS_PREPARE", "1"));
        assertThat(ended.err()).contains("unpacked/pharos.training.log");
        assertThat(folder.resolve("unpacked/pharos.training.log")).content().contains("ServerTrainingRun");
    }

    @Test
    void a_record_of_classes_is_used_where_there_is_one() throws IOException, InterruptedException {
        Path script = distribution();
        Path java = Launcher.java(folder.resolve("jdk"), "17.0.9");
        Path archive = Files.createFile(folder.resolve("unpacked/pharos-17.0.9.jsa"));
        Ended ended = Launcher.run(script, folder, Map.of("JAVA_HOME", java.toString()));
        assertThat(ended.out()).contains("<-XX:SharedArchiveFile=" + archive.toRealPath() + ">");
    }

    @Test
    void a_java_that_is_missing_or_too_old_is_named() throws IOException, InterruptedException {
        Path script = distribution();
        Path old = Launcher.java(folder.resolve("jdk"), "11.0.2");
        Map.of(old.toString(), "Java 11.0.2", "/none", "no Java runtime").forEach((home, found) -> {
            Ended ended = run(script, Map.of("JAVA_HOME", home));
            assertThat(ended.exitCode()).isEqualTo(1);
            assertThat(ended.err())
                    .isEqualTo("pharos: JAVA_HOME=" + home + " contains " + found
                            + ", but Pharos requires Java 17 or later: correct or unset JAVA_HOME\n");
        });
    }

    @Test
    void a_java_that_only_forwards_to_a_runtime_is_asked_for_its_home() throws IOException {
        Path real = Launcher.java(folder.resolve("real jdk"), "21.0.1");
        Launcher.program(folder.resolve("shims/java"), "echo '    java.home = " + real + "' >&2\n");

        Ended ended = run(distribution(), Map.of("PATH", folder.resolve("shims") + ":/usr/bin:/bin"));

        assertThat(ended.out()).contains("<dev.pharos.server.ServerMain>");
    }

    private Ended run(Path script, Map<String, String> environment) {
        try {
            return Launcher.run(script, folder, environment);
        } catch (IOException | InterruptedException failure) {
            throw new AssertionError(failure);
        }
    }

    /** Creates a source tree's environment, with a fake Maven that runs these commands. */
    private Map<String, String> maven(String text) throws IOException {
        Launcher.program(folder.resolve("tools/mvn"), text);
        return Map.of(
                "JAVA_HOME",
                Launcher.java(folder.resolve("jdk"), "17").toString(),
                "PATH",
                folder.resolve("tools") + ":/usr/bin:/bin");
    }

    private static final String BUILDING = """
            echo "$*" >>builds
            echo "[INFO] Building Pharos Wire 1.0-SNAPSHOT          [1/2]"
            echo "[INFO] Building jar: /some/where/wire.jar"
            echo "[INFO] Building Pharos Key-Value Store 1.0-SNAPSHOT     [2/2]"
            for home in server/target/quick/pharos cli/target/quick/cli; do
                mkdir -p $home/lib && : >$home/lib/pharos-${home%%/*}-1.jar && : >$home/lib/both.jar
            done
            mkdir -p server/target/quick/pharos/native
            """;

    @Test
    void concurrent_first_starts_build_once_and_report_progress() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Path root = script.getParent().getParent().toRealPath();
        Map<String, String> environment = maven(BUILDING);
        List<Started> starts = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            starts.add(Launcher.start(script, folder, environment, "--name=" + i));
        }
        List<String> told = new ArrayList<>();
        for (Started start : starts) {
            Ended ended = start.await();
            assertThat(ended.exitCode()).isZero();
            assertThat(ended.out()).contains("ServerMain>").doesNotContain("Building");
            told.addAll(ended.err().lines().toList());
        }
        assertThat(told)
                .containsOnlyOnce("pharos:   1 of 2: Pharos Wire", "pharos:   2 of 2: Pharos Key-Value Store")
                .noneMatch(line -> line.contains("jar"));
        assertThat(Files.readAllLines(root.resolve("builds")))
                .singleElement()
                .asString()
                .contains("-Pquick");
        assertThat(root.resolve("target/distribution/lib"))
                .isDirectoryContaining("glob:**/pharos-server-1.jar")
                .as("only the jars of the modules that the launcher asked Maven to build")
                .isDirectoryNotContaining("glob:**/pharos-cli-1.jar");
    }

    @Test
    void a_member_does_not_wait_for_its_training_run() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Map<String, String> environment = maven(BUILDING);
        Launcher.fakeJava(folder.resolve("jdk"), """
                for each; do
                    case $each in -XX:ArchiveClassesAtExit=*)
                        timeout 30 sh -c 'until [ -e proceed ]; do sleep 0.1; done'
                        echo classes >"${each#*=}"
                    esac
                    echo "<$each>"
                done
                """);
        for (Started start :
                List.of(Launcher.start(script, folder, environment), Launcher.start(script, folder, environment))) {
            assertThat(start.await().out()).contains("ServerMain>").doesNotContain("SharedArchiveFile");
        }

        Files.createFile(folder.resolve("proceed"));
        awaitTrainingRun();
        assertThat(run(script, environment).out()).contains("SharedArchiveFile");
    }

    @Test
    void a_training_run_that_was_killed_is_repeated() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Map<String, String> environment = maven(BUILDING);
        Launcher.fakeJava(folder.resolve("jdk"), "case $* in *TrainingRun*) kill -9 $PPID; esac\n");
        run(script, environment);
        awaitTrainingRun();

        Launcher.java(folder.resolve("jdk"), "17");
        assertThat(run(script, environment).err()).contains("creating a class archive");
        awaitTrainingRun();
        assertThat(run(script, environment).err()).isEmpty();
    }

    @Test
    void a_member_builds_only_the_server_until_a_tool_has_been_built() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Map<String, String> environment = maven("""
                modules=$(echo "$*" | sed 's/.*-pl \\([^ ]*\\).*/\\1/')
                echo "$modules" >>builds
                for module in $(echo "$modules" | tr , ' '); do
                    mkdir -p $module/target/quick/home/lib && : >$module/target/quick/home/lib/pharos-$module-1.jar
                done
                """);
        Launcher.program(folder.resolve("tree/common/wire/src/main/A.java"), "");
        run(script, environment);
        assertThat(Launcher.run(script, folder, environment, "doctor").out()).contains("PharosMain>");
        Path jar = folder.resolve("tree/target/distribution/lib/pharos-server-1.jar");
        Files.setLastModifiedTime(jar, FileTime.from(Instant.now().minusSeconds(60)));
        run(script, environment);

        String all = "server,cli,haproxy-template,agent,samples";
        assertThat(Files.readAllLines(folder.resolve("tree/builds"))).containsExactly("server", all, all);
    }

    /** The result is the same for Ctrl-C and other interruptions. */
    @Test
    void the_output_of_an_interrupted_build_is_not_trusted() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Path half = folder.resolve("tree/common/wire/target/quick/classes/Half.class");
        Map<String, String> interrupted = maven(BUILDING
                + "mkdir -p common/wire/target/quick/classes\n"
                + ": >common/wire/target/quick/classes/Half.class\nkill $$\n");
        assertThat(Launcher.run(script, folder, interrupted).exitCode()).isEqualTo(1);
        assertThat(half).exists();

        Ended ended = Launcher.run(script, folder, maven(BUILDING));
        assertThat(ended.out()).contains("ServerMain>");
        assertThat(half).doesNotExist();
        assertThat(Files.readAllLines(folder.resolve("tree/builds"))).hasSize(2);
    }

    @Test
    void the_output_of_an_ordinary_build_is_preferred() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Map<String, String> environment = maven(BUILDING);
        assertThat(Launcher.run(script, folder, environment).out())
                .contains("/target/distribution/lib/pharos-server-1.jar>");
        Path jar = folder.resolve("tree/server/target/pharos/lib/pharos-server-1.jar");
        Files.createDirectories(jar.getParent());
        Files.createFile(jar);
        assertThat(Launcher.run(script, folder, environment).out()).contains("<" + jar.toRealPath() + ">");
        assertThat(Files.readAllLines(folder.resolve("tree/builds"))).hasSize(1);
    }

    @Test
    void a_changed_source_is_built_once_but_not_one_from_the_future() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Path source = Launcher.program(folder.resolve("tree/common/wire/src/main/A.java"), "");
        Path builds = folder.resolve("tree/builds");
        Map<String, String> environment = maven(BUILDING);
        run(script, environment);
        run(script, environment);
        assertThat(Files.readAllLines(builds)).hasSize(1);

        Path jar = folder.resolve("tree/target/distribution/lib/pharos-server-1.jar");
        Files.setLastModifiedTime(jar, FileTime.from(Instant.now().minusSeconds(60)));
        assertThat(run(script, environment).err()).contains("the sources have changed");
        run(script, environment);
        assertThat(Files.readAllLines(builds)).hasSize(2);

        Files.setLastModifiedTime(source, FileTime.from(Instant.now().plusSeconds(3600)));
        assertThat(run(script, environment).out()).contains("ServerMain>");
        assertThat(Files.readAllLines(builds)).hasSize(2);
    }

    @Test
    void sources_that_no_longer_compile_leave_the_last_build_usable() throws IOException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Launcher.program(folder.resolve("tree/common/wire/src/main/A.java"), "");
        run(script, maven(BUILDING));
        Path jar = folder.resolve("tree/target/distribution/lib/pharos-server-1.jar");
        Files.setLastModifiedTime(jar, FileTime.from(Instant.now().minusSeconds(60)));
        Map<String, String> broken = maven("echo failed >>builds; exit 1\n");

        for (int start = 0; start < 2; start++) {
            Ended ended = run(script, broken);
            assertThat(ended.out()).contains("ServerMain>");
            assertThat(ended.err()).contains("using the last build");
        }
        assertThat(Files.readAllLines(folder.resolve("tree/builds"))).containsOnlyOnce("failed");
    }

    @Test
    void a_build_that_fails_says_why() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Ended ended = Launcher.run(script, folder, maven("echo noise; echo '[ERROR] no such plugin'; exit 1\n"));
        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.out()).isEmpty();
        assertThat(ended.err())
                .contains("\n[ERROR] no such plugin\npharos: the build failed")
                .doesNotContain("noise");
    }

    @Test
    void a_missing_maven_is_named_with_a_way_to_get_it() throws IOException, InterruptedException {
        Path script = Launcher.install(folder.resolve("tree"), "pharos");
        Path tools = folder.resolve("few");
        for (String tool : List.of("readlink", "mkdir", "flock", "find")) {
            Launcher.program(tools.resolve(tool), "exec /usr/bin/" + tool + " \"$@\"\n");
        }
        Map<String, String> environment =
                Map.of("JAVA_HOME", Launcher.java(folder.resolve("jdk"), "17").toString(), "PATH", tools.toString());
        Ended ended = Launcher.run(script, folder, environment);
        assertThat(ended.exitCode()).isEqualTo(1);
        assertThat(ended.err()).contains("Maven (mvn) is not in PATH", "apt-get install maven");
    }
}
