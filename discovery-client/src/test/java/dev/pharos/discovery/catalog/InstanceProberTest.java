package dev.pharos.discovery.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.SnapshotWaiter;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.server.embedded.LocalCluster;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

final class InstanceProberTest {
    @TempDir
    private Path folder;

    private static void put(Client client, String id, int port) {
        client.kv()
                .put("discovery/orders/instances/" + id, "{\"host\":\"127.0.0.1\",\"ports\":{\"http\":" + port + "}}");
    }

    /** Without the prober, all of them would be preserved for ten minutes. */
    @Test
    @Timeout(300)
    void after_a_mass_loss_instances_that_refuse_connections_are_removed() throws IOException, InterruptedException {
        int closedPort;
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            closedPort = socket.getLocalPort();
        }
        try (LocalCluster cluster = LocalCluster.start(folder);
                ServerSocket alive = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                Client client = Client.connect(cluster.endpoint());
                DiscoveryClient discovery = DiscoveryClient.of(client, DiscoveryOptions.defaults())) {
            for (int number = 0; number < 8; number++) {
                put(client, "dead" + number, closedPort);
            }
            put(client, "alive", alive.getLocalPort());
            ServiceView view = discovery.service("orders");
            SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 9);
            client.kv().delete(Delete.prefix("discovery/orders/instances/"));
            ServiceSnapshot left = SnapshotWaiter.awaitSnapshot(view, snapshot -> snapshot.size() == 1);
            assertThat(left.preserved()).isEqualTo(Set.of("alive"));
        }
    }
}
