package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.kv.TxnResult;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.ServerKind;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledForJreRange;

@Timeout(120)
@EveryServer
@Tag("core")
final class DistributedLockTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration LONG = Duration.ofSeconds(100);
    private static final Duration SHORT = Duration.ofMillis(10);

    private final PrefixKeys keys = new PrefixKeys(client, "lock/");
    private final Session session = resources.push(Session.open(client, TTL));
    private final DistributedLock lock = DistributedLock.of(session, "lock");

    DistributedLockTest(TestServer server) {
        super(server, "lock", "count", "data", "result", "never", "any", "unfenced/");
    }

    @Test
    @EnabledForJreRange(minVersion = 21)
    void virtual_threads_count_under_one_lock() throws Exception {
        client.kv().put("count", "0");
        ExecutorService threads = (ExecutorService)
                Executors.class.getMethod("newVirtualThreadPerTaskExecutor").invoke(null);
        Callable<Void> increment = () -> {
            try (LockHandle held = lock.acquire(LONG)) {
                int count = Integer.parseInt(
                        client.kv().get("count").orElseThrow().value().toUtf8());
                held.commit(Txn.of(Put.of("count", Integer.toString(count + 1))));
                return null;
            }
        };
        for (Future<Void> done : threads.invokeAll(Collections.nCopies(500, increment))) {
            done.get();
        }
        threads.shutdown();
        assertThat(client.kv().get("count").orElseThrow().value().toUtf8()).isEqualTo("500");
    }

    @Test
    void a_write_and_the_release_can_be_one_revision() throws InterruptedException {
        LockHandle handle = lock.acquire(LONG);

        TxnResult result =
                handle.commitAndRelease(Txn.when(Compare.absent("data")).then(Put.of("data", "1"), Get.key("data")));

        assertThat(result.succeeded()).isTrue();
        assertThat(result.revision()).isEqualTo(handle.fencingToken() + 1);
        assertThat(result.get(1).count()).isOne();
        assertThat(handle.isHeld()).isFalse();
        assertThat(keys.list()).isEmpty();
        assertThatThrownBy(() -> handle.commitAndRelease(Txn.of(Put.of("data", "2"))))
                .isInstanceOf(LockLostException.class)
                .hasMessageContaining("was released");

        Txn otherBranch = Txn.when(Compare.absent("data")).then(Put.of("data", "3"));
        assertThat(lock.acquire(LONG).commitAndReleaseAsync(otherBranch).join().succeeded())
                .isFalse();
        assertThat(keys.list()).isEmpty();
        assertThat(client.kv().get("data").orElseThrow().value().toUtf8()).isEqualTo("1");
    }

    @Test
    void the_lock_is_released_also_if_the_last_write_fails() throws InterruptedException {
        Txn invalid = Txn.of(Put.of("data", "").withLease(4711));
        assertThatThrownBy(() -> lock.acquire(LONG).commitAndRelease(invalid)).hasMessageContaining("lease not found");
        assertThat(keys.list()).isEmpty();

        LockHandle lost = lock.acquire(LONG);
        client.kv().delete(lost.key());
        assertThatThrownBy(lost.commitAndReleaseAsync(Txn.of(Put.of("data", "")))::join)
                .hasCauseInstanceOf(LockLostException.class)
                .hasMessageContaining("is lost");
        assertThat(client.kv().get("data")).isEmpty();
    }

    @Test
    void only_the_holder_of_the_lock_can_write() throws InterruptedException {
        try (LockHandle handle = lock.acquire(LONG)) {
            long written = handle.commit(Txn.of(Put.of("result", "1"))).revision();
            assertThat(client.kv().get("result").orElseThrow().modRevision()).isEqualTo(written);
            client.kv().delete(keys.names().get(0));
            assertThatThrownBy(() -> handle.commit(Txn.of(Put.of("result", "2"))))
                    .isInstanceOf(LockLostException.class);
            assertThat(handle.isHeld()).isFalse();
            handle.lost().join();
            assertThatThrownBy(handle.commitAsync(Txn.of(Put.of("result", "2")))::join)
                    .hasCauseInstanceOf(LockLostException.class);
            assertThat(client.kv().get("result").orElseThrow().modRevision()).isEqualTo(written);
        }
    }

    @Test
    void a_failed_condition_is_not_reported_as_a_lost_lock() throws InterruptedException {
        try (LockHandle handle = lock.acquire(LONG)) {
            Txn change = Txn.when(Compare.exists("never")).then(Put.of("result", "1"));
            assertThat(handle.commit(change).succeeded()).isFalse();
        }
    }

    @Test
    void there_is_one_holder_at_a_time_even_on_one_thread() throws InterruptedException {
        LockHandle first = lock.acquireAsync().join();
        assertThat(lock.tryAcquire()).isEmpty();
        assertThat(lock.tryAcquire(SHORT)).isEmpty();
        assertThatThrownBy(() -> lock.acquire(SHORT))
                .isInstanceOf(LockNotAcquiredException.class)
                .hasMessageContaining("lock");
        first.close();
        first.close();
        try (LockHandle second = lock.tryAcquire().orElseThrow()) {
            assertThat(second.fencingToken()).isGreaterThan(first.fencingToken());
            assertThat(first.isHeld()).isFalse();
            assertThat(second.isHeld()).isTrue();
        }
        keys.awaitCount(0);
    }

    @Test
    void a_thread_that_would_wait_for_itself_gets_an_exception() throws InterruptedException {
        LockHandle first = lock.acquire(LONG);
        DistributedLock same = DistributedLock.of(session, "lock");
        assertThatThrownBy(() -> same.acquire(LONG))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContainingAll("this thread already holds lock", "asJdkLock");
        assertThatThrownBy(() -> lock.asJdkLock().lock()).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(
                        DistributedReadWriteLock.of(session, "lock").asJdkLock().writeLock()::lock)
                .isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> DistributedLock.of(client, "lock").acquire(LONG))
                .isInstanceOf(IllegalStateException.class);
        assertThat(same.tryAcquire()).isEmpty();
        first.close();
        same.acquire(LONG).close();
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void threads_that_share_a_lock_object_exclude_each_other() throws InterruptedException {
        LockHandle first = lock.acquire(LONG);
        CompletableFuture<LockHandle> other = CompletableFuture.supplyAsync(() -> {
            try {
                return lock.acquire(LONG);
            } catch (InterruptedException interruption) {
                throw new CompletionException(interruption);
            }
        });
        keys.awaitCount(2);
        assertThat(other).isNotDone();
        first.close();
        LockHandle second = other.join();
        assertThat(lock.tryAcquire()).isEmpty();
        second.close();
        lock.acquire(LONG).close();
    }

    @Test
    void a_thread_can_wait_for_a_handle_that_another_thread_closes() throws InterruptedException {
        LockHandle shared = lock.acquireAsync().join();
        CompletableFuture<Void> work = CompletableFuture.runAsync(() -> {
            keys.awaitCount(2);
            shared.close();
        });
        lock.acquire(LONG).close();
        work.join();
    }

    @Test
    void the_locks_of_a_client_share_a_session_that_ends_with_it() throws InterruptedException {
        Set<Long> leases = new HashSet<>();
        try (Client own = orders.connect()) {
            for (int i = 0; i < 3; i++) {
                LockHandle handle = DistributedLock.of(own, "lock").acquire(LONG);
                leases.add(keys.list().get(0).lease());
                assertThat(lock.tryAcquire()).isEmpty();
                handle.close();
            }
        }
        assertThat(leases).hasSize(1);
        Await.until(() -> client.leases().find(leases.iterator().next()).isEmpty());
    }

    @Test
    void after_a_timeout_the_exception_names_the_holder() throws InterruptedException {
        try (Session other = Session.open(client, TTL)) {
            LockHandle first = DistributedLock.of(other, "lock").acquireAsync().join();
            CompletableFuture<LockHandle> second = lock.acquireAsync();
            keys.awaitCount(2);
            assertThatThrownBy(() -> lock.acquire(Duration.ofSeconds(3)))
                    .isInstanceOf(LockNotAcquiredException.class)
                    .hasMessageContainingAll(
                            "lock was not acquired within 3s from " + client.endpoints(),
                            "held by session " + Long.toHexString(other.lease().id()) + " (pid "
                                    + ProcessHandle.current().pid(),
                            "1 more in the queue",
                            "etcdctl lease revoke "
                                    + Long.toHexString(other.lease().id()));
            first.close();
            second.join().close();
        }
    }

    @Test
    void the_remedy_for_a_denied_fence_also_allows_writing_it() {
        assertThatThrownBy(DistributedLock.of(session, "unfenced")::tryAcquire)
                .hasMessageContaining(
                        server.kind() == ServerKind.PHAROS
                                ? "pharos apps add orders --keys unfenced"
                                : "permission denied");
    }

    @Test
    void a_new_recovering_session_can_be_used_at_once() {
        try (Session fresh = Session.openRecovering(client, TTL)) {
            DistributedLock.of(fresh, "lock").tryAcquire().orElseThrow().close();
        }
    }

    @Test
    void an_interrupted_call_leaves_no_key() throws InterruptedException {
        try (LockHandle first = lock.acquireAsync().join()) {
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> lock.acquire(LONG)).isInstanceOf(InterruptedException.class);
            assertThat(Thread.interrupted()).isFalse();
            keys.awaitCount(1);
            assertThat(first.isHeld()).isTrue();
        }
    }

    @Test
    void an_interruption_that_races_with_the_grant_leaves_nothing_held() throws InterruptedException {
        Thread test = Thread.currentThread();
        for (int round = 0; round < 200; round++) {
            CompletableFuture<?> interruption =
                    client.kv().async().put("any", "").thenRun(test::interrupt);
            try {
                lock.acquire(LONG).close();
            } catch (InterruptedException expected) {
                // Either outcome is correct.
            }
            interruption.join();
            boolean unused = Thread.interrupted();
        }
        lock.acquireAsync().join();
        assertThat(lock.tryAcquire(SHORT)).isEmpty();
    }

    @Test
    void a_cancelled_future_leaves_no_key() throws InterruptedException {
        try (LockHandle first = lock.acquire(LONG)) {
            CompletableFuture<LockHandle> second = lock.acquireAsync();
            keys.awaitCount(2);
            second.cancel(true);
            keys.awaitCount(1);
            assertThat(first.isHeld()).isTrue();
        }
        for (int times = 0; times < 20; times++) {
            CompletableFuture<LockHandle> raced = lock.acquireAsync();
            CompletableFuture<Void> cancelling = CompletableFuture.runAsync(() -> raced.cancel(true));
            raced.handle((handle, failure) -> Optional.ofNullable(handle))
                    .join()
                    .ifPresent(LockHandle::close);
            cancelling.join();
        }
        keys.awaitCount(0);
    }

    @Test
    void a_call_that_has_timed_out_is_not_in_the_way_of_the_next_one() throws InterruptedException {
        LockHandle first = lock.acquireAsync().join();
        assertThatThrownBy(() -> lock.acquire(SHORT))
                .hasMessageContaining("another caller that uses the same session")
                .hasMessageNotContaining("revoke");
        assertThat(lock.tryAcquire(SHORT)).isEmpty();
        assertThat(keys.list()).hasSize(1);
        first.close();
        assertThat(lock.tryAcquire()).isPresent();
    }

    @Test
    void names_that_look_like_paths_are_independent() throws InterruptedException {
        DistributedLock nested = DistributedLock.of(session, "lock/42");
        LockHandle older = nested.acquire(LONG);
        LockHandle holder = lock.tryAcquire().orElseThrow();
        LockHandle newer = DistributedLock.of(session, "lock/43").acquire(LONG);
        assertThat(lock.tryAcquire()).isEmpty();
        assertThat(lock.tryAcquireAsync().join()).isEmpty();

        CompletableFuture<LockHandle> waiter = lock.acquireAsync();
        keys.awaitCount(4);
        assertThat(DistributedReadWriteLock.of(session, "lock").writeLock().tryAcquire())
                .isEmpty();
        assertThat(waiter).isNotDone();
        holder.close();
        waiter.join().close();
        DistributedReadWriteLock.of(session, "lock").writeLock().acquireAsync().join();
        assertThatThrownBy(() -> lock.acquire(SHORT)).hasMessageContaining("as a reader or writer");
        assertThat(List.of(older, newer)).allMatch(LockHandle::isHeld);
    }

    @Test
    void a_waiting_call_fails_when_its_lease_is_revoked() throws InterruptedException {
        try (Session other = Session.open(client, TTL)) {
            LockHandle first = DistributedLock.of(other, "lock").acquire(LONG);
            CompletableFuture<LockHandle> second = lock.acquireAsync();
            keys.awaitCount(2);
            client.leases().revoke(session.lease().id());
            first.close();
            assertThatThrownBy(second::join).hasCauseInstanceOf(SessionLostException.class);
        }
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_holder_notices_that_its_lease_was_revoked() throws InterruptedException {
        try (Session brief = Session.open(client, Duration.ofSeconds(5));
                LockHandle handle = DistributedLock.of(brief, "lock").acquire(LONG)) {
            client.leases().revoke(brief.lease().id());
            handle.lost().join();
            assertThat(handle.isHeld()).isFalse();
            assertThat(handle.remaining()).isZero();
        }
        lock.tryAcquire().orElseThrow().close();
    }

    @Test
    void a_thread_may_wait_again_for_a_lock_that_a_write_has_found_lost() throws InterruptedException {
        try (LockHandle deleted = lock.acquire(LONG)) {
            client.kv().delete(deleted.key());
            assertThatThrownBy(() -> deleted.commit(Txn.of(Put.of("a", "1")))).isInstanceOf(LockLostException.class);
            LockHandle other = lock.acquireAsync().join();
            assertThatThrownBy(() -> lock.acquire(Duration.ofMillis(50))).isInstanceOf(LockNotAcquiredException.class);
            other.close();
        }
    }

    @Test
    void cancelling_one_future_of_the_loss_leaves_the_others_alone() throws InterruptedException {
        try (LockHandle handle = lock.acquire(LONG)) {
            handle.lost().cancel(false);
            session.close();
            handle.lost().join();
        }
    }

    @Test
    void closing_the_session_releases_the_lock() throws InterruptedException {
        LockHandle handle = lock.acquire(LONG);
        session.close();
        assertThat(handle.isHeld()).isFalse();
        handle.lost().join();
        assertThatThrownBy(() -> lock.acquire(LONG)).isInstanceOf(SessionLostException.class);
        assertThatThrownBy(() -> lock.tryAcquire()).isInstanceOf(SessionLostException.class);
        keys.awaitCount(0);
    }

    @Test
    void a_safety_margin_shortens_the_time_that_the_lock_is_held() throws InterruptedException {
        Duration margin = Duration.ofSeconds(2);
        try (Session brief = Session.open(client, Duration.ofSeconds(4))) {
            LockHandle handle =
                    DistributedLock.of(brief, "lock").withSafetyMargin(margin).acquire(LONG);
            KeepAliveLease lease = brief.lease();
            lease.stopRenewal();
            Duration left = lease.remaining();
            assertThat(handle.remaining()).isLessThanOrEqualTo(left.minus(margin));
            handle.lost().join();
            assertThat(handle.isHeld()).isFalse();
        }
    }

    @Test
    void acquiring_waits_until_a_recovering_session_has_a_lease() throws InterruptedException {
        try (Session recovering = Session.openRecovering(client, TTL);
                LockHandle handle = DistributedLock.of(recovering, "lock").acquire(LONG)) {
            assertThat(handle.isHeld()).isTrue();
        }
    }

    @Test
    void invalid_arguments_are_rejected() {
        assertThatThrownBy(() -> DistributedLock.of(session, "")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> lock.acquire(SHORT.negated())).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> lock.withSafetyMargin(TTL))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("half");
    }
}
