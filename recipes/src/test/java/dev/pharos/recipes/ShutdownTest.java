package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The lease outlasts the test, so only a release can hand anything over. */
@Timeout(120)
@Tag("long")
final class ShutdownTest {
    /** Holds, leads and waits without a shutdown hook of its own. Each kind of work ends with a guarded write. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws InterruptedException {
            Session session = Session.open(Client.connect(arguments[0]), Duration.ofMinutes(10));
            var unused = DistributedLock.of(session, "queues/taken").acquireAsync();
            LeaderLatch.of(Election.of(session, "queues/taken"), "standby").start();
            LeaderLatch latch = LeaderLatch.of(Election.of(session, "queues/latch"), "leader");
            latch.start();
            Await.until(latch::hasLeadership);
            Leadership leadership = latch.leadership().orElseThrow();
            new Thread(() -> {
                        while (true) {
                            work(session);
                        }
                    })
                    .start();
            leadership.lost().join();
            session.client().kv().get("a round trip, in which a premature release would happen");
            session.client().kv().commit(Txn.when(leadership.guard()).then(Put.of("finished/latch", "")));
        }

        private static void work(Session session) {
            try (LockHandle handle =
                    DistributedLock.of(session, "queues/lock").acquireAsync().join()) {
                handle.commit(Txn.of(Put.of("started", "")));
                handle.lost().join();
                handle.commit(Txn.of(Put.of("finished/lock", "")));
            }
        }
    }

    @Test
    void sigterm_hands_over_after_the_work_and_leaves_all_queues(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("data"));
                Client client = Client.connect(cluster.endpoint())) {
            client.kv().put("queues/taken/other", "");
            try (JavaProcess application =
                    JavaProcess.start(Application.class, directory.resolve("log"), cluster.endpoint())) {
                new PrefixKeys(client, "queues/").awaitCount(5);
                new PrefixKeys(client, "started").awaitCount(1);
                application.terminate();
            }
            assertThat(new PrefixKeys(client, "queues/").names()).containsExactly("queues/taken/other");
            assertThat(new PrefixKeys(client, "finished/").names()).containsExactly("finished/latch", "finished/lock");
        }
    }

    @Test
    void a_session_is_not_revoked_under_running_code(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client other = Client.connect(cluster.endpoint())) {
            try (Client client = Client.connect(cluster.endpoint())) {
                Session session = Session.open(client, Duration.ofMinutes(10));
                LockHandle handle = DistributedLock.of(session, "lock").acquire(Await.TIMEOUT);
                Thread closing = new Thread(() -> SessionPositions.of(session).closeSession(Duration.ofMillis(100)));
                closing.start();
                closing.join();
                assertThat(handle.lost()).isCompleted();
            }
            assertThat(new PrefixKeys(other, "lock/").names()).hasSize(1);
        }
    }
}
