package dev.pharos.agent.dns;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.testkit.await.Await;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class HostAddressesTest {
    private static final List<InetAddress> FOUND = List.of(InetAddress.getLoopbackAddress());

    @Test
    void the_silent_names_of_one_service_neither_delay_nor_displace_those_of_another() throws Exception {
        CompletableFuture<List<InetAddress>> silence = new CompletableFuture<>();
        try (HostAddresses hosts = new HostAddresses(name -> name.startsWith("silent") ? silence.join() : FOUND)) {
            hosts.update(
                    "noisy",
                    IntStream.range(0, 20_000).mapToObj(i -> "silent" + i).collect(Collectors.toSet()));
            hosts.update("orders", Set.of("orders.example"));

            Await.until(() -> hosts.get("orders", "orders.example").equals(FOUND));
            assertThat(hosts.get("noisy", "silent1")).isEmpty();
            hosts.update("orders", Set.of());
            assertThat(hosts.get("orders", "orders.example")).isEmpty();
        } finally {
            silence.complete(List.of());
        }
    }
}
