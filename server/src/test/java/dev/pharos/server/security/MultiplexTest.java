package dev.pharos.server.security;

import static dev.pharos.server.security.UserClient.carried;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import dev.pharos.server.RecordingStreamObserver;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.PutResponse;
import dev.pharos.wire.proto.pharospb.Answer;
import dev.pharos.wire.proto.pharospb.AnswerBatch;
import dev.pharos.wire.proto.pharospb.Call;
import dev.pharos.wire.proto.pharospb.CallBatch;
import dev.pharos.wire.proto.pharospb.TurnResponse;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The calls that etcd lacks, as any client may make them. {@link PermissionMatrixTest} has their permissions. */
@Timeout(120)
@Tag("core")
class MultiplexTest {
    @TempDir
    private Path folder;

    private LocalCluster cluster;
    private Connection connection;
    private UserClient client;
    private final RecordingStreamObserver<Message> batches = new RecordingStreamObserver<>();
    private final Queue<Answer> answers = new ArrayDeque<>();
    private StreamObserver<Message> stream;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(
                folder.resolve("data"), "--unsafe-no-fsync", "--audit-log=" + folder.resolve("audit"));
        connection = Connection.to(cluster.endpoint());
        client = UserClient.anonymous(connection);
        stream = client.open("Multiplex", batches);
    }

    @AfterEach
    void stop() {
        connection.close();
        cluster.close();
    }

    private void send(Call... calls) {
        stream.onNext(CallBatch.newBuilder().addAllCalls(List.of(calls)).build());
    }

    private Answer next() throws InterruptedException {
        while (answers.isEmpty()) {
            answers.addAll(((AnswerBatch) batches.next()).getAnswersList());
        }
        return answers.remove();
    }

    private String put(String key) {
        long revision = ((PutResponse) client.call("Put", "key: '" + key + "'"))
                .getHeader()
                .getRevision();
        return "name: 'q' key: '" + key + "' create_revision: " + revision;
    }

    @Test
    void carried_calls_are_counted_and_audited_as_themselves() throws Exception {
        send(carried(7, "Put", "key: 'a'"));
        assertThat(PutResponse.parseFrom(next().getResponse()).getHeader().getRevision())
                .isEqualTo(2);
        send(carried(7, "Put", "key: 'a' lease: 9"));
        assertThat(next().getMessage()).isEqualTo("etcdserver: requested lease not found");
        send(carried(8, "Put", "").toBuilder()
                .setRequest(ByteString.copyFromUtf8("\u00ff"))
                .build());
        assertThat(next().getMessage()).contains("error unmarshalling request");

        try (InputStream metrics =
                URI.create(cluster.clientUrl() + "/metrics").toURL().openStream()) {
            assertThat(new String(metrics.readAllBytes(), StandardCharsets.UTF_8))
                    .containsPattern("grpc_server_started_total.grpc_method=.Put.*} 3\n")
                    .containsPattern("grpc_server_handled_total.grpc_code=.NotFound.,grpc_method=.Put.*} 1\n");
        }
        cluster.close();
        assertThat(Files.readString(folder.resolve("audit")).replace("\"", ""))
                .contains("address:127.0.0.1,call:etcdserverpb.KV/Put,keys:[a],revision:2,result:OK")
                .doesNotContain("Multiplex");
    }

    @Test
    void a_long_range_and_other_methods_are_declined_and_other_long_responses_come_in_parts() throws Exception {
        client.call("Put", "key: 'long' value: '" + "v".repeat(200_000) + "'");
        for (Call call : List.of(carried(1, "Range", "key: 'long'"), carried(2, "AuthEnable", ""))) {
            send(call);
            assertThat(next())
                    .isEqualTo(Answer.newBuilder()
                            .setId(call.getId())
                            .setDeclined(true)
                            .build());
        }

        send(carried(3, "DeleteRange", "key: 'long' prev_kv: true"));
        Answer part = next();
        ByteString response = part.getResponse();
        assertThat(part.getMore()).isTrue();
        while (part.getMore()) {
            part = next();
            response = response.concat(part.getResponse());
        }
        assertThat(DeleteRangeResponse.parseFrom(response)
                        .getPrevKvs(0)
                        .getValue()
                        .size())
                .isEqualTo(200_000);
    }

    @Test
    void turns_come_in_the_order_of_arrival_also_if_a_waiter_leaves() throws Exception {
        put("q/holder");
        send(
                carried(1, "AwaitTurn", put("q/z")),
                carried(2, "AwaitTurn", put("q/y")),
                carried(3, "AwaitTurn", put("q/x")));

        client.call("DeleteRange", "key: 'q/y'");
        assertThat(next())
                .extracting(Answer::getId, Answer::getCode)
                .containsExactly(2L, Status.Code.NOT_FOUND.value());
        client.call("DeleteRange", "key: 'q/holder'");
        assertThat(next()).extracting(Answer::getId, Answer::getCode).containsExactly(1L, 0);
        long released = ((DeleteRangeResponse) client.call("DeleteRange", "key: 'q/z'"))
                .getHeader()
                .getRevision();
        assertThat(TurnResponse.parseFrom(next().getResponse()).getHeader().getRevision())
                .isEqualTo(released);
    }

    @Test
    void a_turn_comes_in_a_long_queue_whose_keys_are_written_again() throws Exception {
        put("q/holder");
        String turn = put("q/waiter");
        for (int later = 0; later < 300; later++) {
            put("q/later" + later);
        }
        send(carried(1, "AwaitTurn", turn));
        put("q/holder");
        put("q/waiter");
        send(carried(2, "Put", "key: 'a'"));
        assertThat(next().getId()).isEqualTo(2);
        client.call("DeleteRange", "key: 'q/holder'");

        assertThat(next()).extracting(Answer::getId, Answer::getCode).containsExactly(1L, 0);
    }

    @Test
    void a_release_at_the_moment_when_a_wait_begins_is_not_missed() throws Exception {
        put("q/0");
        for (int round = 1; round <= 300; round++) {
            String turn = put("q/" + round);
            send(carried(1, "DeleteRange", "key: 'q/" + (round - 1) + "'"));
            send(carried(2, "AwaitTurn", turn));

            assertThat(List.of(next(), next())).extracting(Answer::getCode).containsOnly(0);
        }
    }

    @Test
    void a_cancelled_call_gets_no_answer_and_frees_its_id() throws Exception {
        put("q/holder");
        Call waiter = carried(1, "AwaitTurn", put("q/waiter"));
        send(waiter, Call.newBuilder().setId(1).build(), waiter);
        client.call("DeleteRange", "key: 'q/holder'");
        stream.onCompleted();

        assertThat(next().getCode()).isZero();
        assertThat(batches.end()).startsWith("OK");
        assertThat(answers).isEmpty();
        assertThat(batches.unread()).isEmpty();
    }

    @Test
    void two_open_calls_with_one_id_end_the_stream() throws Exception {
        put("q/holder");
        send(carried(1, "AwaitTurn", put("q/waiter")), carried(1, "Put", "key: 'b'"));

        assertThat(batches.end()).contains("two open calls have the same ID 1");
    }

    @Test
    void a_batch_with_too_many_calls_starts_none() throws Exception {
        send(LongStream.range(0, 129)
                .mapToObj(id -> carried(id, "Put", "key: 'a'"))
                .toArray(Call[]::new));

        assertThat(batches.end()).contains("more than 128 calls");
        assertThat(put("q/first")).endsWith("create_revision: 2");
    }

    @Test
    void a_member_that_stops_answers_all_calls_and_says_so() throws Exception {
        put("q/holder");
        send(carried(1, "AwaitTurn", put("q/waiter")), carried(2, "Put", "key: 'a'"));
        assertThat(next().getId()).isEqualTo(2);
        cluster.close();

        assertThat(next().getMessage()).contains("server stopped");
        assertThat(batches.end()).startsWith("OK");
    }

    @Test
    void a_connection_has_only_a_few_streams() throws Exception {
        // Calls that wait for the connection start in any order.
        assertThat(client.outcome("Range", "key: 'a'")).isEqualTo("OK");
        for (int more = 0; more < 7; more++) {
            client.open("Multiplex", new RecordingStreamObserver<>());
        }
        assertThat(client.outcome("Multiplex", "calls {id: 1 method: 'none'}")).isEqualTo("too many requests");

        stream.onCompleted();
        batches.end();
        Await.until(() ->
                client.outcome("Multiplex", "calls {id: 1 method: 'none'}").equals("OK"));
    }

    @Test
    @Tag("long")
    void a_wait_ends_on_a_member_that_has_lost_its_leader() throws Exception {
        try (LocalCluster three = LocalCluster.start(
                        folder.resolve("three"), 3, "--heartbeat-interval=50", "--election-timeout=500");
                Connection toLeader = Connection.to(three.leader().endpoint())) {
            client = UserClient.anonymous(toLeader);
            stream = client.open("Multiplex", batches);
            put("q/holder");
            send(
                    carried(1, "AwaitTurn", put("q/waiter")).toBuilder()
                            .setRequireLeader(true)
                            .build(),
                    carried(2, "Put", "key: 'a'"));
            assertThat(next().getId()).isEqualTo(2);
            for (LocalServer follower : three.followers()) {
                follower.stop();
            }

            assertThat(next().getMessage()).isEqualTo("etcdserver: no leader");
        }
    }

    @Test
    @Tag("long")
    void one_release_may_wake_more_waits_than_a_tenant_has_places_at_the_workers() throws Exception {
        put("q/writer");
        String turn = put("q/reader");
        for (long first = 1; first < 3000; first += 100) {
            send(LongStream.range(first, first + 100)
                    .mapToObj(id -> carried(id, "AwaitTurn", turn))
                    .toArray(Call[]::new));
        }
        send(carried(0, "DeleteRange", "key: 'q/writer'"));

        for (int answer = 0; answer <= 3000; answer++) {
            assertThat(next()).extracting(Answer::getCode, Answer::getDeclined).containsExactly(0, false);
        }
    }
}
