package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.recipes.PrefixKeys;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.selection.Prerequisites;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the {@code etcdctl} of etcd, if it is installed. */
@Timeout(120)
@Tag("long")
final class EtcdctlLockTest {
    private static final Path ETCDCTL = Path.of("/usr/bin/etcdctl");

    @Test
    void etcdctl_waits_in_the_same_queue(@TempDir Path folder) throws Exception {
        Prerequisites.program(ETCDCTL.toString());
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.connect(cluster.endpoint());
                Session session = Session.open(client, Duration.ofSeconds(60))) {
            PrefixKeys keys = new PrefixKeys(client, "shared/");
            DistributedLock lock = DistributedLock.of(session, "shared");
            LockHandle first = lock.tryAcquire().orElseThrow();
            Process etcdctl = etcdctl(cluster, "lock", "shared");
            try {
                keys.awaitCount(2);
                CompletableFuture<LockHandle> third = lock.acquireAsync();
                keys.awaitCount(3);
                first.close();
                assertThat(etcdctl.inputReader().readLine())
                        .isEqualTo(keys.names().get(0));
                assertThat(lock.tryAcquire()).isEmpty();
                assertThat(third).isNotDone();
                etcdctl.destroy();
                third.join().close();
            } finally {
                etcdctl.destroyForcibly();
            }
        }
    }

    private static Process etcdctl(LocalCluster cluster, String... command) throws Exception {
        ProcessBuilder builder = new ProcessBuilder(ETCDCTL.toString(), "--endpoints=" + cluster.endpoint());
        builder.command().addAll(List.of(command));
        builder.environment().put("ETCDCTL_API", "3");
        return builder.redirectError(ProcessBuilder.Redirect.INHERIT).start();
    }
}
