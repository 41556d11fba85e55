package dev.pharos.recipes.stm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@EveryServer
@Timeout(120)
final class StmTest extends SharedServerTestBase {
    private static final int ACCOUNTS = 5;

    StmTest(TestServer server) {
        super(server, "account/", "b", "new", "leader", "never");
    }

    @BeforeEach
    void fillStore() {
        client.kv().put("a", "1");
        client.kv().put("b", "1");
    }

    private Optional<String> stored(String key) {
        return client.kv().get(key).map(pair -> pair.value().toUtf8());
    }

    /** Returns how often the function runs if others write during its first run. */
    private int runs(IsolationLevel level, Consumer<Transaction> before, Runnable others, Consumer<Transaction> after) {
        AtomicInteger runs = new AtomicInteger();
        return Stm.of(client).withIsolation(level).run(tx -> {
            before.accept(tx);
            if (runs.incrementAndGet() == 1) {
                others.run();
            }
            after.accept(tx);
            return runs.get();
        });
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void a_changed_read_is_a_conflict_except_at_the_lowest_level(IsolationLevel level) {
        int runs = runs(
                level,
                tx -> tx.get("a"),
                () -> client.kv().put("a", "2"),
                tx -> tx.put("b", tx.get("a").orElseThrow()));
        assertThat(runs).isEqualTo(level == IsolationLevel.READ_COMMITTED ? 1 : 2);
        assertThat(stored("b")).contains(level == IsolationLevel.READ_COMMITTED ? "1" : "2");
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void only_the_highest_level_detects_changes_of_keys_that_were_not_read(IsolationLevel level) {
        int runs = runs(level, tx -> tx.get("a"), () -> client.kv().put("b", "2"), tx -> tx.put("b", "3"));
        assertThat(runs).isEqualTo(level == IsolationLevel.SERIALIZABLE_SNAPSHOT ? 2 : 1);
        assertThat(stored("b")).contains("3");
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void the_two_highest_levels_read_all_keys_at_one_revision(IsolationLevel level) {
        List<String> seen = new ArrayList<>();
        runs(
                level,
                tx -> tx.get("a"),
                () -> client.kv().put("b", "2"),
                tx -> seen.add(tx.get("b").orElseThrow()));
        assertThat(seen.get(0)).isEqualTo(level.readsSnapshot() ? "1" : "2");
    }

    @ParameterizedTest
    @EnumSource(IsolationLevel.class)
    void repeated_reads_return_the_same_value(IsolationLevel level) {
        List<String> seen = new ArrayList<>();
        runs(
                level,
                tx -> tx.get("a"),
                () -> client.kv().put("a", "2"),
                tx -> seen.add(tx.get("a").orElseThrow()));
        assertThat(seen.get(0)).isEqualTo("1");
    }

    @Test
    void concurrent_transfers_keep_the_sum() {
        for (int i = 0; i < ACCOUNTS; i++) {
            client.kv().put("account/" + i, "100");
        }
        List<CompletableFuture<Integer>> clients = new ArrayList<>();
        for (int seed = 0; seed < 4; seed++) {
            Random random = new Random(seed);
            clients.add(CompletableFuture.supplyAsync(() -> transferRepeatedly(random)));
        }
        clients.forEach(CompletableFuture::join);
        assertThat(sum()).isEqualTo(100 * ACCOUNTS);
    }

    private int transferRepeatedly(Random random) {
        int transfers = 0;
        while (transfers < 50) {
            String from = "account/" + random.nextInt(ACCOUNTS);
            String to = "account/" + random.nextInt(ACCOUNTS);
            int amount = random.nextInt(50);
            Stm.run(client, tx -> {
                tx.put(from, Integer.toString(balance(tx, from) - amount));
                tx.put(to, Integer.toString(balance(tx, to) + amount));
                return amount;
            });
            assertThat(sum()).isEqualTo(100 * ACCOUNTS);
            transfers++;
        }
        return transfers;
    }

    private static int balance(Transaction tx, String account) {
        return Integer.parseInt(tx.get(account).orElseThrow());
    }

    private int sum() {
        return Stm.run(client, tx -> {
            tx.prefetch("account/0", "account/1");
            int sum = 0;
            for (int i = 0; i < ACCOUNTS; i++) {
                sum += balance(tx, "account/" + i);
            }
            return sum;
        });
    }

    @Test
    void a_transaction_sees_its_own_writes_before_others_do() {
        Stm.run(client, tx -> {
            tx.put("a", "2");
            tx.delete("b");
            assertThat(tx.get("a")).contains("2");
            assertThat(tx.get("b")).isEmpty();
            return assertThat(stored("a")).contains("1");
        });
        assertThat(stored("a")).contains("2");
        assertThat(stored("b")).isEmpty();
    }

    @Test
    void a_function_that_throws_writes_nothing() {
        assertThatThrownBy(() -> Stm.run(client, tx -> {
                    tx.put("a", "2");
                    throw new IllegalStateException("no");
                }))
                .hasMessage("no");
        assertThat(stored("a")).contains("1");
    }

    @Test
    void a_conflict_names_the_keys_that_others_wrote() {
        assertThatThrownBy(() -> Stm.of(client).withMaxAttempts(3).run(tx -> {
                    tx.put("new", tx.get("a").orElseThrow() + tx.get("b").orElseThrow());
                    return client.kv().put("b", "2");
                }))
                .isInstanceOfSatisfying(
                        WriteConflictException.class,
                        conflict -> assertThat(conflict.conflictingKeys()).containsExactly(Bytes.fromUtf8("b")))
                .hasMessageContaining("\"b\"");
        assertThat(stored("new")).isEmpty();
    }

    @Test
    void a_failed_guard_ends_the_transaction() {
        Stm guarded = Stm.of(client).withGuard(Compare.exists("leader")).withGuard(Compare.absent("never"));
        assertThatThrownBy(() -> guarded.run(tx -> {
                    tx.put("a", tx.get("b").orElseThrow() + "!");
                    return true;
                }))
                .isInstanceOf(GuardFailedException.class);
        client.kv().put("leader", "me");
        guarded.run(tx -> {
            tx.put("a", "2");
            return true;
        });
        assertThat(stored("a")).contains("2");
    }

    @Test
    void the_function_does_not_run_again_after_a_lost_response() {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(server.endpoint());
                Client lossy = orders.connect(proxy.endpoint())) {
            AtomicInteger runs = new AtomicInteger();
            CompletableFuture<Integer> result = Stm.of(lossy).runAsync(tx -> {
                tx.put("a", tx.get("a").orElseThrow() + "!");
                proxy.dropResponses();
                return runs.incrementAndGet();
            });
            Await.until(() -> stored("a").equals(Optional.of("1!")));
            proxy.heal();
            assertThat(result.join()).isEqualTo(1);
            assertThat(stored("a")).contains("1!");
        }
    }

    @Test
    void without_a_condition_the_outcome_is_unknown_after_a_lost_response() {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(server.endpoint());
                Client lossy = orders.connect(proxy.endpoint())) {
            lossy.kv().get("a");
            CompletableFuture<Boolean> result = Stm.of(lossy).runAsync(tx -> {
                tx.put("new", "1");
                proxy.dropResponses();
                return true;
            });
            Await.until(() -> stored("new").isPresent());
            proxy.heal();
            assertThatThrownBy(result::join).hasCauseInstanceOf(CallOutcomeUnknownException.class);
        }
    }

    @Test
    void a_cancelled_transaction_commits_nothing() throws InterruptedException {
        CountDownLatch running = new CountDownLatch(1);
        CountDownLatch cancelled = new CountDownLatch(1);
        CountDownLatch over = new CountDownLatch(1);
        CompletableFuture<Boolean> result = Stm.of(client).runAsync(tx -> {
            running.countDown();
            tx.put("a", "2");
            awaitQuietly(cancelled);
            InternalClients.dispatcher(client).serialExecutor().execute(over::countDown);
            return true;
        });
        running.await();
        result.cancel(false);
        cancelled.countDown();
        over.await();
        assertThat(stored("a")).contains("1");
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException interruption) {
            throw new IllegalStateException(interruption);
        }
    }

    @Test
    void at_least_one_attempt_is_required() {
        assertThatThrownBy(() -> Stm.of(client).withMaxAttempts(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
