package dev.pharos.haproxy.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.rig.RealHaproxy;
import dev.pharos.haproxy.rig.TestHttpClient;
import dev.pharos.haproxy.rig.TestWebServer;
import dev.pharos.haproxy.rig.Traffic;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult;
import dev.pharos.haproxy.runtime.RunningHaproxy.ApplyResult.Method;
import dev.pharos.haproxy.runtime.RunningHaproxyOptions.ServerUpdates;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.port.FreePort;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Uses the installed HAProxy. */
@Tag("long")
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses a POSIX shell")
final class RunningHaproxyTest {
    private static final String BACKEND = "backend app\n    default-server check inter 200ms\n";

    private final TestWebServer a = TestWebServer.start("a");
    private final TestWebServer b = TestWebServer.start("b");

    @TempDir
    private Path folder;

    private RealHaproxy haproxy;
    private RunningHaproxy proxy;
    private String running;

    @BeforeEach
    void start() throws InterruptedException {
        haproxy = RealHaproxy.start(folder, BACKEND + a.line(""));
        running = haproxy.text(BACKEND + a.line(""));
        proxy = RunningHaproxy.open(RunningHaproxyOptions.master(haproxy.master()));
    }

    @AfterEach
    void stop() {
        if (proxy != null) {
            proxy.close();
            haproxy.close();
        }
        a.close();
        b.close();
    }

    @Test
    void an_added_server_gets_traffic_without_a_reload() throws Exception {
        ApplyResult applyResult = applyBackends(BACKEND + a.line("") + b.line("weight 2"));

        assertThat(applyResult.method()).isEqualTo(Method.COMMANDS);
        assertThat(applyResult.isInSync()).isTrue();
        assertThat(visit()).containsExactlyInAnyOrder("a", "b");
        assertThat(proxy.drift(running)).isEmpty();
    }

    @Test
    void changed_failure_detection_options_need_no_reload() throws Exception {
        String watched = "check fastinter 100ms observe layer4 error-limit 2 on-error sudden-death";
        ApplyResult applyResult = applyBackends(BACKEND + a.line(watched) + b.line(watched));

        assertThat(applyResult.method()).isEqualTo(Method.COMMANDS);
        assertThat(applyResult.steps()).isOne();
        assertThat(applyBackends(BACKEND + a.line("") + b.line(watched)).method())
                .isEqualTo(Method.NOTHING);
    }

    @Test
    void a_removed_server_finishes_its_requests() throws Exception {
        applyBackends(BACKEND + a.line("") + b.line(""));
        applyBackends(BACKEND + a.line("weight 0") + b.line(""));
        CompletableFuture<String> slow = getSlow();
        b.awaitSlowRequest();

        ApplyResult applyResult = applyBackends(BACKEND + a.line(""));

        assertThat(applyResult.method()).isEqualTo(Method.COMMANDS);
        assertThat(visit()).containsExactly("a");
        b.letSlowGo();
        assertThat(slow.get()).isEqualTo("b");
    }

    @Test
    void a_server_that_comes_back_before_it_is_idle_serves_again() throws Exception {
        applyBackends(BACKEND + b.line(""));
        CompletableFuture<String> slow = getSlow();
        b.awaitSlowRequest();
        applyBackends(BACKEND + a.line(""));

        ApplyResult applyResult = applyBackends(BACKEND + a.line("") + b.line("weight 3"));

        assertThat(applyResult.method()).isEqualTo(Method.COMMANDS);
        assertThat(visit()).containsExactlyInAnyOrder("a", "b");
        assertThat(proxy.drift(running)).isEmpty();
        b.letSlowGo();
        assertThat(slow.get()).isEqualTo("b");
    }

    @Test
    void sessions_that_outlast_the_drain_time_are_cut_off() throws Exception {
        proxy.close();
        proxy = RunningHaproxy.open(
                RunningHaproxyOptions.master(haproxy.master()).withDrainTime(Duration.ofMillis(100)));
        applyBackends(BACKEND + b.line(""));
        CompletableFuture<String> slow = getSlow();
        b.awaitSlowRequest();

        applyBackends(BACKEND + a.line(""));

        assertThat(slow).failsWithin(Duration.ofSeconds(30));
        awaitDeletion("b");
    }

    @Test
    void a_hundred_changes_under_load_fail_no_request_and_need_no_reload() throws Exception {
        String process = process();
        try (Traffic traffic = Traffic.start(haproxy.port(), 4)) {
            for (int change = 0; change < 100; change++) {
                ApplyResult applyResult =
                        applyBackends(BACKEND + a.line("") + b.line("").replace(" b ", " b" + change + " "));
                assertThat(applyResult.reasons()).isEmpty();
                traffic.awaitAnswers(10);
            }
            assertThat(traffic.failures()).isEmpty();
        }
        assertThat(process()).isEqualTo(process);
        assertThat(b.served()).isPositive();
    }

    @Test
    void a_server_serves_until_its_successor_does() throws Exception {
        try (Traffic traffic = Traffic.start(haproxy.port(), 4)) {
            for (int change = 0; change < 30; change++) {
                applyBackends(BACKEND + a.line("weight 0") + b.line(""));
                traffic.awaitAnswers(10);
                applyBackends(BACKEND + a.line("") + b.line("disabled"));
                traffic.awaitAnswers(10);
                applyBackends(BACKEND + a.line(""));
            }
            assertThat(traffic.failures()).isEmpty();
        }
    }

    @Test
    void any_other_line_needs_a_reload_which_fails_no_request() throws Exception {
        try (Traffic traffic = Traffic.start(haproxy.port(), 4)) {
            for (String balance : List.of("leastconn", "random", "roundrobin")) {
                traffic.awaitAnswers(50);
                ApplyResult applyResult =
                        applyBackends(BACKEND + "    balance " + balance + "\n" + a.line("") + b.line(""));
                assertThat(applyResult.method()).isEqualTo(Method.RELOADED);
                assertThat(applyResult.reasons()).singleElement().asString().contains("`balance " + balance + "`");
                assertThat(applyResult.problems()).isEmpty();
            }
            traffic.awaitAnswers(50);
            assertThat(traffic.failures()).isEmpty();
        }
    }

    @Test
    void a_rejected_configuration_leaves_the_old_one_running() throws Exception {
        ApplyResult applyResult = applyBackends(BACKEND + a.line("") + "    nonsense\n");

        assertThat(applyResult.method()).isEqualTo(Method.FAILED);
        assertThat(applyResult.problems()).singleElement().asString().contains("rejected the configuration");
        assertThat(visit()).containsExactly("a");
    }

    @Test
    void a_rejected_command_leads_to_one_reload_that_repairs() throws Exception {
        HaproxyWorker worker = HaproxyWorker.at(ControlSocket.ofWorker(haproxy.stats()));
        worker.ask(List.of(RuntimeCommand.ask("add server app/b 127.0.0.1:1")));

        ApplyResult applyResult = applyBackends(BACKEND + a.line("") + b.line(""));

        assertThat(applyResult.method()).isEqualTo(Method.RELOADED);
        assertThat(applyResult.reasons()).singleElement().asString().contains("Already exists");
        assertThat(applyResult.problems()).isEmpty();
        assertThat(visit()).containsExactlyInAnyOrder("a", "b");
    }

    @Test
    void external_changes_are_detected() throws Exception {
        HaproxyWorker worker = HaproxyWorker.at(ControlSocket.ofWorker(haproxy.stats()));
        worker.ask(List.of(
                RuntimeCommand.ask("set server app/a weight 7"),
                RuntimeCommand.ask("add server app/x 127.0.0.1:1"),
                RuntimeCommand.ask("enable server app/x")));

        assertThat(proxy.drift(running))
                .containsExactly("app/a has weight 7 instead of 1", "app/x is active but not in the configuration");
        assertThat(proxy.apply(UpdatePlan.reload(running, List.of("drift"))).isInSync())
                .isTrue();
        assertThat(proxy.drift(running)).isEmpty();
    }

    @Test
    void a_reload_preserves_down_states_and_configured_values() throws Exception {
        int nobody = FreePort.next();
        String dead = "    server dead 127.0.0.1:" + nobody + " check inter 1h fastinter 1h downinter 1h\n";
        applyBackends(BACKEND + a.line("") + "    server dead 127.0.0.1:" + nobody + "\n");
        applyBackends(BACKEND + a.line("weight 9") + dead);
        HaproxyWorker worker = HaproxyWorker.at(ControlSocket.ofWorker(haproxy.stats()));
        worker.ask(List.of(
                RuntimeCommand.ask("set server app/dead health down"),
                RuntimeCommand.ask("set server app/a weight 3")));

        ApplyResult applyResult =
                applyBackends(BACKEND + "    balance leastconn\n" + b.line("").replace(" b ", " a ") + dead);

        assertThat(applyResult.problems()).isEmpty();
        assertThat(visit()).containsExactly("b");
    }

    @Test
    void static_mode_fills_spare_servers() throws Exception {
        String spare = "    server s%d 127.0.0.1:%d check %s\n";
        applyBackends(BACKEND + spare.formatted(1, a.port(), "") + spare.formatted(2, 1, "disabled"));
        proxy.close();
        proxy = RunningHaproxy.open(
                RunningHaproxyOptions.master(haproxy.master()).withServers(ServerUpdates.STATIC));

        ApplyResult filled =
                applyBackends(BACKEND + spare.formatted(1, a.port(), "") + spare.formatted(2, b.port(), "weight 2"));
        assertThat(filled.method()).isEqualTo(Method.COMMANDS);
        assertThat(visit()).containsExactlyInAnyOrder("a", "b");

        ApplyResult emptied =
                applyBackends(BACKEND + spare.formatted(1, a.port(), "disabled") + spare.formatted(2, b.port(), ""));
        assertThat(emptied.method()).isEqualTo(Method.COMMANDS);
        assertThat(visit()).containsExactly("b");

        ApplyResult grown = applyBackends(BACKEND + spare.formatted(2, b.port(), "") + a.line(""));
        assertThat(grown.method()).isEqualTo(Method.RELOADED);
        assertThat(grown.reasons().get(0)).startsWith("this HAProxy cannot add or remove servers");
    }

    @Test
    void a_signal_or_a_command_reloads_as_well() throws Exception {
        proxy.close();
        proxy = RunningHaproxy.open(RunningHaproxyOptions.stats(haproxy.stats(), signalReloader()));
        assertThat(applyBackends(BACKEND + "    balance leastconn\n" + a.line(""))
                        .method())
                .isEqualTo(Method.RELOADED);

        proxy.close();
        List<String> failing = List.of("sh", "-c", "echo no such unit; exit 3");
        proxy = RunningHaproxy.open(RunningHaproxyOptions.stats(haproxy.stats(), Reloader.withCommand(failing)));
        assertThat(applyBackends(BACKEND + a.line("")).problems())
                .singleElement()
                .asString()
                .endsWith("failed with exit code 3: no such unit");
    }

    @Test
    void an_unreachable_proxy_is_reported_as_a_failure() throws Exception {
        haproxy.close();
        proxy.close();
        proxy = RunningHaproxy.open(RunningHaproxyOptions.stats(haproxy.stats(), signalReloader()));

        ApplyResult applyResult = applyBackends(BACKEND + a.line("") + b.line(""));

        assertThat(applyResult.method()).isEqualTo(Method.FAILED);
        assertThat(applyResult.problems()).singleElement().asString().startsWith("cannot connect to ");
        assertThat(proxy.drift(running)).singleElement().asString().startsWith("cannot connect to ");
    }

    private ApplyResult applyBackends(String backends) throws InterruptedException {
        String wanted = haproxy.text(backends);
        UpdatePlan plan = proxy.plan(running, wanted);
        haproxy.write(wanted);
        ApplyResult applyResult = proxy.apply(plan);
        running = wanted;
        return applyResult;
    }

    private Set<String> visit() throws IOException {
        Set<String> names = new HashSet<>();
        for (int each = 0; each < 12; each++) {
            try (TestHttpClient client = new TestHttpClient(haproxy.port())) {
                names.add(client.get("/"));
            }
        }
        return names;
    }

    private CompletableFuture<String> getSlow() {
        return CompletableFuture.supplyAsync(() -> {
            try (TestHttpClient client = new TestHttpClient(haproxy.port())) {
                return client.get("/slow");
            } catch (IOException failure) {
                throw new IllegalStateException(failure);
            }
        });
    }

    private String process() throws IOException {
        return ControlSocket.ofMaster(haproxy.master())
                .ask("@1 show info", Duration.ofSeconds(5))
                .lines()
                .filter(line -> line.startsWith("Pid: "))
                .findFirst()
                .orElseThrow();
    }

    private void awaitDeletion(String server) throws IOException {
        HaproxyWorker worker = HaproxyWorker.at(ControlSocket.ofWorker(haproxy.stats()));
        Await.until(() -> !worker.ask(List.of(RuntimeCommand.ask("show servers state app")))
                .get(0)
                .contains(" " + server + " "));
    }

    private Reloader signalReloader() {
        return Reloader.withCommand(List.of("/bin/sh", "-c", "kill -USR2 $(cat '" + haproxy.pidFile() + "')"));
    }
}
