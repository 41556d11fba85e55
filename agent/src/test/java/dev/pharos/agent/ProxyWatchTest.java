package dev.pharos.agent;

import static dev.pharos.agent.RawClient.prefix;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.agent.RawClient.WatchStream;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.wire.proto.etcdserverpb.WatchCancelRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Watches through the agent. The numbers in the names are the reports of such failures in etcd's own proxy. */
@Timeout(240)
@Tag("long")
final class ProxyWatchTest {
    private LocalCluster cluster;
    private FaultInjectingProxy network;
    private TestProxy proxy;
    private RawClient direct;
    private RawClient local;

    @BeforeEach
    void start(@TempDir Path folder) throws InterruptedException {
        cluster = LocalCluster.start(folder);
        network = FaultInjectingProxy.forServer(cluster.endpoint());
        proxy = TestProxy.start(network.endpoint(), "--follow=app/", "--max-shared-watches=20");
        direct = RawClient.connect(cluster.endpoint());
        local = RawClient.connect(proxy.endpoint());
        proxy.awaitMetric("live_views", 1);
    }

    @AfterEach
    void stop() {
        local.close();
        direct.close();
        proxy.close();
        network.close();
        cluster.close();
    }

    private void awaitWatchersOnCluster(long count) {
        int port = URI.create(cluster.clientUrl()).getPort();
        // One more is that of the view.
        TestAgent.await(() -> assertThat(TestProxy.metric(port, "etcd_debugging_mvcc_watcher_total"))
                .isEqualTo(count + 1));
    }

    @Test
    void a_thousand_watchers_cost_the_cluster_one_and_none_when_they_leave_etcd_9839() {
        List<WatchStream> streams =
                Stream.generate(() -> local.watch(prefix("a"))).limit(1000).toList();
        direct.put("a1", "x");

        streams.forEach(stream -> assertThat(stream.events(1)).containsExactly("a1=x"));
        awaitWatchersOnCluster(1);
        streams.forEach(WatchStream::cancel);
        awaitWatchersOnCluster(0);
        proxy.awaitMetric("watches", 0);
        proxy.awaitMetric("open_calls", 0);
    }

    @Test
    void watches_of_different_keys_in_a_followed_prefix_share_one() {
        WatchStream first = local.watch(prefix("app/1"));
        WatchStream second = local.watch(prefix("app/2"));
        direct.putAll(List.of("app/1", "app/2", "app/3"), "x");

        assertThat(first.events(1)).containsExactly("app/1=x");
        assertThat(second.events(1)).containsExactly("app/2=x");
        awaitWatchersOnCluster(1);
    }

    @Test
    void a_watch_from_the_past_joins_the_others_when_it_has_caught_up() {
        long past = direct.put("a", "1");
        direct.put("a", "2");
        WatchStream present = local.watch(prefix("a"));
        WatchStream late = local.watch(prefix("a").setStartRevision(past));
        assertThat(late.events(2)).containsExactly("a=1", "a=2");

        direct.put("a", "3");

        assertThat(late.events(1)).containsExactly("a=3");
        assertThat(present.events(1)).containsExactly("a=3");
        awaitWatchersOnCluster(1);
    }

    @Test
    void a_watch_after_a_compacted_one_gets_its_events_etcd_10650() {
        direct.put("a", "1");
        direct.put("a", "2");
        long compacted = direct.put("a", "3");
        direct.compact(compacted);
        WatchStream stream = local.watch(prefix("a").setStartRevision(2));
        assertThat(stream.next().getCompactRevision()).isEqualTo(compacted);

        stream.create(prefix("a").setStartRevision(compacted));
        direct.put("a", "4");

        assertThat(stream.events(2)).containsExactly("a=3", "a=4");
    }

    @Test
    void watches_go_on_after_the_stream_to_the_cluster_breaks_etcd_18231_and_21813() {
        WatchStream before = local.watch(prefix("a"));
        direct.put("a", "1");
        assertThat(before.events(1)).containsExactly("a=1");

        network.breakConnections();
        direct.put("a", "2");
        WatchStream after = local.watch(prefix("a"));
        direct.put("a", "3");

        assertThat(before.events(2)).containsExactly("a=2", "a=3");
        assertThat(after.events(1)).containsExactly("a=3");
    }

    @Test
    void events_that_are_compacted_during_an_outage_end_the_watch_instead_of_being_skipped() {
        WatchStream stream = local.watch(prefix("a"));
        awaitWatchersOnCluster(1);
        network.block();
        direct.put("a", "1");
        direct.put("a", "2");
        long compacted = direct.put("a", "3");
        direct.compact(compacted);
        network.breakConnections();
        network.heal();

        WatchResponse end = stream.next();

        assertThat(end.getCanceled()).isTrue();
        assertThat(end.getCompactRevision()).isEqualTo(compacted);
    }

    @Test
    void a_progress_request_is_answered_after_the_events_of_all_watches() {
        WatchStream stream = local.watch(prefix("a"));
        stream.create(prefix("b"));
        for (int round = 0; round < 50; round++) {
            direct.put("a", "x");
            long revision = direct.put("other", "x");
            stream.requestProgress();

            assertThat(stream.events(1)).containsExactly("a=x");
            WatchResponse progress = stream.next();
            assertThat(progress.getWatchId()).isEqualTo(-1);
            assertThat(progress.getHeader().getRevision()).isEqualTo(revision);
        }
    }

    @Test
    void a_watch_that_requires_a_leader_fails_while_the_cluster_is_away_and_others_wait() throws InterruptedException {
        WatchStream strict = local.with("hasleader", "true").watch(prefix("a"));
        WatchStream patient = local.watch(prefix("a"));
        cluster.member(0).stop();

        assertThatThrownBy(strict::next).hasMessageStartingWith("UNAVAILABLE");
        cluster.member(0).start();
        TestAgent.await(() -> direct.get("a"));
        direct.put("a", "1");
        assertThat(patient.events(1)).containsExactly("a=1");
    }

    @Test
    void a_watch_ends_if_the_cluster_comes_back_with_fewer_revisions() throws InterruptedException {
        WatchStream stream = local.watch(prefix("a"));
        direct.put("app/old", "x");
        direct.put("a", "1");
        stream.events(2);

        cluster.member(0).stop();
        DurableDirectories.remove(cluster.member(0).dataDir());
        cluster.member(0).start();

        assertThatThrownBy(stream::next).hasMessageContaining("the cluster has lost revisions");
        assertThat(local.get("app/old")).isEmpty();
        proxy.awaitMetric("live_views", 1);
        assertThat(local.getSerializable("app/old")).isEmpty();
    }

    @Test
    void a_client_that_does_not_read_delays_nobody_and_misses_nothing() {
        try (RawClient stalled = RawClient.connect(proxy.endpoint())) {
            WatchStream slow = stalled.watch(prefix("a"));
            WatchStream fast = local.watch(prefix("a"));
            List<String> expected = new ArrayList<>();
            // Several times what the agent keeps.
            for (int number = 0; number < 300; number++) {
                String value = number + "x".repeat(50_000);
                direct.put("a", value);
                expected.add("a=" + value);
                assertThat(fast.events(1).equals(List.of("a=" + value))).isTrue();
            }

            assertThat(slow.events(expected.size()).equals(expected)).isTrue();
        }
    }

    @Test
    void a_million_events_arrive_once_and_in_order_while_connections_break_etcd_9988() throws Exception {
        int watchers = 10;
        int revisions = 1000;
        List<String> keys =
                IntStream.range(0, 100).mapToObj(number -> "app/" + number).toList();
        long first = direct.put("other", "x") + 1;
        ExecutorService threads = Executors.newCachedThreadPool();
        List<Future<?>> readers = new ArrayList<>();
        for (int written = 0; written < revisions; written++) {
            if (written % (revisions / watchers) == 0) {
                WatchStream stream = local.watch(prefix("app/").setStartRevision(first));
                readers.add(threads.submit(() -> readAll(stream, keys, revisions)));
            } else if (written % 170 == 0) {
                network.breakConnections();
            }
            direct.putAll(keys, Integer.toString(written));
        }

        for (Future<?> reader : readers) {
            reader.get();
        }
        threads.shutdown();
    }

    private static void readAll(WatchStream stream, List<String> keys, int revisions) {
        for (int seen = 0; seen < revisions * keys.size(); ) {
            for (String event : stream.events(1)) {
                String expected = keys.get(seen % keys.size()) + "=" + seen / keys.size();
                if (!event.equals(expected)) {
                    throw new AssertionError("expected " + expected + " but got " + event);
                }
                seen++;
            }
        }
    }

    @Test
    void watches_beyond_the_shared_ones_take_one_stream_and_also_survive_a_break() throws Exception {
        List<String> keys =
                IntStream.range(100, 200).mapToObj(number -> "k" + number).toList();
        WatchStream stream = local.watchStream();
        keys.forEach(key -> stream.create(prefix(key)));
        awaitWatchersOnCluster(keys.size());
        assertThat(TestProxy.metric(
                        URI.create(cluster.clientUrl()).getPort(), "etcd_debugging_mvcc_watch_stream_total"))
                .isEqualTo(1 + 20 + 1);
        stream.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(99))
                .build());
        assertThat(stream.next().getCanceled()).isTrue();
        awaitWatchersOnCluster(keys.size() - 1);

        for (String value : List.of("before", "after")) {
            long revision = direct.putAll(keys, value);
            assertThat(stream.events(99))
                    .containsExactlyInAnyOrderElementsOf(keys.stream()
                            .limit(99)
                            .map(key -> key + "=" + value)
                            .toList());
            direct.put("other", "x");
            stream.requestProgress();
            assertThat(stream.next().getHeader().getRevision()).isEqualTo(revision + 1);
            network.breakConnections();
        }
    }
}
