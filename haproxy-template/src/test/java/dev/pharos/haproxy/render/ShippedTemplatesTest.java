package dev.pharos.haproxy.render;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.haproxy.TestSnapshots;
import dev.pharos.haproxy.files.TextFile;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.rig.RealHaproxy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ShippedTemplatesTest {
    @TempDir
    private Path folder;

    private TemplateRenderer renderer() {
        return new TemplateRenderer(
                List.of(new Template("pharos:haproxy.cfg", folder.resolve("haproxy.cfg"))),
                Map.of(
                        "socket",
                        folder.resolve("s").toString(),
                        "state",
                        folder.resolve("state").toString()),
                Map.of(),
                new InputFilter(Set.of("web"), List.of()));
    }

    private String write(RegistrySnapshot snapshot) throws IOException {
        Files.writeString(folder.resolve("state"), "1\n");
        for (TextFile text : renderer().render(snapshot).files()) {
            Files.writeString(text.path(), text.text());
        }
        return Files.readString(folder.resolve("haproxy.cfg"));
    }

    private static final ServiceSettings OF_DATABASE = settings(
            "mode",
            "tcp",
            "port",
            "5432",
            "balance",
            "leastconn",
            "timeout-client",
            "1h",
            "timeout-server",
            "1h",
            "check-every",
            "1s",
            "rise",
            "1",
            "fall",
            "5");

    @Test
    @Tag("long")
    void haproxy_accepts_the_output_for_services_with_all_settings() throws Exception {
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY
                .with("plain", members(instance("plain", "a", 80), instance("plain", "b c", 81)))
                .with("database", members(instance("database", "a", 5432)).with(OF_DATABASE))
                .with(
                        "web",
                        members(instance("web", "a", 80))
                                .with(settings(
                                        "hosts",
                                        "www.example, example/shop",
                                        "sticky",
                                        "cookie",
                                        "check",
                                        "http",
                                        "check-path",
                                        "/health",
                                        "maxconn",
                                        "100",
                                        "slow-start",
                                        "30s",
                                        "server-options",
                                        "on-error mark-down",
                                        "backend-lines",
                                        "option forwardfor\nhttp-request set-header a b")))
                .with("calls", members(instance("calls", "a", 80)).with(settings("mode", "grpc", "sticky", "source")))
                .with("empty", members().with(settings("route", "off", "check", "off")));
        String text = write(snapshot);
        assertThat(text)
                .contains(
                        "    server _b_20c ",
                        "    http-request set-header a b\n",
                        "    balance leastconn\n",
                        "    hash-type consistent\n",
                        " proto h2\n",
                        "    timeout server 1h\n",
                        " fastinter 500ms observe layer4 error-limit 2 on-error sudden-death",
                        " weight 100 id ")
                .doesNotContain("{{", "\u001F");
        assertThat(Files.readString(folder.resolve("routes.map")))
                .isEqualTo(
                        "calls/ calls\ncalls. calls\nplain/ plain\nplain. plain\nwww.example/ web\nexample/shop web\n");
        RealHaproxy.check(folder.resolve("haproxy.cfg"));
    }

    @Test
    @Tag("long")
    void servers_of_other_zones_are_backups_for_the_local_zone() throws Exception {
        ServiceInstance near = instance("plain", "near", 80);
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY.with(
                "plain",
                members(near.withAttributes(near.attributes().withZone("a")), instance("plain", "far", 81))
                        .with(settings("zone", "a")));
        // The near server may be taken out of service early, because the other one replaces it.
        String watched = "fastinter 500ms observe layer4 error-limit 2 on-error sudden-death";
        assertThat(write(snapshot))
                .contains("    option allbackups\n", " near 127.0.0.1:80 weight 100 " + watched + "\n")
                .contains(" far 127.0.0.1:81 weight 100 " + watched + " backup\n");
        RealHaproxy.check(folder.resolve("haproxy.cfg"));
    }

    @Test
    @Tag("long")
    void a_folder_may_have_any_name() throws Exception {
        folder = Files.createDirectory(folder.resolve("it's (my) home"));
        assertThat(write(RegistrySnapshot.EMPTY.with("plain", members(instance("plain", "a", 80)))))
                .contains("it's (my) home");
        RealHaproxy.check(folder.resolve("haproxy.cfg"));
    }

    @Test
    @Tag("long")
    void an_empty_registry_gives_a_configuration_without_services() throws Exception {
        assertThat(write(RegistrySnapshot.EMPTY)).contains("frontend http");
        RealHaproxy.check(folder.resolve("haproxy.cfg"));
    }

    @Test
    void a_template_can_replace_blocks_of_the_shipped_one() throws IOException {
        Path own = Files.writeString(folder.resolve("own.cfg"), """
                {% extends "pharos:haproxy.cfg" %}
                {% block stats %}
                # none
                {% endblock %}
                """);
        TemplateRenderer renderer = new TemplateRenderer(
                List.of(new Template(own.toString(), folder.resolve("x"))),
                Map.of("socket", "s", "state", "t"),
                Map.of(),
                InputFilter.STRICT);
        assertThat(renderer.render(RegistrySnapshot.EMPTY).files().get(0).text())
                .contains("# none\n")
                .doesNotContain("stats enable");
    }

    @Test
    void thousands_of_services_are_rendered() {
        String text =
                renderer().render(TestSnapshots.of(2000, 10)).files().get(0).text();
        assertThat(text.lines().filter(line -> line.startsWith("    server ") && line.contains("layer7")))
                .hasSize(20_000);
        assertThat(text.lines()).noneMatch(line -> line.contains("balance random"));
    }
}
