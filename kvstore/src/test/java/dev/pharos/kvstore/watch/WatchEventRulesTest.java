package dev.pharos.kvstore.watch;

import static dev.pharos.kvstore.watch.WatchEngineHarness.key;
import static dev.pharos.kvstore.watch.WatchEngineHarness.prefix;
import static dev.pharos.kvstore.watch.WatchEngineHarness.since;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.pharos.kvstore.watch.MemoryHistory.Change;
import dev.pharos.kvstore.watch.WatchEngineHarness.Client;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import dev.pharos.wire.proto.mvccpb.Event;
import dev.pharos.wire.proto.mvccpb.Event.EventType;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchEventRulesTest {
    private final WatchEngineHarness bench = new WatchEngineHarness();
    private final Client client = bench.client();

    private static List<Event> events(Client client) {
        return client.sink.take().stream()
                .flatMap(response -> response.getEventsList().stream())
                .toList();
    }

    @Test
    void no_events_follow_the_response_to_a_cancel() {
        client.create(key("a"));
        bench.put("a", "1");
        client.cancel(0);
        bench.put("a", "2");

        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(3);
        assertThat(got.get(2).getCanceled()).isTrue();
        assertThat(got.get(2).getCreated()).isFalse();
        assertThat(got.get(2).getWatchId()).isZero();
        assertThat(got.get(2).getCancelReason()).isEmpty();
        assertThat(got.get(2).getCompactRevision()).isZero();
        assertThat(bench.gauges.watchers()).isZero();
    }

    @Test
    void cancelling_an_unknown_id_has_no_response() {
        client.create(key("a"));
        client.sink.take();
        client.cancel(9);
        client.cancel(-1);
        assertThat(client.sink.take()).isEmpty();
        assertThat(client.sink.requestsDone()).isEqualTo(3);
    }

    @Test
    void filters_drop_events_and_nothing_is_sent_for_an_empty_batch() {
        client.create(key("a", WatchFlag.NO_PUT));
        client.create(key("a", WatchFlag.NO_DELETE));
        client.create(key("a", WatchFlag.NO_PUT, WatchFlag.NO_DELETE));
        client.sink.take();
        bench.put("a", "1");
        bench.delete("a");

        List<WatchResponse> got = client.sink.take();
        assertThat(got).extracting(WatchResponse::getWatchId).containsExactly(1L, 0L);
        assertThat(got)
                .extracting(response -> response.getEvents(0).getType())
                .containsExactly(EventType.PUT, EventType.DELETE);
    }

    @Test
    void the_previous_pair_comes_with_all_but_create_events() {
        bench.put("a", "1");
        client.create(key("a", WatchFlag.PREVIOUS));
        bench.put("a", "2");
        bench.delete("a");
        bench.put("a", "3");

        List<Event> got = events(client);
        assertThat(got)
                .extracting(event -> event.getPrevKv().getValue().toStringUtf8())
                .containsExactly("1", "2", "");
        assertThat(got).extracting(Event::hasPrevKv).containsExactly(true, true, false);
        assertThat(got.get(1).getPrevKv().getModRevision()).isEqualTo(3);
    }

    @Test
    void the_previous_pair_is_only_sent_to_watchers_that_request_it() {
        bench.put("a", "1");
        client.create(key("a"));
        client.create(key("a", WatchFlag.PREVIOUS));
        client.sink.take();
        bench.put("a", "2");
        assertThat(events(client)).extracting(Event::hasPrevKv).containsExactly(false, true);
    }

    @Test
    void the_previous_pair_is_read_from_the_history_if_it_is_not_recent() {
        WatchEngineHarness small =
                new WatchEngineHarness(WatchHubOptions.defaults().withRecentBytes(0));
        small.put("a", "1");
        small.put("b", "1");
        Client one = small.client();
        one.create(key("a", WatchFlag.PREVIOUS));
        one.sink.take();
        small.batchQueue.put(small.history.put("a", "2"));
        while (small.atWorker.isEmpty()) {
            small.turn();
        }
        assertThat(one.sink.take()).as("the event waits for its pair").isEmpty();
        small.settle();
        assertThat(events(one))
                .extracting(event -> event.getPrevKv().getValue().toStringUtf8())
                .containsExactly("1");
    }

    @Test
    void a_compacted_previous_pair_is_omitted() {
        WatchEngineHarness small =
                new WatchEngineHarness(WatchHubOptions.defaults().withRecentBytes(0));
        small.put("a", "1");
        small.put("a", "2");
        small.put("a", "3");
        small.history.compact(3);
        Client one = small.client();
        one.create(since(3, key("a", WatchFlag.PREVIOUS)));
        assertThat(events(one)).extracting(Event::hasPrevKv).containsExactly(false, true);
    }

    @Test
    void a_compacted_previous_pair_is_omitted_even_if_it_is_still_in_memory() {
        Client live = bench.client();
        live.create(key("a", WatchFlag.PREVIOUS));
        for (int i = 0; i < 4; i++) {
            bench.put("a", "" + i);
        }
        assertThat(events(live)).extracting(Event::hasPrevKv).containsExactly(false, true, true, true);
        bench.history.compact(4);

        client.create(since(4, key("a", WatchFlag.PREVIOUS)));
        client.create(since(4, prefix("a", WatchFlag.PREVIOUS, WatchFlag.FRAGMENT)));
        assertThat(events(client)).extracting(Event::hasPrevKv).containsExactly(false, true, false, true);
    }

    @Test
    void a_slow_watcher_gets_no_compacted_previous_pairs() {
        Client slow = bench.slowClient();
        slow.create(key("a", WatchFlag.PREVIOUS));
        for (int i = 0; i < 4; i++) {
            bench.put("a", "" + i);
        }
        bench.history.compact(4);
        slow.makeRoom(10);
        assertThat(events(slow))
                .extracting(event -> event.getPrevKv().getValue().toStringUtf8())
                .containsExactly("", "", "", "2");
    }

    @Test
    void events_come_in_order_of_revision_and_of_execution() {
        client.create(prefix(""));
        bench.txn(Change.put("c", "1"), Change.put("a", "1"), Change.put("b", "1"));
        bench.put("a", "2");
        assertThat(events(client))
                .extracting(event -> event.getKv().getKey().toStringUtf8())
                .containsExactly("c", "a", "b", "a");
    }

    @Test
    void all_events_of_one_revision_come_in_one_message() {
        client.create(prefix("a"));
        client.create(key("b"));
        client.sink.take();
        bench.txn(Change.put("a1", "1"), Change.put("b", "1"), Change.put("a2", "1"));

        List<WatchResponse> got = client.sink.take();
        assertThat(got)
                .extracting(WatchResponse::getWatchId, WatchResponse::getEventsCount)
                .containsExactlyInAnyOrder(tuple(0L, 2), tuple(1L, 1));
    }

    @Test
    void synced_watchers_get_a_message_per_revision() {
        client.create(prefix("a"));
        client.sink.take();
        bench.batchQueue.put(bench.history.put("a1", "1"));
        bench.batchQueue.put(bench.history.put("a2", "1"));
        bench.settle();

        List<WatchResponse> got = client.sink.take();
        assertThat(got).extracting(WatchResponse::getEventsCount).containsExactly(1, 1);
        assertThat(got)
                .extracting(response -> response.getHeader().getRevision())
                .containsExactly(2L, 3L);
    }

    @Test
    void unsynced_watchers_get_many_revisions_in_one_message() {
        for (int i = 0; i < 10; i++) {
            bench.put("a", "" + i);
        }
        client.create(since(2, key("a")));
        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(2);
        assertThat(got.get(1).getEventsCount()).isEqualTo(10);
    }

    @Test
    void a_large_response_is_split_between_events_if_requested() {
        WatchEngineHarness small =
                new WatchEngineHarness(WatchHubOptions.defaults().withFragmentBytes(300));
        Client one = small.client();
        one.create(prefix("a", WatchFlag.FRAGMENT));
        one.create(prefix("a"));
        one.sink.take();
        List<Change> changes = new ArrayList<>();
        for (int i = 0; i < 6; i++) {
            changes.add(Change.put("a" + i, "v".repeat(80)));
        }
        small.txn(changes.toArray(Change[]::new));

        List<WatchResponse> got = one.sink.take();
        assertThat(got).extracting(WatchResponse::getWatchId).containsExactly(0L, 0L, 0L, 1L);
        assertThat(got).extracting(WatchResponse::getFragment).containsExactly(true, true, false, false);
        assertThat(got).extracting(WatchResponse::getEventsCount).containsExactly(2, 2, 2, 6);
        assertThat(got.subList(0, 3)).allSatisfy(piece -> {
            assertThat(piece.getSerializedSize()).isLessThanOrEqualTo(300);
            assertThat(piece.getHeader().getRevision()).isEqualTo(2);
        });
    }

    @Test
    void one_event_is_never_split() {
        WatchEngineHarness small =
                new WatchEngineHarness(WatchHubOptions.defaults().withFragmentBytes(100));
        Client one = small.client();
        one.create(key("a", WatchFlag.FRAGMENT));
        one.sink.take();
        small.put("a", "v".repeat(500));
        small.txn(Change.put("b", "1"), Change.put("a", "v".repeat(500)));
        assertThat(one.sink.take()).extracting(WatchResponse::getFragment).containsExactly(false, false);
    }

    @Test
    void headers_have_the_event_revision_if_synced_and_otherwise_the_current_one() {
        for (int i = 0; i < 5; i++) {
            bench.put("a", "" + i);
        }
        bench.put("b", "1");
        client.create(since(3, key("a")));
        bench.put("a", "live");

        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(3);
        assertThat(got.get(1).getHeader().getRevision()).isEqualTo(7);
        assertThat(got.get(2).getHeader().getRevision()).isEqualTo(8);
        assertThat(got.get(2).getHeader().getClusterId()).isEqualTo(0xfedc_ba98_7654_3210L);
        assertThat(got.get(2).getHeader().getMemberId()).isEqualTo(42);
        assertThat(got.get(2).getHeader().getRaftTerm()).isEqualTo(7);
    }
}
