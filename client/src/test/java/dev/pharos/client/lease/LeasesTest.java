package dev.pharos.client.lease;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.value.Bytes;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class LeasesTest extends ClientTestBase {
    private static final Duration TTL = Duration.ofSeconds(4);
    private static final HttpClient HTTP = HttpClient.newHttpClient();
    private static final Duration LONG = Duration.ofSeconds(60);

    private final Leases leases;

    LeasesTest(TestServer server) {
        super(server);
        this.leases = client.leases();
    }

    /** Waits for a whole TTL by the servers' clock. */
    private void awaitExpiry(Duration ttl) {
        long notRenewed = leases.grant(ttl);
        Await.until(() -> leases.find(notRenewed).isEmpty());
    }

    @Test
    void renewed_leases_outlive_their_ttl() {
        long granted = leases.grant(TTL);
        KeepAliveLease adopted = leases.keepAlive(granted);
        assertThat(adopted.ttl()).isEqualTo(TTL);
        try (KeepAliveLease lease = leases.keepAlive(TTL)) {
            client.kv().put(Put.of("kept", "1").withLease(lease.id()));
            awaitExpiry(TTL);
            assertThat(client.kv().get("kept")).isPresent();
            assertThat(lease.state()).isNotEqualTo(LeaseState.LOST);
            assertThat(lease.lost()).isNotDone();
        }
        client.kv().put("later", "1");
        assertThat(client.kv().get("kept")).isEmpty();
        adopted.stopRenewal();
        assertThat(leases.find(granted)).isPresent();
    }

    @Test
    void thousands_of_leases_share_one_stream() {
        int many = 3_000;
        try (Client other = Client.connect(server.endpoint())) {
            double streams = metric("grpc_server_started_total", "LeaseKeepAlive");
            double renewals = metric("etcd_debugging_lease_renewed_total", "");
            AsyncLeases patient = other.leases().async().withTimeout(Duration.ofSeconds(60));
            List<KeepAliveLease> kept =
                    Stream.generate(() -> patient.keepAlive(Duration.ofSeconds(12))).limit(many).toList().stream()
                            .map(CompletableFuture::join)
                            .toList();
            Await.until(() -> metric("etcd_debugging_lease_renewed_total", "") - renewals >= many);
            assertThat(kept).allMatch(lease -> lease.state() == LeaseState.HELD);
            // A stalled machine causes a failover. KeepAliveLeaseTest checks the exact number with a simulated clock.
            assertThat(metric("grpc_server_started_total", "LeaseKeepAlive") - streams)
                    .isBetween(1.0, 5.0);
        }
    }

    private double metric(String name, String label) {
        HttpRequest request = HttpRequest.newBuilder(URI.create("http://" + server.memberEndpoint() + "/metrics"))
                .build();
        return HTTP.sendAsync(request, BodyHandlers.ofLines())
                .join()
                .body()
                .filter(line -> line.startsWith(name) && line.contains(label))
                .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    @Test
    void a_revoked_lease_is_reported_as_lost() {
        try (KeepAliveLease lease = leases.keepAlive(TTL)) {
            leases.revoke(lease.id());
            assertThat(lease.lost().join()).isEqualTo(LeaseLossReason.EXPIRED_OR_REVOKED);
            assertThat(lease.state()).isEqualTo(LeaseState.LOST);
        }
    }

    @Test
    void a_lease_closed_right_before_the_client_is_revoked() {
        long id;
        try (Client other = Client.connect(server.endpoint());
                KeepAliveLease lease = other.leases().keepAlive(LONG)) {
            id = lease.id();
        }
        assertThat(leases.find(id)).isEmpty();
    }

    @Test
    void closing_the_client_does_not_revoke_its_leases() {
        Client other = Client.connect(server.endpoint());
        KeepAliveLease lease = other.leases().keepAlive(LONG);
        CompletableFuture<LeaseLossReason> lost = lease.lost();
        other.close();
        assertThatThrownBy(lost::join).isInstanceOf(CancellationException.class);
        assertThat(lease.state()).isEqualTo(LeaseState.HELD);
        lease.close();
        assertThat(leases.find(lease.id())).isPresent();
        leases.revoke(lease.id());
    }

    @Test
    void the_ttl_and_keys_of_a_lease_can_be_read() {
        long id = leases.grant(LONG);
        try (Client inside = Client.builder()
                .endpoints(List.of(server.endpoint()))
                .namespace("app/")
                .build()) {
            inside.kv().put(Put.of("a", "1").withLease(id));
            client.kv().put(Put.of("b", "1").withLease(id));
            LeaseInfo found = inside.leases().find(id).orElseThrow();
            assertThat(found.keys()).containsExactly(Bytes.fromUtf8("a"));
            assertThat(found.ttl()).isEqualTo(LONG);
            assertThat(found.remaining()).isBetween(Duration.ofSeconds(1), LONG);
            assertThat(leases.find(id).orElseThrow().keys())
                    .containsExactlyInAnyOrder(Bytes.fromUtf8("app/a"), Bytes.fromUtf8("b"));
        }
        assertThat(leases.renew(id)).isEqualTo(LONG);
        assertThat(leases.list()).contains(id);
        leases.revoke(id);
        assertThat(leases.find(id)).isEmpty();
        assertThat(leases.list()).doesNotContain(id);
    }

    @Test
    void calls_for_a_missing_lease_fail() {
        for (Runnable call : List.<Runnable>of(
                () -> leases.renew(12345), () -> leases.keepAlive(12345), () -> leases.revoke(12345))) {
            assertThatThrownBy(call::run)
                    .isInstanceOfSatisfying(
                            CallFailedException.class,
                            failure -> assertThat(failure.is(EtcdError.LEASE_NOT_FOUND))
                                    .isTrue());
        }
    }

    @Test
    void a_lease_whose_grant_was_cancelled_is_revoked() {
        List<Long> before = leases.list();
        CompletableFuture<KeepAliveLease> renewed = leases.keepAliveAsync(LONG);
        // A response can arrive before the cancellation, and the lease then belongs to the caller.
        if (!renewed.cancel(true)) {
            renewed.join().close();
        }
        CompletableFuture<Long> granted = leases.async().grant(LONG);
        if (!granted.cancel(true)) {
            leases.revoke(granted.join());
        }
        // The response to this write arrives after those to the cancelled grants.
        client.kv().put("later", "1");
        Await.until(() -> before.containsAll(leases.list()));
    }

    @Test
    void invalid_arguments_are_rejected() {
        assertThatThrownBy(() -> leases.keepAlive(Duration.ZERO)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> leases.keepAliveAsync(Duration.ofSeconds(-1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> leases.grant(Duration.ofMillis(1_500))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> leases.find(0)).isInstanceOf(IllegalArgumentException.class);
        Client other = Client.connect(server.endpoint());
        other.close();
        assertThatThrownBy(() -> other.leases().keepAlive(LONG))
                .isInstanceOf(CallFailedException.class)
                .hasMessageContaining("the client is closed");
        assertThatThrownBy(() -> other.leases().renew(1))
                .isInstanceOf(CallFailedException.class)
                .hasMessageContaining("the client is closed");
    }
}
