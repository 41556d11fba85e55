package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import com.google.protobuf.WireFormat;
import dev.pharos.kvstore.validation.TxnValidator;
import dev.pharos.server.chaos.ServerSettings;
import dev.pharos.server.chaos.TestServerProcess;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import io.grpc.CallOptions;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.Marshaller;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.function.IntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Unusual and extreme requests: the server responds, continues to work, and can be restarted afterwards. */
@Tag("long")
class ExtremeRequestsTest {
    private static final long[] EXTREME_NUMBERS = {Long.MIN_VALUE, -1, 0, 1, Long.MAX_VALUE};

    /** A put inside the given number of nested transactions. */
    private static final MethodDescriptor<Integer, TxnResponse> NESTED_TXN = KVGrpc.getTxnMethod().toBuilder(
                    new Marshaller<Integer>() {
                        @Override
                        public InputStream stream(Integer levels) {
                            return nested(levels);
                        }

                        @Override
                        public Integer parse(InputStream unused) {
                            throw new UnsupportedOperationException();
                        }
                    },
                    ProtoUtils.marshallerWithRecursionLimit(TxnResponse.getDefaultInstance(), 10_000))
            .build();

    @TempDir
    private Path home;

    private LocalCluster cluster;
    private LocalClusterClient client;

    @BeforeEach
    void start() throws Exception {
        cluster = LocalCluster.start(home, "--max-txn-ops=100000");
        client = new LocalClusterClient(cluster);
    }

    @AfterEach
    void the_server_still_works_and_restarts() throws Exception {
        client.kv().put(put("alive", "1"));
        client.close();
        cluster.close();
        try (LocalCluster restarted = LocalCluster.start(home);
                LocalClusterClient second = new LocalClusterClient(restarted)) {
            assertThat(second.value("alive")).isEqualTo("1");
        }
    }

    @Test
    void transactions_nested_to_the_maximum_depth_are_accepted() {
        putNested(TxnValidator.MAX_LEVELS);

        assertThat(client.value("a")).isEqualTo("1");
    }

    @Test
    void transactions_nested_too_deep_are_rejected() {
        for (int levels : new int[] {TxnValidator.MAX_LEVELS + 1, 2 * TxnValidator.MAX_LEVELS, 20_000}) {
            assertThat(errorOf(() -> putNested(levels)))
                    .isEqualTo("INVALID_ARGUMENT etcdserver: too many operations in txn request");
        }
        assertThat(client.get("a").getCount()).isZero();
    }

    @Test
    void a_nested_transaction_that_only_reads_stays_out_of_the_log_and_has_a_limit() {
        client.putMany("data/", 2_000, "v");
        long index =
                client.maintenance().status(StatusRequest.getDefaultInstance()).getRaftIndex();
        Compare all = Compare.newBuilder()
                .setKey(ByteString.copyFromUtf8("data/"))
                .setRangeEnd(ByteString.copyFromUtf8("data0"))
                .setTarget(Compare.CompareTarget.VALUE)
                .setResult(Compare.CompareResult.NOT_EQUAL)
                .build();
        IntFunction<TxnResponse> compare = times -> client.kv()
                .txn(txn(op(TxnRequest.newBuilder()
                        .addAllCompare(Collections.nCopies(times, all))
                        .build())));

        assertThat(compare.apply(2).getResponses(0).getResponseTxn().getSucceeded())
                .isTrue();
        assertThat(errorOf(() -> assertThat(compare.apply(2_000)).isNull())).endsWith("request is too large");
        assertThat(client.maintenance()
                        .status(StatusRequest.getDefaultInstance())
                        .getRaftIndex())
                .isEqualTo(index);
    }

    private void putNested(int levels) {
        ClientCalls.blockingUnaryCall(client.channel(), NESTED_TXN, CallOptions.DEFAULT, levels);
    }

    /**
     * Encoded from the innermost message outwards, because building messages of this depth could overflow the stack.
     */
    private static InputStream nested(int levels) {
        Deque<ByteString> heads = new ArrayDeque<>();
        ByteString innermost = txn(op(put("a", "1"))).toByteString();
        int size = innermost.size();
        for (int level = 1; level < levels; level++) {
            for (int field : new int[] {RequestOp.REQUEST_TXN_FIELD_NUMBER, TxnRequest.SUCCESS_FIELD_NUMBER}) {
                ByteString head = head(field, size);
                heads.push(head);
                size += head.size();
            }
        }
        return ByteString.copyFrom(heads).concat(innermost).newInput();
    }

    private static ByteString head(int field, int size) {
        ByteString.Output out = ByteString.newOutput();
        CodedOutputStream coded = CodedOutputStream.newInstance(out);
        try {
            coded.writeTag(field, WireFormat.WIRETYPE_LENGTH_DELIMITED);
            coded.writeUInt32NoTag(size);
            coded.flush();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteString();
    }

    @Test
    void deeply_nested_unknown_fields_are_ignored() {
        UnknownFieldSet deep = UnknownFieldSet.getDefaultInstance();
        for (int level = 0; level < 99; level++) {
            deep = UnknownFieldSet.newBuilder()
                    .addField(50, Field.newBuilder().addGroup(deep).build())
                    .build();
        }
        PutRequest extreme = put("a", "1").toBuilder().setUnknownFields(deep).build();
        client.kv().put(extreme);

        assertThat(client.value("a")).isEqualTo("1");
    }

    @Test
    void nested_transactions_work_over_json() throws Exception {
        assertThat(txnInJson(TxnValidator.MAX_LEVELS)).startsWith("200 ");
        assertThat(client.value("a")).isEqualTo("1");
        assertThat(txnInJson(TxnValidator.MAX_LEVELS + 1)).startsWith("400 ").contains("too many operations");
        assertThat(txnInJson(20_000)).startsWith("400 ");
    }

    /**
     * Whether the default stack suffices depends on how the JIT compiler lays out frames. This small one never does.
     */
    @Test
    void nested_transactions_work_with_a_small_default_stack(@TempDir Path folder) throws Exception {
        ServerSettings setting = ServerSettings.in(folder).withJvm("-Xss256k").withFlags("--max-txn-ops=100000");
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            assertThat(txnInJson("http://127.0.0.1:" + setting.ports().client(), TxnValidator.MAX_LEVELS))
                    .as(server::describe)
                    .startsWith("200 ");
        }
    }

    private String txnInJson(int levels) throws Exception {
        return txnInJson(cluster.clientUrl(), levels);
    }

    private static String txnInJson(String server, int levels) throws Exception {
        String request = "{\"success\":[{\"requestTxn\":".repeat(levels - 1)
                + "{\"success\":[{\"requestPut\":{\"key\":\"YQ==\",\"value\":\"MQ==\"}}]}"
                + "}]}".repeat(levels - 1);
        HttpResponse<String> response = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(server + "/v3/kv/txn"))
                                .POST(BodyPublishers.ofString(request))
                                .build(),
                        BodyHandlers.ofString());
        return response.statusCode() + " " + response.body();
    }

    @Test
    void extreme_numbers_in_requests_do_no_harm() {
        client.kv().put(put("a", "1"));
        for (long extreme : EXTREME_NUMBERS) {
            RangeRequest.Builder range = RangeRequest.newBuilder()
                    .setKey(put("a", "").getKey())
                    .setRangeEnd(put("z", "").getKey());
            errorOf(() -> client.kv().range(range.clone().setRevision(extreme).build()));
            errorOf(() -> client.kv().range(range.clone().setLimit(extreme).build()));
            errorOf(() -> client.kv()
                    .range(range.clone()
                            .setMinModRevision(extreme)
                            .setMaxCreateRevision(extreme)
                            .build()));
            errorOf(() -> client.kv()
                    .rangeStream(range.clone().setLimit(extreme).build())
                    .forEachRemaining(chunk -> {}));
            errorOf(() -> client.kv()
                    .txn(txn(
                            op(put("b", "1")),
                            op(range.clone().setRevision(extreme).build()))));
            errorOf(() ->
                    client.kv().txn(txn(op(range.clone().setRevision(extreme).build()))));
            errorOf(() -> client.kv()
                    .compact(CompactionRequest.newBuilder().setRevision(extreme).build()));
            errorOf(() -> client.lease()
                    .leaseGrant(LeaseGrantRequest.newBuilder()
                            .setID(extreme)
                            .setTTL(extreme)
                            .build()));
            errorOf(() -> client.lease()
                    .leaseTimeToLive(LeaseTimeToLiveRequest.newBuilder()
                            .setID(extreme)
                            .setKeys(true)
                            .build()));
            errorOf(() -> client.kv().put(put("c", "1", extreme)));
            errorOf(() -> client.maintenance()
                    .hashKV(HashKVRequest.newBuilder().setRevision(extreme).build()));
        }
    }
}
