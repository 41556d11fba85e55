package dev.pharos.haproxy.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.config.ServerLine.ServerAddress;
import org.junit.jupiter.api.Test;

final class HaproxyConfigTest {
    private static final String TEXT = """
            # written by somebody
            global
                server-state-file "/var/lib/haproxy/states"
            defaults base
                balance leastconn
                default-server check inter 1s
            defaults other from base
                default-server inter 2s
            frontend web
                bind :80
            backend named from base
                server a 10.0.0.1:80
            backend last
                default-server no-check
                server b [::1]:80 weight 5 disabled # out of order
                server-template spare- 1-3 10.0.0.9:80
            """;

    private final HaproxyConfig config = HaproxyConfig.of(TEXT);

    @Test
    void a_text_is_cut_into_sections() {
        assertThat(config.sections())
                .extracting(ConfigSection::label)
                .containsExactly(
                        "global", "defaults base", "defaults other", "frontend web", "backend named", "backend last");
    }

    @Test
    void a_setting_is_found_without_its_quotes() {
        assertThat(config.setting("global", "server-state-file")).contains("/var/lib/haproxy/states");
        assertThat(config.setting("global", "chroot")).isEmpty();
    }

    @Test
    void a_server_inherits_from_the_defaults_that_its_backend_names() {
        BackendSection named = config.backends().get(0);

        assertThat(named.servers().get(0).options()).hasToString("check inter 1s");
        assertThat(named.balance()).isEqualTo("balance leastconn");
    }

    @Test
    void a_server_inherits_from_the_last_defaults_and_those_they_come_from() {
        BackendSection last = config.backends().get(1);

        assertThat(last.servers().get(0).options()).hasToString("inter 2s weight 5 disabled");
        assertThat(last.servers().get(0).address()).isEqualTo(new ServerAddress("::1", "80"));
        assertThat(last.makes("spare-2")).isTrue();
        assertThat(last.makes("b")).isFalse();
    }

    @Test
    void a_backend_reports_whether_a_server_can_be_added() {
        assertThat(isOpen("")).isTrue();
        assertThat(isOpen("balance random(2)")).isTrue();
        assertThat(isOpen("balance uri\nhash-type consistent")).isTrue();
        assertThat(isOpen("balance uri")).isFalse();
        assertThat(isOpen("balance static-rr")).isFalse();
        assertThat(isOpen("balance first")).isFalse();
    }

    private static boolean isOpen(String lines) {
        return HaproxyConfig.of("backend a\n" + lines).backends().get(0).isOpen();
    }
}
