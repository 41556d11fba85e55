package dev.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.lease.Renewals;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Calls, watches and leases on a connection that drops packets, without HTTP/2 pings to detect that. */
@Timeout(120)
@Tag("long")
final class PacketLossTest {
    @TempDir
    private Path directory;

    private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

    private static Client client(FaultInjectingProxy proxy) {
        return Client.builder()
                .endpoints(List.of(proxy.endpoint()))
                .callTimeout(Requests.TIMEOUT)
                .keepAlive(Duration.ZERO, Duration.ZERO)
                .build();
    }

    private void watch(Client client) {
        client.watch(
                WatchOptions.key("a"),
                batch -> batch.events().stream()
                        .map(WatchEvent::keyValue)
                        .forEach(pair -> received.add(pair.value().toUtf8())));
    }

    private List<String> nextValues(int count) throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            values.add(received.take());
        }
        return values;
    }

    /** The direction in which packets are lost. */
    private enum LostPackets {
        REQUESTS,
        RESPONSES,
        BOTH
    }

    @ParameterizedTest
    @EnumSource
    void an_unresponsive_connection_is_replaced_by_one_to_the_same_server(LostPackets lost)
            throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client client = client(proxy);
                KeepAliveLease lease = client.leases().keepAlive(Duration.ofSeconds(15))) {
            watch(client);
            if (lost != LostPackets.RESPONSES) {
                proxy.dropRequests();
            }
            if (lost != LostPackets.REQUESTS) {
                proxy.dropResponses();
            }
            proxy.healNewConnections();
            assertThat(client.kv().get("a")).isEmpty();
            client.kv().put("a", "1");
            assertThat(nextValues(1)).containsExactly("1");
            Renewals.awaitNext(lease);
            assertThat(lease.state()).isEqualTo(LeaseState.HELD);
        }
    }

    @Test
    void a_write_to_a_silent_leader_ends_when_the_others_have_a_new_one() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3);
                FaultInjectingProxy toLeader =
                        FaultInjectingProxy.forServer(cluster.leader().endpoint());
                FaultInjectingProxy toFollower =
                        FaultInjectingProxy.forServer(cluster.followers().get(0).endpoint());
                Client client = Client.builder()
                        .endpoints(List.of(toLeader.endpoint(), toFollower.endpoint()))
                        .callTimeout(Duration.ofHours(1))
                        .keepAlive(Duration.ZERO, Duration.ZERO)
                        .build();
                Client operator = Client.connect(cluster.leader().endpoint());
                Client ofFollower = Client.connect(cluster.followers().get(0).endpoint())) {
            toFollower.block();
            client.kv().put("a", "before");
            toLeader.dropRequests();
            CompletableFuture<?> lost = client.kv().async().put("a", "lost");
            long follower = ofFollower
                    .rpc()
                    .kv()
                    .range(Requests.range("a"), Requests.TIMEOUT)
                    .join()
                    .getHeader()
                    .getMemberId();
            operator.rpc()
                    .maintenance()
                    .moveLeader(
                            MoveLeaderRequest.newBuilder().setTargetID(follower).build(), Requests.TIMEOUT)
                    .join();
            // Like a real follower of a silent leader, this one serves only after the election.
            toFollower.heal();

            assertThatThrownBy(lost::join)
                    .hasCauseInstanceOf(CallOutcomeUnknownException.class)
                    .hasMessageContaining(EtcdError.TIMEOUT_AFTER_LEADER_FAILURE.message());
            assertThat(client.kv().get("a").orElseThrow().value().toUtf8()).isEqualTo("before");
        }
    }

    @Test
    void a_write_to_a_slow_member_succeeds_if_there_was_no_election() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy slow = FaultInjectingProxy.forServer(cluster.endpoint());
                FaultInjectingProxy quick = FaultInjectingProxy.forServer(cluster.endpoint());
                Client client = Client.builder()
                        .endpoints(List.of(slow.endpoint(), quick.endpoint()))
                        .callTimeout(Requests.TIMEOUT)
                        .build()) {
            quick.block();
            long before = client.kv().put("a", "before").revision();
            quick.heal();
            slow.delay(() -> Duration.ofSeconds(1));

            assertThat(client.kv().put("a", "slow").revision()).isEqualTo(before + 1);
        }
    }

    /** The delay of a packet that TCP retransmits with exponential backoff. */
    private static Duration randomDelay(Random random) {
        Duration delay = Duration.ofMillis(20);
        Duration pause = Duration.ofMillis(200);
        while (random.nextInt(10) < 4) {
            delay = delay.plus(pause);
            pause = pause.multipliedBy(2);
        }
        return delay;
    }

    @Test
    void calls_watches_and_leases_survive_forty_percent_packet_loss() throws InterruptedException {
        Random random = new Random(1);
        try (LocalCluster cluster = LocalCluster.start(directory);
                FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client client = client(proxy);
                KeepAliveLease lease = client.leases().keepAlive(Duration.ofSeconds(30))) {
            watch(client);
            proxy.delay(() -> randomDelay(random));
            for (int number = 0; number < 3; number++) {
                client.kv().put("a", "" + number);
            }
            assertThat(client.kv().get("a")).isPresent();
            assertThat(nextValues(3)).containsExactly("0", "1", "2");
            assertThat(lease.state()).isNotEqualTo(LeaseState.LOST);
        }
    }
}
