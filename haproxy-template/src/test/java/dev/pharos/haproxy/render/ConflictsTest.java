package dev.pharos.haproxy.render;

import static dev.pharos.haproxy.TestSnapshots.instance;
import static dev.pharos.haproxy.TestSnapshots.members;
import static dev.pharos.haproxy.TestSnapshots.settings;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.files.ConfigValidator;
import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Services that ask for the same port or host. */
final class ConflictsTest {
    private static final Path CONFIG = Path.of("/etc/haproxy/haproxy.cfg");

    @TempDir
    private Path folder;

    private static RegistrySnapshot with(RegistrySnapshot snapshot, String service, String... namesAndValues) {
        return snapshot.with(service, members(instance(service, "i", 1)).with(settings(namesAndValues)));
    }

    private static TemplateRenderer renderer(String... namesAndValues) {
        Map<String, String> options = new java.util.HashMap<>(Map.of("socket", "s", "state", "t"));
        options.putAll(settings(namesAndValues).values());
        return new TemplateRenderer(
                List.of(new Template("pharos:haproxy.cfg", CONFIG)), options, Map.of(), InputFilter.STRICT);
    }

    private static String text(RenderResult renderResult) {
        return renderResult.files().get(0).text();
    }

    @Test
    void the_first_service_to_claim_a_port_keeps_it() {
        RegistrySnapshot snapshot = with(
                with(RegistrySnapshot.EMPTY, "a", "port", "9000"),
                "b",
                "port",
                "10.0.0.1:9000",
                "balance",
                "leastconn");
        RenderResult renderResult = renderer()
                .render(snapshot.withClaims(
                        List.of(new Claim("b", Kind.PORT, "10.0.0.1:9000"), new Claim("a", Kind.PORT, "9000"))));
        assertThat(text(renderResult))
                .contains("bind 10.0.0.1:9000", "backend a")
                .doesNotContain("bind :9000");
        assertThat(renderResult.rejected())
                .containsExactly(Map.entry("a", "cannot use port :9000: frontend b claimed 10.0.0.1:9000 first"));

        RenderResult otherwise = renderer().render(snapshot.withClaims(List.of(new Claim("a", Kind.PORT, "9000"))));
        assertThat(text(otherwise)).contains("bind :9000", "balance leastconn").doesNotContain("10.0.0.1:9000");
    }

    @Test
    void a_service_cannot_claim_a_port_that_the_configuration_binds() {
        RegistrySnapshot snapshot =
                with(with(RegistrySnapshot.EMPTY, "a", "port", "8404"), "b", "port", "127.0.0.1:9999");
        RenderResult renderResult = renderer("socket", "ipv4@127.0.0.1:9999").render(snapshot);
        assertThat(renderResult.rejected().get("a")).endsWith("frontend stats claimed 127.0.0.1:8404 first");
        assertThat(renderResult.rejected().get("b")).endsWith("global claimed ipv4@127.0.0.1:9999 first");
    }

    @Test
    void a_configuration_with_ambiguous_binds_is_rejected() throws Exception {
        RenderResult renderResult = renderer("http", "127.0.0.1:8404").render(RegistrySnapshot.EMPTY);
        assertThat(renderResult.ambiguity().orElseThrow())
                .contains("frontend stats binds 127.0.0.1:8404, and so does frontend http");
        assertThat(renderResult.validate(new ConfigValidator("")).isAccepted()).isFalse();
        assertThat(renderer("http", ":443", "https", ":443 ssl crt x")
                        .render(RegistrySnapshot.EMPTY)
                        .ambiguity())
                .isPresent();
        assertThat(renderer("http", ":8404").render(RegistrySnapshot.EMPTY).ambiguity())
                .isEmpty();
    }

    @Test
    void a_frontend_belongs_to_the_service_to_which_it_leads() throws IOException {
        Path own = Files.writeString(folder.resolve("own.cfg"), """
                frontend main
                    bind :80
                    default_backend a
                {% for service in services() %}
                {% if setting(service.name, "port") is not empty %}
                frontend {{ service.id }}-in
                    bind :{{ setting(service.name, "port") }}
                    default_backend {{ service.id }}
                {% endif %}
                {% endfor %}
                """);
        TemplateRenderer renderer = new TemplateRenderer(
                List.of(new Template(own.toString(), CONFIG)), Map.of(), Map.of(), InputFilter.STRICT);
        RegistrySnapshot snapshot =
                with(with(with(RegistrySnapshot.EMPTY, "a", "port", "9000"), "b", "port", "9000"), "c", "port", "80");
        RenderResult renderResult = renderer.render(snapshot.withClaims(List.of(new Claim("b", Kind.PORT, "9000"))));
        assertThat(renderResult.ambiguity()).isEmpty();
        assertThat(renderResult.rejected())
                .containsExactly(
                        Map.entry("a", "cannot use port :9000: frontend b-in claimed :9000 first"),
                        Map.entry("c", "cannot use port :80: frontend main claimed :80 first"));
        assertThat(text(renderResult)).contains("frontend b-in").doesNotContain("frontend a-in", "frontend c-in");
    }

    @Test
    void a_service_cannot_claim_a_port_that_haproxy_could_not_bind() {
        TemplateRenderer renderer = renderer();
        Bind bind = HaproxyConfig.of("frontend x\n  bind :9000\n").binds().get(0);
        renderer.setUnavailablePorts(Map.of(bind, "in use"));
        assertThat(renderer.render(with(RegistrySnapshot.EMPTY, "a", "port", "9000"))
                        .rejected())
                .containsExactly(Map.entry("a", "cannot use port :9000: in use"));
        renderer.setUnavailablePorts(Map.of());
        assertThat(renderer.render(with(RegistrySnapshot.EMPTY, "a", "port", "9000"))
                        .rejected())
                .isEmpty();
    }

    /** Adds a service whose claims are the newest. */
    private static RegistrySnapshot later(RegistrySnapshot snapshot, String service, String... namesAndValues) {
        List<Claim> claims = new ArrayList<>(snapshot.claims());
        claims.addAll(Claim.of(service, settings(namesAndValues)));
        return with(snapshot, service, namesAndValues).withClaims(claims);
    }

    private static String routes(RegistrySnapshot snapshot) {
        return renderer().render(snapshot).files().get(1).text();
    }

    @Test
    void the_name_of_a_service_is_only_shared_with_its_consent() {
        RegistrySnapshot snapshot =
                later(later(RegistrySnapshot.EMPTY, "pay"), "thief", "hosts", "PAY,pay.example.org,pay/x,free");
        assertThat(routes(later(snapshot, "Pay"))).isEqualTo("pay/ pay\npay. pay\nfree/ thief\n");
        assertThat(routes(snapshot.without("pay"))).as("without instances").isEqualTo("free/ thief\n");
        assertThat(routes(with(snapshot, "pay", "share-with", "thief")))
                .isEqualTo("pay. pay\npay/x thief\npay/ thief\npay.example.org/ thief\nfree/ thief\n");
    }

    @Test
    void a_name_with_a_dot_gets_its_requests_unless_another_service_has_that_host() {
        assertThat(routes(later(later(RegistrySnapshot.EMPTY, "a"), "a.b")))
                .isEqualTo("a/ a\na. a\na.b/ a.b\na.b. a.b\n");
        assertThat(routes(later(later(RegistrySnapshot.EMPTY, "a", "hosts", "a.b"), "a.b")))
                .contains("a.b/ a\n");
    }

    @Test
    void a_path_below_a_host_is_only_shared_with_the_consent_of_its_holder() {
        RegistrySnapshot snapshot = later(
                later(RegistrySnapshot.EMPTY, "a", "hosts", "one.org,two.org/a"),
                "b",
                "hosts",
                "ONE.org/login,two.org/a/b,two.org/b");
        assertThat(routes(snapshot)).isEqualTo("two.org/a a\none.org/ a\ntwo.org/b b\n");
        assertThat(routes(with(snapshot, "a", "hosts", "one.org", "share-with", "c, b")))
                .contains("one.org/login b\n");
    }

    @Test
    void a_new_name_takes_no_host_and_learns_what_it_does_not_get() {
        RenderResult result = renderer().render(later(later(RegistrySnapshot.EMPTY, "a", "hosts", "api.org"), "api"));
        assertThat(result.files().get(1).text()).contains("api.org/ a\n");
        assertThat(result.rejected())
                .containsExactly(Map.entry("api", "cannot receive requests for api.org/: a claimed them first"));
    }

    @Test
    void settings_without_an_effect_claim_nothing() {
        assertThat(Claim.of("a", settings("route", "off", "hosts", "one.org", "port", "80 x")))
                .noneMatch(claim -> claim.kind() == Kind.HOST || claim.kind() == Kind.PORT);
    }

    @Test
    void two_services_only_share_a_port_number_with_specific_addresses_of_one_family() {
        RegistrySnapshot snapshot = RegistrySnapshot.EMPTY;
        for (String service : List.of("a 127.0.0.1:90", "b 127.0.0.2:90", "c [::1]:90", "d [::1]:80")) {
            snapshot = later(snapshot, service.substring(0, 1), "port", service.substring(2));
        }
        assertThat(renderer().render(snapshot).rejected()).containsOnlyKeys("c", "d");
    }

    @Test
    void an_ignored_setting_shows_its_value_unless_that_may_be_a_secret() {
        RegistrySnapshot snapshot = later(
                RegistrySnapshot.EMPTY, "a", "mode", "htp\n", "hosts", "ok,*.org", "backend-lines", "pw", "x", "pw!");
        assertThat(renderer().render(snapshot).rejected().get("a"))
                .contains("not \"htp?\"", "\"*.org\"", "--allow-raw-settings a,")
                .doesNotContain("pw");
    }

    @Test
    void another_spelling_of_an_address_is_the_same_port() {
        assertThat(renderer("stats", "[::1]:8404", "http", "localhost:80")
                        .render(later(
                                later(RegistrySnapshot.EMPTY, "a", "port", "[0:0::1]:8404"),
                                "b",
                                "port",
                                "127.0.0.1:80"))
                        .rejected())
                .containsOnlyKeys("a", "b");
    }

    @Test
    void a_host_is_routed_to_the_service_that_claimed_it_first() {
        RegistrySnapshot snapshot = with(
                        with(RegistrySnapshot.EMPTY, "a", "hosts", "WWW.example, a.example"),
                        "b",
                        "hosts",
                        "www.example b.example/x")
                .with("api", members(instance("api", "i", 1)))
                .withClaims(
                        List.of(new Claim("b", Kind.HOST, "www.example/"), new Claim("a", Kind.HOST, "www.example/")));
        TemplateRenderer renderer = renderer();
        RenderResult renderResult = renderer.render(snapshot);
        assertThat(renderResult.files().get(1).text())
                .isEqualTo("a.example/ a\napi/ api\napi. api\nwww.example/ b\nb.example/x b\n");
        assertThat(renderResult.rejected())
                .containsExactly(Map.entry(
                        "a",
                        "cannot receive requests for www.example/: b claimed them first;"
                                + " to allow it, give b the setting share-with=a"));
        renderer.render(RegistrySnapshot.EMPTY);
        assertThat(renderResult.rejected()).as("after another rendering").isNotEmpty();
    }
}
