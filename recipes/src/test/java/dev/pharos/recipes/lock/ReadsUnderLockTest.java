package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
final class ReadsUnderLockTest {
    @Test
    void a_holder_does_not_trust_a_member_that_cannot_prove_that_it_is_current(@TempDir Path directory)
            throws Exception {
        try (LocalCluster cluster = LocalCluster.start(directory, 2, "--unsafe-no-fsync");
                Client client = Client.connect(cluster.member(0).endpoint())) {
            LockHandle handle = DistributedLock.of(Session.open(client, Duration.ofMinutes(10)), "lock")
                    .acquire(Await.TIMEOUT);
            cluster.member(1).stop();
            Get read = Get.key("balance").serializable();
            Kv impatient = client.kv().withTimeout(Duration.ofMillis(300));
            assertThatThrownBy(() -> impatient.get(read)).isInstanceOf(CallFailedException.class);
            assertThatThrownBy(() -> impatient.commit(Txn.of(read))).isInstanceOf(CallFailedException.class);
            assertThat(handle.closeAsync()).isNotDone();
            assertThat(client.kv().withTimeout(Await.TIMEOUT).get(read).count()).isZero();
        }
    }
}
