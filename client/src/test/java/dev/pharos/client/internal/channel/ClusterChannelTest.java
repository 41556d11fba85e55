package dev.pharos.client.internal.channel;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.google.protobuf.ByteString;
import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.rpc.ResponseStream;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class ClusterChannelTest {
    @TempDir
    private Path directory;

    private static CallFailedException failureOf(CompletableFuture<?> call) {
        Throwable thrown = catchThrowable(call::join);
        assertThat(thrown).isInstanceOf(CompletionException.class).hasCauseInstanceOf(CallFailedException.class);
        return (CallFailedException) thrown.getCause();
    }

    @Test
    void an_error_of_the_server_has_its_code_and_a_known_outcome() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            RangeRequest future =
                    Requests.range("a").toBuilder().setRevision(99).build();
            CallFailedException failure = failureOf(client.rpc().kv().range(future, Requests.TIMEOUT));
            assertThat(failure.error()).contains(EtcdError.FUTURE_REVISION);
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test
    void a_timeout_names_each_endpoint_with_the_cause() {
        String first = Requests.unusedEndpoint();
        String second = Requests.unusedEndpoint();
        try (Client client = Client.connect(first, second)) {
            CallFailedException failure =
                    failureOf(client.rpc().kv().put(Requests.put("a", "1"), Duration.ofMillis(500)));
            assertThat(failure.isTimeout()).isTrue();
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
            assertThat(failure.getCause()).hasMessageContaining(first).hasMessageContaining(second);
            assertThat(failure.getCause()).hasMessageContaining("refused");
        }
    }

    @Test
    void unreachable_endpoints_are_skipped() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client =
                        Client.connect(Requests.unusedEndpoint(), Requests.unusedEndpoint(), cluster.endpoint())) {
            client.rpc().kv().put(Requests.put("a", "1"), Requests.TIMEOUT).join();
        }
    }

    @Test
    void calls_continue_when_a_member_stops() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3)) {
            List<String> urls =
                    cluster.members().stream().map(LocalServer::clientUrl).toList();
            try (Client client = Client.builder().endpoints(urls).build()) {
                client.rpc().kv().put(Requests.put("a", "1"), Requests.TIMEOUT).join();
                cluster.member(0).stop();
                RangeResponse found = client.rpc()
                        .kv()
                        .range(Requests.range("a"), Requests.TIMEOUT)
                        .join();
                assertThat(found.getCount()).isEqualTo(1);
                assertThat(found.getKvs(0).getValue()).isEqualTo(Requests.bytes("1"));
            }
        }
    }

    @Test
    void calls_wait_until_the_server_has_restarted() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint())) {
            client.rpc().kv().put(Requests.put("a", "1"), Requests.TIMEOUT).join();
            cluster.member(0).stop();
            CompletableFuture<RangeResponse> waiting = client.rpc().kv().range(Requests.range("a"), Requests.TIMEOUT);
            CompletableFuture<?> writing = client.rpc().kv().put(Requests.put("b", "1"), Requests.TIMEOUT);
            cluster.member(0).start();
            assertThat(waiting.join().getCount()).isEqualTo(1);
            writing.join();
        }
    }

    @Test
    void a_request_above_the_size_limit_is_not_sent() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.builder()
                        .endpoints(List.of(cluster.endpoint()))
                        .maxRequestBytes(100)
                        .build()) {
            CallFailedException failure =
                    failureOf(client.rpc().kv().put(Requests.put("a", "1".repeat(100)), Requests.TIMEOUT));
            assertThat(failure.description()).isEqualTo("trying to send message larger than max (105 vs. 100)");
            assertThat(failure.outcome()).isEqualTo(Outcome.NOT_APPLIED);
        }
    }

    @Test
    void a_client_can_be_limited_to_one_member() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory, 3);
                Client client = Client.connect(cluster.clientUrl())) {
            for (LocalServer member : cluster.members()) {
                try (Client one = client.forEndpoint(Endpoint.parse(member.endpoint()))) {
                    assertThat(one.rpc()
                                    .maintenance()
                                    .status(StatusRequest.getDefaultInstance(), Requests.TIMEOUT)
                                    .join()
                                    .getHeader()
                                    .getMemberId())
                            .isEqualTo(member.server().memberId());
                }
            }
            client.rpc().kv().put(Requests.put("a", "1"), Requests.TIMEOUT).join();
        }
    }

    @Test
    void a_response_stream_delivers_a_whole_snapshot() throws InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory);
                Client client = Client.connect(cluster.endpoint());
                ResponseStream<SnapshotResponse> stream =
                        client.rpc().maintenance().snapshot()) {
            ByteString whole = ByteString.EMPTY;
            Optional<SnapshotResponse> piece = stream.next(Requests.TIMEOUT);
            while (piece.isPresent()) {
                whole = whole.concat(piece.get().getBlob());
                piece = stream.next(Requests.TIMEOUT);
            }
            assertThat(whole.size() % 512).isEqualTo(32);
            assertThat(stream.next(Requests.TIMEOUT)).isEmpty();
        }
    }

    @Test
    void reading_a_stream_without_a_server_times_out() throws InterruptedException {
        try (Client client = Client.connect(Requests.unusedEndpoint());
                ResponseStream<SnapshotResponse> stream =
                        client.rpc().maintenance().snapshot()) {
            Throwable thrown = catchThrowable(() -> stream.next(Duration.ofMillis(50)));
            assertThat(thrown)
                    .isInstanceOfSatisfying(
                            CallFailedException.class,
                            failure -> assertThat(failure.isTimeout()).isTrue());
        }
    }

    @Test
    void closing_the_client_fails_calls_in_progress() {
        Client client = Client.connect(Requests.unusedEndpoint());
        CompletableFuture<?> call = client.rpc().kv().put(Requests.put("a", "1"), Duration.ofSeconds(5));
        client.close();
        assertThat(failureOf(call).outcome()).isEqualTo(Outcome.NOT_APPLIED);
    }
}
