package dev.pharos.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.HashKVRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Timeout(300)
@Tag("long")
class StartTest {
    private static final int KEYS = 30_000;
    private static final int KEYS_OF_A_REQUEST = 100;
    private static final ByteString ALL = ByteString.copyFrom(new byte[1]);

    @TempDir
    private Path folder;

    @Test
    void a_store_of_many_keys_comes_back_after_a_kill() {
        ServerSettings setting = ServerSettings.in(folder).withFlags("--snapshot-count=90");
        int hash;
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(setting.ports().client())) {
            for (int first = 0; first < KEYS; first += KEYS_OF_A_REQUEST) {
                write(connection, first);
            }
            hash = hash(connection);
            server.kill9();
        }
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(setting.ports().client())) {
            RangeResponse all = connection
                    .kv()
                    .range(RangeRequest.newBuilder()
                            .setKey(ALL)
                            .setRangeEnd(ALL)
                            .setCountOnly(true)
                            .build());
            assertThat(all.getCount()).as(server::describe).isEqualTo(KEYS);
            assertThat(all.getHeader().getRevision()).isEqualTo(1 + KEYS / KEYS_OF_A_REQUEST);
            assertThat(hash(connection)).isEqualTo(hash);
        }
    }

    /** With this heap, a snapshot is due after about 6 MiB. Each case reaches one limit, and only in the second run. */
    @ParameterizedTest
    @CsvSource({"50, 1", "1000, 150000"})
    void entries_from_before_a_restart_count_towards_the_next_snapshot(int snapshotCount, int valueBytes) {
        ServerSettings setting =
                ServerSettings.in(folder).withJvm("-Xmx112m").withFlags("--snapshot-count=" + snapshotCount);
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            putThirtyValues(setting, valueBytes);
            assertThat(server.terminate()).isIn(0, 143);
            assertThat(hasSavedSnapshot(server)).isFalse();
        }
        try (TestServerProcess server = TestServerProcess.start(setting)) {
            putThirtyValues(setting, valueBytes);
            Await.until("the member has saved a snapshot", () -> hasSavedSnapshot(server));
        }
    }

    private static boolean hasSavedSnapshot(TestServerProcess server) {
        return server.tail().stream().anyMatch(line -> line.contains("saved snapshot"));
    }

    private static void putThirtyValues(ServerSettings setting, int valueBytes) {
        PutRequest put = PutRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("key"))
                .setValue(ByteString.copyFrom(new byte[valueBytes]))
                .build();
        try (PlainGrpcConnection connection =
                new PlainGrpcConnection(setting.ports().client())) {
            for (int i = 0; i < 30; i++) {
                connection.kv().put(put);
            }
        }
    }

    private static void write(PlainGrpcConnection connection, int first) {
        TxnRequest.Builder request = TxnRequest.newBuilder();
        for (int i = first; i < first + KEYS_OF_A_REQUEST; i++) {
            request.addSuccess(RequestOp.newBuilder()
                    .setRequestPut(PutRequest.newBuilder()
                            .setKey(ByteString.copyFromUtf8("a/key/of/ordinary/length/" + i))
                            .setValue(ByteString.copyFromUtf8("a value of ordinary length " + i))));
        }
        assertThat(connection.kv().txn(request.build()).getSucceeded()).isTrue();
    }

    private static int hash(PlainGrpcConnection connection) {
        return connection
                .maintenance()
                .hashKV(HashKVRequest.getDefaultInstance())
                .getHash();
    }

    @Test
    void a_second_server_on_the_same_folder_is_rejected_and_the_first_goes_on() {
        ServerSettings setting = ServerSettings.in(folder);
        try (TestServerProcess first = TestServerProcess.start(setting);
                TestServerProcess second = TestServerProcess.launch(setting.elsewhere());
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(setting.ports().client())) {
            write(connection, 0);
            assertThat(second.becomesReady()).as(second::describe).isFalse();
            assertThat(second.awaitEnd()).isEqualTo(1);
            assertThat(second.tail())
                    .anyMatch(line -> line.contains("is in use by another process")
                            && line.contains(setting.dataDir().toString()));
            write(connection, KEYS_OF_A_REQUEST);
            assertThat(first.isAlive()).isTrue();
        }
    }

    @Test
    void a_request_that_takes_longer_than_wanted_is_logged() {
        ServerSettings setting = ServerSettings.in(folder).withFlags("--warning-unary-request-duration=1ns");
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(setting.ports().client())) {
            write(connection, 0);
            assertThat(server.terminate()).isEqualTo(143);
            assertThat(server.tail())
                    .anyMatch(line -> line.contains("\"msg\":\"request stats\"")
                            && line.contains("\"level\":\"warn\"")
                            && line.contains("\"response type\":\"/etcdserverpb.KV/Txn\"")
                            && line.contains("\"remote\":\"127.0.0.1:"));
        }
    }

    @Test
    void a_request_that_is_quick_enough_is_not_logged() {
        ServerSettings setting = ServerSettings.in(folder).withFlags("--warning-unary-request-duration=1h");
        try (TestServerProcess server = TestServerProcess.start(setting);
                PlainGrpcConnection connection =
                        new PlainGrpcConnection(setting.ports().client())) {
            write(connection, 0);
            assertThat(server.terminate()).isEqualTo(143);
            assertThat(server.tail()).noneMatch(line -> line.contains("request stats"));
        }
    }
}
