package dev.pharos.discovery.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.SecuredRegistry;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.recipes.atomic.DistributedAtomicLong;
import dev.pharos.recipes.barrier.DistributedBarrier;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.DistributedReadWriteLock;
import dev.pharos.recipes.lock.DistributedSemaphore;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.topic.Topic;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs every recipe in two sessions behind an {@link AdversarialProxy}. Each test checks its recipe's guarantee. Then,
 * with the sessions still alive, no key may be left, and the requests that are still held must not change the store.
 */
@Timeout(120)
@EveryServer
@Tag("core")
@Tag("campaign")
final class LateRequestsTest {
    private static final String OWN = "apps/orders/";
    private static final Duration TTL = Duration.ofMinutes(10);
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int SESSIONS = 2;
    private static final int ROUNDS = Campaigns.length(4, 150);

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final long seed = Campaigns.seed(1);
    private final Client direct;
    private final AdversarialProxy network;
    private final List<Session> sessions = new ArrayList<>();

    /** The permits that are in use, by the account of their holders. */
    private final AtomicInteger used = new AtomicInteger();

    LateRequestsTest(TestServer server, @TempDir Path directory) {
        SecuredRegistry registry = resources.push(new SecuredRegistry(server.endpoint(), directory, "orders"));
        direct = registry.operator();
        direct.kv().commit(Txn.of(Delete.prefix(OWN), Delete.prefix("discovery/")));
        network = resources.push(AdversarialProxy.forServer(server.endpoint(), server.kind()));
        for (int number = 0; number < SESSIONS; number++) {
            Client client = resources.push(registry.builder()
                    .endpoints(List.of(network.endpoint()))
                    .multiplexing(number == 0)
                    .build());
            sessions.add(resources.push(Session.open(client, TTL)));
        }
    }

    private interface Round {
        void run(Session session, Random random) throws Exception;
    }

    /** Runs the rounds of all sessions concurrently. The first write is always held until the end. */
    private void runRounds(Round round) throws Exception {
        network.holdNextWrite();
        network.startFaults(seed);
        ExecutorService threads = Executors.newFixedThreadPool(SESSIONS);
        try {
            List<Future<?>> running = new ArrayList<>();
            for (Session session : sessions) {
                Random random = new Random(seed + running.size());
                running.add(threads.submit(() -> {
                    for (int count = 0; count < ROUNDS; count++) {
                        round.run(session, random);
                    }
                    return null;
                }));
            }
            for (Future<?> rounds : running) {
                rounds.get();
            }
        } finally {
            threads.shutdownNow();
            network.stopFaults();
        }
    }

    private void assertNothingComesBack(String... prefixes) {
        awaitEmpty(prefixes);
        network.deliverAll();
        for (String prefix : prefixes) {
            assertThat(read(prefix)).as("seed " + seed).isEmpty();
        }
        assertSessionsSurvivedFaults();
    }

    /**
     * A contender that gives up closes its fence and deletes its key in the background. Until then, a late request may
     * still create the key. The leases outlast the test, so only that cleanup can remove it.
     */
    private void assertNoContenderRemains(String... prefixes) {
        awaitEmpty(prefixes);
        network.deliverAll();
        awaitEmpty(prefixes);
        assertSessionsSurvivedFaults();
    }

    private void awaitEmpty(String... prefixes) {
        for (String prefix : prefixes) {
            Await.until(prefix + " is empty, seed " + seed, () -> read(prefix).isEmpty());
        }
    }

    private void assertSessionsSurvivedFaults() {
        assertThat(network.faultCount()).isPositive();
        assertThat(sessions).noneMatch(Session::isEnded);
    }

    private List<KeyValue> read(String prefix) {
        return direct.kv().get(Get.prefix(prefix)).keyValues().stream()
                .filter(pair -> !pair.key().toUtf8().contains("/lease-"))
                .toList();
    }

    /** Acquires the lock in one of all the ways, some of which give up. */
    private static Optional<LockHandle> acquire(DistributedLock lock, Random random) throws InterruptedException {
        int way = random.nextInt(6);
        if (way == 0) {
            CompletableFuture<LockHandle> pending = lock.acquireAsync();
            return pending.cancel(false) ? Optional.empty() : Optional.of(pending.join());
        } else if (way > 2) {
            return Optional.of(lock.acquire(PATIENCE));
        }
        try {
            return way == 1 ? lock.tryAcquire() : lock.tryAcquire(Duration.ofMillis(1));
        } catch (CallFailedException unanswered) {
            return Optional.empty();
        }
    }

    private void hold(DistributedLock lock, int permits, int limit, Random random) throws InterruptedException {
        Optional<LockHandle> acquired = acquire(lock, random);
        if (acquired.isPresent()) {
            try (LockHandle handle = acquired.get()) {
                assertThat(used.addAndGet(permits)).as("seed " + seed).isLessThanOrEqualTo(limit);
                assertThat(direct.kv().commit(Txn.when(handle.guard())).succeeded())
                        .isTrue();
                used.addAndGet(-permits);
            }
        }
    }

    @Test
    void locks() throws Exception {
        runRounds((session, random) -> hold(DistributedLock.of(session, OWN + "locks/a"), 1, 1, random));
        assertNoContenderRemains(OWN + "locks/");
    }

    @Test
    void a_late_request_that_overtakes_the_cleanup_of_its_contender() {
        // These are the request and the first two attempts to close its fence.
        for (int count = 0; count < 3; count++) {
            network.holdNextWrite();
        }
        assertThatThrownBy(DistributedLock.of(sessions.get(1), OWN + "locks/a")::tryAcquire)
                .isInstanceOf(CallFailedException.class);
        assertNoContenderRemains(OWN + "locks/");
    }

    @Test
    void read_write_locks() throws Exception {
        runRounds((session, random) -> {
            DistributedReadWriteLock lock = DistributedReadWriteLock.of(session, OWN + "locks/a");
            if (random.nextBoolean()) {
                hold(lock.readLock(), 1, SESSIONS, random);
            } else {
                hold(lock.writeLock(), SESSIONS, SESSIONS, random);
            }
        });
        assertNoContenderRemains(OWN + "locks/");
    }

    @Test
    void semaphores() throws Exception {
        runRounds((session, random) -> {
            int permits = 1 + random.nextInt(2);
            hold(DistributedSemaphore.of(session, OWN + "printers", 2).asLock(permits), permits, 2, random);
        });
        assertNoContenderRemains(OWN + "printers/claims/", OWN + "printers/queue/");
    }

    @Test
    void elections() throws Exception {
        AtomicLong lastTerm = new AtomicLong();
        runRounds((session, random) -> {
            try (Leadership leadership =
                    Election.of(session, OWN + "leader").campaign("", PATIENCE).orElseThrow()) {
                assertThat(used.incrementAndGet()).isOne();
                assertThat(lastTerm.getAndSet(leadership.term())).isLessThan(leadership.term());
                used.decrementAndGet();
            }
        });
        assertNothingComesBack(OWN + "leader/");
    }

    @Test
    void barriers() throws Exception {
        runRounds((session, random) -> {
            DistributedBarrier barrier = DistributedBarrier.of(session.client(), OWN + "barriers/" + random.nextLong());
            if (random.nextBoolean()) {
                barrier.setBarrier(session);
            } else {
                barrier.setBarrier();
            }
            barrier.removeBarrier();
        });
        assertNothingComesBack(OWN + "barriers/");
    }

    @Test
    void double_barriers() throws Exception {
        runRounds((session, random) -> {
            DistributedDoubleBarrier step = DistributedDoubleBarrier.of(session, OWN + "step", SESSIONS);
            assertThat(step.enter(PATIENCE)).isTrue();
            assertThat(step.leave(PATIENCE)).isTrue();
        });
        assertNothingComesBack(OWN + "step/waiters/", OWN + "step/ready");
    }

    @Test
    void work_queues() throws Exception {
        AtomicInteger added = new AtomicInteger();
        Set<String> done = ConcurrentHashMap.newKeySet();
        runRounds((session, random) -> {
            try (WorkQueue queue = WorkQueue.of(session, OWN + "mail")) {
                queue.add("item " + added.incrementAndGet());
                ClaimedItem item = queue.poll(PATIENCE).orElseThrow();
                String value = item.value().toUtf8();
                assertThat(item.ack(Txn.of(Put.of(OWN + "done/" + value, "")))).isTrue();
                assertThat(done.add(value)).as(value + " is delivered once").isTrue();
            }
        });
        assertNothingComesBack(OWN + "mail/i/", OWN + "mail/w/");
        assertThat(read(OWN + "done/")).hasSize(added.get()).allMatch(result -> result.version() == 1);
    }

    @Test
    void late_claims_take_no_item() throws InterruptedException {
        for (Session session : sessions) {
            WorkQueue queue = resources.push(WorkQueue.of(session, OWN + "mail"));
            queue.add("to anna");
            network.holdNextWrite();
            queue.poll(PATIENCE).orElseThrow().release();
            network.deliverAll();
            assertThat(read(OWN + "mail/c/")).isEmpty();
        }
    }

    @Test
    void topics_with_consumer_groups() throws Exception {
        runRounds((session, random) -> {
            Topic topic = Topic.of(session.client(), OWN + "news");
            long offset = topic.publish("message");
            CompletableFuture<Void> received = new CompletableFuture<>();
            String group = "of-" + sessions.indexOf(session);
            Subscription member = subscribe(topic, session, group, offset, received);
            received.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            member.close();
        });
        assertNothingComesBack(OWN + "news/w/");
        assertThat(read(OWN + "news/m/")).hasSize(SESSIONS * ROUNDS);
    }

    private static Subscription subscribe(
            Topic topic, Session session, String group, long offset, CompletableFuture<Void> received) {
        while (true) {
            try {
                return topic.subscribe(session, group, message -> {
                    if (message.offset() == offset) {
                        received.complete(null);
                    }
                });
            } catch (CallFailedException unanswered) {
                assertThat(unanswered.isTransient()).isTrue();
            }
        }
    }

    @Test
    void counters() throws Exception {
        runRounds((session, random) -> {
            DistributedAtomicLong counter =
                    DistributedAtomicLong.of(session.client(), OWN + "counters/" + sessions.indexOf(session));
            assertThat(counter.increment()).isEqualTo(1);
            assertThat(counter.increment()).isEqualTo(2);
            counter.reset();
        });
        assertNothingComesBack(OWN + "counters/");
    }

    @Test
    void persistent_keys() throws Exception {
        runRounds((session, random) -> {
            String name = OWN + "alive/" + random.nextLong();
            try (PersistentKey key = PersistentKey.start(session, name, "first")) {
                key.update("second");
                if (random.nextBoolean()) {
                    key.whenPresent().join();
                    assertThat(direct.kv().get(name).orElseThrow().value().toUtf8())
                            .isEqualTo("second");
                }
            }
        });
        assertNothingComesBack(OWN + "alive/");
    }

    @Test
    void registrations() throws Exception {
        RegistrationRequest instance = RegistrationRequest.of("orders")
                .withHost("192.0.2.1")
                .withPort("http", 80)
                .withTtl(TTL)
                .withDrainTimeout(Duration.ZERO);
        List<DiscoveryClient> clients = new ArrayList<>();
        for (Session session : sessions) {
            clients.add(resources.push(DiscoveryClient.of(session.client())));
            // This instance keeps the shared lease alive.
            clients.get(clients.size() - 1)
                    .register(instance.withId("stays-" + clients.size()))
                    .awaitRegistered(PATIENCE);
        }
        runRounds((session, random) -> {
            int number = sessions.indexOf(session);
            try (Registration registration = clients.get(number).register(instance.withId("closed-" + number))) {
                registration.awaitRegistered(PATIENCE);
            }
        });
        assertNothingComesBack("discovery/orders/instances/closed");
    }
}
