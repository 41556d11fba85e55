package dev.pharos.server.process.training;

import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Pause;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

@Tag("long")
@Timeout(120)
@Isolated("a failpoint slows every disk of this JVM")
class GrpcWorkloadTest {

    @Test
    void the_training_succeeds_on_a_slow_disk(@TempDir Path folder) throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(folder.resolve("data"))) {
            ManagedChannel channel = ManagedChannelBuilder.forTarget(cluster.endpoint())
                    .usePlaintext()
                    .build();
            Failpoint.WAL_BEFORE_SYNC.enable(() -> Pause.millis(100));
            try {
                assertThatNoException().isThrownBy(new GrpcWorkload(channel)::run);
            } finally {
                Failpoint.WAL_BEFORE_SYNC.disable();
                channel.shutdownNow();
            }
        }
    }
}
