package dev.pharos.recipes.stm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Get;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.WriteConflictException;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.atomic.DistributedAtomicValue;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A slow update meets a rival that writes during each of its attempts. */
@EveryServer
@Timeout(120)
final class FairTurnTest extends SharedServerTestBase {
    private final List<CompletableFuture<?>> rivals = new ArrayList<>();

    FairTurnTest(TestServer server) {
        super(server);
    }

    /** Lets the rival add one. Returns when it has done so, or has lined up behind the update. */
    private void interfere(Supplier<CompletableFuture<?>> rival) {
        CompletableFuture<?> write = rival.get();
        rivals.add(write);
        Await.until(() -> write.isDone() || countTurns() > 1);
    }

    private long countTurns() {
        return client.kv().get(Get.prefix("pharos/receipt/turn/").countOnly()).count();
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
    void a_transaction_that_gives_up_against_plain_writes_ends_its_turn() {
        assertThatThrownBy(() -> Stm.of(client).withMaxAttempts(7).run(tx -> {
                    long sum = add(tx, 1);
                    client.kv().put("n", "0");
                    return sum;
                }))
                .isInstanceOf(WriteConflictException.class);

        assertThat(countTurns()).isZero();
    }
}
