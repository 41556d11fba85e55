package dev.pharos.recipes.atomic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.kv.Put;
import dev.pharos.recipes.internal.retry.RetryingCommitter;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The additions that the members of Pharos make themselves, without the retries of the recipe. */
@Timeout(120)
@Tag("core")
final class ConcurrentAdditionsTest {
    private static LocalCluster cluster;
    private static List<Client> clients;

    @BeforeAll
    static void start(@TempDir Path folder) throws InterruptedException {
        // A new leader may mispredict, so a pause of the machine must not cause an election.
        cluster = LocalCluster.start(folder, 3, "--unsafe-no-fsync", "--election-timeout=10000");
        clients = cluster.members().stream()
                .map(member -> Client.builder()
                        .endpoints(List.of(member.endpoint()))
                        .callTimeout(Await.TIMEOUT)
                        .build())
                .toList();
    }

    @AfterAll
    static void stop() {
        clients.forEach(Client::close);
        cluster.close();
    }

    private static CompletableFuture<AddResponse> add(int member, String key, long addend) {
        return new RetryingCommitter(clients.get(member))
                .addExactlyOnce(Bytes.fromUtf8(key), addend, Bytes.fromUtf8(key + "-turn/"), 0);
    }

    @Test
    void additions_through_all_members_succeed_at_the_first_attempt_with_their_own_results() {
        record Addition(long addend, CompletableFuture<AddResponse> response) {}
        List<Addition> additions = IntStream.rangeClosed(1, 300)
                .map(number -> number % 5 == 0 ? -number : number)
                .mapToObj(addend -> new Addition(addend, add(Math.floorMod(addend, 3), "n", addend)))
                .toList();

        long sum = 0;
        for (Addition addition : additions.stream()
                .sorted(Comparator.comparing(
                        each -> each.response().join().getHeader().getRevision()))
                .toList()) {
            sum += addition.addend();
            assertThat(addition.response().join().getApplied()).isTrue();
            assertThat(addition.response().join().getSum()).isEqualTo(sum);
        }
        assertThat(DistributedAtomicLong.of(clients.get(0), "n").get()).isEqualTo(sum);
    }

    @Test
    void an_addition_that_is_rejected_does_not_mislead_later_ones() {
        Client client = clients.get(0);
        long lease = client.leases().grant(Duration.ofMinutes(10));
        client.kv().put(Put.of("leased", "7").withLease(lease));
        client.kv().put("leased-turn/other", "");
        assertThat(add(0, "leased", 100).join().getApplied()).isFalse();
        client.kv().delete("leased-turn/other");

        Await.until(() -> add(1, "leased", 1).join().getApplied());

        assertThat(client.kv().get("leased").orElseThrow().value().toUtf8()).isEqualTo("8");
        assertThat(client.kv().get("leased").orElseThrow().lease()).isEqualTo(lease);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "seven", "9223372036854775807", "-9223372036854775808"})
    void nothing_is_added_to_a_value_that_is_no_number_or_might_overflow(String value) {
        String key = "odd" + value;
        long revision = clients.get(0).kv().put(key, value).revision();

        assertThat(add(0, key, 1).join().getApplied()).isFalse();

        assertThat(clients.get(0).kv().get(key).orElseThrow().modRevision()).isEqualTo(revision);
    }
}
