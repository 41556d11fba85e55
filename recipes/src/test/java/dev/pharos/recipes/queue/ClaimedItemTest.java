package dev.pharos.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

/** Acknowledging, releasing and failing items, dead letters, and the capacity of queues. */
@EveryServer
@Timeout(120)
final class ClaimedItemTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final QueueOptions TWICE =
            QueueOptions.defaults().withMaxAttempts(2).withRetryDelay(Duration.ofMillis(1));

    private String name;
    private Session session;
    private WorkQueue queue;

    ClaimedItemTest(TestServer server) {
        super(server, "queues/", "account", "paid", "nothing", "late", "current");
    }

    @BeforeEach
    void open(TestInfo test) {
        name = "queues/" + test.getDisplayName();
        session = resources.push(Session.open(client, TTL));
        queue = WorkQueue.of(session, name, TWICE);
    }

    private ClaimedItem take() throws InterruptedException {
        return queue.poll(TIMEOUT).orElseThrow();
    }

    @Test
    void a_result_whose_conditions_fail_leaves_the_item_claimed() throws InterruptedException {
        queue.add("a");
        ClaimedItem claim = take();
        Txn result = Txn.when(Compare.exists("account")).then(Put.of("paid", "1"));
        assertThat(claim.ack(result)).isFalse();
        assertThat(claim.isHeld()).isTrue();
        client.kv().put("account", "anna");
        assertThat(claim.ack(result)).isTrue();
        assertThat(client.kv().get("paid")).isPresent();
        assertThat(queue.sizes().unfinished()).isZero();
    }

    @Test
    void a_consumer_that_lost_an_item_cannot_write() throws InterruptedException {
        queue.add("a");
        ClaimedItem lost = take();
        lost.release();
        ClaimedItem current = take();
        Txn txn =
                Txn.when(Compare.exists("nothing")).then(Put.of("late", "then")).otherwise(Put.of("late", "otherwise"));
        assertThatThrownBy(() -> lost.ack(txn)).isInstanceOf(ClaimLostException.class);
        assertThat(client.kv().commit(Txn.when(lost.guard())).succeeded()).isFalse();
        assertThat(client.kv().commit(Txn.when(current.guard())).succeeded()).isTrue();
        assertThat(client.kv().get("late")).isEmpty();
        lost.close();
        lost.fail("too late");
        assertThat(current.ack(Txn.of(Put.of("current", "1")))).isTrue();
    }

    @Test
    void an_item_that_fails_too_often_is_a_dead_letter_until_it_is_requeued() throws InterruptedException {
        queue.add("a");
        take().fail("once");
        take().fail("twice");
        DeadLetter letter = queue.deadLetters().list(10).get(0);
        assertThat(letter.value().toUtf8()).isEqualTo("a");
        assertThat(letter.reason()).isEqualTo("twice");
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 1));
        assertThat(queue.deadLetters().requeue(letter)).isTrue();
        assertThat(queue.deadLetters().requeue(letter)).isFalse();
        ClaimedItem again = take();
        assertThat(again.attempts()).isEqualTo(1);
        again.fail("once more");
        take().fail("at last");
        assertThat(queue.deadLetters().discard(queue.deadLetters().list(10).get(0)))
                .isTrue();
        assertThat(queue.deadLetters().list(10)).isEmpty();
    }

    @Test
    void a_reason_that_exceeds_the_size_of_a_request_does_not_prevent_a_dead_letter() throws InterruptedException {
        queue.add("a");
        take().fail("once");
        take().fail("cannot parse " + "x".repeat(1_600_000));
        assertThat(queue.deadLetters().list(10).get(0).reason())
                .startsWith("cannot parse")
                .hasSize(2_000);
    }

    @Test
    void an_item_whose_consumers_die_becomes_a_dead_letter() throws InterruptedException {
        queue.add("poison");
        for (int i = 0; i < 2; i++) {
            Session victim = Session.open(client, TTL);
            assertThat(WorkQueue.of(victim, name, TWICE).poll(TIMEOUT)).isPresent();
            client.leases().revoke(victim.lease().id());
        }
        assertThat(queue.poll(Duration.ofSeconds(1))).isEmpty();
        Await.until(() -> queue.deadLetters().list(10).size() == 1);
    }

    @Test
    void closing_an_unfinished_claim_releases_the_item() throws InterruptedException {
        queue.add("a");
        try (ClaimedItem claim = take()) {
            assertThat(claim.attempts()).isEqualTo(1);
        }
        assertThat(take().attempts()).isEqualTo(2);
    }

    private static boolean succeeds(CompletableFuture<?> addition) {
        try {
            addition.join();
            return true;
        } catch (CompletionException failure) {
            assertThat(failure).hasCauseInstanceOf(QueueFullException.class);
            return false;
        }
    }

    @Test
    void a_queue_never_exceeds_its_capacity() throws InterruptedException {
        WorkQueue bounded = WorkQueue.of(session, name, TWICE.withCapacity(10));
        List<CompletableFuture<Void>> additions = IntStream.range(0, 60)
                .mapToObj(i -> bounded.addAsync(QueueItem.of("a").withDelay(Duration.ofDays(i % 2)), Duration.ZERO))
                .toList();
        assertThat(additions.stream().filter(ClaimedItemTest::succeeds)).hasSize(10);
        assertThat(bounded.sizes().unfinished()).isEqualTo(10);
        CompletableFuture<Void> waiting = bounded.addAsync(QueueItem.of("b"), TIMEOUT);
        ClaimedItem claim = take();
        assertThat(waiting).isNotDone();
        claim.ack();
        waiting.join();
        assertThat(bounded.sizes().unfinished()).isEqualTo(10);
    }
}
