package dev.pharos.server.network;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import dev.pharos.server.chaos.WireBytes;
import dev.pharos.server.config.ServerOptions.ServiceOptions.KeepAliveOptions;
import dev.pharos.server.listen.fakes.FakeServer;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.ManagedChannel;
import io.netty.buffer.Unpooled;
import io.netty.handler.codec.http2.DefaultHttp2HeadersDecoder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.FutureTask;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Sends messages in pieces that no client library would produce. */
@Timeout(60)
final class InboundMessageLimitsTest {
    private static final int BUDGET_BYTES = 3 << 20;
    private static final int RST_STREAM = 3;

    private final EventLoops loops = EventLoops.start(2, "gate-test");
    private final ReceiveBudget budget = new ReceiveBudget(BUDGET_BYTES);
    private final FakeServer services = new FakeServer();
    private final ListenerGroup listener = ListenerGroup.start(
            ListenOptions.of(List.of(ListenAddress.tcp("127.0.0.1", 0)), FakeServer.MAX_MESSAGE_BYTES)
                    .withGrpc(
                            Integer.MAX_VALUE,
                            budget,
                            new KeepAliveOptions(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20))),
            ListenerProtocols.grpcOnly(services.grpc()),
            loops);

    private final Map<RawConnection, DefaultHttp2HeadersDecoder> decoders = new HashMap<>();

    @AfterEach
    void close() throws InterruptedException {
        listener.stop(Duration.ZERO);
        loops.close();
    }

    private RawConnection call(String method) throws IOException {
        return new RawConnection(listener.port())
                .send(new WireBytes().http2().call(1, method).bytes());
    }

    private static RawConnection data(RawConnection connection, int flags, byte[] bytes) throws IOException {
        return connection.send(
                new WireBytes().frame(WireBytes.DATA, flags, 1, bytes).bytes());
    }

    private static byte[] prefix(long length) {
        return new WireBytes().say(0).number(length, 4).bytes();
    }

    /** The response headers and trailers, up to the end of the stream. */
    private String readHeaders(RawConnection connection) throws Exception {
        DefaultHttp2HeadersDecoder decoder =
                decoders.computeIfAbsent(connection, absent -> new DefaultHttp2HeadersDecoder());
        StringBuilder headers = new StringBuilder();
        while (true) {
            byte[] head = connection.input().readNBytes(9);
            assertThat(head).as("the connection ended; before: " + headers).hasSize(9);
            int length = (head[0] & 0xff) << 16 | (head[1] & 0xff) << 8 | (head[2] & 0xff);
            byte[] content = connection.input().readNBytes(length);
            if (head[3] == WireBytes.HEADERS) {
                headers.append(decoder.decodeHeaders(1, Unpooled.wrappedBuffer(content)));
            }
            if (head[3] == RST_STREAM || (head[3] == WireBytes.HEADERS && (head[4] & WireBytes.END_STREAM) != 0)) {
                return headers.toString();
            }
        }
    }

    @Test
    void rejections_that_the_client_does_not_read_are_counted() throws Exception {
        WireBytes requests = new WireBytes().http2();
        for (int stream = 1; stream < 200_000; stream += 2) {
            WireBytes headers =
                    new WireBytes().header(":method", "POST").header("content-type", stream + "~".repeat(100));
            requests.frame(WireBytes.HEADERS, WireBytes.END_HEADERS | WireBytes.END_STREAM, stream, headers.bytes());
        }
        try (RawConnection connection = new RawConnection(listener.port())) {
            // The server stops reading, so this thread ends only when the connection is closed.
            new Thread(new FutureTask<>(() -> connection.send(requests.bytes()))).start();
            Await.until(() -> budget.heldBytes() > 0);
        }
        Await.until(() -> budget.heldBytes() == 0);
    }

    @Test
    void a_message_that_announces_too_large_a_length_is_rejected_immediately() throws Exception {
        for (long length : new long[] {FakeServer.MAX_MESSAGE_BYTES + 1, 17_000_000, 0xffff_ffffL}) {
            try (RawConnection client = call("/etcdserverpb.KV/Put")) {
                data(client, 0, prefix(length));
                assertThat(readHeaders(client))
                        .contains("grpc: received message larger than max (" + length + " vs. 2097152)");
            }
        }
        assertThat(budget.heldBytes()).isZero();
    }

    @Test
    void a_message_in_a_stream_with_too_large_a_length_is_rejected() throws Exception {
        try (RawConnection client = call("/etcdserverpb.Watch/Watch")) {
            byte[] create = {0, 0, 0, 0, 2, 0x0a, 0};
            data(client, 0, create);
            data(client, 0, new WireBytes().say(create).say(prefix(3_000_000)).bytes());
            assertThat(readHeaders(client)).contains("larger than max (3000000 vs. 2097152)");
        }
    }

    @Test
    void refusing_a_call_that_has_ended_leaves_the_connection_open() throws Exception {
        try (RawConnection client = call("/etcdserverpb.KV/Unknown")) {
            assertThat(readHeaders(client)).contains("grpc-status: 12");

            data(client, 0, prefix(17_000_000));
            assertThat(readHeaders(client)).as("only a reset").isEmpty();

            client.send(new WireBytes().call(3, "/etcdserverpb.KV/Unknown").bytes());
            assertThat(readHeaders(client)).contains("grpc-status: 12");
        }
    }

    @Test
    void messages_may_be_split_anywhere() throws Exception {
        PutRequest last = PutRequest.getDefaultInstance();
        for (int[] lengthAndSize : new int[][] {{900, 1}, {900, 3}, {40_000, 4_000}, {40_000, 16_384}}) {
            last = cutPut(lengthAndSize[0]);
            try (RawConnection client = call("/etcdserverpb.KV/Put")) {
                client.send(inFrames(last, lengthAndSize[1]));
                assertThat(readHeaders(client))
                        .as("in pieces of " + lengthAndSize[1])
                        .contains("grpc-status: 0");
            }
        }
        ManagedChannel wellBehaved = FakeServer.dial(listener.port());
        RangeRequest range =
                RangeRequest.newBuilder().setKey(FakeServer.bytes("cut")).build();
        assertThat(FakeServer.kv(wellBehaved).range(range).getKvs(0).getValue()).isEqualTo(last.getValue());
        assertThat(FakeServer.kv(wellBehaved).range(range).getKvs(0).getVersion())
                .isEqualTo(4);
        wellBehaved.shutdownNow();
        Await.until(() -> budget.heldBytes() == 0);
    }

    private static PutRequest cutPut(int length) {
        return PutRequest.newBuilder()
                .setKey(FakeServer.bytes("cut"))
                .setValue(FakeServer.bytes("v".repeat(length)))
                .build();
    }

    private static byte[] inFrames(PutRequest put, int size) {
        byte[] message = new WireBytes()
                .say(prefix(put.getSerializedSize()))
                .say(put.toByteArray())
                .bytes();
        WireBytes frames = new WireBytes();
        for (int at = 0; at < message.length; at += size) {
            int end = Math.min(message.length, at + size);
            frames.frame(
                    WireBytes.DATA,
                    end == message.length ? WireBytes.END_STREAM : 0,
                    1,
                    Arrays.copyOfRange(message, at, end));
        }
        return frames.bytes();
    }

    @Test
    void tiny_frames_count_with_the_objects_that_hold_them() throws Exception {
        try (RawConnection client = call("/etcdserverpb.KV/Put")) {
            client.send(inFrames(cutPut(BUDGET_BYTES / 200), 1));
            assertThat(readHeaders(client)).contains("etcdserver: too many requests");
        }
        Await.until(() -> budget.heldBytes() == 0);
    }

    @Test
    void a_compressed_request_counts_until_the_client_ends_the_stream() throws Exception {
        byte[] value = new byte[500_000];
        new Random(1).nextBytes(value);
        ByteArrayOutputStream message = new ByteArrayOutputStream();
        try (OutputStream gzip = new GZIPOutputStream(message)) {
            cutPut(0).toBuilder().setValue(ByteString.copyFrom(value)).build().writeTo(gzip);
        }
        WireBytes encoding = new WireBytes().header("grpc-encoding", "gzip");
        try (RawConnection client = new RawConnection(listener.port())) {
            client.send(new WireBytes()
                    .http2()
                    .call(1, "/etcdserverpb.KV/Put", encoding)
                    .bytes());
            data(client, 0, new WireBytes().say(1).number(message.size(), 4).bytes());
            sendInFrames(client, message.toByteArray());
            // The response to a later call shows that the server has read the whole message.
            readHeaders(client.send(
                    new WireBytes().call(3, "/etcdserverpb.KV/Unknown").bytes()));

            assertThat(budget.heldBytes()).isGreaterThan(value.length);
            assertThat(readHeaders(data(client, WireBytes.END_STREAM, new byte[0])))
                    .contains("grpc-status: 0");
        }
    }

    @Test
    void the_largest_incomplete_message_is_rejected_when_the_budget_is_exceeded() throws Exception {
        ManagedChannel wellBehaved = FakeServer.dial(listener.port());
        try (RawConnection large = sendIncomplete(1_900_000);
                RawConnection middling = sendIncomplete(1_000_000);
                RawConnection last = sendIncomplete(500_000)) {
            assertThat(readHeaders(large)).contains("grpc-status: 2", "etcdserver: too many requests");
            // The server sends the rejection before it reports the freed memory.
            Await.until(() -> budget.heldBytes() < BUDGET_BYTES);
            PutRequest small =
                    PutRequest.newBuilder().setKey(FakeServer.bytes("k")).build();
            assertThat(FakeServer.kv(wellBehaved).put(small).hasHeader()).isTrue();
            for (RawConnection client : List.of(middling, last)) {
                data(client, WireBytes.END_STREAM, new byte[0]);
                assertThat(readHeaders(client)).contains("grpc-status: 13");
            }
        } finally {
            wellBehaved.shutdownNow();
        }
    }

    @Test
    void a_complete_request_counts_until_the_client_ends_the_stream() throws Exception {
        PutRequest put = PutRequest.newBuilder()
                .setKey(FakeServer.bytes("k"))
                .setValue(FakeServer.bytes("v".repeat(1_900_000)))
                .build();
        byte[] message = put.toByteArray();
        try (RawConnection client = call("/etcdserverpb.KV/Put")) {
            data(client, 0, prefix(message.length));
            sendInFrames(client, message);
            Await.until(() -> budget.heldBytes() >= message.length);
            data(client, WireBytes.END_STREAM, new byte[0]);
            assertThat(readHeaders(client)).contains("grpc-status: 0");
            Await.until(() -> budget.heldBytes() <= 0);
        }
    }

    @Test
    void the_charge_of_an_open_stream_stays_small_and_ends_with_its_last_message() throws Exception {
        byte[] request = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(FakeServer.bytes("k".repeat(30_000))))
                .build()
                .toByteArray();
        WireBytes messages = new WireBytes();
        for (int bytes = 0; bytes < 2 * BUDGET_BYTES; bytes += request.length) {
            messages.say(prefix(request.length)).say(request);
        }
        try (RawConnection client = call("/etcdserverpb.Watch/Watch")) {
            sendInFrames(client, messages.say(prefix(request.length)).bytes());
            client.send(new WireBytes().call(3, "/etcdserverpb.KV/Unknown").bytes());
            assertThat(readHeaders(client)).contains("grpc-status: 12");
            assertThat(budget.heldBytes()).isBetween(1L, 5L * request.length);

            sendInFrames(client, request);
            Await.until(() -> budget.heldBytes() == 0);
        }
    }

    @Test
    void trailers_reset_their_stream_and_end_its_charge() throws Exception {
        try (RawConnection client = sendIncomplete(100_000)) {
            client.send(new WireBytes()
                    .frame(WireBytes.HEADERS, WireBytes.END_HEADERS | WireBytes.END_STREAM, 1, new byte[0])
                    .bytes());
            assertThat(readHeaders(client)).as("only a reset").isEmpty();
            Await.until(() -> budget.heldBytes() == 0);
        }
    }

    private static void sendInFrames(RawConnection client, byte[] message) throws IOException {
        for (int at = 0; at < message.length; at += 16_000) {
            data(client, 0, Arrays.copyOfRange(message, at, Math.min(message.length, at + 16_000)));
        }
    }

    @Test
    void empty_frames_inside_a_message_use_no_memory() throws Exception {
        byte[] put = cutPut(1000).toByteArray();
        try (RawConnection client = call("/etcdserverpb.KV/Put")) {
            data(client, 0, prefix(put.length));
            for (int i = 0; i < BUDGET_BYTES / 100; i++) {
                data(client, 0, new byte[0]);
            }
            assertThat(readHeaders(data(client, WireBytes.END_STREAM, put))).contains("grpc-status: 0");
        }
    }

    /** Sends an incomplete message and waits until the server has received all of it. */
    private RawConnection sendIncomplete(int bytes) throws IOException {
        long before = budget.heldBytes();
        RawConnection client = call("/etcdserverpb.KV/Put");
        data(client, 0, prefix(FakeServer.MAX_MESSAGE_BYTES));
        for (int sent = 0; sent < bytes; sent += 16_000) {
            data(client, 0, new byte[16_000]);
        }
        while (budget.heldBytes() - before < bytes && budget.heldBytes() >= before) {
            Thread.onSpinWait();
        }
        return client;
    }
}
