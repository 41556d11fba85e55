package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.barrier.DistributedBarrier;
import dev.pharos.recipes.barrier.DistributedCountDownLatch;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedReadWriteLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A timeout limits the wait for others. A negative result always comes from the cluster. */
@Timeout(120)
@EveryServer
final class TimeoutsTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration INSTANT = Duration.ofNanos(1);

    TimeoutsTest(TestServer server) {
        super(server, "lock", "both", "permits", "leader", "barrier", "step", "latch", "mail/");
    }

    /** The session has no lease yet. */
    private Session newSession() {
        return resources.push(Session.openRecovering(client, TTL));
    }

    @Test
    void the_shortest_timeout_acquires_a_free_lock() throws InterruptedException {
        for (DistributedLock free : List.of(
                DistributedLock.of(newSession(), "lock"),
                DistributedLock.of(client, "lock"),
                DistributedReadWriteLock.of(newSession(), "both").readLock(),
                DistributedReadWriteLock.of(newSession(), "both").writeLock(),
                DistributedSemaphore.of(newSession(), "permits", 1).asLock(1))) {
            free.tryAcquire(INSTANT).orElseThrow().close();
            free.acquire(INSTANT).close();
        }
    }

    @Test
    void the_shortest_timeout_is_enough_for_other_recipes_that_need_not_wait() throws InterruptedException {
        assertThat(Election.of(newSession(), "leader").campaign("", INSTANT)).isPresent();
        assertThat(DistributedBarrier.of(client, "barrier").waitOnBarrier(INSTANT))
                .isTrue();
        assertThat(DistributedDoubleBarrier.of(newSession(), "step", 1).enter(INSTANT))
                .isTrue();
        DistributedCountDownLatch latch = DistributedCountDownLatch.of(client, "latch");
        latch.trySetCount(1);
        latch.countDown();
        assertThat(latch.await(INSTANT)).isTrue();
        WorkQueue.of(newSession(), "mail").add("to anna");
        assertThat(WorkQueue.of(newSession(), "mail").poll(INSTANT)).isPresent();
    }

    @Test
    void concurrent_callers_that_do_not_wait_get_all_free_permits() {
        DistributedLock permit =
                DistributedSemaphore.of(newSession(), "permits", 8).asLock(1);
        List<CompletableFuture<Optional<LockHandle>>> calls =
                Stream.generate(permit::tryAcquireAsync).limit(10).toList();
        assertThat(calls.stream().flatMap(call -> call.join().stream())).hasSize(8);
    }

    @Test
    @Tag("long")
    void an_outage_during_the_wait_is_an_exception() throws InterruptedException {
        assertThat(DistributedLock.of(newSession(), "lock").tryAcquire()).isPresent();
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(server.endpoint()));
        Client behind = resources.push(orders.builder()
                .endpoints(List.of(proxy.endpoint()))
                .callTimeout(Duration.ofSeconds(2))
                .build());
        DistributedLock lock = DistributedLock.of(resources.push(Session.openRecovering(behind, TTL)), "lock");
        FutureTask<?> waiter = new FutureTask<>(() -> lock.tryAcquire(Duration.ofSeconds(5)));
        new Thread(waiter).start();
        new PrefixKeys(client, "lock/").awaitCount(2);
        proxy.block();
        assertThatThrownBy(waiter::get).hasCauseInstanceOf(CallFailedException.class);
    }
}
