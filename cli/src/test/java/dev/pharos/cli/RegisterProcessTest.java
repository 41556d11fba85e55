package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.cli.pharos.PharosMain;
import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.jvm.TestJvm;
import dev.pharos.testkit.port.FreePort;
import dev.pharos.testkit.process.Signals;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code watch} and {@code register} as processes: their output, signals, and supervised programs. */
@Timeout(180)
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class RegisterProcessTest {
    private static final long TIMEOUT_SECONDS = 60;
    /** Prints the signals that it receives, and ends with exit code 7. */
    private static final String PROGRAM = "trap 'echo received TERM; exit 7' TERM; trap 'echo received HUP' HUP;"
            + " echo started; while :; do sleep 0.1; done";

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder);
        client = Client.connect(cluster.endpoint());
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    /** Merges standard output and standard error, so that their lines keep the order of events. */
    private static Process start(String... words) throws IOException {
        return startWithEndpoint(cluster.endpoint(), words);
    }

    private static Process startWithEndpoint(String endpoint, String... words) throws IOException {
        List<String> command = TestJvm.program(PharosMain.class.getName());
        command.addAll(List.of("services", "--endpoints", endpoint));
        command.addAll(List.of(words));
        ProcessBuilder builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().keySet().removeIf(name -> name.startsWith("ETCDCTL_"));
        return builder.start();
    }

    private static int exitCode(Process process) throws InterruptedException {
        assertThat(process.waitFor(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
        return process.exitValue();
    }

    private static List<String> instances(String service) {
        return client.kv().get(Get.prefix("discovery/" + service + "/instances/")).keyValues().stream()
                .map(pair -> pair.value().toUtf8())
                .toList();
    }

    @Test
    void a_command_is_registered_when_it_listens_and_drained_before_it_ends() throws IOException, InterruptedException {
        Prerequisites.appliesOnlyIf(
                exitCode(new ProcessBuilder("/bin/sh", "-c", "kill -HUP $$").start()) != 0,
                "SIGHUP is ignored, as under nohup.");
        int port = FreePort.next();
        String name = "orders/10.0.0.7:" + port;
        Process process = start(
                "register",
                "orders",
                "--host=10.0.0.7",
                "--port=http=" + port,
                "--tag=a",
                "--tag=b",
                "--grace=1s",
                "--",
                "sh",
                "-c",
                PROGRAM);
        try (BufferedReader lines = process.inputReader()) {
            assertThat(lines.readLine()).isEqualTo("started");
            assertThat(instances("orders")).isEmpty();
            try (ServerSocket open = new ServerSocket(port, 1, InetAddress.getLoopbackAddress())) {
                // On a busy machine, the first connection may take long enough to be reported.
                assertThat(lines.lines()
                                .dropWhile((name + ": waiting, because no server responds")::equals)
                                .findFirst())
                        .hasValue(name + ": registered at 10.0.0.7:" + open.getLocalPort());
                assertThat(instances("orders").get(0)).contains("\"tags\":[\"a\",\"b\"]");
                Signals.send("HUP", process);
                assertThat(lines.readLine()).isEqualTo("received HUP");
                Signals.send("TERM", process);
                assertThat(lines.readLine()).isEqualTo(name + ": deregistered");
                assertThat(lines.readLine()).isEqualTo("received TERM");
                assertThat(exitCode(process)).isEqualTo(7);
                assertThat(instances("orders")).isEmpty();
            }
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void a_command_that_ends_is_deregistered_and_its_exit_code_returned() throws IOException, InterruptedException {
        Process process = start("register", "short", "--grace=0s", "--at-once", "--", "sh", "-c", "exit 3");
        assertThat(exitCode(process)).isEqualTo(3);
        assertThat(instances("short")).isEmpty();
        assertThat(exitCode(start("register", "none", "--", "/no/such/command")))
                .isEqualTo(1);
    }

    @Test
    void a_command_runs_while_the_registry_is_unavailable() throws IOException, InterruptedException {
        Process process = startWithEndpoint(
                "127.0.0.1:" + FreePort.next(), "register", "lonely", "--at-once", "--", "sh", "-c", PROGRAM);
        try (BufferedReader lines = process.inputReader()) {
            assertThat(lines.readLine()).isEqualTo("started");
            assertThat(lines.readLine()).endsWith(": waiting, because no server responds");
            Signals.send("TERM", process);
            assertThat(lines.readLine()).isEqualTo("received TERM");
            assertThat(exitCode(process)).isEqualTo(7);
        } finally {
            process.destroyForcibly();
        }
    }

    @Test
    void a_service_without_a_command_is_registered_until_sigterm() throws IOException, InterruptedException {
        Process watching = start("watch", "alone");
        Process process = start("register", "alone", "--id=x", "--host=h", "--port=http=80", "--grace=0s");
        try (BufferedReader changes = watching.inputReader()) {
            assertThat(changes.readLine()).endsWith("  alone/x  added: up, weight 100, at h:80");
            client.kv().put("discovery/alone/overrides/x", "{\"weight\":5}");
            assertThat(changes.readLine()).endsWith("  alone/x  weight 100 -> 5");
            client.kv().put("discovery/alone/settings", "{\"self-preservation\":\"off\"}");
            assertThat(changes.readLine()).endsWith("  alone  settings - -> self-preservation=off");
            Signals.send("TERM", process);
            assertThat(exitCode(process)).isZero();
            assertThat(changes.readLine()).endsWith("  alone/x  status up -> draining");
            assertThat(changes.readLine()).endsWith("  alone/x  removed, was draining, weight 5, at h:80");
            Signals.send("TERM", watching);
            assertThat(exitCode(watching)).isZero();
        } finally {
            watching.destroyForcibly();
            process.destroyForcibly();
        }
    }
}
