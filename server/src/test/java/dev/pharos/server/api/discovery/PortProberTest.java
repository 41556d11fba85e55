package dev.pharos.server.api.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.net.InetAddresses;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.wire.internal.Tenant;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class PortProberTest {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();
    private static final Tenant ORDERS = new Tenant(Tenant.Kind.USER, "orders");

    private final PortProber prober = new PortProber();

    /** Reserves a port on which nothing listens. */
    @AutoClose
    private final Socket closedPort = new Socket();

    @BeforeEach
    void reservePort() throws IOException {
        closedPort.bind(new InetSocketAddress(LOOPBACK, 0));
    }

    private boolean isRefused(Tenant tenant, InetAddress client, String host, int port) {
        ServiceInstance instance = new ServiceInstance(
                "orders",
                "a",
                host,
                Map.of("http", port),
                InstanceAttributes.EMPTY,
                1,
                InstanceStatus.UP,
                Instant.EPOCH);
        return prober.isRefused(tenant, client, () -> CompletableFuture.completedFuture(Optional.of(instance)))
                .join();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1, 127.0.0.1, true",
        "localhost, 127.0.0.1, true",
        "127.0.0.1, 192.0.2.1, false",
        "localhost, 192.0.2.1, false"
    })
    void only_the_address_of_the_client_is_probed(String host, String client, boolean isRefused) {
        assertThat(isRefused(ORDERS, InetAddresses.forString(client), host, closedPort.getLocalPort()))
                .isEqualTo(isRefused);
    }

    @Test
    void an_open_port_is_not_a_refusal() throws IOException {
        try (ServerSocket open = new ServerSocket(0, 1, LOOPBACK)) {
            assertThat(isRefused(ORDERS, LOOPBACK, "127.0.0.1", open.getLocalPort()))
                    .isFalse();
        }
    }

    @Test
    void one_tenant_cannot_use_up_the_probes() {
        CompletableFuture<Optional<ServiceInstance>> slow = new CompletableFuture<>();
        CompletableFuture<?>[] flood = new CompletableFuture<?>[1000];
        for (int i = 0; i < flood.length; i++) {
            flood[i] = prober.isRefused(ORDERS, LOOPBACK, () -> slow);
        }
        int port = closedPort.getLocalPort();

        assertThat(isRefused(ORDERS, LOOPBACK, "127.0.0.1", port)).isFalse();
        assertThat(isRefused(new Tenant(Tenant.Kind.USER, "stock"), LOOPBACK, "127.0.0.1", port))
                .isTrue();

        slow.completeExceptionally(new IllegalStateException());
        CompletableFuture.allOf(flood).join();
        assertThat(isRefused(ORDERS, LOOPBACK, "127.0.0.1", port)).isTrue();
    }
}
