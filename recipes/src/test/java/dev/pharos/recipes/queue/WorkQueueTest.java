package dev.pharos.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.pharos.client.kv.Get;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class WorkQueueTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private String name;
    private Session session;
    private WorkQueue queue;

    WorkQueueTest(TestServer server) {
        super(server, "queues/");
    }

    @BeforeEach
    void open(TestInfo test) {
        name = "queues/" + test.getDisplayName();
        session = resources.push(Session.open(client, TTL));
        queue = resources.push(WorkQueue.of(session, name));
    }

    private static String text(Optional<ClaimedItem> claim) {
        return claim.orElseThrow().value().toUtf8();
    }

    private List<String> takeAll() throws InterruptedException {
        List<String> taken = new ArrayList<>();
        for (Optional<ClaimedItem> claim = queue.poll(Duration.ZERO);
                claim.isPresent();
                claim = queue.poll(Duration.ZERO)) {
            taken.add(text(claim));
            claim.get().ack();
        }
        return taken;
    }

    @Test
    void callbacks_of_additions_and_acknowledgements_may_wait_for_further_calls() throws InterruptedException {
        queue.addAsync(QueueItem.of("a"), Duration.ZERO)
                .thenRun(() -> queue.add("b"))
                .join();
        queue.poll(TIMEOUT)
                .orElseThrow()
                .ackAsync()
                .thenRun(() -> queue.add("c"))
                .join();
        queue.poll(TIMEOUT)
                .orElseThrow()
                .releaseAsync()
                .thenRun(() -> queue.add("d"))
                .join();

        assertThat(takeAll()).containsExactly("b", "c", "d");
    }

    @Test
    void an_item_that_is_claimed_while_its_pool_closes_keeps_its_attempt() throws InterruptedException {
        List<Long> attempts = new CopyOnWriteArrayList<>();
        for (int round = 0; round < 20; round++) {
            queue.add("item");
            try (Session own = Session.open(client, TTL)) {
                WorkerPool pool = WorkQueue.of(own, name).startWorkers(1, item -> attempts.add(item.attempts()));
                queue.sizes();
                pool.close();
            }
            queue.poll(Duration.ZERO).ifPresent(item -> {
                attempts.add(item.attempts());
                item.ack();
            });
        }

        assertThat(attempts).hasSize(20).containsOnly(1L);
    }

    @Test
    void a_handler_that_closes_its_own_pool_fails_instead_of_waiting() {
        CompletableFuture<WorkerPool> pool = new CompletableFuture<>();
        CompletableFuture<Throwable> thrown = new CompletableFuture<>();
        pool.complete(queue.startWorkers(1, item -> thrown.complete(catchThrowable(pool.join()::close))));
        queue.add("stop");

        assertThat(thrown.join()).hasMessageContaining("use closeAsync");
        pool.join().close();
    }

    @Test
    void items_are_taken_in_order_and_deleted_when_acknowledged() throws InterruptedException {
        List<String> all = IntStream.range(0, 40).mapToObj(Integer::toString).toList();
        all.forEach(queue::add);
        assertThat(takeAll()).isEqualTo(all);
        Await.until(() -> client.kv().get(Get.prefix(name + "/")).keyValues().stream()
                .allMatch(pair -> pair.key().toUtf8().startsWith(name + "/a/")));
    }

    @Test
    void the_items_of_busy_producers_keep_their_order() throws InterruptedException {
        List<String> all = IntStream.range(0, 30).mapToObj(Integer::toString).toList();
        try (WorkQueue other = WorkQueue.of(session, name)) {
            // The other producer overtakes the revision that the first one knows.
            IntStream.range(0, all.size()).forEach(i -> (i % 3 == 0 ? queue : other).add(all.get(i)));
        }

        assertThat(takeAll()).isEqualTo(all);
        assertThat(client.kv().get(Get.prefix(name + "/a/")).count()).isEqualTo(2);
    }

    @Test
    void lower_priorities_are_taken_first() throws InterruptedException {
        queue.add("ordinary");
        queue.add(QueueItem.of("last").withPriority(900));
        queue.add(QueueItem.of("first").withPriority(3));
        assertThat(takeAll()).containsExactly("first", "ordinary", "last");
    }

    @Test
    void a_delayed_item_is_not_taken_early() throws InterruptedException {
        queue.add(QueueItem.of("much later").withDelay(Duration.ofHours(1)));
        queue.add("now");
        assertThat(takeAll()).containsExactly("now");
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 1, 0));

        long before = System.currentTimeMillis();
        queue.add(QueueItem.of("later").withDelay(Duration.ofMillis(700)));
        assertThat(text(queue.poll(TIMEOUT))).isEqualTo("later");
        assertThat(System.currentTimeMillis() - before).isBetween(700L, 30_000L);
    }

    @Test
    void waiting_calls_get_new_items() throws InterruptedException {
        List<CompletableFuture<Optional<ClaimedItem>>> waiting =
                IntStream.range(0, 5).mapToObj(i -> queue.pollAsync(TIMEOUT)).toList();
        List<String> all = IntStream.range(0, 5).mapToObj(Integer::toString).toList();
        all.forEach(queue::add);
        assertThat(waiting.stream().map(CompletableFuture::join).map(WorkQueueTest::text))
                .containsExactlyInAnyOrderElementsOf(all);
    }

    @Test
    void cancelled_calls_claim_nothing() throws InterruptedException {
        assertThat(queue.poll(Duration.ofMillis(50))).isEmpty();
        CompletableFuture<Optional<ClaimedItem>> cancelled = queue.pollAsync(TIMEOUT);
        CompletableFuture<Optional<ClaimedItem>> waiting = queue.pollAsync(TIMEOUT);
        cancelled.cancel(false);
        queue.add("a");
        assertThat(text(Optional.of(waiting.join().orElseThrow()))).isEqualTo("a");
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    }

    @Test
    void an_item_has_one_consumer_at_a_time() throws InterruptedException {
        queue.add("a");
        ClaimedItem first = queue.poll(TIMEOUT).orElseThrow();
        assertThat(first.isHeld()).isTrue();
        assertThat(queue.poll(Duration.ZERO)).isEmpty();
        first.release();
        ClaimedItem second = queue.poll(TIMEOUT).orElseThrow();
        assertThat(second.attempts()).isEqualTo(2);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(first.isHeld()).isFalse();
        assertThatThrownBy(first::ack).isInstanceOf(ClaimLostException.class);
        second.ack();
    }

    @Test
    void an_item_of_a_dead_consumer_goes_to_a_waiting_one() throws InterruptedException {
        queue.add("a");
        Session dying = Session.open(client, TTL);
        ClaimedItem lost = WorkQueue.of(dying, name).poll(TIMEOUT).orElseThrow();
        CompletableFuture<Optional<ClaimedItem>> waiting = queue.pollAsync(TIMEOUT);
        client.leases().revoke(dying.lease().id());
        ClaimedItem found = waiting.join().orElseThrow();
        assertThat(found.attempts()).isEqualTo(2);
        assertThatThrownBy(lost::ack).isInstanceOf(ClaimLostException.class);
        found.ack();
    }

    @Test
    void an_item_is_released_after_the_claim_timeout() throws InterruptedException {
        WorkQueue impatient =
                WorkQueue.of(session, name, QueueOptions.defaults().withClaimTimeout(Duration.ofMillis(50)));
        impatient.add("a");
        ClaimedItem slow = impatient.poll(TIMEOUT).orElseThrow();
        assertThat(queue.poll(TIMEOUT)).isPresent();
        assertThat(slow.isHeld()).isFalse();
    }

    @Test
    void workers_process_all_items() throws InterruptedException {
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        WorkQueue retrying = WorkQueue.of(session, name, QueueOptions.defaults().withRetryDelay(Duration.ofMillis(1)));
        WorkerPool pool = retrying.startWorkers(3, claim -> {
            if (claim.value().toUtf8().equals("7") && claim.attempts() < 3) {
                throw new IllegalStateException("not yet");
            }
            handled.add(claim.value().toUtf8());
        });
        List<String> all = IntStream.range(0, 20).mapToObj(Integer::toString).toList();
        all.forEach(queue::add);
        List<String> done = new ArrayList<>();
        for (int i = 0; i < all.size(); i++) {
            done.add(handled.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        }
        pool.close();
        assertThat(done).containsExactlyInAnyOrderElementsOf(all);
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 0, 0, 0));
    }

    @Test
    void workers_stop_with_their_session() {
        WorkerPool pool = queue.startWorkers(2, claim -> {});
        session.close();
        assertThatThrownBy(() -> pool.terminated().join()).hasRootCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void closing_the_queue_ends_waiting_calls() {
        CompletableFuture<Optional<ClaimedItem>> waiting = queue.pollAsync(TIMEOUT);
        queue.close();
        assertThatThrownBy(waiting::join).hasRootCauseMessage("the queue is closed: " + name);
        assertThatThrownBy(() -> queue.add("a")).isInstanceOf(IllegalStateException.class);
    }

    @Test
    void invalid_arguments_are_rejected() {
        assertThatThrownBy(() -> WorkQueue.of(session, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> WorkQueue.of(session, "a/")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> QueueItem.of("a").withPriority(1000)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> QueueItem.of("a").withDelay(Duration.ofMillis(-1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> queue.poll(Duration.ofMillis(-1))).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> queue.startWorkers(0, claim -> {})).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> QueueOptions.defaults().withCapacity(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
