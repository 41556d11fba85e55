package dev.pharos.formats.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.wire.value.Bytes;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class DiscoveryJsonCodecTest {
    private static final Instant NOON = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void an_encoded_instance_is_decoded_unchanged() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        ports.put("http", 8080);
        ports.put("grpc", 9090);
        InstanceAttributes attributes = InstanceAttributes.EMPTY
                .withZone("a")
                .withVersion("1.2")
                .withTag("canary")
                .with("owner", "anna");
        ServiceInstance instance =
                new ServiceInstance("orders", "1", "10.0.0.7", ports, attributes, 50, InstanceStatus.WARMING, NOON);
        ServiceInstance decoded = DiscoveryJsonCodec.decodeInstance("orders", "1", DiscoveryJsonCodec.encode(instance));
        assertThat(decoded).isEqualTo(instance);
        assertThat(decoded.ports().keySet()).containsExactly("http", "grpc");
    }

    @Test
    void only_the_host_is_required_and_unknown_fields_are_ignored() {
        ServiceInstance decoded = DiscoveryJsonCodec.decodeInstance(
                "orders", "1", Bytes.fromUtf8("{\"host\":\"a\",\"colour\":{\"is\":\"blue\"}}"));
        assertThat(decoded.host()).isEqualTo("a");
        assertThat(decoded.status()).isEqualTo(InstanceStatus.UP);
        assertThat(decoded.weight()).isEqualTo(ServiceInstance.DEFAULT_WEIGHT);
    }

    @Test
    void a_malformed_instance_is_rejected_with_its_text() {
        for (String text :
                new String[] {"", "[]", "{}", "{\"host\":7,\"status\":\"fine\"}", "{\"host\":\"a\",\"weight\":-1}"}) {
            assertThatThrownBy(() -> DiscoveryJsonCodec.decodeInstance("orders", "1", Bytes.fromUtf8(text)))
                    .isInstanceOf(MalformedValueException.class)
                    .hasMessageEndingWith(text);
        }
    }

    @Test
    void an_override_with_a_weight_that_no_instance_can_have_is_malformed() {
        assertThatThrownBy(() -> DiscoveryJsonCodec.decodeOverride(Bytes.fromUtf8("{\"weight\":1000001}")))
                .isInstanceOf(MalformedValueException.class);
    }

    @Test
    void huge_and_deep_values_are_rejected_in_one_short_line() {
        for (String value :
                new String[] {"\"" + "x".repeat(70_000) + "\"", "[\n".repeat(10_000) + "1" + "]".repeat(10_000)}) {
            assertThatThrownBy(() -> DiscoveryJsonCodec.decodeSettings(Bytes.fromUtf8("{\"a\":" + value + "}")))
                    .isInstanceOf(MalformedValueException.class)
                    .message()
                    .hasSizeLessThan(500)
                    .hasLineCount(1);
        }
    }

    @Test
    void encoded_overrides_and_settings_are_decoded_unchanged() {
        InstanceOverride override = InstanceOverride.status(InstanceStatus.MAINTENANCE, "new disk");
        assertThat(DiscoveryJsonCodec.decodeOverride(DiscoveryJsonCodec.encode(override)))
                .isEqualTo(override);
        ServiceSettings settings = new ServiceSettings(Map.of("mode", "tcp", "port", "80"));
        assertThat(DiscoveryJsonCodec.decodeSettings(DiscoveryJsonCodec.encode(settings)))
                .isEqualTo(settings);
        assertThat(DiscoveryJsonCodec.decodeSettings(Bytes.fromUtf8("{\"port\":80}"))
                        .get("port"))
                .contains("80");
    }

    @Test
    void an_ipv6_address_is_in_brackets() {
        ServiceInstance instance = DiscoveryJsonCodec.decodeInstance(
                "orders", "1", Bytes.fromUtf8("{\"host\":\"::1\",\"ports\":{\"http\":80}}"));
        assertThat(instance.address()).isEqualTo("[::1]:80");
    }
}
