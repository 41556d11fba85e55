package dev.pharos.recipes.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Operations whose responses are lost are applied once. */
@Timeout(120)
final class QueueLostResponseTest extends OwnServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private FaultInjectingProxy proxy;
    private Client faultyClient;
    private WorkQueue queue;
    private WorkQueue faultyQueue;

    @BeforeEach
    void openQueues() {
        proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        faultyClient = resources.push(orders.connect(proxy.endpoint()));
        queue = WorkQueue.of(resources.push(Session.open(client, TTL)), "q");
        faultyQueue = WorkQueue.of(Session.open(faultyClient, TTL), "q");
    }

    private CompletableFuture<Void> awaitEvent(String prefix, Predicate<WatchEvent> condition) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Watcher watcher = client.watch(WatchOptions.prefix(prefix), batch -> {
            if (batch.events().stream().anyMatch(condition)) {
                result.complete(null);
            }
        });
        return result.whenComplete((nothing, failure) -> watcher.close());
    }

    @Test
    void an_item_is_added_once_even_if_it_is_acknowledged_before_the_response() throws Exception {
        faultyQueue.add("first");
        queue.poll(TIMEOUT).orElseThrow().ack();
        CompletableFuture<Void> added = awaitEvent("q/i/", WatchEvent::isPut);
        proxy.dropResponsesAfter("q/i/");
        CompletableFuture<Void> addition = faultyQueue.addAsync(QueueItem.of("a"), Duration.ZERO);
        added.join();
        queue.poll(TIMEOUT).orElseThrow().ack();
        assertThat(addition).isNotDone();
        proxy.heal();
        addition.join();
        assertThat(queue.poll(Duration.ZERO)).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 2})
    void a_busy_producer_adds_an_item_once_whether_it_was_overtaken_or_not(int others) throws Exception {
        List<String> items =
                IntStream.range(0, others + 2).mapToObj(Integer::toString).toList();
        faultyQueue.add(items.get(0));
        items.subList(1, others + 1).forEach(queue::add);
        CompletableFuture<Void> written = awaitEvent("q/a/", WatchEvent::isPut);
        proxy.dropResponsesAfter("q/i/");
        CompletableFuture<Void> addition = faultyQueue.addAsync(QueueItem.of(items.get(others + 1)), Duration.ZERO);
        written.join();

        proxy.heal();

        addition.join();
        for (String item : items) {
            assertThat(queue.poll(Duration.ZERO).orElseThrow().value().toUtf8()).isEqualTo(item);
        }
        assertThat(queue.poll(Duration.ZERO)).isEmpty();
    }

    @Test
    void a_claim_whose_response_was_lost_is_released() throws Exception {
        // The server leaves such a long item to the client's own transaction.
        queue.add("a".repeat(5000));
        CompletableFuture<Void> claim = awaitEvent("q/c/", WatchEvent::isPut);
        CompletableFuture<Void> release = awaitEvent("q/c/", WatchEvent::isDelete);
        proxy.dropResponsesAfter("q/t/");
        CompletableFuture<Optional<ClaimedItem>> polled = faultyQueue.pollAsync(TIMEOUT);
        claim.join();
        proxy.heal();
        release.join();
        assertThat(polled.join().orElseThrow().attempts()).isEqualTo(2);
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    }

    @Test
    void a_claim_by_the_server_whose_response_was_lost_is_released() throws Exception {
        Await.until(() -> faultyClient.kv().get("none").isEmpty()
                && faultyClient.rpc().channel().isMultiplexing());
        queue.add("a");
        CompletableFuture<Void> claim = awaitEvent("q/c/", WatchEvent::isPut);
        proxy.dropResponsesAfter("Queues/Claim");
        CompletableFuture<Optional<ClaimedItem>> polled = faultyQueue.pollAsync(TIMEOUT);
        claim.join();
        proxy.heal();

        assertThat(polled.join().orElseThrow().attempts()).isEqualTo(2);
        assertThat(queue.sizes()).isEqualTo(new QueueSizes(0, 1, 0, 0));
    }

    @Test
    void a_poll_fails_in_an_outage_without_waiting_for_its_claim_to_be_cancelled() {
        Await.until(() -> faultyClient.kv().get("none").isEmpty()
                && faultyClient.rpc().channel().isMultiplexing());
        queue.add("a");
        CompletableFuture<Void> claim = awaitEvent("q/c/", WatchEvent::isPut);
        proxy.dropResponsesAfter("Queues/Claim");
        CompletableFuture<Optional<ClaimedItem>> polled = faultyQueue.pollAsync(Duration.ZERO);
        claim.join();
        proxy.block();
        proxy.breakConnections();

        assertThatThrownBy(polled::join).hasCauseInstanceOf(CallOutcomeUnknownException.class);
        proxy.heal();
        assertThat(queue.pollAsync(TIMEOUT).join().orElseThrow().attempts()).isEqualTo(2);
    }

    @Test
    void the_result_of_an_item_is_written_once() throws Exception {
        queue.add("a");
        ClaimedItem claim = faultyQueue.poll(TIMEOUT).orElseThrow();
        CompletableFuture<Void> written = awaitEvent("effect", WatchEvent::isPut);
        proxy.dropResponsesAfter("effect");
        CompletableFuture<Boolean> acked = claim.ackAsync(Txn.of(Put.of("effect", "1")));
        written.join();
        proxy.heal();
        assertThat(acked.join()).isTrue();
        assertThat(client.kv().get("effect").orElseThrow().version()).isEqualTo(1);
        assertThat(queue.sizes().unfinished()).isZero();
    }
}
