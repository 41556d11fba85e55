package dev.pharos.recipes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.recipes.election.Election;
import dev.pharos.recipes.election.LeaderLatch;
import dev.pharos.recipes.election.Leadership;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.lock.DistributedLock;
import dev.pharos.recipes.lock.LockHandle;
import dev.pharos.recipes.queue.ClaimedItem;
import dev.pharos.recipes.queue.WorkQueue;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.JavaProcess;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.FutureTask;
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
                closeOnOtherThread(session);

                assertThat(handle.lost()).succeedsWithin(Await.TIMEOUT);
            }
            assertThat(new PrefixKeys(other, "lock/").names()).hasSize(1);
        }
    }

    @Test
    void a_session_is_not_revoked_under_a_polled_item(@TempDir Path directory) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            Session session = Session.open(client, Duration.ofMinutes(10));
            WorkQueue queue = WorkQueue.of(session, "mails");
            queue.add("mail");
            ClaimedItem item = queue.poll(Await.TIMEOUT).orElseThrow();

            closeOnOtherThread(session);

            assertThat(client.kv().commit(Txn.when(item.guard())).succeeded()).isTrue();
        }
    }

    @Test
    void a_latch_whose_application_cannot_notice_the_shutdown_does_not_resign(@TempDir Path directory)
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            Session session = Session.open(client, Duration.ofMinutes(10));
            LeaderLatch latch = LeaderLatch.of(Election.of(session, "latch"), "leader");
            latch.start();
            Thread main = new Thread(new FutureTask<>(() -> latch.await(Await.TIMEOUT)));
            main.start();
            main.join();

            SessionPositions.of(session).closeSession(Await.TIMEOUT);

            assertThat(new PrefixKeys(client, "latch/").names()).hasSize(1);
        }
    }

    @Test
    void a_shutdown_waits_for_the_callbacks_of_a_holder_but_not_for_a_lost_lock(@TempDir Path directory)
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            Session session = Session.open(client, Duration.ofMinutes(10));
            LockHandle lost = DistributedLock.of(session, "lost").acquire(Await.TIMEOUT);
            client.kv().delete(Delete.prefix("lost/"));
            lost.lost().join();
            FutureTask<LockHandle> acquisition =
                    new FutureTask<>(() -> DistributedLock.of(session, "lock").acquire(Await.TIMEOUT));
            Thread main = new Thread(acquisition);
            main.start();
            main.join();
            LockHandle handle = acquisition.get();
            var unused = handle.lost()
                    .thenRun(() -> handle.commit(Txn.of(Put.of("finished", ""))))
                    .thenRun(handle::close);

            SessionPositions.of(session).release().join();

            assertThat(new PrefixKeys(client, "lock/").names()).isEmpty();
        }
    }

    private static void closeOnOtherThread(Session session) throws InterruptedException {
        Thread closing = new Thread(() -> SessionPositions.of(session).closeSession(Duration.ofMillis(100)));
        closing.start();
        closing.join();
    }
}
