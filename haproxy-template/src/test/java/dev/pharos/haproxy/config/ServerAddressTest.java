package dev.pharos.haproxy.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.haproxy.config.ServerLine.ServerAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class ServerAddressTest {
    @ParameterizedTest
    @CsvSource({
        "10.0.0.1:80, 10.0.0.1, 80",
        "ipv4@10.0.0.1:80, 10.0.0.1, 80",
        "[::1]:80, ::1, 80",
        "2001:db8::1:80, 2001:db8::1, 80"
    })
    void a_numeric_address_needs_no_lookup(String word, String host, String port) {
        ServerAddress address = ServerAddress.of(word);

        assertThat(address).isEqualTo(new ServerAddress(host, port));
        assertThat(address.isLiteral()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"web.example:80", "10.0.0.1", "10.0.0.1:+1", "/run/app.sock", "${HOST}:80"})
    void other_addresses_are_left_for_haproxy_to_resolve(String word) {
        assertThat(ServerAddress.of(word).isLiteral()).isFalse();
    }
}
