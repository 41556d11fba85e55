package dev.pharos.recipes.internal.contention;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@EveryServer
final class ContenderQueueTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final PrefixKeys keys = new PrefixKeys(client, "line/");
    private final Session session = resources.push(Session.open(client, TTL));
    private final ContenderQueue queue = ContenderQueue.of(session, "line");

    ContenderQueueTest(TestServer server) {
        super(server, "line", "other");
    }

    private CompletableFuture<QueuePosition> enterAfter(int others) throws InterruptedException {
        keys.awaitCount(others);
        CompletableFuture<QueuePosition> position = queue.enter("");
        keys.awaitCount(others + 1);
        return position;
    }

    @Test
    void contenders_are_first_in_the_order_of_their_arrival() throws InterruptedException {
        QueuePosition first = enterAfter(0).join();
        CompletableFuture<QueuePosition> second = enterAfter(1);
        CompletableFuture<QueuePosition> third = enterAfter(2);
        assertThat(second).isNotDone();
        first.release().join();
        QueuePosition next = second.join();
        assertThat(third).isNotDone();
        assertThat(next.revision()).isGreaterThan(first.revision());
        next.release().join();
        third.join().release().join();
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_cancelled_contender_leaves_no_key_and_later_ones_keep_waiting() throws InterruptedException {
        QueuePosition first = enterAfter(0).join();
        CompletableFuture<QueuePosition> second = enterAfter(1);
        CompletableFuture<QueuePosition> third = enterAfter(2);
        second.cancel(false);
        keys.awaitCount(2);
        assertThat(third).isNotDone();
        first.release().join();
        assertThat(third.join().remaining()).isPositive();
    }

    @Test
    void a_contender_cancelled_while_entering_leaves_no_key() throws InterruptedException {
        for (int times = 0; times < 20; times++) {
            CompletableFuture<QueuePosition> entering = queue.enter("");
            if (!entering.cancel(false)) {
                entering.join().release().join();
            }
        }
        QueuePosition last = queue.enter("").join();
        keys.awaitCount(1);
        assertThat(keys.names()).containsExactly(last.key());
    }

    @Test
    void try_enter_succeeds_only_in_an_empty_queue() {
        QueuePosition first = queue.enter("", WaitLimit.zero()).join().orElseThrow();
        assertThat(queue.enter("", WaitLimit.zero()).join()).isEmpty();
        assertThat(keys.names()).containsExactly(first.key());
        first.release().join();
        assertThat(queue.enter("", WaitLimit.zero()).join()).isPresent();
    }

    @Test
    void contenders_fail_when_their_session_is_closed() throws InterruptedException {
        client.kv().put("line/somebody", "");
        CompletableFuture<QueuePosition> position = enterAfter(1);
        session.close();
        assertThatThrownBy(position::join).hasCauseInstanceOf(SessionLostException.class);
        keys.awaitCount(1);
    }

    @Test
    void a_contender_whose_key_was_deleted_is_never_first() throws InterruptedException {
        client.kv().put("line/somebody", "");
        CompletableFuture<QueuePosition> position = enterAfter(1);
        String own = keys.names().get(1);
        client.kv().commit(Txn.of(Delete.key("line/somebody"), Delete.key(own)));
        assertThatThrownBy(position::join).hasCauseInstanceOf(SessionLostException.class);
    }

    @Test
    void the_first_contender_can_change_its_value_without_waking_others() throws InterruptedException {
        QueuePosition first = enterAfter(0).join();
        CompletableFuture<QueuePosition> second = enterAfter(1);
        Txn again = Txn.when(first.guard()).then(Put.of(first.key(), "news").keepLease());
        assertThat(client.kv().commit(again).succeeded()).isTrue();
        assertThat(queue.first().join().orElseThrow().value().toUtf8()).isEqualTo("news");
        first.release().join();
        second.join();
        assertThat(client.kv().commit(again).succeeded()).isFalse();
    }

    @Test
    void a_contender_becomes_first_after_a_compaction() throws InterruptedException {
        QueuePosition first = enterAfter(0).join();
        CompletableFuture<QueuePosition> second = enterAfter(1);
        root.kv().compact(client.kv().put("other", "1").revision());
        first.release().join();
        root.kv().compact(client.kv().put("other", "2").revision());
        assertThat(second.join().remaining()).isPositive();
    }

    @Test
    void neither_the_session_nor_a_watch_retains_a_released_position() {
        WeakReference<QueuePosition> released = new WeakReference<>(holdWatchAndRelease());
        Await.until("the position is collected", () -> {
            System.gc();
            return released.refersTo(null);
        });
    }

    private QueuePosition holdWatchAndRelease() {
        QueuePosition position = queue.enter("").join();
        position.watchKey();
        position.release().join();
        return position;
    }

    @Test
    void an_empty_name_is_rejected() {
        assertThatThrownBy(() -> ContenderQueue.of(session, "")).isInstanceOf(IllegalArgumentException.class);
    }
}
