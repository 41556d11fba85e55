package dev.pharos.recipes.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import java.time.Duration;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Without authentication, any client can revoke a lease and grant its ID again. */
@EveryServer
@Timeout(120)
@Tag("long")
final class ReplacedLeaseTest {
    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final FaultInjectingProxy proxy;
    private final Client client;
    private final Client other;

    ReplacedLeaseTest(TestServer server) {
        proxy = resources.push(FaultInjectingProxy.forServer(server.endpoint()));
        client = resources.push(Client.connect(proxy.endpoint()));
        other = resources.push(Client.connect(server.endpoint()));
    }

    /** The proxy is blocked first, so that no renewal finds the lease missing. */
    private void blockAndReplace(KeepAliveLease lease) {
        proxy.block();
        other.leases().revoke(lease.id());
        LeaseGrantRequest grant =
                LeaseGrantRequest.newBuilder().setID(lease.id()).setTTL(600).build();
        other.rpc().leases().grant(grant, Await.TIMEOUT).join();
    }

    @Test
    void a_lease_with_another_ttl_is_lost_at_its_next_renewal() {
        Session session = resources.push(Session.open(client, Duration.ofSeconds(10)));
        KeepAliveLease lease = session.lease();
        blockAndReplace(lease);
        proxy.heal();
        assertThat(lease.lost()).succeedsWithin(Await.TIMEOUT).isEqualTo(LeaseLossReason.REPLACED);
    }

    @Test
    void a_lease_with_another_ttl_is_not_resumed() {
        Session session = resources.push(Session.openResuming(client, Duration.ofSeconds(4)));
        KeepAliveLease lease = session.leaseAsync().join();
        blockAndReplace(lease);
        assertThat(lease.lost().join()).isEqualTo(LeaseLossReason.NOT_RENEWED_IN_TIME);
        proxy.heal();
        Await.until(() -> session.state() == LeaseState.HELD);
        assertThat(session.lease().id()).isNotEqualTo(lease.id());
    }
}
