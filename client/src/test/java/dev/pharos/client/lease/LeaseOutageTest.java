package dev.pharos.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Renewed leases while servers are down or unresponsive. */
@Timeout(180)
@Tag("long")
final class LeaseOutageTest {
    @TempDir
    private Path directory;

    private static KeepAliveLease leaseWithKey(Client client, Duration ttl) {
        KeepAliveLease lease = client.leases().keepAlive(ttl);
        client.kv().put(Put.of("bound", "1").withLease(lease.id()));
        return lease;
    }

    @Test
    void a_lease_survives_a_server_restart() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint());
                KeepAliveLease lease = leaseWithKey(client, Duration.ofSeconds(9))) {
            cluster.member(0).stop();
            cluster.member(0).start();
            Renewals.awaitNext(lease);
            assertThat(lease.state()).isEqualTo(LeaseState.HELD);
            assertThat(client.kv().get("bound")).isPresent();
        }
    }

    @Test
    void a_lease_survives_an_unresponsive_member_and_the_loss_of_the_leader() throws InterruptedException {
        try (LocalCluster cluster =
                LocalCluster.start(directory, 3, "--heartbeat-interval=50", "--election-timeout=500")) {
            LocalServer leader = cluster.leader();
            LocalServer follower = cluster.followers().get(0);
            LocalServer other = cluster.followers().get(1);
            try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(follower.endpoint());
                    Client client = Client.connect(proxy.endpoint(), leader.endpoint(), other.endpoint());
                    KeepAliveLease lease = leaseWithKey(client, Duration.ofSeconds(9))) {
                Renewals.awaitNext(lease);
                proxy.dropRequests();
                proxy.dropResponses();
                Renewals.awaitNext(lease);
                assertThat(lease.state()).isNotEqualTo(LeaseState.LOST);
                leader.stop();
                Renewals.awaitNext(lease);
                assertThat(lease.state()).isNotEqualTo(LeaseState.LOST);
                assertThat(client.kv().get("bound")).isPresent();
            }
        }
    }

    @Test
    void a_lease_is_reported_as_lost_when_no_server_renews_it() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            KeepAliveLease lease = client.leases().keepAlive(Duration.ofSeconds(2));
            cluster.member(0).stop();
            assertThat(lease.lost().join()).isEqualTo(LeaseLossReason.NOT_RENEWED_IN_TIME);
            assertThat(lease.state()).isEqualTo(LeaseState.LOST);
            // Closing must not throw although no server is reachable.
            lease.close();
        }
    }
}
