package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.Credentials;
import dev.pharos.client.InternalClients;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.formats.internal.ApplicationRole.Grant;
import dev.pharos.formats.internal.ApplicationRole.Preset;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.TestApplications;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Hands locks from a client of one follower to a client of the other one, while no member can commit anything. */
@Timeout(120)
@Tag("core")
final class EarlyHandOverTest {
    private static final AtomicInteger LAST_NAME = new AtomicInteger();

    private static LocalCluster cluster;
    private static Session holders;
    private static Session waiters;

    private final CompletableFuture<Void> disksResume = new CompletableFuture<>();

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        // A leader whose disk hangs for an election timeout gives up its leadership.
        cluster = LocalCluster.start(folder, 3, "--unsafe-no-fsync", "--election-timeout=10000", "--bcrypt-cost=4");
        try (TestApplications applications = TestApplications.secure(cluster.endpoint())) {
            Stream.of("holders", "waiters")
                    .forEach(name -> applications.add(
                            name,
                            Preset.SERVICE,
                            Map.of(Grant.KEYS, List.of("lock", "pages", "data", "none", "late", "any"))));
        }
        holders = connect("holders", cluster.followers().get(0).endpoint());
        waiters = connect("waiters", cluster.followers().get(1).endpoint());
    }

    private static Session connect(String application, String endpoint) {
        Client client = Client.builder()
                .endpoints(List.of(endpoint))
                .credentials(new Credentials.UserPassword(application, TestApplications.passwordOf(application)))
                .callTimeout(Await.TIMEOUT)
                .build();

        return Session.open(client, Duration.ofMinutes(10));
    }

    @AfterAll
    static void stop() {
        for (Session session : List.of(holders, waiters)) {
            session.close();
            session.client().close();
        }
        cluster.close();
    }

    private void stopDisks() {
        Failpoint.WAL_BEFORE_SYNC.enable(disksResume::join);
    }

    @AfterEach
    void resumeDisks() {
        Failpoint.WAL_BEFORE_SYNC.disable();
        disksResume.complete(null);
    }

    /** A lock with a holder, and a contender behind it. */
    private record Contended(String name, LockHandle holder, CompletableFuture<LockHandle> next) {
        static Contended create() throws InterruptedException {
            String name = "lock" + LAST_NAME.incrementAndGet();
            LockHandle holder = DistributedLock.of(holders, name).acquire(Await.TIMEOUT);
            return new Contended(name, holder, enqueue(DistributedLock.of(waiters, name), name));
        }
    }

    /** Returns when the contender's keys are applied on its member. */
    private static CompletableFuture<LockHandle> enqueue(DistributedLock lock, String name) {
        long before = countKeys(name);
        CompletableFuture<LockHandle> turn = lock.acquireAsync();
        Await.until(() -> countKeys(name) > before);
        return turn;
    }

    private static long countKeys(String name) {
        return waiters.client().kv().get(Get.prefix(name + "/").countOnly()).count();
    }

    @Test
    void successors_begin_in_order_before_the_release_is_committed() throws Exception {
        Contended lock = Contended.create();
        CompletableFuture<LockHandle> third = enqueue(DistributedLock.of(holders, lock.name()), lock.name());
        lock.holder().commit(Txn.of(Put.of("data", "answered")));
        stopDisks();

        CompletableFuture<Void> released = lock.holder().closeAsync();

        LockHandle second = lock.next().join();
        assertThat(second.fencingToken()).isGreaterThan(lock.holder().fencingToken());
        assertThat(third).isNotDone();
        CompletableFuture<Void> releasedNext = second.closeAsync();
        assertThat(third.join().fencingToken()).isGreaterThan(second.fencingToken());
        assertThat(released).isNotDone();

        resumeDisks();
        released.join();
        releasedNext.join();
        assertThat(countKeys(lock.name())).isOne();
    }

    @Test
    void a_writer_hands_over_to_readers_early() throws Exception {
        LockHandle writer =
                DistributedReadWriteLock.of(holders, "pages").writeLock().acquire(Await.TIMEOUT);
        DistributedLock reading = DistributedReadWriteLock.of(waiters, "pages").readLock();
        List<CompletableFuture<LockHandle>> readers = List.of(enqueue(reading, "pages"), enqueue(reading, "pages"));
        stopDisks();

        CompletableFuture<Void> released = writer.closeAsync();

        readers.forEach(CompletableFuture::join);
        assertThat(released).isNotDone();
    }

    /** The ways in which a key goes while a guarded write may still be applied. */
    private enum Hazard {
        UNANSWERED_WRITE,
        SHARED_GUARD,
        WRITE_WITH_THE_RELEASE,
        RELEASED_BY_ANOTHER_APPLICATION,
        DELETED_BY_AN_OPERATOR;

        CompletableFuture<?> release(LockHandle holder) {
            Txn write = Txn.of(Put.of("data", name()));
            return switch (this) {
                case UNANSWERED_WRITE -> CompletableFuture.allOf(holder.commitAsync(write), holder.closeAsync());
                case SHARED_GUARD -> {
                    assertThat(holder.guard()).isNotNull();
                    yield holder.closeAsync();
                }
                case WRITE_WITH_THE_RELEASE -> holder.commitAndReleaseAsync(write);
                case RELEASED_BY_ANOTHER_APPLICATION ->
                    InternalClients.recipeRpc(waiters.client()).release(List.of(holder.key()), holder.fencingToken());
                case DELETED_BY_AN_OPERATOR -> holders.client().kv().async().delete(Delete.key(holder.key()));
            };
        }
    }

    @ParameterizedTest
    @EnumSource
    void the_successor_waits_for_the_commit_if_a_guarded_write_may_be_under_way(Hazard hazard) throws Exception {
        Contended lock = Contended.create();
        Contended later = Contended.create();
        stopDisks();

        CompletableFuture<?> released = hazard.release(lock.holder());

        CompletableFuture<Void> releasedLater = later.holder().closeAsync();
        later.next().join();
        assertThat(lock.next()).isNotDone();
        resumeDisks();
        lock.next().join();
        CompletableFuture.allOf(released.exceptionally(lost -> null), releasedLater)
                .join();
    }

    @Test
    void a_handle_writes_nothing_once_its_release_has_begun() throws Exception {
        Contended lock = Contended.create();
        stopDisks();
        CompletableFuture<Void> released = lock.holder().closeAsync();
        lock.next().join();

        assertThatThrownBy(() -> lock.holder().commit(Txn.of(Put.of("late", ""))))
                .isInstanceOf(LockLostException.class);
        // The key still exists, because the release cannot be committed.
        Txn check = Txn.when(lock.holder().guard()).then(Get.key("any").serializable());
        assertThat(holders.client().kv().commit(check).succeeded()).isFalse();
        assertThat(released).isNotDone();
    }
}
