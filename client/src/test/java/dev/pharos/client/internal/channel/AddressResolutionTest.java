package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.internal.channel.ScriptedMember.Behavior;
import dev.pharos.client.kv.Get;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Endpoints other than IPv4 addresses: IPv6 addresses, and names with several addresses. */
@Timeout(60)
final class AddressResolutionTest {
    @TempDir
    private Path directory;

    /** Creates a client that never gives up a connection attempt. */
    private static Client clientWithoutConnectTimeout(String endpoint) {
        return Client.builder()
                .endpoints(List.of(endpoint))
                .connectTimeout(Duration.ofHours(1))
                .callTimeout(Requests.TIMEOUT)
                .build();
    }

    private static SocketAddress address(String endpoint) {
        int port = Integer.parseInt(endpoint.substring(endpoint.lastIndexOf(':') + 1));
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }

    private static int freePortOfIpv6() throws IOException {
        byte[] loopback = new byte[16];
        loopback[15] = 1;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getByAddress(loopback))) {
            return socket.getLocalPort();
        } catch (IOException missing) {
            Prerequisites.appliesOnlyIf(false, "This machine has no IPv6: " + missing.getMessage());
            throw missing;
        }
    }

    @Test
    void a_server_is_reached_by_ipv6() throws IOException, InterruptedException {
        String endpoint = "[::1]:" + freePortOfIpv6();
        String url = "http://" + endpoint;
        try (LocalCluster cluster =
                LocalCluster.start(directory, "--listen-client-urls=" + url, "--advertise-client-urls=" + url)) {
            for (String text : List.of(endpoint, url)) {
                try (Client client = Client.connect(text)) {
                    client.kv().withTimeout(Requests.TIMEOUT).put("a", text);
                    assertThat(client.kv().get("a")).isPresent();
                }
            }
            assertThat(cluster.server().memberId()).isNotZero();
        }
    }

    /** The order of the addresses is random, so several clients are needed to start with each of them. */
    @Test
    void an_unresponsive_address_does_not_delay_the_others() throws IOException {
        try (UnresponsiveSocket silent = new UnresponsiveSocket();
                ScriptedMember alive = ScriptedMember.start();
                FakeNameResolverProvider name = new FakeNameResolverProvider(
                        silent.address(), address(Requests.unusedEndpoint()), address(alive.endpoint()))) {
            for (int number = 0; number < 8; number++) {
                try (Client client = clientWithoutConnectTimeout(name.endpoint())) {
                    client.kv().put("a" + number, "");
                }
            }
            assertThat(alive.puts()).hasSize(8);
        }
    }

    @Test
    void the_client_fails_over_between_the_addresses_of_a_name() {
        try (ScriptedMember one = ScriptedMember.start();
                ScriptedMember two = ScriptedMember.start();
                FakeNameResolverProvider name =
                        new FakeNameResolverProvider(address(one.endpoint()), address(two.endpoint()));
                Client client = clientWithoutConnectTimeout(name.endpoint())) {
            client.kv().put("first", "");
            ScriptedMember chosen = one.puts().isEmpty() ? two : one;
            ScriptedMember other = chosen == one ? two : one;
            chosen.setBehavior(Behavior.NO_LEADER);
            client.kv().put("second", "");
            assertThat(other.puts()).containsExactly("second");
            chosen.setBehavior(Behavior.SERVING);
            other.stop();
            // A write wouldn't be retried if the connection closed in the middle of it.
            client.kv().get("a");
            client.kv().put("third", "");
            assertThat(chosen.puts()).containsExactly("first", "third");
        }
    }

    @Test
    void known_addresses_stay_in_use_when_the_name_can_no_longer_be_resolved() {
        try (ScriptedMember one = ScriptedMember.start();
                ScriptedMember two = ScriptedMember.start();
                FakeNameResolverProvider name =
                        new FakeNameResolverProvider(address(one.endpoint()), address(two.endpoint()));
                Client client = clientWithoutConnectTimeout(name.endpoint())) {
            client.kv().put("first", "");
            name.removeName();
            (one.puts().isEmpty() ? two : one).stop();
            assertThat(client.kv().get(Get.key("a")).count()).isOne();
        }
    }
}
