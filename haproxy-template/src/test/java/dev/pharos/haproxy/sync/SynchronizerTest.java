package dev.pharos.haproxy.sync;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.files.StateFolder;
import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.RegistrySource;
import dev.pharos.haproxy.render.Template;
import dev.pharos.haproxy.render.TemplateRenderer;
import dev.pharos.haproxy.sync.Synchronizer.RoundResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs rounds with fixed snapshots, for a program that accepts every file. */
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
                Map.of());
        ReloadRateLimiter budget = new ReloadRateLimiter(reloads, Duration.ofDays(1), Duration.ZERO, System.nanoTime());
        SyncPipeline pipeline = new SyncPipeline(renderer, new ConfigValidator(""), new CommandTarget(""), budget);
        return new Synchronizer(source, pipeline, StateFolder.open(folder.resolve("state"), 10), status);
    }

    private String config() throws IOException {
        return Files.readString(folder.resolve("haproxy.cfg"));
    }

    @Test
    void a_conflict_ends_when_its_solution_is_in_effect_and_not_while_a_reload_waits() throws Exception {
        offer("a", "9000");
        offer("b", "9000");
        Synchronizer synchronizer = synchronizer("pharos:haproxy.cfg", 1);
        assertThat(synchronizer.round()).isEqualTo(RoundResult.WELL);
        offer("a", "9001");
        assertThat(synchronizer.round()).isEqualTo(RoundResult.POSTPONED);
        assertThat(status.state().conflicts()).containsOnlyKeys("b");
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
        assertThat(synchronizer(own.toString(), 10).round()).isEqualTo(RoundResult.WELL);
        offer("a", "9000");
        offer("b", "9001");
        snapshot = snapshot.withClaims(List.of(new Claim("z", Kind.PORT, "9000"), new Claim("a", Kind.PORT, "9000")));
        // After a restart, only the registry has the order.
        Synchronizer next = synchronizer(own.toString(), 10);
        assertThat(next.round()).isEqualTo(RoundResult.WELL);
        assertThat(status.state().heldSettings()).containsExactly("a");
        assertThat(config()).contains("port-of-z\n    bind :9000\n", "port-of-b\n    bind :9001\n");
    }
}
