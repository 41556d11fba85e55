package dev.pharos.recipes.election;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.recipes.session.Session;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testkit.selection.Prerequisites;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Uses the {@code etcdctl} of Debian's package etcd-client, if it is installed. */
@Timeout(120)
@Tag("long")
final class EtcdctlElectTest {
    private static final Path PROGRAM = Path.of("/usr/bin/etcdctl");
    private static final Duration TTL = Duration.ofSeconds(60);

    @TempDir
    private Path folder;

    private static Process elect(String endpoint, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(PROGRAM.toString(), "--endpoints=" + endpoint, "elect", "door");
        builder.command().addAll(java.util.List.of(arguments));
        builder.environment().put("ETCDCTL_API", "3");
        return builder.redirectErrorStream(true).start();
    }

    @Test
    void go_and_java_candidates_compete() throws Exception {
        Prerequisites.program(PROGRAM.toString());
        try (LocalCluster cluster = LocalCluster.start(folder);
                Client client = Client.connect(cluster.endpoint());
                Session session = Session.open(client, TTL)) {
            Election election = Election.of(session, "door");
            Process listener = elect(cluster.endpoint(), "--listen");
            Process candidate = elect(cluster.endpoint(), "go");
            try (BufferedReader output = listener.inputReader(UTF_8)) {
                Await.until(() -> election.leader().isPresent());
                assertThat(election.leader().orElseThrow().value()).isEqualTo("go");
                CompletableFuture<Leadership> ours = election.campaignAsync("java");
                Await.until(() -> election.candidates().size() == 2);
                assertThat(ours).isNotDone();
                assertThat(output.readLine()).startsWith("door/");
                assertThat(output.readLine()).isEqualTo("go");
                candidate.destroy();
                ours.join();
                assertThat(output.readLine()).startsWith("door/");
                assertThat(output.readLine()).isEqualTo("java");
            } finally {
                candidate.destroyForcibly().waitFor();
                listener.destroyForcibly().waitFor();
            }
        }
    }
}
