package dev.pharos.recipes.election;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@EveryServer
final class LeaderSelectorTest extends SharedServerTestBase {
    private static final AtomicInteger NAMES = new AtomicInteger();
    private static final Duration TTL = Duration.ofSeconds(60);

    private final Session session = resources.push(Session.openRecovering(client, TTL));
    private final Election election = Election.of(session, "selector" + NAMES.incrementAndGet());

    /** The events of all candidates, in order. */
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();

    LeaderSelectorTest(TestServer server) {
        super(server, "selector");
    }

    private void awaitCandidates(int count) {
        Await.until(() -> election.candidates().size() == count);
    }

    private void assertEvents(String... expected) throws InterruptedException {
        for (String event : expected) {
            assertThat(events.take()).isEqualTo(event);
        }
    }

    /** A selector whose listener returns at once. */
    private LeaderSelector returning(String name) {
        return LeaderSelector.of(election, name, leadership -> events.add(name));
    }

    /** A selector whose listener works until it is interrupted. */
    private LeaderSelector blocking(String name) {
        return LeaderSelector.of(election, name, leadership -> {
            events.add(name);
            try {
                new CountDownLatch(1).await();
            } finally {
                events.add(name + " interrupted");
            }
        });
    }

    @Test
    void the_leadership_ends_when_the_listener_returns() throws InterruptedException {
        CountDownLatch work = new CountDownLatch(1);
        try (LeaderSelector first = LeaderSelector.of(election, "a", leadership -> {
                    events.add("a");
                    work.await();
                });
                LeaderSelector second = blocking("b")) {
            first.start();
            assertEvents("a");
            assertThat(first.hasLeadership()).isTrue();
            second.start();
            awaitCandidates(2);
            work.countDown();
            assertEvents("b");
            assertThat(first.hasLeadership()).isFalse();
            awaitCandidates(1);
        }
        assertEvents("b interrupted");
        assertThat(events).isEmpty();
    }

    @Test
    void a_selector_campaigns_once_for_each_requeue() throws InterruptedException {
        try (LeaderSelector selector = returning("a")) {
            assertThatThrownBy(selector::requeue).isInstanceOf(IllegalStateException.class);
            selector.start();
            assertThatThrownBy(selector::start).isInstanceOf(IllegalStateException.class);
            assertEvents("a");
            while (selector.hasLeadership()) {
                Thread.onSpinWait();
            }
            assertThat(selector.requeue()).isTrue();
            assertEvents("a");
            awaitCandidates(0);
        }
        assertThat(events).isEmpty();
    }

    @Test
    void selectors_with_auto_requeue_take_turns() throws InterruptedException {
        try (LeaderSelector first = returning("a");
                LeaderSelector second = returning("b")) {
            first.autoRequeue();
            second.autoRequeue();
            first.start();
            assertEvents("a", "a");
            second.start();
            Await.until(() -> events.contains("b"));
        }
        awaitCandidates(0);
    }

    @Test
    void an_interrupted_listener_ends_the_leadership() throws InterruptedException {
        try (LeaderSelector first = blocking("a");
                LeaderSelector second = blocking("b")) {
            first.start();
            assertEvents("a");
            second.start();
            awaitCandidates(2);
            first.interruptLeadership();
            assertEvents("a interrupted", "b");
            client.leases().revoke(session.lease().id());
            assertEvents("b interrupted");
        }
    }

    @Test
    void a_failing_listener_ends_the_leadership_and_the_selector_campaigns_again() throws InterruptedException {
        LeaderSelector failing = LeaderSelector.of(election, "a", leadership -> {
            events.add("a");
            throw new IllegalStateException("this is a test");
        });
        try (failing;
                LeaderSelector second = blocking("b")) {
            Leadership present = election.campaignAsync("x").join();
            failing.autoRequeue();
            failing.start();
            awaitCandidates(2);
            second.start();
            awaitCandidates(3);
            present.close();
            assertEvents("a", "b");
            awaitCandidates(2);
        }
    }

    @Test
    void a_listener_may_close_its_selector() throws InterruptedException {
        LeaderSelector[] own = new LeaderSelector[1];
        own[0] = LeaderSelector.of(election, "a", leadership -> {
            own[0].close();
            events.add("interrupted: " + Thread.currentThread().isInterrupted());
        });
        own[0].autoRequeue();
        own[0].start();
        assertEvents("interrupted: false");
        awaitCandidates(0);
    }
}
