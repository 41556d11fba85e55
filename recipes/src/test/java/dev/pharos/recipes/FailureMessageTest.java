package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.recipes.barrier.DistributedBarrier;
import dev.pharos.recipes.barrier.DistributedCountDownLatch;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** If no server can be reached, the exception of every recipe names the endpoint and the cause. */
@Timeout(120)
@Tag("long")
final class FailureMessageTest {
    private static final Duration TTL = Duration.ofSeconds(10);
    private static final Duration SHORT = Duration.ofMillis(300);

    private final String endpoint = "http://" + unusedAddress();
    private final Client client = Client.builder()
            .endpoints(List.of(endpoint))
            .callTimeout(Duration.ofSeconds(1))
            .build();
    private final Session session = Session.openRecovering(client, TTL);

    private static String unusedAddress() {
        try (ServerSocket socket = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            return "127.0.0.1:" + socket.getLocalPort();
        } catch (IOException exhausted) {
            throw new IllegalStateException(exhausted);
        }
    }

    @AfterEach
    void close() {
        session.close();
        client.close();
    }

    private void assertExplained(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call)
                .hasMessageContaining(endpoint + ": Connection refused")
                .hasMessageContainingAll(parts);
    }

    @Test
    void a_session_says_why_it_has_no_lease() {
        assertExplained(() -> Session.open(client, TTL), "lease grant");
        Await.until(() -> session.requestFailure().isPresent());
        assertExplained(session::lease, "the session has no lease");
    }

    @Test
    void a_lock_says_why_it_was_not_acquired() {
        DistributedLock lock = DistributedLock.of(session, "locks/report");
        assertExplained(() -> lock.acquire(SHORT), "locks/report was not acquired within 0.3s");
        assertExplained(() -> lock.tryAcquire(SHORT), "locks/report");
        assertExplained(lock::tryAcquire, "locks/report was not acquired");
        try (Session brief = Session.openRecovering(client, Duration.ofSeconds(1))) {
            assertExplained(DistributedLock.of(brief, "locks/report").asJdkLock()::lock, "the session has no lease");
        }

        DistributedLock sessionless = DistributedLock.of(client, "locks/other");
        assertExplained(() -> sessionless.acquire(SHORT), "locks/other");
        assertExplained(() -> sessionless.acquire(Duration.ofSeconds(2)), "locks/other", "the session has no lease");
        assertExplained(() -> DistributedSemaphore.of(session, "printers", 2).acquire(SHORT), "printers");
    }

    @Test
    void an_election_says_why_no_leader_was_elected() {
        assertExplained(() -> Election.of(session, "leader").campaign("x", SHORT), "leader");
    }

    @Test
    void a_barrier_says_why_its_state_is_unknown() {
        assertExplained(() -> DistributedBarrier.of(client, "held").waitOnBarrier(SHORT), "held");
        assertExplained(() -> DistributedCountDownLatch.of(client, "left").await(SHORT), "left");
        assertExplained(() -> DistributedDoubleBarrier.of(session, "step", 2).enter(SHORT), "step");
    }

    @Test
    void a_queue_says_why_no_item_comes() {
        WorkQueue queue = WorkQueue.of(session, "mail");
        assertExplained(() -> queue.add("to anna"), "no lease");
        assertExplained(() -> queue.poll(Duration.ofSeconds(2)), "no lease");
    }
}
