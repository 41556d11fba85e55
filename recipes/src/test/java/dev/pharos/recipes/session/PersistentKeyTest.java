package dev.pharos.recipes.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.model.KeyValue;
import dev.pharos.recipes.OwnServerTestBase;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.disk.DirectoryTrees;
import dev.pharos.testservers.AdversarialProxy;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.ServerKind;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
final class PersistentKeyTest extends OwnServerTestBase {
    private static final Duration TTL = Duration.ofSeconds(10);

    private Session session;

    @BeforeEach
    void openSession() {
        session = resources.push(Session.openRecovering(client, TTL));
    }

    private KeyValue stored() {
        return client.kv().get("a").orElseThrow();
    }

    private static void await(BlockingQueue<PersistentKeyState> states, PersistentKeyState wanted)
            throws InterruptedException {
        PersistentKeyState state = states.take();
        while (state != wanted) {
            state = states.take();
        }
    }

    private static BlockingQueue<PersistentKeyState> statesOf(PersistentKey key) {
        BlockingQueue<PersistentKeyState> states = new LinkedBlockingQueue<>();
        key.addListener(states::add);
        return states;
    }

    @Test
    void the_key_exists_until_it_is_closed() {
        try (PersistentKey key = PersistentKey.start(session, "a", "1")) {
            assertThat(key.whenPresent().join()).isEqualTo(stored().modRevision());
            assertThat(stored().lease()).isEqualTo(session.lease().id());
            assertThat(key.state()).isEqualTo(PersistentKeyState.PRESENT);
        }
        assertThat(client.kv().get("a")).isEmpty();
    }

    @Test
    void the_newest_value_is_written() {
        try (PersistentKey key = PersistentKey.start(session, "a", "0")) {
            for (int i = 1; i <= 100; i++) {
                key.update("" + i);
            }
            key.whenPresent().join();
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("100"));
        }
    }

    @Test
    void the_key_is_written_again_with_the_next_lease() throws InterruptedException {
        try (PersistentKey key = PersistentKey.start(session, "a", "1")) {
            key.whenPresent().join();
            BlockingQueue<PersistentKeyState> states = statesOf(key);
            long first = session.lease().id();
            client.leases().revoke(first);
            await(states, PersistentKeyState.PRESENT);
            assertThat(stored().lease())
                    .isNotEqualTo(first)
                    .isEqualTo(session.lease().id());
        }
    }

    @Test
    @Tag("long")
    void a_resumed_lease_costs_only_the_writes_that_were_missed() {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client behind = orders.connect(proxy.endpoint());
                Session resuming = Session.openResuming(behind, Duration.ofSeconds(4));
                PersistentKey unchanged = PersistentKey.start(resuming, "a", "1");
                PersistentKey updated = PersistentKey.start(resuming, "updated", "1");
                PersistentKey deleted = PersistentKey.start(resuming, "deleted", "1")) {
            List<PersistentKey> keys = List.of(unchanged, updated, deleted);
            keys.forEach(key -> key.whenPresent().join());
            KeyValue before = stored();
            // In place of a cluster that restarts, and gives each lease its whole TTL again.
            KeepAliveLease survivor = client.leases().keepAlive(before.lease());
            proxy.block();
            Await.until(() -> keys.stream().allMatch(key -> key.state() == PersistentKeyState.PENDING));

            updated.update("2");

            client.kv().delete("deleted");
            proxy.heal();

            assertThat(unchanged.whenPresent().join()).isEqualTo(before.modRevision());
            updated.whenPresent().join();
            assertThat(client.kv().get("updated").orElseThrow().value().toUtf8())
                    .isEqualTo("2");
            Await.until(() -> client.kv().get("deleted").isPresent());
            assertThat(stored()).isEqualTo(before);

            proxy.block();
            Await.until(() -> unchanged.state() == PersistentKeyState.PENDING);
            survivor.stopRenewal();
            client.leases().revoke(survivor.id());
            proxy.heal();

            unchanged.whenPresent().join();
            assertThat(stored().lease()).isNotEqualTo(before.lease());
        }
    }

    /** A backup may have the closed key, and nobody would delete it again. */
    @Test
    @Tag("long")
    void a_lease_that_had_a_closed_key_is_not_resumed() {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client behind = orders.connect(proxy.endpoint());
                Session resuming = Session.openResuming(behind, Duration.ofSeconds(4));
                PersistentKey key = PersistentKey.start(resuming, "a", "1")) {
            PersistentKey closedBefore = PersistentKey.start(resuming, "before", "1");
            PersistentKey closedMeanwhile = PersistentKey.start(resuming, "meanwhile", "1");
            List.of(key, closedBefore, closedMeanwhile)
                    .forEach(each -> each.whenPresent().join());
            KeepAliveLease survivor = client.leases().keepAlive(stored().lease());
            closedBefore.close();
            proxy.block();
            Await.until(() -> key.state() == PersistentKeyState.PENDING);

            closedMeanwhile.close();
            proxy.heal();

            key.whenPresent().join();
            assertThat(stored().lease()).isNotEqualTo(survivor.id());
            Await.until(() -> client.kv().get("meanwhile").isEmpty());
        }
    }

    @Test
    void the_key_is_written_again_after_a_deletion() throws InterruptedException {
        try (PersistentKey key = PersistentKey.start(session, "a", "1")) {
            key.whenPresent().join();
            BlockingQueue<PersistentKeyState> states = statesOf(key);
            client.kv().delete("a");
            await(states, PersistentKeyState.PRESENT);
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("1"));
        }
    }

    @Test
    void an_update_finds_the_other_owner_though_nothing_was_written_since() {
        try (PersistentKey key = PersistentKey.start(session, "a", "1")) {
            key.whenPresent().join();
            client.kv().put("a", "theirs");
            Await.until(() -> key.state() == PersistentKeyState.OWNED_BY_OTHER);
            key.update("2");
            Await.until(() -> key.state() == PersistentKeyState.OWNED_BY_OTHER);
        }
    }

    @Test
    void a_key_of_another_owner_is_not_overwritten() throws InterruptedException {
        client.kv().put("a", "theirs");
        try (PersistentKey key = PersistentKey.start(session, "a", "mine")) {
            BlockingQueue<PersistentKeyState> states = statesOf(key);
            if (key.state() != PersistentKeyState.OWNED_BY_OTHER) {
                await(states, PersistentKeyState.OWNED_BY_OTHER);
            }
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("theirs"));
            client.kv().delete("a");
            key.whenPresent().join();
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("mine"));
            client.kv().put("a", "theirs again");
            await(states, PersistentKeyState.OWNED_BY_OTHER);
        }
        assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("theirs again"));
    }

    @Test
    void an_update_is_written_after_a_server_restart() throws InterruptedException {
        try (PersistentKey key = PersistentKey.start(session, "a", "1")) {
            key.whenPresent().join();
            cluster.member(0).stop();
            key.update("2");
            assertThat(key.state()).isEqualTo(PersistentKeyState.PENDING);
            cluster.member(0).start();
            key.whenPresent().join();
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("2"));
        }
    }

    @Test
    void a_late_write_does_not_replace_a_newer_value() {
        try (AdversarialProxy network = AdversarialProxy.forServer(cluster.endpoint(), ServerKind.PHAROS);
                Client delayed = orders.connect(network.endpoint());
                Session delayedSession = Session.open(delayed, Duration.ofSeconds(60));
                PersistentKey key = PersistentKey.start(delayedSession, "a", "1")) {
            key.whenPresent().join();
            network.holdNextWrite();
            key.update("2");
            key.update("3");
            long written = key.whenPresent().join();
            network.deliverAll();
            assertThat(stored().modRevision()).isEqualTo(written);
        }
    }

    @Test
    void a_key_returns_after_a_restore_that_came_before_its_watch_began(@TempDir Path aside) throws Exception {
        Thread test = Thread.currentThread();
        AtomicBoolean holdsNextTask = new AtomicBoolean();
        CompletableFuture<Runnable> startOfWatch = new CompletableFuture<>();
        Executor callbacks = task -> {
            if (Thread.currentThread() == test && holdsNextTask.getAndSet(false)) {
                startOfWatch.complete(task);
            } else {
                new Thread(task).start();
            }
        };
        try (Client slow = orders.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .callbackExecutor(callbacks)
                        .build();
                Session shared = Session.open(slow, Duration.ofMinutes(10))) {
            Path data = folder.resolve("data/member");
            cluster.member(0).stop();
            DirectoryTrees.copy(data, aside.resolve("member"));
            cluster.member(0).start();
            holdsNextTask.set(true);
            try (PersistentKey key = PersistentKey.start(shared, "a", "1")) {
                key.whenPresent().join();
                cluster.member(0).stop();
                Files.move(data, aside.resolve("lost"));
                Files.move(aside.resolve("member"), data);
                cluster.member(0).start();
                assertThat(client.kv().get("a")).isEmpty();
                startOfWatch.join().run();
                Await.until(() -> client.kv().get("a").isPresent());
            }
        }
    }

    @Test
    void a_key_with_the_lease_of_another_session_has_another_owner() {
        Session other = Session.open(client, TTL);
        client.kv().put(Put.of("a", "theirs").withLease(other.lease().id()));
        try (PersistentKey key = PersistentKey.start(session, "a", "mine")) {
            other.close();
            key.whenPresent().join();
            assertThat(stored().value()).isEqualTo(Bytes.fromUtf8("mine"));
        }
    }

    @Test
    void the_key_ends_with_the_session() {
        Session other = Session.openRecovering(client, TTL);
        PersistentKey key = PersistentKey.start(other, "a", "1");
        key.whenPresent().join();
        other.close();
        Await.until(() -> key.whenPresent().isCompletedExceptionally());
        assertThatThrownBy(key.whenPresent()::join).hasCauseInstanceOf(SessionLostException.class);
        key.close();
    }

    @Test
    void a_closed_key_rejects_updates() {
        PersistentKey key = PersistentKey.start(session, "a", "1");
        key.close();
        key.close();
        assertThatThrownBy(() -> key.update("2")).isInstanceOf(IllegalStateException.class);
        assertThatThrownBy(() -> PersistentKey.start(session, "", "1")).isInstanceOf(IllegalArgumentException.class);
    }
}
