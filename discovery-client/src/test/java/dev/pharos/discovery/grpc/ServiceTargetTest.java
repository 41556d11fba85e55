package dev.pharos.discovery.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.net.URI;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class ServiceTargetTest {
    private static ServiceTarget target(String rest) {
        return ServiceTarget.parse(URI.create("pharos:" + rest));
    }

    private static ServiceInstance with(Map<String, Integer> ports, InstanceAttributes attributes) {
        return new ServiceInstance(
                "orders", "one", "10.0.0.1", ports, attributes, 100, InstanceStatus.UP, Instant.EPOCH);
    }

    private static Map<String, Integer> ports() {
        Map<String, Integer> ports = new LinkedHashMap<>();
        ports.put("http", 80);
        ports.put("grpc", 90);
        ports.put("admin", 99);
        return ports;
    }

    @Test
    void the_port_is_the_named_one_or_grpc_or_the_main_one() {
        assertThat(target("///orders?port=admin").portOf(with(ports(), InstanceAttributes.EMPTY)))
                .isEqualTo(99);
        assertThat(target("///orders").portOf(with(ports(), InstanceAttributes.EMPTY)))
                .isEqualTo(90);
        assertThat(target("///orders").portOf(with(Map.of("main", 70), InstanceAttributes.EMPTY)))
                .isEqualTo(70);
    }

    @Test
    void an_instance_must_meet_all_conditions() {
        ServiceTarget target = target("///orders?tag=x&tag=y&region=north%20east&port=grpc");
        InstanceAttributes wanted =
                InstanceAttributes.EMPTY.withTag("x").withTag("y").with("region", "north east");
        assertThat(target.filter()).accepts(with(ports(), wanted));
        assertThat(target.filter()).rejects(with(Map.of("http", 80), wanted));
        assertThat(target.filter())
                .rejects(with(ports(), InstanceAttributes.EMPTY.withTag("x").with("region", "north east")));
    }

    @ParameterizedTest
    @ValueSource(strings = {"orders", "///", "//host", "///orders?", "///orders?zone", "///orders?=a"})
    void an_invalid_target_is_rejected(String text) {
        assertThatThrownBy(() -> target(text)).isInstanceOf(IllegalArgumentException.class);
    }
}
