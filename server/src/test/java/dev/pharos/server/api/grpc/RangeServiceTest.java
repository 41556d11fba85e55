package dev.pharos.server.api.grpc;

import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.put;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.server.LocalClusterClient.errorOf;
import static dev.pharos.server.LocalClusterClient.key;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.LocalClusterClient;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortOrder;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest.SortTarget;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import dev.pharos.wire.proto.etcdserverpb.RangeStreamResponse;
import dev.pharos.wire.proto.etcdserverpb.TxnResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Small and large ranges of a server with 3,000 keys, from "k000000" on. */
class RangeServiceTest {
    private static final int KEYS = 3_000;

    @TempDir
    private static Path home;

    private static LocalCluster cluster;
    private static LocalClusterClient client;

    @BeforeAll
    static void fill() throws Exception {
        cluster = LocalCluster.start(home);
        client = new LocalClusterClient(cluster);
        client.putMany("k", KEYS, "value of some length ".repeat(10));
    }

    @AfterAll
    static void close() {
        client.close();
        cluster.close();
    }

    private static RangeRequest.Builder all() {
        return range("k", "l").toBuilder();
    }

    private static long revision() {
        return client.get("k").getHeader().getRevision();
    }

    @Test
    void a_large_range_is_returned_completely() {
        for (int i = 0; i < 5; i++) {
            RangeResponse response = client.kv().range(all().build());

            assertThat(response.getCount()).isEqualTo(KEYS);
            assertThat(response.getMore()).isFalse();
            assertInOrder(response.getKvsList(), 0, KEYS);
        }
    }

    @Test
    void a_limit_works_for_small_and_large_ranges() {
        for (int limit : new int[] {1, 10, 499, 500, 501, 2_999}) {
            RangeResponse response = client.kv().range(all().setLimit(limit).build());

            assertInOrder(response.getKvsList(), 0, limit);
            assertThat(response.getMore()).isTrue();
            assertThat(response.getCount()).isEqualTo(KEYS);
        }
        assertThat(client.kv().range(all().setLimit(KEYS).build()).getMore()).isFalse();
    }

    @Test
    void sorting_and_filters_work_for_many_keys() {
        List<KeyValue> descending = new ArrayList<>(
                client.kv().range(all().setSortOrder(SortOrder.DESCEND).build()).getKvsList());
        java.util.Collections.reverse(descending);
        assertInOrder(descending, 0, KEYS);

        RangeResponse newest = client.kv()
                .range(all().setSortOrder(SortOrder.DESCEND)
                        .setSortTarget(SortTarget.MOD)
                        .setLimit(100)
                        .build());
        assertThat(newest.getKvsList())
                .allMatch(pair -> pair.getModRevision() == newest.getKvs(0).getModRevision());
        RangeResponse first = client.kv().range(all().setMaxModRevision(3).build());
        assertInOrder(first.getKvsList(), 0, 200);
        assertThat(first.getCount()).isEqualTo(KEYS);
    }

    @Test
    void keys_only_and_count_only_omit_the_rest() {
        RangeResponse keys = client.kv().range(all().setKeysOnly(true).build());
        RangeResponse count =
                client.kv().range(all().setCountOnly(true).setLimit(3).build());

        assertThat(keys.getKvsList())
                .hasSize(KEYS)
                .allMatch(pair -> pair.getValue().isEmpty());
        assertThat(count.getKvsList()).isEmpty();
        assertThat(count.getCount()).isEqualTo(KEYS);
        assertThat(count.getMore()).isFalse();
    }

    @Test
    void an_old_revision_can_be_read_counted_and_sorted() {
        RangeRequest.Builder old = all().setRevision(11);
        long now = revision();

        assertInOrder(client.kv().range(old.build()).getKvsList(), 0, 1_000);
        assertThat(client.kv().range(old.clone().setCountOnly(true).build()).getCount())
                .isEqualTo(1_000);
        assertThat(client.kv()
                        .range(old.clone()
                                .setSortOrder(SortOrder.DESCEND)
                                .setLimit(1)
                                .build())
                        .getKvs(0)
                        .getKey())
                .isEqualTo(bytes(key("k", 999)));
        assertThat(client.kv().range(old.build()).getHeader().getRevision()).isEqualTo(now);
    }

    @Test
    void a_future_revision_is_rejected() {
        assertThat(errorOf(() -> client.kv().range(all().setRevision(1_000_000).build())))
                .isEqualTo("OUT_OF_RANGE etcdserver: mvcc: required revision is a future revision");
    }

    @Test
    void the_chunks_of_a_stream_make_up_the_range() {
        List<RangeStreamResponse> chunks = new ArrayList<>();
        client.kv().rangeStream(all().build()).forEachRemaining(chunks::add);
        List<KeyValue> pairs = new ArrayList<>();
        chunks.forEach(chunk -> pairs.addAll(chunk.getRangeResponse().getKvsList()));

        assertInOrder(pairs, 0, KEYS);
        assertThat(chunks).hasSizeGreaterThan(3);
        assertThat(chunks.get(0).getRangeResponse().getKvsCount()).isEqualTo(10);
        assertThat(chunks.subList(0, chunks.size() - 1))
                .noneMatch(chunk -> chunk.getRangeResponse().hasHeader());
        RangeResponse last = chunks.get(chunks.size() - 1).getRangeResponse();
        assertThat(last.getCount()).isEqualTo(KEYS);
        assertThat(last.getMore()).isFalse();
        assertThat(last.getHeader().getRevision()).isEqualTo(revision());
    }

    @Test
    void every_stream_has_a_last_chunk_with_the_count() {
        assertThat(lastOf(all().setLimit(15)).getMore()).isTrue();
        assertThat(lastOf(all().setLimit(15)).getCount()).isEqualTo(KEYS);
        assertThat(lastOf(range("x", "y").toBuilder()).getCount()).isZero();
        assertThat(lastOf(all().setCountOnly(true)).getCount()).isEqualTo(KEYS);
    }

    private static RangeResponse lastOf(RangeRequest.Builder request) {
        List<RangeStreamResponse> chunks = new ArrayList<>();
        client.kv().rangeStream(request.build()).forEachRemaining(chunks::add);
        return chunks.get(chunks.size() - 1).getRangeResponse();
    }

    @Test
    void a_stream_with_another_sort_target_equals_the_sorted_range() {
        for (SortTarget target : List.of(SortTarget.CREATE, SortTarget.MOD, SortTarget.VERSION, SortTarget.VALUE)) {
            for (RangeRequest.Builder request :
                    List.of(all(), all().setLimit(15), all().setRevision(11), all().setKeysOnly(true))) {
                RangeRequest sorted = request.setSortTarget(target).build();
                RangeResponse.Builder streamed = RangeResponse.newBuilder();
                client.kv().rangeStream(sorted).forEachRemaining(chunk -> streamed.mergeFrom(chunk.getRangeResponse()));

                assertThat(streamed.build()).isEqualTo(client.kv().range(sorted));
            }
        }
    }

    @Test
    void unsupported_streams_are_rejected() {
        assertThat(errorOf(() -> lastOf(all().setSortOrder(SortOrder.DESCEND))))
                .isEqualTo("UNIMPLEMENTED RangeStream does not support custom sort orders");
        assertThat(errorOf(() -> lastOf(all().setRevision(1_000_000)))).contains("future revision");
    }

    @Test
    void a_read_only_transaction_reads_one_revision() {
        TxnResponse response =
                client.kv().txn(txn(op(all().build()), op(all().setLimit(2).build()), op(range(key("k", 5)))));

        assertInOrder(response.getResponses(0).getResponseRange().getKvsList(), 0, KEYS);
        assertInOrder(response.getResponses(1).getResponseRange().getKvsList(), 0, 2);
        assertThat(response.getHeader().getMemberId())
                .isEqualTo(cluster.server().memberId());
    }

    @Test
    void compacted_revisions_can_not_be_read() {
        client.kv().put(put("other", "1"));
        client.kv().put(put("other", "2"));
        long compacted = revision();
        client.kv()
                .compact(CompactionRequest.newBuilder()
                        .setRevision(5)
                        .setPhysical(true)
                        .build());

        assertThat(errorOf(() -> client.kv().range(all().setRevision(4).build())))
                .isEqualTo("OUT_OF_RANGE etcdserver: mvcc: required revision has been compacted");
        assertThat(errorOf(() -> client.kv().txn(txn(op(all().setRevision(4).build())))))
                .contains("has been compacted");
        assertInOrder(client.kv().range(all().setRevision(5).build()).getKvsList(), 0, 400);
        assertThat(revision()).isGreaterThanOrEqualTo(compacted);
    }

    private static void assertInOrder(List<KeyValue> pairs, int from, int to) {
        assertThat(pairs).hasSize(to - from);
        for (int i = from; i < to; i++) {
            assertThat(pairs.get(i - from).getKey()).isEqualTo(bytes(key("k", i)));
        }
    }
}
