package dev.pharos.kvstore.watch;

import static dev.pharos.kvstore.watch.WatchEngineHarness.key;
import static dev.pharos.kvstore.watch.WatchEngineHarness.since;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.watch.WatchEngineHarness.Client;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class WatchProgressRulesTest {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration SURELY = INTERVAL.plusSeconds(1);

    private final WatchEngineHarness bench =
            new WatchEngineHarness(WatchHubOptions.defaults().withProgressInterval(INTERVAL));
    private final Client client = bench.client();

    private static void assertProgress(List<WatchResponse> got, long watchId, long revision) {
        assertThat(got).hasSize(1);
        assertThat(got.get(0).getWatchId()).isEqualTo(watchId);
        assertThat(got.get(0).getHeader().getRevision()).isEqualTo(revision);
        assertThat(got.get(0).getEventsCount()).isZero();
        assertThat(got.get(0).getCreated()).isFalse();
        assertThat(got.get(0).getCanceled()).isFalse();
    }

    @Test
    void an_idle_watcher_gets_progress_notifications() {
        client.create(key("a", WatchFlag.PROGRESS));
        client.create(key("a"));
        client.sink.take();
        bench.put("b", "1");
        bench.pass(INTERVAL.minusMillis(1));
        assertThat(client.sink.take()).isEmpty();
        bench.pass(SURELY.minus(INTERVAL).plusMillis(1));
        assertProgress(client.sink.take(), 0, 2);
        bench.pass(SURELY);
        assertProgress(client.sink.take(), 0, 2);
    }

    @Test
    void an_event_in_the_interval_suppresses_one_notification() {
        client.create(key("a", WatchFlag.PROGRESS));
        bench.put("a", "1");
        client.sink.take();
        bench.pass(SURELY);
        assertThat(client.sink.take()).isEmpty();
        bench.pass(SURELY);
        assertProgress(client.sink.take(), 0, 2);
    }

    @Test
    void an_unsynced_watcher_gets_no_progress_notification() {
        bench.put("a", "1");
        Client slow = bench.slowClient();
        slow.create(since(2, key("a", WatchFlag.PROGRESS)));
        slow.makeRoom(1);
        bench.pass(SURELY);
        assertThat(slow.sink.take()).extracting(WatchResponse::getCreated).containsExactly(true);
    }

    @Test
    void a_watcher_with_a_future_start_revision_gets_no_progress_notification() {
        client.create(since(4, key("a", WatchFlag.PROGRESS)));
        client.sink.take();
        bench.put("b", "1");
        bench.put("b", "2");
        bench.pass(SURELY);
        assertThat(client.sink.take()).isEmpty();
        bench.put("b", "3");
        bench.pass(SURELY);
        assertProgress(client.sink.take(), 0, 4);
    }

    @Test
    void a_request_is_answered_once_for_the_whole_stream() {
        client.create(key("a"));
        client.create(key("b"));
        bench.put("a", "1");
        client.sink.take();
        client.askProgress();
        assertProgress(client.sink.take(), -1, 2);
        assertThat(client.sink.requestsDone()).isEqualTo(3);
    }

    @Test
    void a_stream_without_watchers_gets_nothing() {
        client.askProgress();
        assertThat(client.sink.take()).isEmpty();
        assertThat(client.sink.requestsDone()).isEqualTo(1);
    }

    @Test
    void a_progress_request_is_ignored_while_a_watcher_waits_for_a_future_revision() {
        client.create(key("a"));
        client.create(since(3, key("b")));
        client.sink.take();
        client.askProgress();
        assertThat(client.sink.take()).isEmpty();
        bench.put("c", "1");
        bench.put("c", "2");
        client.askProgress();
        assertProgress(client.sink.take(), -1, 3);
    }

    @Test
    void a_watcher_with_a_future_start_revision_is_synced_once_that_is_reached() {
        client.create(since(3, key("a")));
        client.create(since(3, key("a")));
        bench.put("a", "1");
        client.sink.take();
        client.sink.fillUp();
        client.makeRoom(1);
        bench.put("a", "2");
        client.makeRoom(10);
        client.sink.take();
        client.askProgress();
        assertProgress(client.sink.take(), -1, 3);
    }

    @Test
    void a_progress_request_is_ignored_while_a_watcher_is_unsynced() {
        bench.put("a", "1");
        bench.put("a", "2");
        Client slow = bench.slowClient();
        slow.create(since(2, key("a")));
        slow.makeRoom(1);
        bench.engine.requestProgress(slow.stream);
        slow.makeRoom(1);
        List<WatchResponse> got = slow.sink.take();
        assertThat(got).hasSize(2);
        assertThat(got.get(1).getEventsCount()).isEqualTo(2);
        slow.makeRoom(5);
        assertThat(slow.sink.take()).extracting(WatchResponse::getEventsCount).containsOnly(0);
    }

    @Test
    void the_progress_covers_what_readers_could_see_at_the_request() {
        client.create(key("a"));
        client.sink.take();
        bench.batchQueue.put(bench.history.put("a", "1"));
        bench.engine.requestProgress(client.stream);
        bench.settle();

        List<WatchResponse> got = client.sink.take();
        assertThat(got).hasSize(2);
        assertThat(got.get(0).getEventsCount()).isEqualTo(1);
        assertProgress(got.subList(1, 2), -1, 2);
    }

    @Test
    void no_event_follows_a_progress_notification_with_a_higher_revision() {
        client.create(key("a"));
        client.sink.take();
        client.sink.fillUp();
        bench.put("a", "1");
        client.askProgress();
        assertThat(client.sink.take()).isEmpty();
        client.makeRoom(1);
        bench.put("a", "2");
        client.makeRoom(10);

        WatchValidator judge = new WatchValidator(Protos.events(bench.history.everything()), 0);
        List<WatchResponse> got = client.sink.take();
        assertThat(got.stream().mapToInt(WatchResponse::getEventsCount).sum()).isEqualTo(2);
        List<WatchResponse> all = new java.util.ArrayList<>();
        all.add(WatchResponse.newBuilder().setCreated(true).build());
        all.addAll(got);
        assertThat(judge.judge(new WatchValidator.Watched(Protos.request(since(1, key("a"))), all)))
                .isEmpty();
    }

    @Test
    void pending_progress_requests_get_a_single_response() {
        client.create(key("a"));
        client.sink.take();
        client.sink.fillUp();
        for (int i = 0; i < 100; i++) {
            client.askProgress();
        }
        client.makeRoom(10);
        assertProgress(client.sink.take(), -1, 1);
    }
}
