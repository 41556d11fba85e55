package dev.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConnectionFlagsTest {
    private static final Map<String, String> VARIABLES = Map.of(
            "ETCDCTL_ENDPOINTS",
            "a:1, b:1",
            "ETCDCTL_AUTH_JWT_TOKEN",
            "token",
            "ETCDCTL_TOKEN_FILE",
            "/token",
            "ETCDCTL_USER",
            "bob:old",
            "ETCDCTL_PASSWORD",
            "secret",
            "ETCDCTL_INSECURE_SKIP_TLS_VERIFY",
            "true");

    private static ConnectionFlags with(String flag, String value) {
        return ConnectionFlags.of(Map.of(flag, value), VARIABLES);
    }

    @Test
    void a_user_beats_the_tokens_of_the_environment_and_takes_its_password() {
        try (Client client = with("user", "alice").builder().build()) {
            assertThat(client.user()).contains("alice");
            assertThat(client.endpoints()).hasSize(2);
        }
    }

    @Test
    void a_flag_beats_the_variables_that_contradict_it() {
        assertThat(with("user", "alice:new").value("password")).isEmpty();
        assertThat(with("password-file", "/new").value("password")).isEmpty();
        assertThat(with("password-file", "/new").value("user")).contains("bob");
        assertThat(with("token-file", "/new").value("auth-jwt-token")).isEmpty();

        assertThat(ConnectionFlags.of(Map.of("endpoints", "c:1"), Map.of("ETCDCTL_DISCOVERY_SRV", "invalid"))
                        .members())
                .extracting(ConnectionFlags.Member::url)
                .containsExactly("c:1");
    }

    @Test
    void neither_a_variable_nor_an_empty_flag_weakens_the_connection() {
        Map<String, String> variables = new HashMap<>(VARIABLES);
        variables.putAll(Map.of("ETCDCTL_CACERT", "/ca", "ETCDCTL_DISCOVERY_SRV", "invalid"));
        ConnectionFlags flags = ConnectionFlags.of(Map.of("cacert", ""), variables);

        assertThat(flags.tls()).contains(TlsOptions.defaults().withCaCertificates(Path.of("/ca")));
        assertThat(flags.members()).extracting(ConnectionFlags.Member::url).containsExactly("a:1", "b:1");
    }

    @Test
    void a_missing_password_and_a_wrong_time_are_named() {
        ConnectionFlags alone = ConnectionFlags.of(Map.of("user", "alice"), Map.of());

        assertThat(alone.lacksPassword()).isTrue();
        assertThatThrownBy(alone::builder).hasMessageContaining("--password-file");
        assertThatThrownBy(with("dial-timeout", "5")::builder).hasMessageContaining("--dial-timeout 5");
    }
}
