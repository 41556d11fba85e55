package dev.pharos.discovery.health.probe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(60)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class CommandProbeTest {
    private static ProbeResult run(String script) throws Exception {
        return CommandProbe.of("sh", "-c", script).check();
    }

    @Test
    void the_exit_code_decides_and_the_output_is_the_reason() throws Exception {
        assertThat(run("echo fine")).isEqualTo(ProbeResult.passing("fine"));
        assertThat(run("echo 91% full >&2; exit 1")).isEqualTo(ProbeResult.degraded("91% full"));
        assertThat(run("echo gone; exit 2")).isEqualTo(ProbeResult.failing("exit code 2 gone"));
        assertThat(run("kill -9 $$").health()).isEqualTo(Health.FAILING);
    }

    @Test
    void long_output_is_read_and_truncated() throws Exception {
        ProbeResult probeResult = run("head -c 1000000 /dev/zero | tr '\\0' x");
        assertThat(probeResult).isEqualTo(ProbeResult.passing("x".repeat(1000)));
        assertThat(probeResult.reason()).hasSize(203);
    }

    @Test
    void the_command_has_no_input() throws Exception {
        assertThat(run("cat").health()).isEqualTo(Health.PASSING);
    }

    @Test
    void background_processes_are_not_awaited() throws Exception {
        ProbeResult probeResult = run("sleep 50 & echo $!");
        ProcessHandle.of(Long.parseLong(probeResult.reason())).ifPresent(ProcessHandle::destroyForcibly);
        assertThat(probeResult.health()).isEqualTo(Health.PASSING);
    }

    @Test
    void an_interruption_kills_the_command_and_its_children(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("pids");
        CompletableFuture<Throwable> end = new CompletableFuture<>();
        Thread thread = new Thread(() -> {
            try {
                run("sleep 50 & printf '%s\\n' $$ $! > " + file + ".part && mv " + file + ".part " + file + "; wait");
            } catch (Exception failure) {
                end.complete(failure);
            }
        });
        thread.start();
        Await.until(() -> Files.exists(file));
        thread.interrupt();
        assertThat(end.join()).isInstanceOf(InterruptedException.class);
        for (String pid : Files.readAllLines(file)) {
            ProcessHandle.of(Long.parseLong(pid))
                    .ifPresent(left -> left.onExit().join());
        }
    }

    @Test
    void a_missing_program_is_a_failure() {
        assertThatThrownBy(() -> CommandProbe.of("/no/such/program").check()).isInstanceOf(IOException.class);
        assertThatThrownBy(CommandProbe::of).isInstanceOf(IllegalArgumentException.class);
    }
}
