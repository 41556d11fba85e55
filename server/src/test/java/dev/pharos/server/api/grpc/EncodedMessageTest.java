package dev.pharos.server.api.grpc;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.model.RangeQuery.Content;
import dev.pharos.kvstore.model.RangeQuery.RangeResult;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.RangeReader.RangeSize;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.server.api.grpc.EncodedMessageMarshaller.EncodedMessageStream;
import dev.pharos.server.api.grpc.RangeCallHandler.LargeRangeResponseMessage;
import dev.pharos.server.api.grpc.RangeStreamCall.WrappedMessage;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.etcdserverpb.ResponseOp;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EncodedMessageTest {
    private static final ResponseHeader HEADER = ResponseHeader.newBuilder()
            .setClusterId(-1)
            .setMemberId(2)
            .setRevision(300)
            .setRaftTerm(4)
            .build();

    @Test
    void a_range_response_equals_the_protobuf_message() throws Exception {
        for (int pairs : new int[] {0, 1, 3, 200}) {
            for (boolean more : new boolean[] {true, false}) {
                RangeResult result = new RangeResult(pairs(pairs), more, pairs * 2L);

                assertThat(bytes(new RangeResponseMessage(HEADER, result)))
                        .isEqualTo(expected(result).toByteArray());
            }
        }
    }

    @Test
    void an_empty_response_contains_only_the_header() throws Exception {
        RangeResponseMessage empty =
                new RangeResponseMessage(ResponseHeader.getDefaultInstance(), new RangeResult(List.of(), false, 0));

        assertThat(RangeResponse.parseFrom(bytes(empty)))
                .isEqualTo(RangeResponse.newBuilder()
                        .setHeader(ResponseHeader.getDefaultInstance())
                        .build());
    }

    @Test
    void only_the_last_chunk_has_header_more_and_count() throws Exception {
        RangeResult result = new RangeResult(pairs(5), true, 9);
        List<Bytes> encoded =
                result.kvs().stream().map(EncodedKeyValue::encoded).toList();

        assertThat(bytes(new WrappedMessage(1, RangeChunkMessage.withoutTrailer(encoded))))
                .isEqualTo(RangeStreamResponse.newBuilder()
                        .setRangeResponse(expected(result).toBuilder()
                                .clearHeader()
                                .clearMore()
                                .clearCount())
                        .build()
                        .toByteArray());
        assertThat(bytes(new WrappedMessage(1, RangeChunkMessage.last(encoded, HEADER, true, 9))))
                .isEqualTo(RangeStreamResponse.newBuilder()
                        .setRangeResponse(expected(result))
                        .build()
                        .toByteArray());
    }

    @Test
    void a_scanned_response_equals_one_from_memory(@TempDir Path home) throws Exception {
        try (Backend backend = Backend.open(home, new BackendOptions(4 << 20, 4 << 20, 2));
                MvccStore store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED)) {
            fill(store, 3_000);
            ReadView view = store.view();
            RangeQuery all = RangeQuery.of(KeyRange.all());
            for (RangeQuery query : List.of(
                    all,
                    all.withLimit(2_500),
                    all.withLimit(3_000),
                    all.withContent(Content.KEYS_ONLY),
                    all.at(1_000),
                    RangeQuery.of(KeyRange.single(Bytes.fromUtf8("none"))),
                    all.withFilter(new RangeQuery.Filter(100, 900, 0, 0)))) {
                LargeRangeResponseMessage scanned =
                        new LargeRangeResponseMessage(HEADER, view.size(query), view.scan(query), () -> {});

                assertThat(bytes(scanned))
                        .as("%s", query)
                        .isEqualTo(bytes(new RangeResponseMessage(HEADER, view.range(query))));
            }
        }
    }

    @Test
    void a_compaction_during_the_scan_fails_the_response(@TempDir Path home) {
        try (Backend backend = Backend.open(home, new BackendOptions(4 << 20, 4 << 20, 2));
                MvccStore store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED)) {
            fill(store, 2_000);
            RangeQuery old = RangeQuery.of(KeyRange.all()).at(1_500);
            ReadView view = store.view();
            LargeRangeResponseMessage answer =
                    new LargeRangeResponseMessage(HEADER, view.size(old), view.scan(old), () -> {});
            fill(store, 2_000);
            var removed = store.compact(store.stagedRevision());
            store.publish();
            removed.join();

            assertThatThrownBy(() -> bytes(answer)).isInstanceOf(IOException.class);
        }
    }

    @Test
    void a_scan_with_another_size_than_announced_fails(@TempDir Path home) throws Exception {
        try (Backend backend = Backend.open(home, new BackendOptions(4 << 20, 4 << 20, 2));
                MvccStore store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED)) {
            fill(store, 2_000);
            ReadView view = store.view();
            RangeQuery all = RangeQuery.of(KeyRange.all());
            RangeSize size = view.size(all);
            for (int difference : new int[] {-100_000, -1, 1, 100_000}) {
                RangeSize wrong = new RangeSize(size.pairBytes() + difference, size.more(), size.count());
                LargeRangeResponseMessage answer =
                        new LargeRangeResponseMessage(HEADER, wrong, view.scan(all), () -> {});
                ByteArrayOutputStream target = new ByteArrayOutputStream();
                CodedOutputStream out = CodedOutputStream.newInstance(target);

                assertThatThrownBy(() -> answer.writeTo(out))
                        .isInstanceOf(IOException.class)
                        .hasMessageContaining("expected %d bytes", wrong.pairBytes());
                out.flush();
                assertThat(target.size()).isLessThan((int) answer.sizeBytes());
            }
        }
    }

    private static void fill(MvccStore store, int keys) {
        for (int i = 0; i < keys; i++) {
            WriteTxn txn = store.begin();
            txn.put(Bytes.fromUtf8("key-%05d".formatted(i)), Bytes.fromUtf8("value ".repeat(1 + i % 40)), 0);
            txn.end();
        }
        store.publish();
    }

    @Test
    void draining_and_reading_give_the_same_bytes() throws Exception {
        EncodedMessage answer = new RangeResponseMessage(HEADER, new RangeResult(pairs(700), true, 800));
        byte[] expected = bytes(answer);
        EncodedMessageStream drained = new EncodedMessageStream(answer);
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        assertThat(drained.available()).isEqualTo(expected.length);
        assertThat(drained.drainTo(target)).isEqualTo(expected.length);

        assertThat(target.toByteArray()).isEqualTo(expected);
        assertThat(drained.available()).isZero();
        assertThat(drained.read()).isEqualTo(-1);
        assertThat(drained.drainTo(target)).isZero();
        assertThat(readInPortions(new EncodedMessageStream(answer))).isEqualTo(expected);
    }

    @Test
    void a_partly_read_stream_can_not_be_drained() throws Exception {
        EncodedMessage answer = new RangeResponseMessage(HEADER, new RangeResult(pairs(2), false, 2));
        EncodedMessageStream stream = new EncodedMessageStream(answer);
        assertThat(stream.read()).isEqualTo(bytes(answer)[0]);

        assertThat(stream.available()).isEqualTo(bytes(answer).length - 1);
        assertThat(stream.drainTo(new ByteArrayOutputStream())).isZero();
    }

    @Test
    void a_message_written_in_chunks_has_the_same_bytes() throws Exception {
        ResponseOp range = ResponseOp.newBuilder()
                .setResponseRange(expected(new RangeResult(pairs(700), true, 800)))
                .build();
        TxnResponse inner = TxnResponse.newBuilder()
                .addResponses(range)
                .addResponses(ResponseOp.newBuilder()
                        .setResponseDeleteRange(DeleteRangeResponse.newBuilder()
                                .setDeleted(1)
                                .addPrevKvs(dev.pharos.wire.proto.mvccpb.KeyValue.newBuilder()
                                        .setValue(ByteString.copyFrom(new byte[200_000]))
                                        .setLease(-1))))
                .build();
        TxnResponse message = TxnResponse.newBuilder()
                .setHeader(HEADER)
                .setSucceeded(true)
                .addResponses(range)
                .addResponses(ResponseOp.newBuilder().setResponseTxn(inner))
                .addResponses(ResponseOp.getDefaultInstance())
                .build();

        assertThat(bytes(new ChunkedProtobufMessage(message))).isEqualTo(message.toByteArray());
        assertThat(readInPortions(new EncodedMessageStream(new ChunkedProtobufMessage(message))))
                .isEqualTo(message.toByteArray());
    }

    private static byte[] readInPortions(InputStream stream) throws IOException {
        ByteArrayOutputStream read = new ByteArrayOutputStream();
        byte[] buffer = new byte[7];
        for (int got = stream.read(buffer, 0, 7); got > 0; got = stream.read(buffer, 0, 7)) {
            read.write(buffer, 0, got);
        }
        return read.toByteArray();
    }

    private static byte[] bytes(EncodedMessage answer) throws IOException {
        ByteArrayOutputStream target = new ByteArrayOutputStream();
        CodedOutputStream out = CodedOutputStream.newInstance(target);
        answer.writeTo(out);
        out.flush();
        assertThat(answer.sizeBytes()).isEqualTo(target.size());
        return target.toByteArray();
    }

    private static List<EncodedKeyValue> pairs(int count) {
        List<EncodedKeyValue> pairs = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            pairs.add(EncodedKeyValue.of(
                    Bytes.wrapUnsafe(("k" + i).getBytes(UTF_8)),
                    Bytes.fromUtf8("v".repeat(i * 3)),
                    new Metadata(i + 1, i + 2, 3, i % 2)));
        }
        return pairs;
    }

    private static RangeResponse expected(RangeResult result) throws IOException {
        RangeResponse.Builder response = RangeResponse.newBuilder()
                .setHeader(HEADER)
                .setMore(result.more())
                .setCount(result.count());
        for (EncodedKeyValue pair : result.kvs()) {
            response.addKvs(dev.pharos.wire.proto.mvccpb.KeyValue.parseFrom(
                    pair.encoded().toByteString()));
        }
        return response.build();
    }
}
