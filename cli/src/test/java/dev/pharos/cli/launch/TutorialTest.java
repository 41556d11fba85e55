package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.launch.Launcher.Ended;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/start/tutorial.md} like a new user: runs all its code blocks in order, in one shell. */
@Tag("long")
@Timeout(600)
final class TutorialTest {
    private static final Path PAGE = Path.of("..", "docs", "start", "tutorial.md");
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w+)\\n(.*?)^```$");
    private static final Pattern ORDER = Pattern.compile("(?m)^order (\\d+) from (\\w+)$");
    private static final Pattern COUNT = Pattern.compile("(?m)^\\d+ orders, \\d+ distinct numbers$");

    /** After a failure, this shows the logs and stops the background jobs. {@link ClusterShell} kills members. */
    private static final String CLEANUP = """
            trap 'status=$?; set +e; tail -n 30 ./*.log >&2; kill $(jobs -p); wait; exit $status' EXIT
            """;

    @TempDir
    private Path root;

    @Test
    void order_numbers_stay_unique_when_an_instance_and_the_leader_are_killed() throws Exception {
        String path = Prerequisites.program("haproxy").getParent() + ":"
                + Prerequisites.program("curl").getParent() + ":/usr/bin:/bin";
        try (ClusterShell shell = ClusterShell.in(root)) {
            shell.set("PATH", path);
            shell.set("PHAROS_CLUSTER_DIR", ""); // The tutorial uses the default directory.
            installScripts();
            Path script = Files.writeString(root.resolve("tutorial.sh"), CLEANUP + script(shell.basePort()));

            // The timeout of the test cannot interrupt a shell that waits.
            Ended ended = shell.shell("timeout -k 10 540 bash -e -o pipefail '" + script + "'");

            assertThat(ended.exitCode()).as("%s%n%s", ended.out(), ended.err()).isZero();
            verify(ended.out());
            assertThat(root.resolve("pharos-tutorial")).doesNotExist();
        }
    }

    @Test
    void the_dependency_names_the_discovery_client_of_this_build() throws IOException {
        String pom = Files.readString(Path.of("..", "discovery-client", "pom.xml"));
        List<String> coordinates = BLOCK.matcher(Files.readString(PAGE))
                .results()
                .filter(block -> block.group(1).equals("xml"))
                .flatMap(block -> block.group(2).lines())
                .map(String::strip)
                .toList();
        assertThat(coordinates).isNotEmpty();
        assertThat(pom).contains(coordinates);
    }

    private static void verify(String output) throws IOException {
        String page = Files.readString(PAGE);
        // The first two orders are placed directly, and the others through HAProxy.
        String[] phases = output.split("instance a is dead\n", -1);
        assertThat(phases).as(output).hasSize(2);
        assertThat(find(ORDER, 2, phases[0]).stream().skip(2)).as(output).containsOnly("a", "b");
        assertThat(find(ORDER, 2, phases[1])).as(output).containsOnly("b");
        assertThat(find(ORDER, 1, output).stream().map(Long::valueOf).toList())
                .as(output)
                .hasSameSizeAs(find(ORDER, 1, page))
                .doesNotHaveDuplicates()
                .isSorted();
        // The counts include the concurrent orders, which are not printed.
        assertThat(find(COUNT, 0, output)).as(output).isNotEmpty().isEqualTo(find(COUNT, 0, page));
        assertThat(phases[1]).containsPattern("(?m)^m\\d .* stopped$").containsPattern("(?m)^m\\d .* leader ");
    }

    /** Adds the other scripts that the tutorial calls. Like {@code bin/pharos}, they run the classes of this build. */
    private void installScripts() throws IOException {
        Launcher.program(
                root.resolve("bin/haproxy-template"),
                "exec " + TestJvm.shellCommand("dev.pharos.haproxy.HaproxyTemplateMain") + " \"$@\"");
        Launcher.program(
                root.resolve("samples/run"),
                "[ \"$1\" = Orders.java ] && shift && exec " + TestJvm.shellCommand("Orders.java") + " \"$@\"");
    }

    /** Returns the commands of the page, with this test's directory and with free ports. */
    private String script(int clusterPort) throws IOException {
        StringBuilder commands = new StringBuilder();
        for (MatchResult block : BLOCK.matcher(Files.readString(PAGE)).results().toList()) {
            switch (block.group(1)) {
                case "shell" -> commands.append(block.group(2));
                case "java" -> commands.append("cat >Orders.java <<'END'\n" + block.group(2) + "END\n");
                default -> assertThat(block.group(1)).isIn("text", "xml");
            }
        }
        Map<String, Object> variables = Map.of(
                "PHAROS_HOME", root,
                "CLUSTER_PORT", clusterPort,
                "PORT_A", FreePort.next(),
                "PORT_B", FreePort.next(),
                "PROXY_PORT", FreePort.next(),
                "STATS_PORT", FreePort.next());
        String script = commands.toString();
        for (Map.Entry<String, Object> variable : variables.entrySet()) {
            String assignment = "(?m)^" + variable.getKey() + "=\\S+";
            assertThat(script).containsPattern(assignment);
            script = script.replaceFirst(
                    assignment, Matcher.quoteReplacement(variable.getKey() + "='" + variable.getValue() + "'"));
        }
        return script;
    }

    private static List<String> find(Pattern pattern, int group, String text) {
        return pattern.matcher(text).results().map(match -> match.group(group)).toList();
    }
}
