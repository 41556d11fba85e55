package dev.pharos.kvstore.watch;

import static dev.pharos.kvstore.watch.WatchEngineHarness.key;
import static dev.pharos.kvstore.watch.WatchEngineHarness.prefix;
import static dev.pharos.kvstore.watch.WatchEngineHarness.since;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.watch.WatchEngineHarness.Client;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class WatchLaggingTest {
    private static final WatchHubOptions NOTHING_RECENT =
            WatchEngineHarness.optionsWith(new ReadLimit(10, 1 << 20)).withRecentBytes(0);

    private static List<Long> revisions(List<WatchResponse> responses) {
        return responses.stream()
                .flatMap(response -> response.getEventsList().stream())
                .map(event -> event.getKv().getModRevision())
                .toList();
    }

    private static List<Long> range(long first, long last) {
        return LongStream.rangeClosed(first, last).boxed().toList();
    }

    @Test
    void a_full_connection_gets_nothing_and_loses_nothing() {
        WatchEngineHarness bench = new WatchEngineHarness();
        Client client = bench.client();
        client.create(key("a"));
        client.sink.fillUp();
        for (int i = 0; i < 500; i++) {
            bench.put("a", "" + i);
        }
        assertThat(client.sink.take()).hasSize(1);
        assertThat(bench.gauges.slowWatchers()).isEqualTo(1);
        assertThat(bench.engine.oldestNeededRevision(1)).isOne();
        assertThat(bench.engine.oldestNeededRevision(3)).isZero();

        client.makeRoom(1000);
        assertThat(revisions(client.sink.take())).isEqualTo(range(2, 501));
        assertThat(bench.engine.oldestNeededRevision(1)).isZero();
        assertThat(client.sink.overruns()).isZero();
        assertThat(bench.gauges.slowWatchers()).isZero();
        assertThat(bench.history.reads()).as("recent events need no history").isZero();
    }

    @Test
    void a_crowd_gets_waiting_revisions_in_one_response_and_its_slow_member_loses_none() {
        WatchEngineHarness bench = new WatchEngineHarness();
        List<Client> crowd =
                IntStream.range(0, 300).mapToObj(i -> bench.client()).toList();
        crowd.forEach(client -> client.create(prefix("a")));
        crowd.forEach(client -> client.sink.take());
        Client slow = crowd.get(0);
        slow.sink.fillUp();

        IntStream.range(0, 5).forEach(i -> bench.batchQueue.put(bench.history.put("a" + i, "")));
        bench.settle();
        slow.makeRoom(10);

        assertThat(crowd).allSatisfy(client -> {
            List<WatchResponse> responses = client.sink.take();
            assertThat(responses)
                    .singleElement()
                    .matches(response -> response.getHeader().getRevision() == 6);
            assertThat(revisions(responses)).isEqualTo(range(2, 6));
        });
    }

    @Test
    void a_slow_stream_does_not_delay_others() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        Client slow = bench.slowClient();
        slow.create(prefix(""));
        Client fast = bench.client();
        fast.create(prefix(""));
        fast.sink.take();
        for (int i = 0; i < 100; i++) {
            bench.put("a", "" + i);
            assertThat(revisions(fast.sink.take())).containsExactly(2L + i);
        }
        assertThat(slow.sink.take()).isEmpty();
    }

    @Test
    void older_events_are_read_from_the_history_in_batches() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        Client client = bench.client();
        client.create(key("a"));
        client.sink.take();
        client.sink.fillUp();
        for (int i = 0; i < 95; i++) {
            bench.put("a", "" + i);
        }
        client.makeRoom(1000);
        List<WatchResponse> got = client.sink.take();
        assertThat(revisions(got)).isEqualTo(range(2, 96));
        assertThat(got)
                .extracting(WatchResponse::getEventsCount)
                .allSatisfy(count -> assertThat(count).isLessThanOrEqualTo(10));
    }

    @Test
    void watchers_at_the_same_revision_share_history_reads() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        for (int i = 0; i < 100; i++) {
            bench.put("a", "" + i);
        }
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            Client client = bench.client();
            bench.engine.create(client.stream, since(2, key("a")));
            clients.add(client);
        }
        bench.settle();
        clients.forEach(client -> assertThat(revisions(client.sink.take())).isEqualTo(range(2, 101)));
        assertThat(bench.history.reads()).isLessThan(20);
    }

    @Test
    void a_connection_that_fills_up_in_the_middle_of_a_revision_gets_every_event_once() {
        WatchEngineHarness bench = new WatchEngineHarness();
        Client client = bench.client();
        for (int i = 0; i < 10; i++) {
            client.create(key("a"));
        }
        client.sink.take();
        client.sink.fillUp();
        client.makeRoom(4);
        bench.put("a", "1");
        assertThat(client.sink.responses()).hasSize(4);
        bench.put("a", "2");
        for (int i = 0; i < 30; i++) {
            client.makeRoom(1);
        }

        List<WatchResponse> got = client.sink.take();
        for (long id = 0; id < 10; id++) {
            long watch = id;
            assertThat(revisions(got.stream()
                            .filter(response -> response.getWatchId() == watch)
                            .toList()))
                    .containsExactly(2L, 3L);
        }
        assertThat(client.sink.overruns()).isZero();
    }

    @Test
    void a_slow_watcher_behind_a_compaction_is_canceled() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        Client client = bench.client();
        client.create(key("a"));
        client.create(since(20, key("a")));
        client.sink.take();
        client.sink.fillUp();
        for (int i = 0; i < 30; i++) {
            bench.put("a", "" + i);
        }
        bench.history.compact(20);
        client.makeRoom(100);

        List<WatchResponse> got = client.sink.take();
        assertThat(got.get(0).getWatchId()).isZero();
        assertThat(got.get(0).getCanceled()).isTrue();
        assertThat(got.get(0).getCompactRevision()).isEqualTo(20);
        assertThat(got.get(0).getHeader().getRevision()).isZero();
        assertThat(got.subList(1, got.size()))
                .extracting(WatchResponse::getWatchId)
                .containsOnly(1L);
        assertThat(revisions(got)).isEqualTo(range(20, 31));
    }

    @Test
    void a_compaction_during_a_history_read_cancels_the_watch() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        for (int i = 0; i < 100; i++) {
            bench.put("a", "" + i);
        }
        Client client = bench.client();
        bench.engine.create(client.stream, since(2, key("a")));
        while (bench.atWorker.isEmpty()) {
            bench.turn();
        }
        bench.history.compact(50);
        bench.settle();

        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(2);
        assertThat(got.get(1).getCompactRevision()).isEqualTo(50);
    }

    @Test
    void events_dropped_from_the_queue_are_read_from_the_history() {
        WatchEngineHarness bench =
                new WatchEngineHarness(WatchHubOptions.defaults(), new ChangeBatchQueue(10, 1 << 20), 1);
        Client client = bench.client();
        client.create(key("a"));
        client.sink.take();
        for (int i = 0; i < 100; i++) {
            bench.batchQueue.put(bench.history.put("a", "" + i));
        }
        bench.settle();
        assertThat(revisions(client.sink.take())).isEqualTo(range(2, 101));
        assertThat(bench.history.reads()).isPositive();

        bench.put("a", "live again");
        assertThat(revisions(client.sink.take())).containsExactly(102L);
    }

    @Test
    void unreported_changes_are_read_from_the_history() {
        WatchEngineHarness bench = new WatchEngineHarness();
        Client client = bench.client();
        client.create(key("a"));
        client.sink.take();
        bench.history.put("a", "untold");
        bench.put("a", "told");
        assertThat(revisions(client.sink.take())).containsExactly(2L, 3L);
    }

    @Test
    void watchers_continue_after_a_snapshot() {
        WatchEngineHarness bench = new WatchEngineHarness();
        Client client = bench.client();
        client.create(key("a"));
        client.create(since(60, key("a")));
        bench.put("a", "before");
        client.sink.take();
        for (int i = 0; i < 50; i++) {
            bench.history.put("a", "" + i);
        }
        bench.batchQueue.discard(bench.history.revision());
        bench.settle();
        assertThat(revisions(client.sink.take())).isEqualTo(range(3, 52));

        bench.put("a", "after");
        assertThat(revisions(client.sink.take())).containsExactly(53L);
    }

    @Test
    void watchers_are_canceled_if_a_snapshot_has_compacted_their_revision() {
        WatchEngineHarness bench = new WatchEngineHarness();
        Client client = bench.client();
        client.create(key("a"));
        client.sink.take();
        for (int i = 0; i < 50; i++) {
            bench.history.put("a", "" + i);
        }
        bench.history.compact(40);
        bench.batchQueue.discard(bench.history.revision());
        bench.settle();
        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(1);
        assertThat(got.get(0).getCompactRevision()).isEqualTo(40);
    }

    @Test
    void a_delete_at_the_compact_revision_is_still_sent() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        bench.put("a", "1");
        bench.put("a", "2");
        bench.delete("a");
        bench.put("a", "3");
        bench.history.compact(4);
        Client client = bench.client();
        client.create(since(4, key("a")));
        assertThat(revisions(client.sink.take())).containsExactly(4L, 5L);
    }

    @Test
    void a_stream_can_be_closed_while_it_is_unsynced() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        Client client = bench.slowClient();
        client.create(since(1, prefix("")));
        for (int i = 0; i < 50; i++) {
            bench.put("a", "" + i);
        }
        bench.engine.ready(client.stream);
        bench.engine.close(client.stream);
        bench.settle();
        bench.put("a", "more");
        assertThat(bench.gauges.streams()).isZero();
        assertThat(bench.gauges.watchers()).isZero();
        assertThat(bench.gauges.slowWatchers()).isZero();
        assertThat(client.sink.take()).isEmpty();
    }

    @Test
    void a_watcher_is_canceled_if_the_events_of_a_revision_exceed_the_memory() {
        ChangeBatchQueue losesAll = new ChangeBatchQueue(1, 1);
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT.withRevisionBytes(10_000), losesAll, 1);
        Client everything = bench.client();
        everything.create(prefix(""));
        Client some = bench.client();
        some.create(prefix("key-00"));
        Client one = bench.client();
        one.create(key("other"));
        List.of(everything, some, one).forEach(client -> client.sink.take());

        MemoryHistory.Change[] changes = IntStream.range(0, 1000)
                .mapToObj(key -> MemoryHistory.Change.put(String.format("key-%03d", key), "v"))
                .toArray(MemoryHistory.Change[]::new);
        bench.txn(changes);
        bench.put("other", "w");

        List<WatchResponse> told = everything.sink.take();
        assertThat(told).hasSize(1);
        assertThat(told.get(0).getCanceled()).isTrue();
        assertThat(told.get(0).getCompactRevision()).isZero();
        assertThat(told.get(0).getCancelReason()).contains("more keys changed in one revision");
        assertThat(revisions(some.sink.take())).containsOnly(2L).hasSize(10);
        assertThat(revisions(one.sink.take())).containsExactly(3L);

        everything.create(prefix(""));
        everything.sink.take();
        bench.put("other", "x");
        assertThat(revisions(everything.sink.take())).containsExactly(4L);
    }

    @Test
    void previous_pairs_are_read_in_parts_and_a_revision_with_too_many_cancels_only_their_watchers() {
        WatchEngineHarness bench = new WatchEngineHarness(
                NOTHING_RECENT.withRevisionBytes(50_000), new ChangeBatchQueue(1000, 1 << 20), 1);
        List<String> keys =
                IntStream.range(10, 50).mapToObj(key -> "key-" + key).toList();
        keys.forEach(key -> bench.put(key, "v".repeat(10_000)));
        Client withPrevious = bench.client();
        withPrevious.create(prefix("key-", WatchFlag.PREVIOUS));
        Client plain = bench.client();
        plain.create(prefix("key-"));
        Client narrow = bench.client();
        narrow.create(key("key-49", WatchFlag.PREVIOUS));
        List.of(withPrevious, plain, narrow).forEach(client -> client.sink.take());

        long first = bench.history.revision() + 1;
        keys.subList(0, 20).forEach(bench::delete);
        bench.txn(
                keys.subList(20, 40).stream().map(MemoryHistory.Change::delete).toArray(MemoryHistory.Change[]::new));
        Client late = bench.client();
        late.create(since(first, prefix("key-", WatchFlag.PREVIOUS)));

        for (Client client : List.of(withPrevious, late)) {
            List<WatchResponse> told = client.sink.take();
            assertThat(told.stream().flatMap(response -> response.getEventsList().stream()))
                    .hasSize(20)
                    .allMatch(event -> event.getPrevKv().getValue().size() == 10_000);
            assertThat(told.get(told.size() - 1).getCancelReason()).contains("more keys changed in one revision");
        }
        assertThat(revisions(plain.sink.take())).hasSize(40);
        assertThat(revisions(narrow.sink.take())).containsExactly(first + 20);
    }

    @Test
    void a_watcher_that_arrives_while_previous_pairs_are_read_holds_up_no_others() {
        WatchEngineHarness bench = new WatchEngineHarness(NOTHING_RECENT);
        bench.put("large", "v".repeat(2_000_000));
        bench.put("small", "v");
        Client early = bench.client();
        early.create(key("large", WatchFlag.PREVIOUS));
        Client late = bench.client();
        early.sink.take();

        long revision = bench.history.revision() + 1;
        bench.batchQueue.put(
                bench.history.txn(MemoryHistory.Change.delete("large"), MemoryHistory.Change.delete("small")));
        bench.turn();
        bench.engine.create(late.stream, since(revision, key("small", WatchFlag.PREVIOUS)));
        WatchEngineHarness.runOne(bench.atWorker);
        WatchEngineHarness.runOne(bench.atHome);
        assertThat(revisions(early.sink.take())).containsExactly(revision);

        bench.settle();
        assertThat(late.sink.take())
                .last()
                .matches(response -> response.getEvents(0).hasPrevKv());
    }
}
