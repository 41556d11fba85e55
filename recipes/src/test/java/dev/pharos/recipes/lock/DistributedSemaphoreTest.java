package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@EveryServer
final class DistributedSemaphoreTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration LONG = Duration.ofSeconds(100);

    private final PrefixKeys claims = new PrefixKeys(client, "sem/claims/");
    private final PrefixKeys queue = new PrefixKeys(client, "sem/queue/");
    private final Session session = resources.push(Session.open(client, TTL));
    private final DistributedSemaphore semaphore = DistributedSemaphore.of(session, "sem", 2);

    DistributedSemaphoreTest(TestServer server) {
        super(server, "sem", "work");
    }

    private CompletableFuture<LockHandle> request(int permits, int before) throws InterruptedException {
        queue.awaitCount(before);
        CompletableFuture<LockHandle> acquired = semaphore.asLock(permits).acquireAsync();
        queue.awaitCount(before + 1);
        return acquired;
    }

    @Test
    void no_more_permits_are_granted_than_exist() throws InterruptedException {
        LockHandle first = semaphore.acquire(LONG);
        LockHandle second = semaphore.acquire(LONG);
        assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
        assertThat(semaphore.asLock(1).tryAcquire()).isEmpty();
        assertThat(claims.names()).hasSize(2);
        CompletableFuture<LockHandle> third = request(1, 0);
        assertThat(third).isNotDone();
        second.close();
        third.join().close();
        first.close();
        assertThat(claims.list()).isEmpty();
        assertThat(queue.list()).isEmpty();
    }

    @Test
    void a_large_request_is_not_overtaken_by_a_small_one() throws InterruptedException {
        LockHandle first = semaphore.acquire(LONG);
        CompletableFuture<LockHandle> both = request(2, 0);
        CompletableFuture<LockHandle> one = request(1, 1);
        assertThat(one).isNotDone();
        first.close();
        LockHandle two = both.join();
        assertThat(one).isNotDone();
        two.close();
        one.join().close();
    }

    @Test
    void resizing_affects_waiting_and_new_requests() throws InterruptedException {
        assertThat(semaphore.totalPermits()).isEqualTo(2);
        LockHandle first = semaphore.acquire(LONG);
        LockHandle second = semaphore.acquire(LONG);
        CompletableFuture<LockHandle> waiting = request(1, 0);
        semaphore.resize(3);
        LockHandle third = waiting.join();
        assertThat(DistributedSemaphore.of(session, "sem", 9).totalPermits()).isEqualTo(3);
        semaphore.resize(1);
        second.close();
        third.close();
        assertThat(first.commit(Txn.of(Put.of("work", "done"))).succeeded()).isTrue();
        assertThat(semaphore.asLock(1).tryAcquire()).isEmpty();
        first.close();
        semaphore.asLock(1).tryAcquire().orElseThrow().close();
    }

    @Test
    void a_cancelled_request_leaves_the_queue() throws InterruptedException {
        LockHandle first = semaphore.acquire(LONG);
        CompletableFuture<LockHandle> both = request(2, 0);
        CompletableFuture<LockHandle> one = request(1, 1);
        both.cancel(false);
        one.join().close();
        first.close();
        claims.awaitCount(0);
    }

    @Test
    void an_invalid_limit_is_reported() {
        client.kv().put("sem/limit", "many");
        CompletableFuture<LockHandle> waiting = semaphore.asLock(1).acquireAsync();
        assertThatThrownBy(waiting::join).hasMessageContaining("many");
        assertThatThrownBy(() -> semaphore.resize(-1)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> semaphore.asLock(0)).isInstanceOf(IllegalArgumentException.class);
    }
}
