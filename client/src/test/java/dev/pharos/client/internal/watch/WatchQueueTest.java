package dev.pharos.client.internal.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.client.Client;
import dev.pharos.client.Requests;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.wire.proto.etcdserverpb.CompactionRequest;
import dev.pharos.wire.proto.mvccpb.Event;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(300)
final class WatchQueueTest {
    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private Client client;
    private WatchQueue watchQueue;

    @BeforeEach
    void start() throws InterruptedException {
        cluster = LocalCluster.start(directory);
        client = Client.connect(cluster.endpoint());
        watchQueue = client.rpc().watchQueue();
    }

    @AfterEach
    void stop() {
        watchQueue.close();
        client.close();
        cluster.close();
    }

    private void put(String key, String value) {
        client.rpc().kv().put(Requests.put(key, value), Requests.TIMEOUT).join();
    }

    private List<String> values(int count) throws InterruptedException {
        List<String> values = new ArrayList<>();
        while (values.size() < count) {
            for (Event event : watchQueue.take().response().orElseThrow().getEventsList()) {
                values.add(event.getKv().getValue().toStringUtf8());
            }
        }
        return values;
    }

    @Test
    void earlier_events_are_delivered_first() throws InterruptedException {
        put("a", "1");
        put("a", "2");
        watchQueue.open(Requests.watch("a", 2));
        assertThat(values(2)).containsExactly("1", "2");
        put("a", "3");
        assertThat(values(1)).containsExactly("3");
    }

    @Test
    void no_event_is_lost_or_duplicated_after_a_server_restart() throws InterruptedException {
        put("a", "1");
        watchQueue.open(Requests.watch("a", 2));
        assertThat(values(1)).containsExactly("1");
        put("a", "2");
        cluster.member(0).stop();
        cluster.member(0).start();
        put("a", "3");
        assertThat(values(2)).containsExactly("2", "3");
    }

    @Test
    void notifications_belong_to_their_watch() throws InterruptedException {
        Set<StreamWatch> expected = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            expected.add(watchQueue.open(Requests.watch("key" + i, 1)));
        }
        for (int i = 0; i < 100; i++) {
            put("key" + i, "value" + i);
        }
        Set<StreamWatch> received = new HashSet<>();
        while (received.size() < 100) {
            WatchNotification notification = watchQueue.take();
            String key = notification.watch().request().getKey().toStringUtf8();
            assertThat(notification
                            .response()
                            .orElseThrow()
                            .getEvents(0)
                            .getKv()
                            .getKey()
                            .toStringUtf8())
                    .isEqualTo(key);
            received.add(notification.watch());
        }
        assertThat(received).isEqualTo(expected);
    }

    @Test
    void a_watch_from_a_compacted_revision_ends() throws InterruptedException {
        put("a", "1");
        put("a", "2");
        client.rpc()
                .kv()
                .compact(CompactionRequest.newBuilder().setRevision(3).build(), Requests.TIMEOUT)
                .join();
        watchQueue.open(Requests.watch("a", 1));
        WatchNotification end = watchQueue.take();
        assertThat(end.isEnd()).isTrue();
        assertThat(end.isCompacted()).isTrue();
    }

    @Test
    void a_progress_notification_can_be_requested() throws InterruptedException {
        put("a", "1");
        watchQueue.open(Requests.watch("a", 2));
        assertThat(values(1)).containsExactly("1");
        put("other", "1");
        watchQueue.requestProgress();
        WatchNotification notification = watchQueue.take();
        assertThat(notification.isProgress()).isTrue();
        assertThat(notification.response().orElseThrow().getHeader().getRevision())
                .isEqualTo(3);
    }

    @Test
    void a_cancelled_watch_gets_no_more_notifications() throws InterruptedException {
        StreamWatch first = watchQueue.open(Requests.watch("a", 1));
        StreamWatch second = watchQueue.open(Requests.watch("a", 1));
        put("a", "1");
        assertThat(List.of(watchQueue.take().watch(), watchQueue.take().watch()))
                .containsExactlyInAnyOrder(first, second);
        first.cancel();
        put("a", "2");
        assertThat(watchQueue.take().watch()).isSameAs(second);
        put("a", "3");
        assertThat(watchQueue.take().watch()).isSameAs(second);
    }
}
