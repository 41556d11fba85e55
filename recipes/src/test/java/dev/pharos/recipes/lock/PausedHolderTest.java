package dev.pharos.recipes.lock;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.process.Signals;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("long")
final class PausedHolderTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(100);

    @Test
    void a_paused_process_knows_that_it_may_have_lost_its_lock(@TempDir Path folder) throws Exception {
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.connect(cluster.endpoint());
                Session session = Session.open(client, Duration.ofSeconds(60))) {
            Process holder = holder(cluster.endpoint());
            try (BufferedReader output = holder.inputReader();
                    BufferedWriter input = holder.outputWriter()) {
                assertThat(output.readLine()).isEqualTo("holds");
                Signals.send("STOP", holder);
                try (LockHandle next = DistributedLock.of(session, "paused").acquire(TIMEOUT);
                        LockHandle permit =
                                DistributedSemaphore.of(session, "permits", 1).acquire(TIMEOUT)) {
                    input.write("?\n");
                    input.flush();
                    Signals.send("CONT", holder);
                    assertThat(output.readLine())
                            .isEqualTo("lock: safe false, writes false; permit: safe false, writes false");
                    assertThat(next.isHeld() && permit.isHeld()).isTrue();
                }
            } finally {
                holder.destroyForcibly();
            }
        }
    }

    private static Process holder(String endpoint) throws IOException {
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        return new ProcessBuilder(
                        java,
                        "-cp",
                        System.getProperty("java.class.path"),
                        HolderProgram.class.getName(),
                        endpoint,
                        "paused",
                        "permits")
                .redirectError(Redirect.INHERIT)
                .start();
    }
}
