package dev.pharos.recipes.stm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.value.Bytes;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slow update meets a rival that writes during each of its attempts. */
@EveryServer
@Timeout(120)
final class FairTurnTest extends SharedServerTestBase {
    private final List<CompletableFuture<?>> rivals = new ArrayList<>();

    FairTurnTest(TestServer server) {
        super(server, "n", "k", "guard");
    }

    /** Lets the rival add one. Returns when it has done so, or has lined up behind the update. */
    private void interfere(Supplier<CompletableFuture<?>> rival) {
        CompletableFuture<?> write = rival.get();
        rivals.add(write);
        Await.until(() -> write.isDone() || countTurns() > 1);
    }

    private long countTurns() {
        return client.kv()
                .get(Get.prefix("apps/orders/.pharos/turns/").countOnly())
                .count();
    }

    private void assertAllWereApplied(long added) {
        rivals.forEach(CompletableFuture::join);
        assertThat(DistributedAtomicLong.of(client, "n").get()).isEqualTo(added + rivals.size());
        assertThat(countTurns()).isZero();
    }

    @Test
    void an_update_gets_its_turn_against_a_counter() {
        DistributedAtomicLong counter = DistributedAtomicLong.of(client, "n");

        DistributedAtomicValue.ofString(client, "n").updateAndGet("0", old -> {
            interfere(() -> counter.addAsync(1));
            return Long.toString(Long.parseLong(old) + 1000);
        });

        assertAllWereApplied(1000);
    }

    @Test
    void a_transaction_gets_its_turn_against_another_one() {
        Stm.run(client, tx -> {
            long old = Long.parseLong(tx.get("n").orElse("0"));
            interfere(() -> Stm.of(client).runAsync(rival -> add(rival, 1)));
            tx.put("n", Long.toString(old + 1000));
            return old;
        });

        assertAllWereApplied(1000);
    }

    private static long add(Transaction tx, long number) {
        long sum = Long.parseLong(tx.get("n").orElse("0")) + number;
        tx.put("n", Long.toString(sum));
        return sum;
    }

    @Test
    void the_turn_of_another_transaction_is_no_conflict() {
        FairTurn other = new FairTurn(client);
        other.take(List.of(Bytes.fromUtf8("n"))).join();

        CompletableFuture<Long> sum = Stm.of(client).withMaxAttempts(1).runAsync(tx -> add(tx, 1));

        Await.until(() -> sum.isDone() || countTurns() > 1);
        other.end().join();
        assertThat(sum.join()).isOne();
    }

    @ParameterizedTest
    @ValueSource(ints = {42, 60})
    void the_conditions_of_the_turns_do_not_make_a_transaction_too_large(int keys) {
        Stm.of(client).withGuard(Compare.absent("guard")).run(tx -> {
            IntStream.range(0, keys)
                    .forEach(i -> tx.put("k" + i, tx.get("k" + i).orElse("new")));
            return true;
        });

        assertThat(client.kv().get(Get.prefix("k")).count()).isEqualTo(keys);
    }

    @Test
    void a_transaction_that_gives_up_against_plain_writes_ends_its_turn() {
        assertThatThrownBy(() -> Stm.of(client).withMaxAttempts(12).run(tx -> {
                    long sum = add(tx, 1);
                    client.kv().put("n", "0");
                    return sum;
                }))
                .isInstanceOf(WriteConflictException.class);

        assertThat(countTurns()).isZero();
    }
}
