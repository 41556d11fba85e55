package dev.pharos.recipes.election;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leader latches while connections, leases and servers fail, in an order that a seed determines. */
@Timeout(300)
@Tag("long")
final class LeaderLatchFaultTest {
    private static final Duration TTL = Duration.ofSeconds(3);

    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Client client;

    private final List<TestCandidate> candidates = new ArrayList<>();

    /** Leases that were revoked: their leaders can't know it in time. */
    private final Set<Long> revoked = ConcurrentHashMap.newKeySet();

    private final List<String> violations = new CopyOnWriteArrayList<>();

    private enum LeaderFault {
        SERVER_STOPS,
        LEADER_IS_PARTITIONED,
        LEASE_IS_REVOKED
    }

    /** A candidate with its own connections. */
    private final class TestCandidate implements LeaderLatchListener, AutoCloseable {
        private final List<FaultInjectingProxy> proxies = cluster.members().stream()
                .map(member -> FaultInjectingProxy.forServer(member.endpoint()))
                .toList();
        private final Client ownClient = Client.connect(
                proxies.stream().map(FaultInjectingProxy::endpoint).toArray(String[]::new));
        private final Session session = Session.openRecovering(ownClient, TTL);
        private final LeaderLatch latch = LeaderLatch.of(Election.of(session, "leader"), "x");

        TestCandidate() {
            latch.addListener(this);
            latch.start();
        }

        @Override
        public void isLeader() {
            latch.leadership().ifPresent(this::lead);
        }

        private void lead(Leadership leadership) {
            for (TestCandidate other : candidates) {
                other.latch
                        .leadership()
                        .filter(old -> other != this)
                        .filter(old -> !revoked.contains(old.position().lease().id()))
                        .ifPresent(old -> violations.add(
                                old.term() + " still leads although " + leadership.term() + " was elected"));
            }
            Txn mark = Txn.when(leadership.guard()).then(Put.of("written by", Long.toString(leadership.term())));
            new RetryingCommitter(ownClient).commitIdempotent(mark).join();
        }

        @Override
        public void notLeader() {}

        @Override
        public void close() {
            latch.close();
            session.close();
            ownClient.close();
            proxies.forEach(FaultInjectingProxy::close);
        }
    }

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(folder, 3);
        client = Client.connect(
                cluster.members().stream().map(LocalServer::endpoint).toArray(String[]::new));
    }

    @AfterEach
    void stop() {
        candidates.forEach(TestCandidate::close);
        client.close();
        cluster.close();
    }

    /** Waits for a leader with a greater term than this. */
    private CurrentLeader leaderAfter(long term) {
        List<CurrentLeader> found = new ArrayList<>();
        Await.until(() -> {
            for (TestCandidate candidate : candidates) {
                candidate
                        .latch
                        .leadership()
                        .filter(leadership -> leadership.term() > term)
                        .ifPresent(leadership -> found.add(new CurrentLeader(candidate, leadership)));
            }
            return !found.isEmpty();
        });
        return found.get(0);
    }

    private record CurrentLeader(TestCandidate candidate, Leadership leadership) {}

    private void inject(LeaderFault fault) throws InterruptedException {
        CurrentLeader current = leaderAfter(0);
        long term = current.leadership().term();
        long lease = current.leadership().position().lease().id();
        switch (fault) {
            case SERVER_STOPS -> {
                LocalServer server = cluster.leader();
                server.stop();
                new RetryingCommitter(client)
                        .commitIdempotent(Txn.of(Put.of("alive", "x")))
                        .join();
                server.start();
            }
            case LEADER_IS_PARTITIONED -> {
                current.candidate().proxies.forEach(FaultInjectingProxy::dropRequests);
                leaderAfter(term);
                current.candidate().proxies.forEach(FaultInjectingProxy::heal);
            }
            case LEASE_IS_REVOKED -> {
                revoked.add(lease);
                client.leases().revoke(lease);
                leaderAfter(term);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(longs = 1)
    void there_is_at_most_one_leader_at_a_time(long seed) throws InterruptedException {
        List<Long> writers = new CopyOnWriteArrayList<>();
        Watcher watcher = client.watch(
                WatchOptions.key("written by"),
                batch -> batch.events()
                        .forEach(event -> writers.add(
                                Long.parseLong(event.keyValue().value().toUtf8()))));
        for (int i = 0; i < 3; i++) {
            candidates.add(new TestCandidate());
        }
        List<LeaderFault> faults = new ArrayList<>(List.of(LeaderFault.values()));
        faults.addAll(List.of(LeaderFault.values()));
        Collections.shuffle(faults, new Random(seed));
        for (LeaderFault fault : faults) {
            inject(fault);
        }
        long last = leaderAfter(0).leadership().term();
        Await.until(() -> writers.contains(last));
        watcher.close();
        assertThat(violations).isEmpty();
        assertThat(writers).isSorted();
    }
}
