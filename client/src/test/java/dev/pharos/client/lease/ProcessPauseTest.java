package dev.pharos.client.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.process.Signals;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A process that is suspended for longer than its lease's TTL. */
@Timeout(120)
@Tag("long")
final class ProcessPauseTest {
    @TempDir
    private Path directory;

    /** Prints the id of its lease and then each new state, until the lease is lost. */
    static final class LeaseHolder {
        private LeaseHolder() {}

        public static void main(String[] arguments) {
            try (Client client = Client.connect(arguments[0]);
                    KeepAliveLease lease = client.leases().keepAlive(Duration.ofSeconds(4))) {
                System.out.println(lease.id());
                LeaseState previous = LeaseState.HELD;
                while (previous != LeaseState.LOST) {
                    LockSupport.parkNanos(100_000);
                    LeaseState current = lease.state();
                    if (current != previous) {
                        System.out.println(current);
                        previous = current;
                    }
                }
            }
        }
    }

    @Test
    void after_a_pause_the_process_sees_at_once_that_its_lease_is_lost() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            LeaseHolder.class.getName(),
                            cluster.endpoint())
                    .redirectError(ProcessBuilder.Redirect.INHERIT)
                    .start();
            try (BufferedReader output = process.inputReader()) {
                long lease = Long.parseLong(output.readLine());
                Signals.send("STOP", process);
                Await.until(() -> client.leases().find(lease).isEmpty());
                while (output.ready()) {
                    assertThat(output.readLine()).isNotEqualTo("LOST");
                }
                Signals.send("CONT", process);
                assertThat(output.readLine()).isEqualTo("LOST");
            } finally {
                process.destroyForcibly();
            }
        }
    }
}
