package dev.pharos.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.InvalidValueException;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class DistributedAtomicTest extends SharedServerTestBase {
    DistributedAtomicTest(TestServer server) {
        super(server, "n", "motto");
    }

    private String stored(String key) {
        return client.kv().get(key).orElseThrow().value().toUtf8();
    }

    @Test
    void a_counter_has_the_operations_of_curator() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        assertThat(counter.compareAndSet(1, 2)).isFalse();
        assertThat(counter.initialize(10)).isTrue();
        assertThat(counter.initialize(20)).isFalse();
        assertThat(counter.decrement()).isEqualTo(9);
        assertThat(counter.subtract(4)).isEqualTo(5);
        DistributedAtomicLong.of(client, "n").forceSet(7);
        assertThat(counter.compareAndSet(5, 6)).isFalse();
        assertThat(counter.compareAndSet(7, 8)).isTrue();
        assertThat(stored("n")).isEqualTo("8");
    }

    @Test
    void a_counter_starts_at_zero_and_is_stored_in_decimal_digits() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        assertThat(counter.get()).isZero();
        assertThat(counter.increment()).isEqualTo(1);
        assertThat(counter.add(41)).isEqualTo(42);
        assertThat(stored("n")).isEqualTo("42");
        assertThat(counter.add(-50)).isEqualTo(-8);
        counter.reset();
        assertThat(counter.increment()).isEqualTo(1);
    }

    @Test
    void no_two_calls_return_the_same_number() {
        List<DistributedAtomicLong> counters =
                List.of(DistributedAtomicLong.of(client, "n"), DistributedAtomicLong.of(client, "n"));
        List<CompletableFuture<Long>> numbers = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            numbers.add(counters.get(i % 2).addAsync(1));
        }
        assertThat(numbers.stream().map(CompletableFuture::join))
                .containsExactlyInAnyOrderElementsOf(
                        LongStream.rangeClosed(1, 500).boxed().toList());
    }

    @Test
    void changes_through_one_object_are_combined() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        List<CompletableFuture<Long>> numbers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            numbers.add(counter.addAsync(1));
        }
        numbers.forEach(CompletableFuture::join);
        assertThat(client.kv().get("n").orElseThrow().version()).isLessThan(500);
    }

    @Test
    void a_change_whose_response_was_lost_is_not_repeated() {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(server.endpoint());
                Client lossy = orders.connect(proxy.endpoint())) {
            DistributedAtomicLong counter = DistributedAtomicLong.of(lossy, "n");
            counter.add(5);
            proxy.dropResponses();
            CompletableFuture<Long> result = counter.addAsync(1);
            Await.until(() -> stored("n").equals("6"));
            DistributedAtomicLong.of(client, "n").add(1);
            proxy.heal();
            assertThat(result.join()).isEqualTo(6);
            assertThat(counter.get()).isEqualTo(7);
        }
    }

    @Test
    void an_overflow_changes_nothing() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        counter.add(Long.MAX_VALUE);
        assertThatThrownBy(counter::increment).isInstanceOf(ArithmeticException.class);
        assertThat(counter.get()).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void a_value_that_is_not_a_number_is_not_changed() {
        client.kv().put("n", "seven");
        assertThatThrownBy(() -> DistributedAtomicLong.of(client, "n").increment())
                .isInstanceOf(InvalidValueException.class)
                .hasMessageContaining("seven");
        assertThat(stored("n")).isEqualTo("seven");
    }

    @Test
    void a_value_that_is_not_a_number_can_be_replaced_or_deleted() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        client.kv().put("n", "seven");
        counter.forceSet(7);
        assertThat(counter.increment()).isEqualTo(8);

        client.kv().put("n", "eight");
        counter.reset();
        assertThat(client.kv().get("n")).isEmpty();
    }

    @Test
    void a_listener_gets_the_current_value_and_each_change() throws InterruptedException {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");
        BlockingQueue<Long> received = new LinkedBlockingQueue<>();
        Subscription subscription = counter.addListener(received::add);
        assertThat(received.take()).isZero();
        counter.increment();
        assertThat(received.take()).isEqualTo(1);
        counter.reset();
        assertThat(received.take()).isZero();
        subscription.close();
    }

    @Test
    void a_value_is_set_only_if_its_revision_matches() {
        DistributedAtomicValue<String> value = DistributedAtomicValue.ofString(client, "motto");
        assertThat(value.get()).isEmpty();
        assertThat(value.setIfRevision(0, "a")).isTrue();
        assertThat(value.setIfRevision(0, "b")).isFalse();
        VersionedValue<String> versionedValue = value.get().orElseThrow();
        assertThat(versionedValue.value()).isEqualTo("a");
        client.kv().put("motto", "c");
        assertThat(value.setIfRevision(versionedValue.revision(), "b")).isFalse();
        assertThat(value.updateAndGet("", old -> old + "!")).isEqualTo("c!");
        value.delete();
        value.delete();
        assertThat(value.get()).isEmpty();
    }

    @Test
    void an_update_keeps_the_lease_of_the_value() {
        long lease = client.leases().grant(Duration.ofSeconds(60));
        client.kv().put(Put.of("motto", "a").withLease(lease));
        DistributedAtomicValue.ofString(client, "motto").updateAndGet("", old -> "b");
        assertThat(client.kv().get("motto").orElseThrow().lease()).isEqualTo(lease);
    }

    @Test
    void an_exception_of_a_change_affects_only_its_caller() {
        DistributedAtomicValue<String> value = DistributedAtomicValue.ofString(client, "motto");
        CompletableFuture<String> first = value.updateAndGetAsync("", old -> old + "a");
        CompletableFuture<String> rejected = value.updateAndGetAsync("", old -> {
            throw new IllegalArgumentException("no");
        });
        CompletableFuture<String> last = value.updateAndGetAsync("", old -> old + "b");
        assertThat(first.join()).isEqualTo("a");
        assertThatThrownBy(rejected::join).hasRootCauseInstanceOf(IllegalArgumentException.class);
        assertThat(last.join()).isEqualTo("ab");
    }

    @Test
    void a_counter_with_a_long_name_or_a_huge_addend_counts_too() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n".repeat(1000));
        assertThat(LongStream.of(1, 1, 1, 1L << 62).map(counter::add)).containsExactly(1L, 2L, 3L, (1L << 62) + 3);
    }

    @Test
    void an_empty_key_is_rejected() {
        assertThatThrownBy(() -> DistributedAtomicLong.of(client, "")).isInstanceOf(IllegalArgumentException.class);
    }
}
