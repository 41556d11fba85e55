package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.FaultInjectingProxy;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Watches after connections broke, or after events were compacted before they could be delivered. */
@EveryServer
@Timeout(120)
final class WatchResumptionTest extends ClientTestBase {
    private final RecordingListener recordingListener = new RecordingListener();
    private FaultInjectingProxy proxy;
    private Client proxiedClient;

    WatchResumptionTest(TestServer server) {
        super(server);
    }

    @BeforeEach
    void connect() {
        proxy = FaultInjectingProxy.forServer(server.endpoint());
        proxiedClient = Client.connect(proxy.endpoint());
    }

    @AfterEach
    void disconnect() {
        proxiedClient.close();
        proxy.close();
    }

    /** Compacts an event that existing watches have not received yet. */
    private void compactMissedRevisions() {
        kv.put("unwatched", "x");
        kv.compact(kv.put("unwatched", "x").revision());
    }

    @Test
    void no_event_is_lost_or_duplicated_when_connections_break() throws InterruptedException {
        proxiedClient.watch(WatchOptions.key("a"), recordingListener);
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            kv.put("a", "" + i);
            expected.add("+a=" + i);
            if (i % 4 == 0) {
                proxy.breakConnections();
            }
        }
        recordingListener.await(Map.of("a", "19")::equals);
        assertThat(recordingListener.drain().stream().flatMap(batch -> RecordingListener.texts(batch).stream()))
                .containsExactlyElementsOf(expected);
    }

    @Test
    void a_watch_resynchronises_after_a_compaction() throws InterruptedException {
        kv.put("a", "1");
        kv.put("b", "1");
        proxiedClient.watch(WatchOptions.prefix(""), recordingListener);
        proxy.block();
        kv.put("a", "2");
        kv.delete("b");
        kv.put("c", "1");
        kv.put("c", "2");
        kv.put("d", "came and went");
        kv.delete("d");
        compactMissedRevisions();
        proxy.heal();
        WatchBatch difference = recordingListener.next();
        assertThat(difference.origin()).isEqualTo(Origin.RESYNC);
        assertThat(RecordingListener.texts(difference)).containsExactly("+a=2", "+c=2", "+unwatched=x", "-b");
        kv.put("a", "3");
        WatchBatch next = recordingListener.next();
        assertThat(next.origin()).isEqualTo(Origin.EVENTS);
        assertThat(RecordingListener.texts(next)).containsExactly("+a=3");
    }

    @Test
    void a_resynchronisation_does_not_repeat_unchanged_keys() throws InterruptedException {
        kv.put("a", "1");
        proxiedClient.watch(WatchOptions.key("a"), recordingListener);
        proxy.block();
        compactMissedRevisions();
        proxy.heal();
        recordingListener.nextProgress();
        kv.put("a", "2");
        assertThat(RecordingListener.texts(recordingListener.next())).containsExactly("+a=2");
    }

    @Test
    void a_watch_with_failOnCompaction_ends_on_compaction() {
        proxiedClient.watch(WatchOptions.key("a").failOnCompaction(), recordingListener);
        proxy.block();
        kv.put("a", "1");
        compactMissedRevisions();
        proxy.heal();
        assertThat(recordingListener.end().is(EtcdError.COMPACTED)).isTrue();
        assertThat(recordingListener.drain()).isEmpty();
    }

    @Test
    void a_watch_from_a_compacted_revision_gets_the_current_state() throws InterruptedException {
        long first = kv.put("a", "1").revision();
        kv.put("a", "2");
        compactMissedRevisions();
        proxiedClient.watch(WatchOptions.key("a").fromRevision(first), recordingListener);
        WatchBatch batch = recordingListener.next();
        assertThat(batch.origin()).isEqualTo(Origin.SNAPSHOT);
        assertThat(RecordingListener.texts(batch)).containsExactly("+a=2");
        RecordingListener strict = new RecordingListener();
        proxiedClient.watchAsync(WatchOptions.key("a").fromRevision(first).failOnCompaction(), strict);
        assertThat(strict.end().is(EtcdError.COMPACTED)).isTrue();
    }

    @Test
    void a_slow_listener_resynchronises_after_a_compaction() throws InterruptedException {
        Semaphore steps = new Semaphore(0);
        RecordingListener slow = new RecordingListener();
        proxiedClient.watch(WatchOptions.prefix(""), batch -> {
            steps.acquireUninterruptibly();
            slow.onEvents(batch);
        });
        proxiedClient.watch(WatchOptions.prefix(""), recordingListener);
        String large = "x".repeat(100_000);
        for (int i = 0; i < 40; i++) {
            kv.put("a", large + i);
        }
        kv.put("b", "1");
        recordingListener.await(state -> state.containsKey("b"));
        compactMissedRevisions();
        steps.release(1000);
        slow.await(state -> state.containsKey("unwatched"));
        List<WatchBatch> batch = slow.drain();
        assertThat(batch.get(0).origin()).isEqualTo(Origin.EVENTS);
        assertThat(batch.get(batch.size() - 1).origin()).isEqualTo(Origin.RESYNC);
        assertThat(batch).hasSizeLessThan(40);
        assertThat(slow.state()).isEqualTo(recordingListener.state());
    }

    @Test
    void a_watch_starts_when_the_server_becomes_reachable() throws InterruptedException {
        proxy.block();
        Watcher watcher = proxiedClient.watchAsync(WatchOptions.key("a").withInitialState(), recordingListener);
        kv.put("a", "1");
        proxy.heal();
        assertThat(RecordingListener.texts(recordingListener.next())).containsExactly("+a=1");
        assertThat(watcher.ready().join()).isPositive();
    }

    @Test
    void syncAsync_fails_without_a_server() {
        try (Client impatient = Client.builder()
                .endpoints(List.of(proxy.endpoint()))
                .callTimeout(Duration.ofMillis(500))
                .build()) {
            Watcher watcher = impatient.watchAsync(WatchOptions.key("a"), recordingListener);
            watcher.ready().join();
            proxy.block();
            assertThatThrownBy(() -> Futures.await(watcher.syncAsync())).isInstanceOf(CallFailedException.class);
        }
    }
}
