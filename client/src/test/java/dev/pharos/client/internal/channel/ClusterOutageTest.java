package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.PutResult;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.CallOutcomeUnknownException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A client of three members, some of which stop. */
@Timeout(300)
@Tag("long")
final class ClusterOutageTest {
    @TempDir
    private static Path directory;

    private static LocalCluster cluster;
    private static Client client;

    @BeforeAll
    static void start() throws InterruptedException {
        cluster = LocalCluster.start(directory, 3, "--heartbeat-interval=50", "--election-timeout=500");
        client = Client.builder()
                .endpoints(
                        cluster.members().stream().map(LocalServer::clientUrl).toList())
                .callTimeout(Requests.TIMEOUT)
                .build();
    }

    @AfterAll
    static void stop() {
        client.close();
        cluster.close();
    }

    @BeforeEach
    void startAll() throws InterruptedException {
        startStopped();
        client.kv().delete(Delete.prefix("k"));
    }

    /** Starts them in parallel, since none serves without a quorum. */
    private static void startStopped() {
        List<CompletableFuture<Void>> starts = cluster.members().stream()
                .map(member -> CompletableFuture.runAsync(() -> {
                    try {
                        member.start();
                    } catch (InterruptedException interruption) {
                        throw new IllegalStateException(interruption);
                    }
                }))
                .toList();
        starts.forEach(CompletableFuture::join);
    }

    @Test
    void when_the_leader_stops_no_write_is_lost_or_applied_twice() {
        List<CompletableFuture<PutResult>> puts = IntStream.range(0, 200)
                .mapToObj(number -> {
                    if (number == 100) {
                        cluster.leader().stop();
                    }
                    return client.kv().async().put("k" + number, "");
                })
                .toList();
        long unknown = puts.stream()
                .filter(put -> put.handle((done, failure) -> failure != null).join())
                .peek(put -> assertThat(put)
                        .failsWithin(Duration.ZERO)
                        .withThrowableThat()
                        .withCauseInstanceOf(CallOutcomeUnknownException.class))
                .count();
        List<KeyValue> found = client.kv().get(Get.prefix("k")).keyValues();
        assertThat(found).hasSizeBetween(200 - (int) unknown, 200);
        assertThat(found).allMatch(pair -> pair.version() == 1);
    }

    @Test
    void a_member_without_quorum_still_serves_serializable_reads() {
        LocalServer left = cluster.followers().get(0);
        cluster.members().stream().filter(member -> member != left).forEach(LocalServer::stop);
        CallFailedException failure = catchThrowableOfType(
                CallFailedException.class,
                () -> client.kv().withTimeout(Duration.ofSeconds(5)).put("k", ""));
        assertThat(failure.isTimeout()).isTrue();
        for (LocalServer member : cluster.members()) {
            assertThat(failure).hasMessageContaining(member.clientUrl() + ": ");
        }
        assertThat(client.rpc()
                        .kv()
                        .range(
                                Requests.range("k").toBuilder()
                                        .setSerializable(true)
                                        .build(),
                                Requests.TIMEOUT)
                        .join()
                        .getHeader()
                        .getMemberId())
                .isEqualTo(left.server().memberId());
    }

    @Test
    void calls_made_while_all_members_are_down_succeed_after_a_restart() {
        cluster.members().forEach(LocalServer::stop);
        CompletableFuture<PutResult> put = client.kv().async().put("k", "");
        CompletableFuture<?> get = client.kv().async().get("k");
        CallFailedException failure = catchThrowableOfType(
                CallFailedException.class,
                () -> client.kv().withTimeout(Duration.ofMillis(100)).put("k", ""));
        assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        assertThat(failure).hasMessageContaining("refused");
        startStopped();
        assertThat(put).succeedsWithin(Requests.TIMEOUT);
        assertThat(get).succeedsWithin(Requests.TIMEOUT);
    }
}
