package dev.pharos.cli.launch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.value.Bytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * Programs that keep running through recoveries: two that contend for a lock, and a watcher. It checks that tokens only
 * grow, that no two believe in the lock at once, and that the watcher ends up with the true keys.
 */
final class RecoveryJudge implements AutoCloseable {
    private static final String WATCHED = "config/";

    private final Duration ttl;
    private final List<Client> clients = new ArrayList<>();
    private final List<Thread> contenders = new ArrayList<>();
    private final List<String> violations = new CopyOnWriteArrayList<>();
    private final Map<Bytes, KeyValue> watched = new TreeMap<>();
    private long watchedRevision;
    private LockHandle holder;
    private volatile long token;

    /** Lets the holder keep the lock until it loses it. */
    private volatile boolean keepsLock;

    RecoveryJudge(Supplier<Client> connect, Duration ttl) {
        this.ttl = ttl;
        for (int number = 0; number < 3; number++) {
            clients.add(connect.get());
        }
        // The first call of a cold JVM, with its TLS handshake, can exceed the default timeout.
        clients.get(0).kv().withTimeout(Duration.ofSeconds(30)).get(WATCHED);
        clients.get(0).watch(WatchOptions.prefix(WATCHED).withInitialState(), this::onEvents);
        for (Client client : clients.subList(1, 3)) {
            contenders.add(new Thread(() -> contend(client), "contender"));
        }
        contenders.forEach(Thread::start);
    }

    Client client() {
        return clients.get(0);
    }

    private synchronized void onEvents(WatchBatch batch) {
        if (batch.revision() < watchedRevision) {
            violations.add("the watch went from revision " + watchedRevision + " to " + batch.revision());
        }
        watchedRevision = batch.revision();
        if (batch.origin() == WatchBatch.Origin.SNAPSHOT) {
            watched.clear();
        }
        batch.events()
                .forEach(event -> watched.compute(event.key(), (key, old) -> event.isPut() ? event.keyValue() : null));
    }

    private void contend(Client client) {
        while (!Thread.currentThread().isInterrupted()) {
            try (Session session = Session.open(client, ttl)) {
                while (true) {
                    try (LockHandle handle =
                            DistributedLock.of(session, "locks/judge").acquire(Duration.ofMinutes(5))) {
                        onAcquired(handle);
                        do {
                            LockSupport.parkNanos(50_000_000);
                        } while (keepsLock
                                && handle.isHeld()
                                && !Thread.currentThread().isInterrupted());
                    }
                }
            } catch (InterruptedException end) {
                return;
            } catch (RuntimeException outage) {
                LockSupport.parkNanos(100_000_000);
            }
        }
    }

    private synchronized void onAcquired(LockHandle handle) {
        if (handle.isHeld()) {
            if (handle.fencingToken() <= token) {
                violations.add("the token " + handle.fencingToken() + " follows " + token);
            }
            if (holder != null && holder.isHeld()) {
                violations.add("the holders of " + token + " and " + handle.fencingToken() + " overlap");
            }
            holder = handle;
            token = handle.fencingToken();
        }
    }

    /** Makes sure that somebody holds the lock during the disaster that follows. */
    void beforeDisaster() {
        keepsLock = true;
        Await.until("a holder", this::isHeld);
    }

    private synchronized boolean isHeld() {
        return holder != null && holder.isHeld();
    }

    /** Waits for another holder and for the watcher, and checks all that has happened so far. */
    void check() {
        long before = token;
        keepsLock = false;
        Await.until("the next holder", () -> token != before);
        Await.until("a write", () -> {
            try {
                return client().kv().put(WATCHED + "probe", "").revision() > 0;
            } catch (CallFailedException reconnecting) {
                return false;
            }
        });
        Await.until(
                "the watcher has the true keys",
                () -> client().kv().get(Get.prefix(WATCHED)).keyValues().equals(watched()));
        assertThat(violations).isEmpty();
    }

    private synchronized List<KeyValue> watched() {
        return List.copyOf(watched.values());
    }

    @Override
    public void close() {
        contenders.forEach(Thread::interrupt);
        clients.forEach(Client::close);
    }
}
