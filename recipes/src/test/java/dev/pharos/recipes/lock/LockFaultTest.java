package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.selection.Campaigns;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Locks on a cluster of three members, some of which stop and restart. */
@Timeout(240)
@Tag("long")
final class LockFaultTest {
    private static final Duration TTL = Duration.ofSeconds(60);
    private static final Duration LONG = Duration.ofSeconds(200);

    @TempDir
    private static Path folder;

    private static LocalCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(folder, 3);
        client = Client.connect(
                cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new));
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @Test
    void holders_and_waiting_calls_survive_a_leader_change() throws InterruptedException {
        try (Session session = Session.open(client, TTL)) {
            DistributedLock lock = DistributedLock.of(session, "survivor");
            LockHandle handle = lock.acquire(LONG);
            CompletableFuture<LockHandle> next = lock.acquireAsync();
            new PrefixKeys(client, "survivor/").awaitCount(2);
            LocalServer leader = cluster.leader();
            leader.stop();
            try {
                assertThat(next).isNotDone();
                handle.closeAsync().join();
                assertThat(next.join().isHeld()).isTrue();
            } finally {
                leader.start();
            }
            next.join().close();
        }
    }

    @Test
    void calls_succeed_while_members_restart_and_leave_no_keys() throws InterruptedException {
        try (Session session = Session.open(client, TTL)) {
            DistributedLock lock = DistributedLock.of(session, "restless");
            List<CompletableFuture<Void>> released = new ArrayList<>();
            for (int member = 0; member < 2; member++) {
                released.addAll(enter(lock, 20));
                cluster.member(member).stop();
                released.addAll(enter(lock, 20));
                cluster.member(member).start();
            }
            released.forEach(CompletableFuture::join);
            assertThat(new PrefixKeys(client, "restless/").list()).isEmpty();
        }
    }

    private static List<CompletableFuture<Void>> enter(DistributedLock lock, int times) {
        return IntStream.range(0, times)
                .mapToObj(time -> lock.acquireAsync().thenCompose(LockHandle::closeAsync))
                .toList();
    }

    /** The history of the holders' writes is ordered by fencing token: no holder writes after a later one. */
    @Test
    void writes_of_two_holders_never_interleave() throws Exception {
        long seed = Campaigns.seed(17);
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            long first = client.kv().put("log", "0").revision();
            List<Future<?>> workers = new ArrayList<>();
            for (int worker = 0; worker < 6; worker++) {
                Random random = new Random(seed + worker);
                workers.add(threads.submit(() -> work(random)));
            }
            for (int member = 0; member < 3; member++) {
                cluster.member(member).stop();
                cluster.member(member).start();
            }
            for (Future<?> worker : workers) {
                worker.get();
            }
            assertThat(history(first)).as("seed " + seed).hasSizeGreaterThan(1).isSorted();
            new PrefixKeys(client, "mixed/").awaitCount(0);
        } finally {
            threads.shutdownNow();
        }
    }

    private static Void work(Random random) throws InterruptedException {
        try (Session session = Session.openRecovering(client, TTL)) {
            DistributedLock lock = DistributedLock.of(session, "mixed");
            for (int round = 0; round < 10; round++) {
                Duration timeout = random.nextInt(4) == 0 ? Duration.ofMillis(random.nextInt(50)) : LONG;
                try {
                    Optional<LockHandle> acquired = lock.tryAcquire(timeout);
                    if (acquired.isPresent()) {
                        write(acquired.get(), session, random);
                    }
                } catch (SessionLostException | LockLostException | CallFailedException expected) {
                    // Expected in this test; the next round starts again.
                }
            }
        }
        return null;
    }

    private static void write(LockHandle held, Session session, Random random) {
        try (LockHandle handle = held) {
            Txn entry = Txn.of(Put.of("log", Long.toString(handle.fencingToken())));
            handle.commit(entry);
            if (random.nextInt(4) == 0) {
                client.leases().revoke(session.lease().id());
            }
            handle.commit(entry);
        }
    }

    private static List<Long> history(long first) throws InterruptedException {
        long last = client.kv().put("log", Long.toString(Long.MAX_VALUE)).revision();
        List<Long> tokens = new ArrayList<>();
        CompletableFuture<Void> complete = new CompletableFuture<>();
        Watcher watcher = client.watch(WatchOptions.key("log").fromRevision(first), batch -> {
            batch.events()
                    .forEach(event ->
                            tokens.add(Long.valueOf(event.keyValue().value().toUtf8())));
            if (batch.revision() >= last) {
                complete.complete(null);
            }
        });
        try (watcher) {
            Futures.awaitInterruptibly(complete);
        }
        return tokens;
    }
}
