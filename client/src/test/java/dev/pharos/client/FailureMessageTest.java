package dev.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Compare;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.server.embedded.LocalCluster;
import java.nio.file.Path;
import java.time.Duration;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Error messages say what failed, where, why, and what to do next. */
@Timeout(120)
final class FailureMessageTest {
    private static final Duration SHORT = Duration.ofMillis(800);

    private static void assertSays(ThrowingCallable call, String... parts) {
        assertThatThrownBy(call).isInstanceOf(CallFailedException.class).hasMessageContainingAll(parts);
    }

    @Test
    void a_message_names_an_unreachable_endpoint_with_cause_and_next_step() {
        String endpoint = "http://" + Requests.unusedEndpoint();
        try (Client client = Client.connect(endpoint)) {
            assertSays(
                    () -> client.kv().withTimeout(SHORT).put("reports/today", "x"),
                    "put \"reports/today\"",
                    "within 0.8s",
                    endpoint + ": Connection refused",
                    "start the server");
            assertSays(
                    () -> client.leases().withTimeout(SHORT).keepAlive(Duration.ofSeconds(10)),
                    "lease grant",
                    endpoint);
        }
    }

    @Test
    void a_message_names_an_unknown_host() {
        try (Client client = Client.connect("http://no-such-host.invalid:2379")) {
            assertSays(
                    () -> client.kv().withTimeout(SHORT).get("a"),
                    "get \"a\"",
                    "no-such-host.invalid",
                    "check the name");
        }
    }

    @Test
    void a_message_names_the_keys_of_a_rejected_request(@TempDir Path directory) throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.clientUrl())) {
            Txn twice = Txn.when(Compare.absent("owner")).then(Put.of("a", "1"), Put.of("a", "2"));
            assertSays(() -> client.kv().commit(twice), "txn on \"owner\", \"a\": INVALID_ARGUMENT");
            Get future = Get.prefix("b/").atRevision(1_000);
            assertSays(() -> client.kv().get(future), "get [\"b/\", \"b0\"): OUT_OF_RANGE");
            Txn many = Txn.of(
                    Put.of("k1", ""),
                    Put.of("k2", ""),
                    Put.of("k3", ""),
                    Delete.prefix("k"),
                    Put.of("k5", ""),
                    Put.of("k6", ""));
            assertSays(() -> client.kv().commit(many), "\"k1\", \"k2\", \"k3\"", "and more");
        }
    }

    @Test
    void api_objects_have_readable_texts(@TempDir Path directory) throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.clientUrl())) {
            assertThat(client).hasToString("Client[" + cluster.clientUrl() + "]");
            assertThat(client.kv()).hasToString("Kv[" + cluster.clientUrl() + "]");
            assertThat(client.leases()).hasToString("Leases[" + cluster.clientUrl() + "]");
            var lease = client.leases().keepAlive(Duration.ofSeconds(60));
            assertThat(lease.toString()).startsWith("KeepAliveLease[" + Long.toHexString(lease.id()) + ", HELD, ");
            lease.close();
            assertThat(lease.toString()).contains("LOST");
            var watcher = client.watch(dev.pharos.client.watch.WatchOptions.prefix("a/"), batch -> {});
            assertThat(watcher.toString()).startsWith("Watcher[").contains("\"a/\"");
            watcher.close();
        }
    }
}
