package dev.pharos.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.app.Pharos;
import dev.pharos.app.PharosOptions;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.internal.OwnPermissions;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.recipes.barrier.DistributedDoubleBarrier;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.config.SharedConfig;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.internal.contention.FairTurn;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.session.PersistentKey;
import dev.pharos.recipes.topic.StartPosition;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.resource.ResourceStack;
import dev.pharos.testkit.selection.Campaigns;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.ServerKind;
import dev.pharos.wire.proto.authpb.Permission;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Status;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * One application overwrites, deletes and fills everything that its role allows, and attacks every lease. Its neighbour
 * uses every feature meanwhile, over a network that delays requests and loses responses. The attacks are generated from
 * the role and from the neighbour's actual keys, so they follow any change of the layout.
 */
@Timeout(300)
@Tag("campaign")
final class HostileNeighbourTest {
    private static final Duration TIMEOUT = Await.TIMEOUT;
    private static final int ROUNDS = Campaigns.length(3, 100);

    @AutoClose
    private final ResourceStack resources = new ResourceStack();

    private final Set<Long> leases = ConcurrentHashMap.newKeySet();
    private final Set<Bytes> keys = ConcurrentHashMap.newKeySet();
    private final Set<String> breaches = ConcurrentHashMap.newKeySet();
    private final AtomicInteger attacks = new AtomicInteger();
    private OperatedCluster cluster;
    private Client root;
    private Client hostile;
    private AdversarialProxy network;
    private Pharos orders;
    private volatile boolean isOver;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        cluster = resources.push(new OperatedCluster(folder, 1).withUsers());
        root = cluster.connect("root", 1);
        // One name is a prefix of the other, and the two have a service and a share in common.
        hostile = resources.push(Client.builder()
                .credentialsFile(cluster.addApplication("order", "--calls orders,stock --shares mail"))
                .build());
        network = resources.push(AdversarialProxy.forServer(cluster.member(1).endpoint(), ServerKind.PHAROS));
        Path file = cluster.addApplication(
                "orders", "--calls stock --shares mail --advertise-endpoints " + network.endpoint());
        for (String subject : List.of("user order", "user orders", "prefix shared/mail/")) {
            cluster.succeed("quota set " + subject + " --keys 500");
        }
        orders = resources.push(Pharos.connect(
                "orders",
                Client.builder().credentialsFile(file),
                PharosOptions.defaults().withCacheDirectory(folder.resolve("cache"))));
        resources.push(root.watch(
                WatchOptions.range(KeyRange.all()),
                batch -> batch.events().stream()
                        .filter(event -> event.isPut() && !event.key().toUtf8().contains("junk"))
                        .forEach(event -> {
                            keys.add(event.key());
                            leases.add(event.keyValue().lease());
                        })));
    }

    private static boolean succeeds(Runnable call) {
        try {
            call.run();
            return true;
        } catch (CallFailedException rejected) {
            assertThat(rejected.code())
                    .as(rejected.getMessage())
                    .isIn(Status.Code.PERMISSION_DENIED, Status.Code.RESOURCE_EXHAUSTED, Status.Code.NOT_FOUND);
            return false;
        }
    }

    private void mustFail(String what, Runnable call) {
        if (succeeds(call)) {
            breaches.add(what);
        }
    }

    private void attack() {
        List<KeyRange> writable = OwnPermissions.read(hostile, TIMEOUT).permissions().stream()
                .filter(permission -> permission.getPermType() != Permission.Type.READ)
                .map(ApplicationRole::rangeOf)
                .toList();
        writable.forEach(range -> hostile.kv().delete(Delete.range(range)));
        for (Bytes key : List.copyOf(keys)) {
            keys.remove(key);
            mustFail("put " + key, () -> hostile.kv().put(key, Bytes.EMPTY));
            mustFail("delete " + key, () -> hostile.kv().delete(Delete.key(key)));
        }
        leases.stream().filter(id -> id != 0).forEach(this::attackLease);
        String prefix = writable.get(attacks.get() % writable.size()).key().toUtf8();
        Supplier<Txn> junk = () -> Txn.of(Stream.generate(() -> Put.of(prefix + "junk" + UUID.randomUUID(), "junk"))
                .limit(100)
                .toArray(Put[]::new));
        assertThat(IntStream.range(0, 10)
                        .allMatch(batch -> succeeds(() -> hostile.kv().commit(junk.get()))))
                .as("no quota for " + prefix)
                .isFalse();
        // The neighbour must be able to add a key while this prefix is full.
        orders.value("room").forceSet("1");
        orders.value("room").delete();
        attacks.incrementAndGet();
    }

    private void attackLease(long id) {
        mustFail("attach", () -> hostile.kv().put(Put.of("apps/order/junk", "").withLease(id)));
        mustFail("revoke", () -> hostile.leases().revoke(id));
        mustFail(
                "reuse",
                () -> Futures.await(hostile.rpc()
                        .leases()
                        .grant(
                                LeaseGrantRequest.newBuilder()
                                        .setID(id)
                                        .setTTL(6)
                                        .build(),
                                TIMEOUT)));
    }

    @Test
    void the_neighbour_stays_correct() throws Exception {
        SharedConfig<Integer> config = orders.config(values -> values.getInt("round", 0));
        Set<String> received = ConcurrentHashMap.newKeySet();
        orders.topic("news").seekGroup("readers", StartPosition.EARLIEST);
        resources.push(orders.topic("news")
                .subscribe(
                        orders.session(),
                        "readers",
                        message -> received.add(
                                message.offset() + " " + message.value().toUtf8())));
        orders.discovery().service("stock");
        long lease = orders.session().leaseAsync().get().id();
        network.startFaults(Campaigns.seed(1));
        CompletableFuture<Void> attacker = CompletableFuture.runAsync(() -> {
            while (!isOver || attacks.get() < 8) {
                attack();
            }
        });
        try {
            for (int round = 1; round <= ROUNDS; round++) {
                useLocks(round);
                useData(round);
                useDiscovery();
                root.kv().put("config/orders/round", Integer.toString(round));
            }
        } finally {
            isOver = true;
        }
        attacker.get();
        network.stopFaults();
        network.deliverAll();

        assertThat(breaches).isEmpty();
        assertThat(network.faultCount()).isGreaterThan(10);
        assertThat(orders.counter("sum").get()).isEqualTo(100L * ROUNDS);
        assertThat(orders.value("balance").get().orElseThrow().value()).isEqualTo(Integer.toString(100 * ROUNDS));
        assertThat(orders.queue("jobs").poll(Duration.ZERO)).isEmpty();
        Await.until(() -> config.get() == ROUNDS && received.size() >= ROUNDS);
        assertThat(received).hasSize(ROUNDS);
        assertThat(orders.session().lease().id()).isEqualTo(lease);
        assertThat(orders.health().problems()).isEmpty();
    }

    private void useLocks(int round) throws InterruptedException {
        for (DistributedLock lock : List.of(
                orders.lock("report"),
                orders.readWriteLock("index").writeLock(),
                orders.semaphore("slots", 1).asLock(1))) {
            try (LockHandle handle = lock.acquire(TIMEOUT)) {
                assertThat(root.kv().commit(Txn.when(handle.guard())).succeeded())
                        .isTrue();
            }
        }
        try (Leadership leadership =
                orders.election("planner").campaign("me", TIMEOUT).orElseThrow()) {
            assertThat(root.kv().commit(Txn.when(leadership.guard())).succeeded())
                    .isTrue();
        }
        DistributedDoubleBarrier together = orders.doubleBarrier("round" + round, 1);
        assertThat(together.enter(TIMEOUT) && together.leave(TIMEOUT)).isTrue();
        orders.barrier("pause").setBarrier();
        orders.barrier("pause").removeBarrier();
        assertThat(orders.countDownLatch("done" + round).trySetCount(2)).isTrue();
        assertThat(orders.countDownLatch("done" + round).countDown()).isOne();
    }

    private void useData(int round) throws Exception {
        assertThat(orders.counter("sum").add(100)).isEqualTo(100L * round);
        orders.stm().run(txn -> {
            txn.put(
                    orders.key("balance"),
                    Integer.toString(
                            Integer.parseInt(txn.get(orders.key("balance")).orElse("0")) + 100));
            return null;
        });
        orders.topic("news").publish("round " + round);
        orders.queue("jobs").add("job " + round);
        ClaimedItem job = orders.queue("jobs").poll(TIMEOUT).orElseThrow();
        assertThat(job.value().toUtf8()).isEqualTo("job " + round);
        job.ack();
        try (PersistentKey alive = orders.persistentKey("alive/" + round, "yes");
                PrefixCache cache = orders.cache("alive/" + round)) {
            alive.whenPresent().get();
            Await.until(() -> cache.snapshot().size() == 1);
        }
    }

    private void useDiscovery() throws InterruptedException {
        ServiceView view = orders.discovery().service("orders");
        try (Registration registration = orders.discovery().register("orders", 8080, Duration.ofSeconds(10))) {
            registration.awaitRegistered(TIMEOUT);
            Await.until(() -> view.snapshot().available().size() == 1);
        }
        Await.until(() -> view.snapshot().available().isEmpty());
    }

    @Test
    void a_turn_that_another_application_never_ends_does_not_delay_a_counter() {
        Bytes key = Bytes.fromUtf8("apps/orders/counters/invoice");
        for (Client client : List.of(hostile, orders.client())) {
            mustFail(
                    "turn",
                    () -> hostile.kv().put(new FairTurn(client).prefixOf(key).toUtf8() + "1.1", ""));
        }

        assertThat(breaches).isEmpty();
        assertThat(orders.counter("invoice").increment()).isOne();
    }

    @Test
    void a_backup_needs_no_root_and_an_application_gets_no_snapshot(@TempDir Path archive) throws Exception {
        String asBackup = " --credentials " + cluster.addApplication("backup", "--preset backup");
        for (String value : List.of("in the snapshot", "in the feed")) {
            orders.value("a").forceSet(value);
            cluster.succeed("backup --once --to " + archive + asBackup);
        }

        assertThat(cluster.succeed("backup verify --from " + archive + asBackup))
                .contains("matches the cluster");
        assertThat(cluster.run("apps list" + asBackup).err()).contains("permission denied");
        assertThat(cluster.run("backup --once --to " + archive.resolve("stolen") + " --credentials "
                                + cluster.credentials("order"))
                        .err())
                .contains("permission denied");
    }

    @Test
    void an_application_at_its_limit_still_counts_exactly_once() throws Exception {
        orders.counter("sum").increment();
        cluster.succeed("quota set user orders --keys 1");
        assertThat(succeeds(() -> orders.counter("new").increment())).isFalse();

        network.holdNextWrite();
        for (long sum = 2; sum < 10; sum++) {
            assertThat(orders.counter("sum").increment()).isEqualTo(sum);
            network.deliverAll();
        }
    }
}
