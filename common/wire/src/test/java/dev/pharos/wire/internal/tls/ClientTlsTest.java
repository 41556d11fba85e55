package dev.pharos.wire.internal.tls;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;

final class ClientTlsTest {
    @Test
    void a_certificate_without_its_key_is_rejected() {
        Optional<Path> certificate = Optional.of(Path.of("client.pem"));

        assertThatThrownBy(() -> new ClientTls(Optional.empty(), certificate, Optional.empty(), true, Optional.empty()))
                .hasMessageContaining("must be specified together");
    }
}
