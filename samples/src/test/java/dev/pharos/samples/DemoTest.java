package dev.pharos.samples;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.samples.demo.Demo;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Runs the demo as a program. */
@Timeout(300)
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("nightly")
final class DemoTest {
    @Test
    void no_call_fails_while_members_and_instances_die() throws IOException, InterruptedException {
        Process demo = demo("--plain", "--rounds", "1");
        List<String> output = linesOf(demo);
        assertThat(output)
                .anyMatch(line -> line.matches(".* leader m\\d of the registry killed"))
                .anyMatch(line -> line.endsWith(" stock-1 killed"))
                .anyMatch(line -> line.matches(".* shop-1 deregistered, drained in \\d+ ms"));
        assertThat(output.get(output.size() - 1)).matches("[1-9]\\d* calls, 0 failed");
        assertThat(demo.waitFor()).isZero();
    }

    @Test
    void no_call_through_haproxy_fails() throws IOException, InterruptedException {
        Prerequisites.program("/usr/sbin/haproxy");
        Process demo = demo("--haproxy", "--plain", "--rounds", "1");
        List<String> output = linesOf(demo);
        assertThat(output)
                .anyMatch(line -> line.endsWith(" stock-1 killed"))
                .anyMatch(line -> line.matches("  shop-2 +up +\\d+ calls/s, [1-9]\\d* since it was added"));
        assertThat(output.get(output.size() - 1)).matches("[1-9]\\d* calls, 0 failed");
        assertThat(demo.waitFor()).isZero();
    }

    @Test
    void calls_move_to_another_site_and_return() throws IOException, InterruptedException {
        Process demo = demo("--sites");

        List<String> output = linesOf(demo);

        assertThat(output)
                .anyMatch(line -> line.contains("[b") && line.contains("a]"))
                .anyMatch(line -> line.contains(" 0 to b [a"));
        assertThat(output.get(output.size() - 2)).endsWith("b]   0 to a");
        assertThat(output.get(output.size() - 1)).matches("[1-9]\\d* calls, 0 failed");
        assertThat(demo.waitFor()).isZero();
    }

    @Test
    void all_child_processes_end_when_the_demo_is_killed() throws Exception {
        Process demo = demo("--plain");
        List<ProcessHandle> children = List.of();
        try (BufferedReader output = demo.inputReader()) {
            assertThat(output.readLine()).endsWith("starting three members");
            children = demo.descendants().toList();
            assertThat(children).hasSizeGreaterThanOrEqualTo(3);
            demo.destroyForcibly().waitFor();
            for (ProcessHandle child : children) {
                child.onExit().get(2, TimeUnit.MINUTES);
            }
        } finally {
            demo.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
    }

    @Test
    void invalid_arguments_print_the_usage() throws IOException, InterruptedException {
        Process demo = demo("--rounds", "some");
        assertThat(linesOf(demo)).containsExactly("usage: pharos demo [--haproxy | --sites] [--rounds N] [--plain]");
        assertThat(demo.waitFor()).isEqualTo(2);
    }

    private static Process demo(String... arguments) throws IOException {
        List<String> command = TestJvm.command(Demo.class.getName());
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command).redirectErrorStream(true).start();
    }

    private static List<String> linesOf(Process demo) throws IOException {
        return new String(demo.getInputStream().readAllBytes(), StandardCharsets.UTF_8)
                .lines()
                .toList();
    }
}
