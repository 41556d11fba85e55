package dev.pharos.kvstore.watch;

import static dev.pharos.kvstore.watch.WatchEngineHarness.key;
import static dev.pharos.kvstore.watch.WatchEngineHarness.prefix;
import static dev.pharos.kvstore.watch.WatchEngineHarness.since;
import static dev.pharos.kvstore.watch.WatchEngineHarness.withId;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.watch.WatchEngineHarness.Client;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchLimits;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.internal.WatchCancelReason;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.Test;

class WatchCreateRulesTest {
    private final WatchEngineHarness bench = new WatchEngineHarness();
    private final Client client = bench.client();

    private static void assertRejected(WatchResponse response, String reason) {
        assertThat(response.getCreated()).isTrue();
        assertThat(response.getCanceled()).isTrue();
        assertThat(response.getWatchId()).isEqualTo(-1);
        assertThat(response.getCancelReason()).isEqualTo(reason);
        assertThat(response.getCompactRevision()).isZero();
    }

    private WatchResponse createOne(WatchSpec spec) {
        client.create(spec);
        List<WatchResponse> answers = client.sink.take();
        assertThat(answers).hasSize(1);
        return answers.get(0);
    }

    private List<Long> revisionsSeen() {
        return client.sink.take().stream()
                .flatMap(response -> response.getEventsList().stream())
                .map(event -> event.getKv().getModRevision())
                .toList();
    }

    @Test
    void the_created_response_precedes_all_events_even_if_the_connection_is_full() {
        bench.put("a", "1");
        Client slow = bench.slowClient();
        slow.create(since(2, key("a")));
        bench.put("a", "2");
        slow.makeRoom(10);

        List<WatchResponse> got = slow.sink.take();
        assertThat(got.get(0).getCreated()).isTrue();
        assertThat(got.get(0).getEventsCount()).isZero();
        assertThat(got.subList(1, got.size()))
                .allSatisfy(response -> assertThat(response.getCreated()).isFalse());
        assertThat(got.stream().mapToInt(WatchResponse::getEventsCount).sum()).isEqualTo(2);
    }

    @Test
    void a_stream_can_have_many_watchers() {
        client.create(key("a"));
        client.create(prefix("a"));
        client.create(key("b"));
        client.sink.take();
        bench.put("a", "1");

        assertThat(client.sink.take()).extracting(WatchResponse::getWatchId).containsExactly(0L, 1L);
    }

    @Test
    void a_duplicate_id_is_rejected_and_the_existing_watch_continues() {
        createOne(withId(5, key("a")));
        assertRejected(createOne(withId(5, key("b"))), WatchCancelReason.DUPLICATE_WATCH_ID.text());

        bench.put("a", "1");
        bench.put("b", "1");
        assertThat(revisionsSeen()).containsExactly(2L);
    }

    @Test
    void an_id_can_be_reused_after_a_cancel() {
        createOne(withId(5, key("a")));
        client.cancel(5);
        client.sink.take();
        WatchResponse again = createOne(withId(5, key("b")));
        assertThat(again.getCanceled()).isFalse();
        assertThat(again.getWatchId()).isEqualTo(5);
    }

    @Test
    void an_empty_key_means_the_lowest_key() {
        createOne(new WatchSpec(0, KeyRange.single(Bytes.EMPTY), 0, Set.of()));
        bench.put("\0", "1");
        bench.put("a", "1");
        assertThat(revisionsSeen()).containsExactly(2L);
    }

    @Test
    void an_empty_key_with_an_open_end_watches_all_keys() {
        createOne(new WatchSpec(0, new KeyRange(Bytes.EMPTY, Bytes.fromHex("00")), 0, Set.of()));
        bench.put("\0", "1");
        bench.put("a", "1");
        assertThat(revisionsSeen()).containsExactly(2L, 3L);
    }

    @Test
    void an_empty_range_is_rejected() {
        for (String end : List.of("b", "a")) {
            KeyRange range = new KeyRange(Bytes.fromUtf8("b"), Bytes.fromUtf8(end));
            assertRejected(createOne(new WatchSpec(0, range, 0, Set.of())), WatchCancelReason.EMPTY_RANGE.text());
        }
        assertThat(bench.gauges.watchers()).isZero();
    }

    @Test
    void start_revision_0_gets_only_events_after_the_revision_in_the_response() {
        bench.put("a", "1");
        WatchResponse created = createOne(key("a"));
        assertThat(created.getHeader().getRevision()).isEqualTo(2);
        bench.put("a", "2");
        assertThat(revisionsSeen()).containsExactly(3L);
    }

    @Test
    void start_revision_0_skips_events_that_readers_already_see() {
        bench.batchQueue.put(bench.history.put("a", "1"));
        bench.engine.create(client.stream, key("a"));
        bench.settle();
        bench.put("a", "2");

        List<WatchResponse> got = client.sink.take();
        assertThat(got.get(0).getHeader().getRevision()).isEqualTo(2);
        assertThat(got).hasSize(2);
        assertThat(got.get(1).getEvents(0).getKv().getModRevision()).isEqualTo(3);
    }

    @Test
    void a_past_start_revision_gets_all_events_since_then() {
        for (int i = 0; i < 5; i++) {
            bench.put("a", "" + i);
        }
        client.create(since(4, key("a")));
        bench.put("a", "new");
        assertThat(revisionsSeen()).containsExactly(4L, 5L, 6L, 7L);
    }

    @Test
    void a_future_start_revision_gets_no_earlier_events() {
        createOne(since(4, key("a")));
        for (int i = 0; i < 4; i++) {
            bench.put("a", "" + i);
        }
        assertThat(revisionsSeen()).containsExactly(4L, 5L);
    }

    @Test
    void a_negative_start_revision_is_rejected() {
        assertRejected(createOne(since(-1, key("a"))), WatchCancelReason.NEGATIVE_START_REVISION.text());
        assertRejected(createOne(since(Long.MIN_VALUE, key("a"))), WatchCancelReason.NEGATIVE_START_REVISION.text());
    }

    @Test
    void a_start_before_the_compact_revision_is_created_and_then_canceled() {
        for (int i = 0; i < 5; i++) {
            bench.put("a", "" + i);
        }
        bench.history.compact(4);
        client.create(since(3, key("a")));

        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(2);
        assertThat(got.get(0).getCreated()).isTrue();
        assertThat(got.get(0).getCanceled()).isFalse();
        WatchResponse canceled = got.get(1);
        assertThat(canceled.getCreated()).isFalse();
        assertThat(canceled.getCanceled()).isTrue();
        assertThat(canceled.getWatchId()).isEqualTo(got.get(0).getWatchId());
        assertThat(canceled.getCompactRevision()).isEqualTo(4);
        assertThat(canceled.hasHeader()).isTrue();
        assertThat(canceled.getHeader().getRevision()).isZero();
        assertThat(canceled.getCancelReason()).isEmpty();
        assertThat(client.sink.requestsDone()).isEqualTo(1);
    }

    @Test
    void a_start_at_the_compact_revision_is_allowed() {
        for (int i = 0; i < 5; i++) {
            bench.put("a", "" + i);
        }
        bench.history.compact(4);
        client.create(since(4, key("a")));
        assertThat(revisionsSeen()).containsExactly(4L, 5L, 6L);
    }

    @Test
    void a_rejection_by_the_caller_keeps_the_order_of_responses() {
        bench.engine.create(client.stream, key("a"));
        bench.engine.reject(client.stream, WatchCancelReason.PERMISSION_DENIED.text());
        bench.engine.create(client.stream, key("b"));
        bench.settle();

        List<WatchResponse> got = client.sink.take();
        assertThat(got).extracting(WatchResponse::getWatchId).containsExactly(0L, -1L, 1L);
        assertRejected(got.get(1), WatchCancelReason.PERMISSION_DENIED.text());
    }

    @Test
    void watchers_above_the_limit_are_rejected() {
        WatchEngineHarness small =
                new WatchEngineHarness(WatchEngineHarness.optionsWith(new WatchLimits(10, 2, 3, 10)));
        Client one = small.client();
        Client other = small.client();
        one.create(key("a"));
        one.create(key("a"));
        one.create(key("a"));
        other.create(key("a"));
        other.create(key("a"));

        assertRejected(one.sink.take().get(2), "etcdserver: too many watchers on the stream");
        assertRejected(other.sink.take().get(1), "etcdserver: too many watchers on the member");
        assertThat(small.gauges.watchers()).isEqualTo(3);
    }

    @Test
    void watchers_beyond_the_share_of_their_tenant_are_rejected() {
        FairBudget budget = new FairBudget(15_000);
        Function<String, Client> clientOf = user -> bench
        .new Client(
                RecordingSink.open(),
                new WatchStreamOptions(LeaderRequirement.NOT_NEEDED, budget.open(new Tenant(Tenant.Kind.USER, user))));
        Client greedy = clientOf.apply("greedy");
        greedy.create(key("a".repeat(4000)));
        greedy.create(key("a".repeat(4000)));
        greedy.create(key("b".repeat(4000)));
        assertRejected(greedy.sink.take().get(2), "etcdserver: too many watchers for the share of user \"greedy\"");

        Client modest = clientOf.apply("modest");
        modest.create(key("c".repeat(1000)));
        assertThat(modest.sink.take()).singleElement().matches(response -> !response.getCanceled());

        greedy.cancel(0);
        greedy.cancel(1);
        modest.cancel(0);
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void responses_wait_for_the_connection_and_complete_their_requests() {
        Client slow = bench.slowClient();
        slow.create(key("a"));
        slow.create(key("b"));
        slow.cancel(0);
        slow.cancel(17);
        assertThat(slow.sink.take()).isEmpty();
        assertThat(slow.sink.requestsDone()).isEqualTo(1);

        slow.makeRoom(2);
        assertThat(slow.sink.take()).extracting(WatchResponse::getCreated).containsExactly(true, true);
        assertThat(slow.sink.requestsDone()).isEqualTo(3);

        slow.makeRoom(2);
        assertThat(slow.sink.take()).extracting(WatchResponse::getCanceled).containsExactly(true);
        assertThat(slow.sink.requestsDone()).isEqualTo(4);
        assertThat(slow.sink.overruns()).isZero();
    }
}
