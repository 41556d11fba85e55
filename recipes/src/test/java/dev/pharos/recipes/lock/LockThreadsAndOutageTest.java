package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.FaultInjectingProxy;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LockThreadsAndOutageTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    @AutoClose
    private static LocalCluster cluster;

    @BeforeAll
    static void startCluster(@TempDir Path directory) throws InterruptedException {
        cluster = LocalCluster.start(directory);
    }

    private static CompletableFuture<String> threadOf(CompletableFuture<?> future) {
        return future.thenApply(done -> Thread.currentThread().getName());
    }

    @Test
    void code_of_the_application_never_runs_on_the_network_thread() throws InterruptedException {
        try (Client client = Client.connect(cluster.endpoint());
                Session session = Session.open(client, TIMEOUT)) {
            DistributedLock lock = DistributedLock.of(session, "threads");
            for (int i = 0; i < 20; i++) {
                LockHandle first = lock.acquire(TIMEOUT);
                CompletableFuture<LockHandle> second = lock.acquireAsync();
                CompletableFuture<String> acquirer = threadOf(second);

                assertThat(threadOf(first.closeAsync()).join()).doesNotStartWith("pharos-client");
                assertThat(acquirer.join()).doesNotStartWith("pharos-client");
                second.join().close();
            }
        }
    }

    @Test
    @Tag("long")
    void a_lock_that_was_given_up_in_an_outage_is_free_although_the_cluster_keeps_its_lease()
            throws InterruptedException {
        try (FaultInjectingProxy proxy = FaultInjectingProxy.forServer(cluster.endpoint());
                Client direct = Client.connect(cluster.endpoint());
                Client cutOff = Client.connect(proxy.endpoint());
                Session session = Session.open(cutOff, Duration.ofSeconds(5));
                // Keeps the lease, as a cluster does after an outage.
                KeepAliveLease kept = direct.leases().keepAlive(session.lease().id())) {
            LockHandle handle = DistributedLock.of(session, "outage").acquire(TIMEOUT);
            proxy.block();
            handle.lost().join();
            handle.closeAsync().join();

            proxy.heal();

            DistributedLock.of(direct, "outage").acquire(TIMEOUT).close();
            assertThat(kept.remaining()).isPositive();
        }
    }
}
