package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.SharedServerTestBase;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
@EveryServer
final class DistributedReadWriteLockTest extends SharedServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(60);

    private final PrefixKeys keys = new PrefixKeys(client, "lock/");
    private final Session session = resources.push(Session.open(client, TTL));
    private final DistributedReadWriteLock lock = DistributedReadWriteLock.of(session, "lock");

    DistributedReadWriteLockTest(TestServer server) {
        super(server, "lock", "seen", "written");
    }

    /** Requests the lock when this many keys exist, and returns when the new keys exist, too; a writer has two. */
    private CompletableFuture<LockHandle> enter(DistributedLock wanted, int before, int after)
            throws InterruptedException {
        keys.awaitCount(before);
        CompletableFuture<LockHandle> acquired = wanted.acquireAsync();
        keys.awaitCount(after);
        return acquired;
    }

    @Test
    void readers_share_the_lock_writers_do_not_and_the_order_is_fair() throws InterruptedException {
        LockHandle reader = enter(lock.readLock(), 0, 1).join();
        LockHandle other = enter(lock.readLock(), 1, 2).join();
        CompletableFuture<LockHandle> writer = enter(lock.writeLock(), 2, 4);
        CompletableFuture<LockHandle> late = enter(lock.readLock(), 4, 5);
        assertThat(lock.readLock().tryAcquire()).isEmpty();
        assertThat(lock.writeLock().tryAcquire()).isEmpty();
        other.close();
        assertThat(writer).isNotDone();
        reader.close();
        LockHandle writing = writer.join();
        assertThat(late).isNotDone();
        writing.close();
        late.join().close();
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_thread_can_acquire_the_read_lock_twice_unless_a_writer_waits() throws InterruptedException {
        Duration timeout = Duration.ofSeconds(100);
        LockHandle first = lock.readLock().acquire(timeout);
        lock.readLock().acquire(timeout).close();
        assertThatThrownBy(() -> lock.writeLock().acquire(timeout)).isInstanceOf(IllegalStateException.class);
        CompletableFuture<LockHandle> writer = enter(lock.writeLock(), 1, 3);
        assertThatThrownBy(() -> lock.readLock().acquire(timeout)).isInstanceOf(IllegalStateException.class);
        first.close();
        writer.join().close();
    }

    @Test
    void a_downgraded_writer_reads_before_the_next_writer() throws InterruptedException {
        LockHandle writing = enter(lock.writeLock(), 0, 2).join();
        CompletableFuture<LockHandle> reader = enter(lock.readLock(), 2, 3);
        CompletableFuture<LockHandle> writer = enter(lock.writeLock(), 3, 5);
        LockHandle reading = lock.downgrade(writing);
        writing.close();
        reader.join().close();
        assertThat(reading.fencingToken()).isEqualTo(writing.fencingToken());
        assertThat(reading.commit(Txn.of(Put.of("seen", "1"))).succeeded()).isTrue();
        assertThatThrownBy(() -> writing.commit(Txn.of(Put.of("written", "1")))).isInstanceOf(LockLostException.class);
        assertThat(writer).isNotDone();
        reading.close();
        writer.join().close();
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_writer_that_downgrades_after_a_long_time_notices_the_deletion_of_its_read_key() {
        LockHandle writing = lock.writeLock().tryAcquire().orElseThrow();
        // The session does this when the lock has been held for a second.
        writing.position().watchKey();
        try (LockHandle reading = lock.downgrade(writing)) {
            assertThat(reading.isHeld()).isTrue();
            client.kv().delete(reading.key());
            reading.lost().join();
        }
    }

    @Test
    void a_write_that_a_downgrade_overtakes_does_not_report_a_loss() {
        for (int i = 0; i < 20; i++) {
            LockHandle writing = lock.writeLock().tryAcquire().orElseThrow();
            CompletableFuture<Void> lost = writing.lost();
            List<CompletableFuture<?>> writes = new ArrayList<>();
            CompletableFuture<LockHandle> reading = lock.downgradeAsync(writing);
            while (writes.size() < 10) {
                writes.add(writing.commitAsync(Txn.of(Put.of("written", "1"))).exceptionally(overtaken -> null));
            }
            writes.forEach(CompletableFuture::join);
            reading.join().close();
            assertThat(lost).isNotDone();
        }
    }

    @Test
    void cancelling_a_downgrade_releases_the_lock() throws InterruptedException {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(server.endpoint());
                Client slow = orders.connect(proxy.endpoint());
                Session slowSession = Session.open(slow, TTL)) {
            DistributedReadWriteLock slowLock = DistributedReadWriteLock.of(slowSession, "lock");
            LockHandle writing = slowLock.writeLock().tryAcquire().orElseThrow();
            proxy.delay(() -> Duration.ofMillis(200));
            assertThat(slowLock.downgradeAsync(writing).cancel(false)).isTrue();
            keys.awaitCount(0);
            assertThat(writing.isHeld()).isFalse();
        }
    }

    @Test
    void only_a_held_write_lock_can_be_downgraded() {
        LockHandle reading = lock.readLock().tryAcquire().orElseThrow();
        assertThatThrownBy(() -> lock.downgrade(reading)).isInstanceOf(IllegalArgumentException.class);
        reading.close();
        LockHandle writing = lock.writeLock().tryAcquire().orElseThrow();
        client.kv().delete(Delete.prefix("lock/"));
        assertThatThrownBy(() -> lock.downgrade(writing)).isInstanceOf(LockLostException.class);
    }

    /** etcd#16221. */
    @Test
    void a_waiting_call_fails_when_its_lease_is_revoked() throws InterruptedException {
        try (Session other = Session.open(client, TTL)) {
            LockHandle writing = DistributedReadWriteLock.of(other, "lock")
                    .writeLock()
                    .tryAcquire()
                    .orElseThrow();
            CompletableFuture<LockHandle> reader = enter(lock.readLock(), 2, 3);
            CompletableFuture<LockHandle> writer = enter(lock.writeLock(), 3, 5);
            client.leases().revoke(session.lease().id());
            writing.close();
            assertThatThrownBy(reader::join).hasCauseInstanceOf(SessionLostException.class);
            assertThatThrownBy(writer::join).hasCauseInstanceOf(SessionLostException.class);
        }
    }

    /** The names of its keys are timestamps, and it orders them by the revision of the last write. */
    @Test
    void it_works_together_with_the_experimental_go_recipe() throws InterruptedException {
        client.kv().put("lock/read/1734530000000000000", "");
        LockHandle reader = enter(lock.readLock(), 1, 2).join();
        CompletableFuture<LockHandle> writer = enter(lock.writeLock(), 2, 4);
        reader.close();
        assertThat(writer).isNotDone();
        client.kv().put("lock/write/1734530000000000001", "");
        client.kv().delete("lock/read/1734530000000000000");
        LockHandle writing = writer.join();
        CompletableFuture<LockHandle> late = enter(lock.readLock(), 3, 4);
        writing.close();
        assertThat(late).isNotDone();
        client.kv().delete("lock/write/1734530000000000001");
        late.join().close();
    }
}
