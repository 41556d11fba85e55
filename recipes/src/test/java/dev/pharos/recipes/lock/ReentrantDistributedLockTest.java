package dev.pharos.recipes.lock;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReadWriteLock;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@EveryServer
@Tag("core")
// These tests take the locks apart.
@SuppressWarnings("LockNotBeforeTry")
final class ReentrantDistributedLockTest extends SharedServerTestBase {
    private final PrefixKeys keys = new PrefixKeys(client, "lock/");
    private final Session session = resources.push(Session.openRecovering(client, Duration.ofSeconds(60)));
    private final ReentrantDistributedLock lock =
            DistributedLock.of(session, "lock").asJdkLock();

    ReentrantDistributedLockTest(TestServer server) {
        super(server, "lock", "both", "data");
    }

    private static <T> T onAnotherThread(Callable<T> call) throws ExecutionException, InterruptedException {
        FutureTask<T> task = new FutureTask<>(call);
        new Thread(task).start();
        return task.get();
    }

    private static boolean isFreeForOthers(Lock other) throws ExecutionException, InterruptedException {
        return onAnotherThread(() -> {
            boolean isAcquired = other.tryLock(1, MILLISECONDS);
            if (isAcquired) {
                other.unlock();
            }
            return isAcquired;
        });
    }

    @Test
    void a_failed_downgrade_leaves_no_read_lock() {
        DistributedReadWriteLock both = DistributedReadWriteLock.of(session, "both");
        ReentrantDistributedLock writer = both.writeLock().asJdkLock();
        ReentrantDistributedLock reader = both.readLock().asJdkLock();
        writer.lock();
        reader.lock();
        client.kv().delete(Delete.prefix("both"));

        assertThatThrownBy(writer::unlock).isInstanceOf(LockLostException.class);

        assertThat(reader.isHeldByCurrentThread()).isFalse();
        assertThatThrownBy(reader::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    void only_unlock_releases_the_lock() throws Exception {
        lock.lock();
        assertThatThrownBy(() -> lock.handle().commitAndRelease(Txn.of(Put.of("data", ""))))
                .isInstanceOf(IllegalStateException.class);
        assertThat(client.kv().get("data")).isEmpty();
        assertThat(isFreeForOthers(lock)).isFalse();
        lock.unlock();
    }

    @Test
    void a_shared_object_is_reentrant_only_for_the_thread_that_locked_it() throws Exception {
        lock.lock();
        long token = lock.fencingToken();
        assertThat(DistributedLock.of(session, "lock").asJdkLock().tryLock()).isTrue();
        assertThat(lock.getHoldCount()).isEqualTo(2);
        assertThat(lock.fencingToken()).isEqualTo(token);
        assertThat(onAnotherThread(lock::isHeldByCurrentThread)).isFalse();
        assertThatThrownBy(CompletableFuture.runAsync(lock::unlock)::join)
                .hasCauseInstanceOf(IllegalMonitorStateException.class);

        lock.unlock();
        assertThat(isFreeForOthers(lock)).isFalse();
        lock.unlock();
        assertThat(isFreeForOthers(lock)).isTrue();
        assertThatThrownBy(lock::unlock).isInstanceOf(IllegalMonitorStateException.class);
        assertThatThrownBy(lock::fencingToken).isInstanceOf(IllegalMonitorStateException.class);
    }

    @Test
    void only_the_interruptible_methods_react_to_an_interruption() throws Exception {
        Thread.currentThread().interrupt();
        assertThatThrownBy(lock::lockInterruptibly).isInstanceOf(InterruptedException.class);
        lock.lockInterruptibly();
        FutureTask<Boolean> waiter = new FutureTask<>(() -> {
            lock.lock();
            lock.unlock();
            return lock.tryLock() && Thread.interrupted();
        });
        Thread thread = new Thread(waiter);
        thread.start();
        keys.awaitCount(2);
        thread.interrupt();
        lock.unlock();
        assertThat(waiter.get()).isTrue();
    }

    @Test
    void a_loss_is_reported_and_the_thread_can_lock_again_after_unlocking() {
        try (Session brief = Session.openRecovering(client, Duration.ofSeconds(5))) {
            ReentrantDistributedLock fragile = DistributedLock.of(brief, "lock").asJdkLock();
            fragile.lock();
            long token = fragile.fencingToken();
            client.leases().revoke(brief.lease().id());
            fragile.lost().join();

            assertThat(fragile.isHeldByCurrentThread()).isFalse();
            assertThatThrownBy(fragile::lock).isInstanceOf(LockLostException.class);
            assertThatThrownBy(fragile::unlock).isInstanceOf(LockLostException.class);
            fragile.lock();
            assertThat(fragile.fencingToken()).isGreaterThan(token);
            fragile.unlock();
        }
    }

    @Test
    void a_revoked_lease_is_noticed_by_the_next_request_and_replaced() {
        lock.lock();
        client.leases().revoke(session.lease().id());
        assertThatThrownBy(lock::unlock).isInstanceOf(LockLostException.class);

        assertThat(lock.tryLock()).isTrue();
        lock.unlock();
    }

    @Test
    void a_writer_downgrades_by_reading_and_a_reader_cannot_upgrade() throws Exception {
        ReadWriteLock both = DistributedReadWriteLock.of(session, "lock").asJdkLock();
        both.writeLock().lock();
        both.readLock().lock();
        assertThat(isFreeForOthers(both.readLock())).isFalse();

        both.writeLock().unlock();
        assertThat(isFreeForOthers(both.readLock())).isTrue();
        assertThat(isFreeForOthers(both.writeLock())).isFalse();
        assertThat(both.writeLock().tryLock()).isFalse();
        assertThatThrownBy(both.writeLock()::lock).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(both.writeLock()::unlock).isInstanceOf(IllegalMonitorStateException.class);

        both.readLock().unlock();
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_reader_reenters_although_a_writer_waits() throws Exception {
        DistributedReadWriteLock both = DistributedReadWriteLock.of(session, "lock");
        Lock read = both.asJdkLock().readLock();
        read.lock();
        CompletableFuture<LockHandle> writer = both.writeLock().acquireAsync();
        keys.awaitCount(3);
        read.lock();
        assertThat(isFreeForOthers(read)).isFalse();
        read.unlock();
        read.unlock();
        writer.join().close();
    }
}
