package dev.pharos.server.chaos;

import static dev.pharos.kvstore.validation.TestRequests.delete;
import static dev.pharos.kvstore.validation.TestRequests.everything;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.common.util.concurrent.ListenableFuture;
import com.google.protobuf.Any;
import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.LocalizedMessage;
import dev.pharos.server.blackbox.Connection;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest;
import dev.pharos.wire.proto.etcdserverpb.AlarmRequest.AlarmAction;
import dev.pharos.wire.proto.etcdserverpb.AlarmType;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.StatusProto;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a server with the smallest supported heap, and with a smaller one. */
@Timeout(300)
@Tag("long")
class SmallHeapTest {
    private static final int PAIRS = 60;
    private static final ByteString VALUE = ByteString.copyFrom(new byte[1_000_000]);
    private static final RangeRequest ALL = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("k"))
            .setRangeEnd(ByteString.copyFromUtf8("l"))
            .build();

    private static final String TOO_MANY = "etcdserver: too many requests";

    @TempDir
    private Path folder;

    @Test
    void large_ranges_are_read_and_those_that_have_to_be_sorted_are_rejected_with_a_way_out()
            throws InvalidProtocolBufferException {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        try (TestServerProcess server = TestServerProcess.start(setting);
                Connection client = Connection.to("127.0.0.1:" + setting.ports().client())) {
            for (int i = 0; i < PAIRS; i++) {
                client.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + i))
                                .setValue(VALUE)
                                .build());
            }
            assertThat(client.kv().range(ALL).getKvsCount()).isEqualTo(PAIRS);

            RangeRequest sorted = ALL.toBuilder().setSortTarget(SortTarget.MOD).build();
            assertThat(client.kv().range(sorted.toBuilder().setLimit(1).build()).getKvsCount())
                    .isEqualTo(1);
            assertThat(client.kv()
                            .range(sorted.toBuilder().setKeysOnly(true).build())
                            .getKvsCount())
                    .isEqualTo(PAIRS);
            StatusRuntimeException rejected = catchThrowableOfType(
                    StatusRuntimeException.class, () -> client.kv().range(sorted));
            assertThat(rejected.getStatus().getCode()).isEqualTo(Status.Code.INVALID_ARGUMENT);
            assertThat(rejected.getStatus().getDescription()).isEqualTo("etcdserver: request is too large");
            assertThat(advice(rejected)).contains("60", "in pages", "revision");
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
    }

    @Test
    void transactions_that_read_much_wait_for_no_more_memory_than_there_is() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            fill(setting, 28);
            for (TxnRequest reading : List.of(txn(op(ALL)), txn(op(put("written", "1")), op(ALL)))) {
                List<String> outcomes = atOnce(setting, 8, reading);
                assertThat(outcomes).as(server::describe).contains("28").isSubsetOf("28", TOO_MANY);
            }
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
    }

    @Test
    void transactions_of_many_empty_operations_are_rejected_before_objects_are_made_of_them() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m", "-XX:ActiveProcessorCount=8");
        TxnRequest empty = TxnRequest.newBuilder()
                .addAllSuccess(Collections.nCopies(1_000_000, RequestOp.getDefaultInstance()))
                .build();
        String inJson = "{\"success\":[" + "{},".repeat(1_300_000) + "{}]}";
        String tooMany = "etcdserver: too many operations in txn request";
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            assertThat(atOnce(setting, 16, empty))
                    .as(server::describe)
                    .contains(tooMany)
                    .isSubsetOf(tooMany, TOO_MANY);
            assertThat(inJson(setting, 4, "/v3/kv/txn", inJson))
                    .as(server::describe)
                    .contains("400 " + tooMany)
                    .isSubsetOf("400 " + tooMany, "503 Service Unavailable: too many incomplete requests");
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
    }

    @Test
    void transactions_that_read_much_are_applied_again_after_a_crash() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            fill(setting, 12);
            for (int i = 0; i < 16; i++) {
                assertThat(atOnce(setting, 1, txn(op(put("written", "" + i)), op(ALL))))
                        .as(server::describe)
                        .containsExactly("12");
            }
            server.kill9();
        }
        try (TestServerProcess again = TestServerProcess.start(setting);
                Connection client = connect(setting)) {
            assertThat(client.kv().range(range("written")).getKvs(0).getVersion())
                    .as(again::describe)
                    .isEqualTo(16);
        }
    }

    @Test
    void ranges_over_json_take_no_more_memory_than_there_is() throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            fill(setting, 9);
            assertThat(rangesInJson(setting, 8)).as(server::describe).containsOnly("200");
            fill(setting, 60);
            assertThat(rangesInJson(setting, 1))
                    .as(server::describe)
                    .containsExactly("400 etcdserver: request is too large");
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
    }

    @Test
    void keys_are_rejected_before_they_fill_the_heap_until_others_are_deleted() {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        long keys;
        try (TestServerProcess server = TestServerProcess.start(setting);
                Connection client = connect(setting)) {
            keys = fillWithKeys(server, client);
            server.awaitOutput("no memory for more keys");
            assertThat(client.kv()
                            .range(everything().toBuilder().setCountOnly(true).build())
                            .getCount())
                    .isEqualTo(keys);
            server.kill9();
        }
        try (TestServerProcess again = TestServerProcess.start(setting);
                Connection client = connect(setting)) {
            assertThat(catchThrowableOfType(
                                    StatusRuntimeException.class,
                                    () -> client.kv().deleteRange(delete("0", ":")))
                            .getStatus()
                            .getDescription())
                    .as(again::describe)
                    .isEqualTo("etcdserver: request is too large");
            long deleted = 0;
            for (char digit = '0'; digit <= '9'; digit++) {
                deleted += client.kv()
                        .deleteRange(delete("" + digit, "" + (char) (digit + 1)))
                        .getDeleted();
            }
            assertThat(deleted).as(again::describe).isEqualTo(keys);
            client.kv()
                    .compact(CompactionRequest.newBuilder()
                            .setRevision(
                                    client.kv().range(range("k")).getHeader().getRevision())
                            .setPhysical(true)
                            .build());
            client.maintenance()
                    .alarm(AlarmRequest.newBuilder()
                            .setAction(AlarmAction.DEACTIVATE)
                            .setAlarm(AlarmType.NOSPACE)
                            .setMemberID(
                                    client.kv().range(range("k")).getHeader().getMemberId())
                            .build());
            client.kv().put(put("k", "again"));
            assertThat(fillWithKeys(again, client)).isGreaterThan(keys / 2);
        }
    }

    @Test
    void pages_of_a_store_that_changes_keep_few_of_its_indexes() {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xmx100m");
        RangeRequest first = everything().toBuilder().setLimit(1).build();
        try (TestServerProcess server = TestServerProcess.start(setting);
                Connection client = connect(setting)) {
            for (int i = 0; i < 12_000; i += 100) {
                client.kv().txn(keys(i, 1, 700));
            }
            for (int round = 0; round < 15; round++) {
                // Changes some keys in each part of the index.
                for (int i = 0; i < 12_000; i += 400) {
                    client.kv().txn(keys(i, 4, 700));
                }
                assertThat(client.kv().txn(txn(op(first))).getResponsesCount())
                        .as(server::describe)
                        .isEqualTo(1);
            }
            assertThat(server.isAlive()).as(server::describe).isTrue();
        }
    }

    /** Returns a transaction that puts a hundred keys. */
    private static TxnRequest keys(int first, int step, int length) {
        TxnRequest.Builder some = TxnRequest.newBuilder();
        for (int i = 0; i < 100; i++) {
            some.addSuccess(op(put(first + i * step + "-".repeat(length), "")));
        }
        return some.build();
    }

    /** Adds keys until the server rejects them for lack of memory. Returns their number. */
    private static long fillWithKeys(TestServerProcess server, Connection client) {
        for (int keys = 0; ; keys += 100) {
            try {
                client.kv().txn(keys(keys, 1, 240));
            } catch (StatusRuntimeException rejected) {
                assertThat(rejected.getStatus().getDescription())
                        .as(server::describe)
                        .isEqualTo("etcdserver: mvcc: database space exceeded");
                return keys;
            }
        }
    }

    private static List<String> rangesInJson(ServerSettings setting, int calls) {
        return inJson(setting, calls, "/v3/kv/range", "{\"key\":\"aw==\",\"range_end\":\"bA==\"}");
    }

    /** Sends concurrent HTTP requests. Returns the status code of each response, and the message if it is an error. */
    private static List<String> inJson(ServerSettings setting, int calls, String path, String body) {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create("http://127.0.0.1:" + setting.ports().client() + path))
                .timeout(Duration.ofMinutes(1))
                .POST(BodyPublishers.ofString(body))
                .build();
        HttpClient client = HttpClient.newHttpClient();
        List<CompletableFuture<String>> answers = new ArrayList<>();
        for (int i = 0; i < calls; i++) {
            answers.add(client.sendAsync(request, BodyHandlers.ofString()).thenApply(answer -> {
                String text = answer.body();
                if (answer.statusCode() == 200) {
                    return "200";
                }
                int message = text.indexOf("etcdserver");
                return message < 0
                        ? text
                        : answer.statusCode() + " " + text.substring(message, text.indexOf('"', message));
            }));
        }
        return answers.stream().map(CompletableFuture::join).toList();
    }

    private static Connection connect(ServerSettings setting) {
        return Connection.to("127.0.0.1:" + setting.ports().client());
    }

    private static void fill(ServerSettings setting, int pairs) {
        try (Connection client = connect(setting)) {
            for (int i = 0; i < pairs; i++) {
                client.kv()
                        .put(PutRequest.newBuilder()
                                .setKey(ByteString.copyFromUtf8("k" + i))
                                .setValue(VALUE)
                                .build());
            }
        }
    }

    /** Sends concurrent transactions. Returns for each the number of pairs in its last range, or the error. */
    private static List<String> atOnce(ServerSettings setting, int calls, TxnRequest request) throws Exception {
        List<Connection> clients = new ArrayList<>();
        try {
            List<ListenableFuture<TxnResponse>> answers = new ArrayList<>();
            for (int i = 0; i < calls; i++) {
                Connection client = connect(setting);
                clients.add(client);
                answers.add(KVGrpc.newFutureStub(client.channel()).txn(request));
            }
            List<String> outcomes = new ArrayList<>();
            for (ListenableFuture<TxnResponse> answer : answers) {
                outcomes.add(outcome(answer));
            }
            return outcomes;
        } finally {
            clients.forEach(Connection::close);
        }
    }

    private static String outcome(ListenableFuture<TxnResponse> answer) throws InterruptedException {
        try {
            TxnResponse response = answer.get();
            return ""
                    + response.getResponses(response.getResponsesCount() - 1)
                            .getResponseRange()
                            .getKvsCount();
        } catch (ExecutionException rejected) {
            return String.valueOf(Status.fromThrowable(rejected).getDescription());
        }
    }

    private static String advice(StatusRuntimeException rejected) throws InvalidProtocolBufferException {
        com.google.rpc.Status status = StatusProto.fromThrowable(rejected);
        assertThat(status).isNotNull();
        Any detail = status.getDetails(0);
        return detail.unpack(LocalizedMessage.class).getMessage();
    }

    @Test
    void a_heap_that_is_too_small_is_rejected_at_the_start() {
        try (TestServerProcess server =
                TestServerProcess.launch(ServerSettings.in(folder).withJvm("-Xmx64m"))) {
            assertThat(server.awaitEnd()).isEqualTo(1);
            assertThat(server.describe()).contains("a member needs at least", "PHAROS_HEAP");
        }
    }
}
