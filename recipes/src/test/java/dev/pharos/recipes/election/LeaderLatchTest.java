package dev.pharos.recipes.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.recipes.election.LeaderLatch.CloseMode;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
final class LeaderLatchTest extends OwnServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration SHORT_TTL = Duration.ofSeconds(4);
    private static final Duration LONG = Duration.ofSeconds(100);
    private static final Duration SHORT = Duration.ofMillis(50);

    /** The events of all candidates, in order. */
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    private LeaderLatchListener recordingListener(String name) {
        return new LeaderLatchListener() {
            @Override
            public void isLeader() {
                events.add(name + " leads");
            }

            @Override
            public void notLeader() {
                events.add(name + " stops");
            }
        };
    }

    private LeaderLatch start(Session session, String name) {
        LeaderLatch latch = LeaderLatch.of(Election.of(session, "leader"), name, CloseMode.NOTIFY_LEADER);
        latch.addListener(recordingListener(name));
        latch.start();
        return latch;
    }

    private void awaitCandidates(Session session, int count) {
        Await.until(() -> Election.of(session, "leader").candidates().size() == count);
    }

    private void assertEvents(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.take()).isEqualTo(event);
        }
    }

    @Test
    void it_leads_until_it_is_closed() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL)) {
            LeaderLatch first = start(session, "a");
            first.await();
            assertThat(first.hasLeadership()).isTrue();
            assertEvents("a leads");
            try (LeaderLatch second = start(session, "b")) {
                awaitCandidates(session, 2);
                assertThat(second.hasLeadership()).isFalse();
                assertThat(second.await(SHORT)).isFalse();
                first.close();
                assertThat(first.hasLeadership()).isFalse();
                assertThat(second.await(LONG)).isTrue();
                assertEvents("a stops", "b leads");
            }
            assertEvents("b stops");
            awaitCandidates(session, 0);
        }
    }

    @Test
    void a_silent_close_calls_no_listener_and_passes_the_leadership_on() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL)) {
            LeaderLatch silent = LeaderLatch.of(Election.of(session, "leader"), "a");
            silent.addListener(recordingListener("a"));
            silent.start();
            assertEvents("a leads");
            try (LeaderLatch second = start(session, "b")) {
                silent.close();
                silent.close(CloseMode.NOTIFY_LEADER);
                second.await();
                assertEvents("b leads");
            }
        }
    }

    @Test
    void a_latch_campaigns_again_after_resigning_or_transferring() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL);
                LeaderLatch first = start(session, "a")) {
            assertEvents("a leads");
            try (LeaderLatch second = start(session, "b")) {
                awaitCandidates(session, 2);
                first.resign();
                assertEvents("a stops", "b leads");
                awaitCandidates(session, 2);
                second.transferTo(Election.of(session, "leader").candidates().get(1));
                assertEvents("b stops", "a leads");
                awaitCandidates(session, 2);
            }
            assertThat(first.hasLeadership()).isTrue();
        }
        assertEvents("a stops");
    }

    @Test
    void a_latch_is_notified_of_a_lost_lease_and_elected_again() throws InterruptedException {
        try (Session session = Session.openRecovering(client, SHORT_TTL);
                LeaderLatch latch = start(session, "a")) {
            assertEvents("a leads");
            client.leases().revoke(session.lease().id());
            assertEvents("a stops", "a leads");
            assertThat(latch.leadership()).isPresent();
        }
    }

    @Test
    void a_partitioned_leader_is_notified_before_another_is_elected() throws InterruptedException {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client farClient = orders.connect(proxy.endpoint());
                Session far = Session.openRecovering(farClient, SHORT_TTL);
                Session near = Session.openRecovering(client, TTL);
                LeaderLatch first = start(far, "far")) {
            assertEvents("far leads");
            try (LeaderLatch second = start(near, "near")) {
                awaitCandidates(near, 2);
                proxy.dropRequests();
                assertEvents("far stops", "near leads");
                assertThat(first.hasLeadership()).isFalse();
                proxy.heal();
                awaitCandidates(near, 2);
                second.resign();
                assertEvents("near stops", "far leads");
            }
        }
    }

    @Test
    void a_late_listener_is_called_for_the_current_leadership_and_may_close_the_latch() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL)) {
            LeaderLatch latch = LeaderLatch.of(Election.of(session, "leader"), "a");
            latch.start();
            latch.await();
            CountDownLatch closed = new CountDownLatch(1);
            latch.addListener(new LeaderLatchListener() {
                @Override
                public void isLeader() {
                    latch.close();
                    closed.countDown();
                }

                @Override
                public void notLeader() {
                    events.add("told");
                }
            });
            closed.await();
            awaitCandidates(session, 0);
            assertThat(events).isEmpty();
        }
    }

    @Test
    void waiting_fails_when_the_latch_is_closed_or_its_session_ends() throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL);
                LeaderLatch present = start(session, "a")) {
            present.await();
            LeaderLatch closed = LeaderLatch.of(Election.of(session, "leader"), "b");
            closed.start();
            assertThatThrownBy(closed::start).isInstanceOf(IllegalStateException.class);
            CompletableFuture<Void> closing = CompletableFuture.runAsync(() -> {
                awaitCandidates(session, 2);
                closed.close();
            });
            assertThatThrownBy(closed::await).isInstanceOf(IllegalStateException.class);
            closing.join();
            Session single = Session.open(client, TTL);
            LeaderLatch over = LeaderLatch.of(Election.of(single, "leader"), "c");
            over.start();
            single.close();
            assertThatThrownBy(over::await).isInstanceOf(SessionLostException.class);
            over.close();
        }
    }
}
