package dev.pharos.recipes.barrier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.ServerMetrics;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Barriers with lost or late requests and responses, and with participants that die. */
@Timeout(60)
@Tag("long")
final class BarrierFaultTest {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(1);

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Client client;
    private PrefixKeys waiters;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    @BeforeEach
    void start() throws InterruptedException {
        cluster = resources.push(LocalCluster.start(folder));
        client = client(List.of(cluster.endpoint()));
        waiters = new PrefixKeys(client, "step/waiters/");
    }

    private Client client(List<String> endpoints) {
        return resources.push(
                Client.builder().endpoints(endpoints).callTimeout(CALL_TIMEOUT).build());
    }

    private Session session(Client own, Duration ttl) {
        Session session = resources.push(Session.openRecovering(own, ttl));
        session.leaseAsync().join();
        return session;
    }

    /** A participant whose connection can fail. */
    private final class FaultyParticipant {
        private final FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        private final DistributedDoubleBarrier barrier;

        FaultyParticipant(Duration ttl) {
            barrier = DistributedDoubleBarrier.of(session(client(List.of(proxy.endpoint())), ttl), "step", 2);
        }
    }

    private DistributedDoubleBarrier participant() {
        return DistributedDoubleBarrier.of(session(client, TTL), "step", 2);
    }

    private void pair() {
        DistributedDoubleBarrier first = participant();
        DistributedDoubleBarrier second = participant();
        CompletableFuture.allOf(first.enterAsync(), second.enterAsync()).join();
    }

    /** The first participants enter, even if one of them has left before the third gets its response. */
    @Test
    void a_late_participant_is_not_inside_after_lost_responses() throws InterruptedException {
        CompletableFuture<Void> first = participant().enterAsync();
        waiters.awaitCount(1);
        FaultyParticipant second = new FaultyParticipant(TTL);
        second.proxy.dropResponses();
        CompletableFuture<Void> entered = second.barrier.enterAsync();
        waiters.awaitCount(2);
        FaultyParticipant third = new FaultyParticipant(TTL);
        third.proxy.dropResponses();
        CompletableFuture<Void> late = third.barrier.enterAsync();
        waiters.awaitCount(3);
        second.proxy.heal();
        CompletableFuture.allOf(first, entered).join();
        CompletableFuture<Void> left = second.barrier.leaveAsync();
        waiters.awaitCount(2);
        third.proxy.heal();
        left.cancel(false);
        waiters.awaitCount(1);
        assertThat(late).isNotDone();
    }

    @Test
    void a_participant_that_waits_for_a_group_that_dies_joins_the_next_group() throws Exception {
        Session dying = Session.open(client, TTL);
        DistributedDoubleBarrier.of(dying, "step", 1).enterAsync().join();
        CompletableFuture<Void> next =
                DistributedDoubleBarrier.of(session(client, TTL), "step", 1).enterAsync();
        Await.until(() -> ServerMetrics.of(cluster).watchers() != 0);
        dying.close();
        next.join();
    }

    @Test
    void a_participant_that_lost_its_lease_does_not_enter_with_others() {
        FaultyParticipant first = new FaultyParticipant(Duration.ofSeconds(2));
        CompletableFuture<Void> entered = first.barrier.enterAsync();
        waiters.awaitCount(1);
        first.proxy.dropRequests();
        waiters.awaitCount(0);
        pair();
        first.proxy.heal();
        assertThatThrownBy(entered::join).hasCauseInstanceOf(SessionLostException.class);
    }
}
