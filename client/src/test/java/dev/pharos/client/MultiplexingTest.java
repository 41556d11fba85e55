package dev.pharos.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.await.Await;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.internal.QueueMembership;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Calls that share a stream must end as those that are made alone. */
@Timeout(120)
@Tag("core")
final class MultiplexingTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private FaultInjectingProxy proxy;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(directory, "--unsafe-no-fsync");
        proxy = FaultInjectingProxy.forServer(cluster.endpoint());
    }

    @AfterEach
    void stop() {
        proxy.close();
        cluster.close();
    }

    private Client connect(ClientBuilder builder) {
        Client client = builder.endpoints(List.of(proxy.endpoint())).build();
        Await.until(
                "the stream is open",
                () -> client.kv().get("none").isEmpty()
                        && client.rpc().channel().isMultiplexing());
        return client;
    }

    @Test
    void a_write_whose_answer_is_lost_has_an_unknown_outcome_and_is_not_repeated() {
        try (Client client = connect(Client.builder());
                Client other = Client.connect(cluster.endpoint())) {
            proxy.dropResponsesAfter("once");
            CompletableFuture<?> put = client.kv().async().put(Put.of("once", "1"));
            Await.until("the write is applied", () -> other.kv().get("once").isPresent());
            proxy.heal();

            assertThatThrownBy(put::join).hasCauseInstanceOf(CallOutcomeUnknownException.class);
            assertThat(client.kv().get("once").orElseThrow().version()).isEqualTo(1);
            Await.until(
                    "another stream is open",
                    () -> client.kv().get("none").isEmpty()
                            && client.rpc().channel().isMultiplexing());
        }
    }

    @Test
    void a_write_without_an_answer_ends_at_its_deadline() {
        try (Client client = connect(Client.builder())) {
            proxy.dropResponses();

            assertThatThrownBy(() ->
                            client.kv().withTimeout(Duration.ofMillis(300)).put("a", "1"))
                    .isInstanceOf(CallOutcomeUnknownException.class);
        }
    }

    @Test
    void long_responses_arrive_whole_up_to_the_limit() {
        String value = "v".repeat(300_000);
        try (Client client = connect(Client.builder());
                Client limited = connect(Client.builder().maxResponseBytes(100_000))) {
            client.kv().put("long", value);

            assertThat(client.kv().get("long").orElseThrow().value().toUtf8()).isEqualTo(value);
            Txn read = Txn.of(Get.key("long"));
            assertThat(client.kv()
                            .commit(read)
                            .get(0)
                            .first()
                            .orElseThrow()
                            .value()
                            .toUtf8())
                    .isEqualTo(value);
            assertThatThrownBy(() -> limited.kv().commit(read))
                    .isInstanceOf(CallOutcomeUnknownException.class)
                    .hasMessageContaining("100000");
            assertThat(limited.kv().get("none").isEmpty()
                            && limited.rpc().channel().isMultiplexing())
                    .isTrue();
        }
    }

    @Test
    void a_waiting_call_is_repeated_on_a_new_connection() {
        try (Client client = connect(Client.builder().namespace("app/"))) {
            client.kv().put("q/holder", "");
            long revision = client.kv().put("q/waiter", "").revision();
            CompletableFuture<?> turn = InternalClients.recipeRpc(client)
                    .awaitTurn(new QueueMembership(Bytes.fromUtf8("q"), List.of()), "q/waiter", revision);
            client.kv().get("none");
            proxy.breakConnections();
            client.kv().get("none");
            assertThat(turn).isNotDone();

            client.kv().delete("q/holder");
            turn.join();
        }
    }

    @Test
    void a_long_timeout_ends_a_call_although_its_timer_is_set_late() {
        try (Client client = connect(Client.builder())) {
            proxy.dropResponses();

            assertThatThrownBy(
                            () -> client.kv().withTimeout(Duration.ofSeconds(1)).put("key", ""))
                    .isInstanceOfSatisfying(
                            CallOutcomeUnknownException.class,
                            late -> assertThat(late.isTimeout()).isTrue());
        }
    }

    @Test
    void a_long_timeout_ends_a_call_that_is_never_sent() {
        proxy.block();
        try (Client client = Client.connect(proxy.endpoint())) {
            assertThatThrownBy(
                            () -> client.kv().withTimeout(Duration.ofSeconds(1)).put("key", ""))
                    .isInstanceOfSatisfying(
                            CallFailedException.class,
                            late -> assertThat(late.isTimeout()).isTrue());
        }
    }

    @Test
    void the_stream_can_be_turned_off() {
        try (Client client = Client.builder()
                .endpoints(List.of(proxy.endpoint()))
                .multiplexing(false)
                .build()) {
            for (int call = 0; call < 20; call++) {
                client.kv().get("none");
            }
            assertThat(client.rpc().channel().isMultiplexing()).isFalse();
        }
    }

    @Test
    @Tag("long")
    void writes_that_race_with_a_stop_are_applied_once_and_have_a_known_outcome() throws Exception {
        try (Client client = Client.builder()
                .endpoints(List.of(cluster.endpoint()))
                .callTimeout(Duration.ofMinutes(1))
                .build()) {
            AtomicBoolean isRestarted = new AtomicBoolean();
            CompletableFuture<Long> writes = CompletableFuture.supplyAsync(() -> {
                long count = 0;
                for (; !isRestarted.get(); count++) {
                    client.kv().put("counted", "");
                }
                return count;
            });
            Await.until(() -> client.kv().get("counted").isPresent()
                    && client.rpc().channel().isMultiplexing());
            cluster.member(0).stop();
            cluster.member(0).start();
            isRestarted.set(true);

            assertThat(writes.join())
                    .isEqualTo(client.kv().get("counted").orElseThrow().version());
        }
    }
}
