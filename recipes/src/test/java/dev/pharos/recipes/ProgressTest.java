package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.ClientMetrics.CallOutcome;
import dev.pharos.client.metrics.RecipeMeter;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.election.Candidate;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedReadWriteLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.lock.LockLostException;
import dev.pharos.recipes.lock.LockNotAcquiredException;
import dev.pharos.recipes.lock.ReentrantDistributedLock;
import dev.pharos.recipes.queue.QueueOptions;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.ServerKind;
import dev.pharos.wire.error.EtcdError;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;
import java.util.logging.StreamHandler;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** After rejections, interrupts and late requests, the recipes continue by themselves, and have said what was wrong. */
@Timeout(120)
@Tag("core")
final class ProgressTest {
    private static final String OWN = "apps/orders/";
    private static final Duration LONG = Await.TIMEOUT;
    private static LocalCluster cluster;
    private static OrdersApplication orders;

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final String name = OWN + UUID.randomUUID();
    private final AdversarialProxy network =
            resources.push(AdversarialProxy.forServer(cluster.endpoint(), ServerKind.PHAROS));
    private final Client other = resources.push(orders.connect());
    private final Map<RecipeMeter, Long> meters = new ConcurrentHashMap<>();
    private final Client client = resources.push(orders.builder()
            .endpoints(List.of(network.endpoint()))
            .metrics(new Meters())
            .callbackExecutor(task -> {
                if (ThreadLocalRandom.current().nextBoolean()) {
                    throw new RejectedExecutionException("full");
                }
                new Thread(task).start();
            })
            .build());
    /** The lease outlasts the test, so it cannot hide a key that was left behind. */
    private final Session session = resources.push(Session.open(client, Duration.ofMinutes(10)));

    private final DistributedLock lock = DistributedLock.of(session, name);
    private final List<LogRecord> log = new CopyOnWriteArrayList<>();

    private final class Meters implements ClientMetrics {
        @Override
        public void recordCall(String method, CallOutcome outcome, long nanos) {}

        @Override
        public void add(ClientMeter meter, int amount) {}

        @Override
        public void record(RecipeMeter meter, String recipe, long value) {
            meters.merge(meter, value, Long::sum);
        }
    }

    @BeforeAll
    static void start(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory.resolve("data"), "--bcrypt-cost=4", "--unsafe-no-fsync");
        orders = new OrdersApplication(cluster.endpoint(), directory);
        orders.create();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @BeforeEach
    void recordLog() {
        Logger logger = Logger.getLogger("dev.pharos");
        StreamHandler handler = new StreamHandler() {
            @Override
            public synchronized void publish(LogRecord entry) {
                log.add(entry);
            }
        };
        logger.setLevel(Level.INFO);
        logger.addHandler(handler);
        resources.push(() -> {
            logger.removeHandler(handler);
            logger.setLevel(null);
        });
    }

    private List<LogRecord> logged(String text) {
        return log.stream()
                .filter(entry -> new SimpleFormatter().formatMessage(entry).contains(text))
                .toList();
    }

    private void reject() {
        network.rejectWith(EtcdError.PERMISSION_DENIED.toStatus());
    }

    private void healAfter(String problem) {
        Await.until(problem, () -> client.problems().toString().contains(problem) && network.faultCount() > 3);
        network.stopFaults();
        Await.until("the client is healthy", () -> client.problems().isEmpty());
    }

    @Test
    void a_rejected_release_is_retried_and_logged_once() throws Exception {
        LockHandle handle = lock.acquire(LONG);
        reject();
        CompletableFuture<Void> released = handle.closeAsync();
        healAfter("the release of " + name);
        released.join();
        assertThat(DistributedLock.of(other, name).tryAcquire()).isPresent();
        assertThat(logged("the release of " + name))
                .extracting(LogRecord::getLevel)
                .containsExactly(Level.WARNING, Level.INFO);
    }

    @Test
    void watches_caches_and_observers_continue_after_a_rejection() {
        reject();
        PrefixCache cache = resources.push(PrefixCache.open(client, name));
        CompletableFuture<Candidate> seen = new CompletableFuture<>();
        resources.push(Election.of(session, name).observe(leader -> leader.ifPresent(seen::complete)));
        other.kv().put(name + "/first", "leads");
        healAfter("the watch on");
        assertThat(seen.join().value()).isEqualTo("leads");
        Await.until(() -> cache.snapshot().size() == 1);
    }

    @Test
    void a_standby_is_healthy_again_before_it_leads() throws Exception {
        other.kv().put(name + "/first", "leads");
        reject();
        LeaderLatch latch = resources.push(LeaderLatch.of(Election.of(session, name), "standby"));
        latch.start();
        healAfter("the campaign in");
        other.kv().delete(name + "/first");
        latch.await();
        assertThat(meters).containsEntry(RecipeMeter.LEADER, 1L);
    }

    @Test
    void an_item_whose_acknowledgement_is_rejected_does_not_stay_claimed() {
        WorkQueue queue = resources.push(WorkQueue.of(session, name));
        queue.add("mail");
        resources.push(queue.startWorkers(1, item -> {
            if (item.attempts() == 1) {
                reject();
            }
            Thread.currentThread().interrupt();
        }));
        healAfter("the release of an item");
        Await.until(() -> queue.sizes().unfinished() == 0);
    }

    @Test
    void the_exception_of_a_handler_is_logged_and_counted() {
        WorkQueue queue = resources.push(
                WorkQueue.of(session, name, QueueOptions.defaults().withMaxAttempts(1)));
        IOException cause = new IOException("cannot ship", new IOException("the real cause"));
        queue.add("\0pharos?a=b\nlooks like an envelope");
        resources.push(queue.startWorkers(1, item -> {
            throw cause;
        }));
        Await.until(() -> queue.sizes().dead() == 1);
        assertThat(logged(name)).extracting(LogRecord::getThrown).contains(cause);
        assertThat(queue.deadLetters().list(1).get(0).reason()).contains("cannot ship", "the real cause");
        assertThat(queue.deadLetters().list(1).get(0).value().toUtf8())
                .isEqualTo("\0pharos?a=b\nlooks like an envelope");
        assertThat(meters).containsEntry(RecipeMeter.QUEUE_FAILURES, 1L).containsKey(RecipeMeter.QUEUE_DEPTH);
    }

    @Test
    void a_subscriber_continues_after_an_error_and_a_rejection() {
        long offset = Topic.of(other, name).publish("news");
        AtomicBoolean hasFailed = new AtomicBoolean();
        resources.push(Topic.of(client, name).subscribe(session, "readers", message -> {
            if (!hasFailed.getAndSet(true)) {
                reject();
                throw new AssertionError("of the listener");
            }
        }));
        healAfter("the subscription to");
        Await.until(() -> Topic.of(other, name).groupOffsets().equals(Map.of("readers", offset)));
    }

    @Test
    void a_late_commit_does_not_overwrite_a_newer_one() throws Exception {
        try (LockHandle handle = lock.acquire(LONG)) {
            network.holdNextWrite();
            assertThatThrownBy(() -> handle.commit(Txn.of(Put.of(name, "paid"))))
                    .isInstanceOf(CallOutcomeUnknownException.class);
            handle.commit(Txn.of(Put.of(name, "shipped")));
            network.deliverAll();
            assertThat(other.kv().get(name).orElseThrow().value().toUtf8()).isEqualTo("shipped");
        }
    }

    @Test
    void an_abandoned_attempt_does_not_turn_the_next_one_away() {
        for (int i = 0; i < 20; i++) {
            CompletableFuture<LockHandle> abandoned = lock.acquireAsync();
            if (!abandoned.cancel(false)) {
                abandoned.join().close();
            }
            lock.tryAcquire().orElseThrow().close();
        }
    }

    @Test
    void a_holder_learns_that_its_key_was_deleted() throws Exception {
        LockHandle handle = lock.acquire(LONG);
        assertThat(handle.lost()).isSameAs(handle.lost());
        handle.lost().cancel(false);
        other.kv().delete(Delete.prefix(name + "/"));
        Await.until(() -> !handle.isHeld());
        assertThat(handle.lost()).isCompleted();
        Await.until(() -> meters.getOrDefault(RecipeMeter.LOCK_LOSSES, 0L) == 1);
    }

    @Test
    void a_loss_by_the_safety_margin_precedes_the_end_of_the_lease_and_is_final() throws Exception {
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        Session slow = resources.push(
                Session.openRecovering(resources.push(orders.connect(proxy.endpoint())), Duration.ofSeconds(6)));
        LockHandle handle = DistributedLock.of(slow, name)
                .withSafetyMargin(Duration.ofSeconds(3))
                .acquire(LONG);
        KeepAliveLease lease = slow.lease();
        proxy.block();
        handle.lost().join();
        assertThat(lease.remaining()).isPositive();
        proxy.heal();
        proxy.breakConnections();
        Await.until(() -> slow.leaseAsync().join().remaining().toMillis() > 3200);
        assertThat(handle.isHeld()).isFalse();
    }

    @Test
    void waits_and_releases_end_with_the_lease_of_a_client_that_is_cut_off() throws Exception {
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        Session cutOff = resources.push(
                Session.openRecovering(resources.push(orders.connect(proxy.endpoint())), Duration.ofSeconds(6)));
        DistributedLock remote = DistributedLock.of(cutOff, name);
        LockHandle handle = remote.acquire(LONG);
        CompletableFuture<LockHandle> waiter = remote.acquireAsync();
        new PrefixKeys(other, name + "/").awaitCount(2);

        proxy.dropRequests();

        handle.closeAsync().join();
        assertThatThrownBy(waiter::join).hasCauseInstanceOf(SessionLostException.class);
        proxy.heal();
    }

    @Test
    void a_contender_finds_its_key_after_a_lost_response() throws Exception {
        FaultInjectingProxy proxy = resources.push(FaultInjectingProxy.forServer(cluster.endpoint()));
        Session lossy = resources.push(Session.open(resources.push(orders.connect(proxy.endpoint())), LONG));
        PrefixKeys keys = new PrefixKeys(other, name + "/");
        proxy.dropResponsesAfter(name);
        CompletableFuture<LockHandle> acquired = DistributedLock.of(lossy, name).acquireAsync();
        keys.awaitCount(1);
        long created = keys.list().get(0).createRevision();

        proxy.heal();

        try (LockHandle handle = acquired.join()) {
            assertThat(handle.fencingToken()).isEqualTo(created);
        }
        assertThat(keys.list()).isEmpty();
    }

    @Test
    void a_plain_lock_excludes_readers_and_a_writer_notices_the_loss_of_its_write_key() throws Exception {
        DistributedReadWriteLock shared = DistributedReadWriteLock.of(session, name);
        LockHandle plain = lock.acquire(LONG);
        assertThat(shared.readLock().tryAcquire()).isEmpty();
        plain.close();
        ReentrantDistributedLock writer = shared.asJdkLock().writeLock();
        assertThat(writer.tryLock()).isTrue();
        other.kv().delete(Delete.prefix(name + "/write/"));
        assertThatThrownBy(writer::unlock).isInstanceOf(LockLostException.class);
    }

    @Test
    @Tag("long")
    void a_downgrade_does_not_block_for_a_whole_outage() {
        DistributedReadWriteLock.Reentrant both =
                DistributedReadWriteLock.of(session, name).asJdkLock();
        assertThat(both.writeLock().tryLock() && both.readLock().tryLock()).isTrue();
        reject();
        both.writeLock().unlock();
        healAfter("the downgrade of");
        new PrefixKeys(other, name + "/").awaitCount(1);
        both.readLock().unlock();
    }

    @Test
    @Tag("campaign")
    void random_rejections_and_interrupts_leave_nothing_behind() throws Exception {
        Random random = new Random(Campaigns.seed(1));
        DistributedReadWriteLock shared = DistributedReadWriteLock.of(session, name);
        Semaphore attempts = new Semaphore(0);
        AtomicBoolean isOver = new AtomicBoolean();
        List<DistributedLock> locks = List.of(
                lock,
                shared.readLock(),
                shared.writeLock(),
                DistributedSemaphore.of(session, name + "-permits", 1).asLock(1));
        List<Thread> threads = locks.stream()
                .map(each -> new Thread(() -> {
                    while (!isOver.get()) {
                        try {
                            each.acquire(Duration.ofMillis(20))
                                    .commitAndReleaseAsync(Txn.of(Put.of(name, "")))
                                    .cancel(false);
                        } catch (InterruptedException | CallFailedException | LockNotAcquiredException expected) {
                            // The keys of a failed attempt must disappear too.
                        }
                        attempts.release();
                    }
                }))
                .toList();
        threads.forEach(Thread::start);
        for (int round = Campaigns.length(60, 2000); round > 0; round--) {
            attempts.acquire();
            switch (random.nextInt(5)) {
                case 0 -> reject();
                case 1, 2 -> threads.get(random.nextInt(threads.size())).interrupt();
                default -> network.stopFaults();
            }
        }
        isOver.set(true);
        network.stopFaults();
        for (Thread thread : threads) {
            thread.join();
        }
        for (DistributedLock each : locks) {
            each.acquire(LONG).close();
        }
        Await.until(() -> client.problems().isEmpty()
                && new PrefixKeys(other, name + "/").list().isEmpty());
    }

    @Test
    void a_rejected_attempt_leaves_nothing_to_release() {
        reject();
        for (int i = 0; i < 2; i++) {
            assertThatThrownBy(lock::tryAcquire).isInstanceOf(CallFailedException.class);
        }
        assertThat(network.faultCount()).isEqualTo(2);
    }
}
