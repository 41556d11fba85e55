package dev.pharos.haproxy.sync;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.StateDirectory;
import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySource;
import dev.pharos.haproxy.render.InputFilter;
import dev.pharos.haproxy.render.Template;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import dev.pharos.haproxy.sync.Synchronizer.SyncPipeline;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs rounds with fixed snapshots, for a program that refuses the port 666 and can't bind 203.0.113.*. */
final class SynchronizerTest {
    @TempDir
    private Path folder;

    private final SyncStatus status = new SyncStatus();
    private RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;

    private final RegistrySource source = new RegistrySource() {
        @Override
        public boolean isKnown() {
            return true;
        }

        @Override
        public RegistrySnapshot snapshot() {
            return snapshot;
        }

        @Override
        public void follow(Collection<String> prefixes) {}
    };

    private void offer(String service, String port) {
        snapshot = snapshot.with(service, members(instance(service, "i", 1)).with(settings("port", port)));
    }

    /**
     * Creates a synchronizer for a template.
     *
     * @param reloads the number of reloads before the rate limit applies
     */
    private Synchronizer synchronizer(String template, int reloads) throws IOException {
        TemplateRenderer renderer = new TemplateRenderer(
                List.of(new Template(template, folder.resolve("haproxy.cfg"))),
                Map.of("socket", "s", "state", "t"),
                Map.of(),
                InputFilter.STRICT);
        ReloadRateLimiter rateLimiter =
                new ReloadRateLimiter(reloads, Duration.ofDays(1), Duration.ZERO, System.nanoTime());
        CommandTarget target = new CommandTarget("! grep -q 203.0.113. '" + folder.resolve("haproxy.cfg") + "'");
        SyncPipeline pipeline =
                new SyncPipeline(renderer, new ConfigValidator("! grep :666 {file}"), target, rateLimiter);
        return new Synchronizer(source, pipeline, StateDirectory.open(folder.resolve("state"), 10), status);
    }

    private String config() throws IOException {
        return Files.readString(folder.resolve("haproxy.cfg"));
    }

    @Test
    void a_conflict_ends_when_its_solution_is_in_effect_and_not_while_a_reload_waits() throws Exception {
        offer("a", "9000");
        offer("b", "9000");
        Synchronizer synchronizer = synchronizer("pharos:haproxy.cfg", 1);
        assertThat(synchronizer.round()).isEqualTo(RoundResult.IN_SYNC);
        offer("a", "9001");
        assertThat(synchronizer.round()).isEqualTo(RoundResult.POSTPONED);
        assertThat(status.state().conflicts()).containsOnlyKeys("b");
    }

    private void move(String service, int port) {
        snapshot = snapshot.with(service, members(instance(service, "i", port)));
    }

    @Test
    void a_service_whose_instances_are_rejected_keeps_its_last_state_alone() throws Exception {
        move("a", 1001);
        move("b", 2001);
        Synchronizer synchronizer = synchronizer("pharos:haproxy.cfg", 10);
        synchronizer.round();
        move("a", 666);
        move("b", 2002);
        move("c", 666);
        assertThat(synchronizer.round()).isEqualTo(RoundResult.IN_SYNC);
        assertThat(config()).contains(":1001", ":2002").doesNotContain("backend c");
        assertThat(status.state().conflicts()).containsOnlyKeys("a", "c");
        assertThat(status.state().conflicts().get("a")).contains("new state", "127.0.0.1:666");
        move("a", 1002);
        synchronizer.round();
        assertThat(config()).contains(":1002");
        assertThat(status.state().heldSettings()).containsExactly("c");
    }

    @Test
    void a_service_for_which_the_template_fails_is_left_out_until_the_template_changes() throws Exception {
        String each = "{% for service in services() %}{{ service.name }}@ {% endfor %}";
        Path own = Files.writeString(folder.resolve("own.cfg"), each.replace("@", "{{ service.settings.port }}"));
        offer("a", "9000");
        move("b", 1);
        Synchronizer synchronizer = synchronizer(own.toString(), 10);
        assertThat(synchronizer.round()).isEqualTo(RoundResult.IN_SYNC);
        assertThat(config()).isEqualTo("a9000 ");
        Files.writeString(own, each);
        synchronizer.round();
        assertThat(config()).isEqualTo("a@ b@ ");
    }

    @Test
    void a_mistake_in_a_template_removes_no_services_after_a_start() throws Exception {
        Files.writeString(folder.resolve("haproxy.cfg"), "working");
        Path own = Files.writeString(folder.resolve("own.cfg"), "{% for one in services() %}:666{% endfor %}");
        for (String service : List.of("a", "b", "c")) {
            move(service, 1);
            assertThat(synchronizer(own.toString(), 10).round()).isEqualTo(RoundResult.FAILED);
            assertThat(config()).isEqualTo("working");
        }
    }

    @Test
    void a_service_that_keeps_asking_for_other_unavailable_ports_only_fails_one_reload() throws Exception {
        Synchronizer synchronizer = synchronizer("pharos:haproxy.cfg", 10);
        synchronizer.round();
        offer("a", "203.0.113.1:9000");
        assertThat(synchronizer.round()).isEqualTo(RoundResult.FAILED);
        offer("a", "203.0.113.2:9001");
        offer("b", "9000");
        assertThat(synchronizer.round()).isEqualTo(RoundResult.IN_SYNC);
        assertThat(status.state().conflicts()).containsOnlyKeys("a");
    }

    @Test
    void an_interrupted_round_leaves_the_thread_able_to_shut_down() throws Exception {
        Synchronizer synchronizer = synchronizer("pharos:haproxy.cfg", 10);
        Thread.currentThread().interrupt();
        assertThatThrownBy(synchronizer::round).isInstanceOf(InterruptedException.class);
        assertThat(Thread.interrupted()).isFalse();
    }

    @Test
    void only_the_newest_settings_are_held_if_the_owner_of_a_port_is_unknown() throws Exception {
        Path own = Files.writeString(folder.resolve("own.cfg"), """
                {% for service in services() %}
                listen port-of-{{ service.id }}
                    bind :{{ setting(service.name, "port") }}
                {% endfor %}
                """);
        offer("z", "9000");
        assertThat(synchronizer(own.toString(), 10).round()).isEqualTo(RoundResult.IN_SYNC);
        offer("a", "9000");
        offer("b", "9001");
        snapshot = snapshot.withClaims(List.of(new Claim("z", Kind.PORT, "9000"), new Claim("a", Kind.PORT, "9000")));
        // After a restart, only the registry has the order.
        Synchronizer next = synchronizer(own.toString(), 10);
        assertThat(next.round()).isEqualTo(RoundResult.IN_SYNC);
        assertThat(status.state().heldSettings()).containsExactly("a");
        assertThat(config()).contains("port-of-z\n    bind :9000\n", "port-of-b\n    bind :9001\n");
    }
}
