package dev.pharos.client.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.client.Client;
import dev.pharos.client.ClientTestBase;
import dev.pharos.client.Requests;
import dev.pharos.client.kv.Delete;
import dev.pharos.client.kv.Get;
import dev.pharos.client.kv.Put;
import dev.pharos.client.kv.Txn;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.testservers.EveryServer;
import dev.pharos.testservers.TestServer;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@EveryServer
@Timeout(120)
final class WatcherTest extends ClientTestBase {
    private final RecordingListener recordingListener = new RecordingListener();

    WatcherTest(TestServer server) {
        super(server);
    }

    private static List<String> texts(WatchBatch batch) {
        return RecordingListener.texts(batch);
    }

    @Test
    void a_watch_delivers_all_changes_after_it_was_opened() throws InterruptedException {
        kv.put("a", "before");
        Watcher watcher = client.watch(WatchOptions.key("a"), recordingListener);
        kv.put("b", "another key");
        long put = kv.put("a", "1").revision();
        WatchBatch first = recordingListener.next();
        assertThat(texts(first)).containsExactly("+a=1");
        assertThat(first.revision()).isEqualTo(put);
        assertThat(first.origin()).isEqualTo(Origin.EVENTS);
        kv.delete("a");
        assertThat(texts(recordingListener.next())).containsExactly("-a");
        assertThat(watcher.ready().join()).isLessThan(put);
    }

    @Test
    void the_initial_state_is_delivered_before_the_watch_is_ready() throws InterruptedException {
        kv.put("a/2", "x");
        kv.put("a/1", "y");
        kv.put("b", "z");
        Watcher watcher = client.watch(WatchOptions.prefix("a/").withInitialState(), recordingListener);
        WatchBatch current = recordingListener.drain().get(0);
        assertThat(texts(current)).containsExactly("+a/2=x", "+a/1=y");
        assertThat(current.origin()).isEqualTo(Origin.SNAPSHOT);
        assertThat(watcher.ready().join()).isEqualTo(current.revision());
        kv.delete("a/1");
        assertThat(texts(recordingListener.next())).containsExactly("-a/1");
    }

    @Test
    void an_empty_initial_state_is_delivered() throws InterruptedException {
        Watcher watcher = client.watch(WatchOptions.prefix("a/").withInitialState(), recordingListener);
        assertThat(recordingListener.next().events()).isEmpty();
        assertThat(watcher.ready()).succeedsWithin(Requests.TIMEOUT);
    }

    @Test
    void a_watch_can_start_at_an_earlier_revision() throws InterruptedException {
        long first = kv.put("a", "1").revision();
        kv.put("a", "2");
        kv.put("a", "3");
        Watcher watcher = client.watch(WatchOptions.key("a").fromRevision(first + 1), recordingListener);
        recordingListener.await(Map.of("a", "3")::equals);
        assertThat(recordingListener.drain().stream().flatMap(batch -> texts(batch).stream()))
                .containsExactly("+a=2", "+a=3");
        assertThat(watcher.ready().join()).isEqualTo(first);
    }

    @Test
    void events_of_one_transaction_are_delivered_together() throws InterruptedException {
        client.watch(WatchOptions.prefix("a"), recordingListener);
        kv.commit(Txn.of(Put.of("a1", "x"), Put.of("b", "x"), Put.of("a2", "x")));
        assertThat(texts(recordingListener.next())).containsExactly("+a1=x", "+a2=x");
    }

    /** The deletions contain all previous values, which together exceed the size of one message. */
    @Test
    void a_fragmented_revision_is_delivered_in_one_batch() throws InterruptedException {
        String large = "x".repeat(100_000);
        List<CompletableFuture<?>> puts = new ArrayList<>();
        for (int i = 0; i < 50; i++) {
            puts.add(kv.async().put("large/" + i, large));
        }
        puts.forEach(CompletableFuture::join);
        client.watch(WatchOptions.prefix("large/").withPrevious(), recordingListener);
        kv.delete(Delete.prefix("large/"));
        List<WatchEvent> changes = recordingListener.next().events();
        assertThat(changes).hasSize(50).allMatch(WatchEvent::isDelete);
        assertThat(changes)
                .allMatch(event -> event.previous().orElseThrow().value().length() == large.length());
    }

    @Test
    void a_watch_with_a_limit_does_not_wait_for_the_end_of_a_large_revision() {
        CompletableFuture<Object> first = new CompletableFuture<>();
        class Limited implements WatchListener {
            @Override
            public void onEvents(WatchBatch batch) {
                first.complete("the whole revision");
            }

            @Override
            public void onEnd(CallFailedException reason) {
                first.complete(reason.isRevisionTooLarge() ? "too large" : reason);
            }
        }
        for (int i = 0; i < 14; i++) {
            kv.put("huge/" + i, "x".repeat(1_000_000));
        }
        client.watch(
                WatchOptions.prefix("huge/").withPrevious().failOnCompaction().withMaxRevisionBytes(8 << 20),
                new Limited());

        kv.delete(Delete.prefix("huge/"));

        assertThat(first.join()).isEqualTo("too large");
    }

    @Test
    void an_event_contains_the_previous_value_if_requested() throws InterruptedException {
        kv.put("a", "1");
        client.watch(WatchOptions.key("a").withPrevious(), recordingListener);
        kv.put("a", "2");
        KeyValue before = recordingListener.next().events().get(0).previous().orElseThrow();
        assertThat(before.value()).isEqualTo(Bytes.fromUtf8("1"));
    }

    @Test
    void puts_or_deletions_can_be_left_out() {
        RecordingListener deletes = new RecordingListener();
        Watcher first = client.watch(WatchOptions.key("a").onlyPuts(), recordingListener);
        Watcher second = client.watch(WatchOptions.key("a").onlyDeletes(), deletes);
        kv.put("a", "1");
        kv.delete("a");
        kv.put("a", "2");
        kv.delete("a");
        kv.put("a", "3");
        first.syncAsync().join();
        second.syncAsync().join();
        assertThat(recordingListener.drain().stream().flatMap(batch -> texts(batch).stream()))
                .containsExactly("+a=1", "+a=2", "+a=3");
        assertThat(deletes.drain().stream().flatMap(batch -> texts(batch).stream()))
                .containsExactly("-a", "-a");
    }

    @Test
    void a_namespace_is_invisible_to_the_application() throws InterruptedException {
        try (Client inside = Client.builder()
                        .endpoints(List.of(server.endpoint()))
                        .namespace("app/")
                        .build();
                Watcher watcher =
                        inside.watch(WatchOptions.range(KeyRange.all()).withInitialState(), recordingListener)) {
            kv.put("apple", "outside");
            inside.kv().put("a", "1");
            watcher.syncAsync().join();
            assertThat(recordingListener.state()).isEqualTo(Map.of("a", "1"));
        }
    }

    @Test
    void after_syncAsync_the_listener_has_the_current_state() {
        Watcher watcher = client.watch(WatchOptions.prefix("a/"), recordingListener);
        for (int i = 0; i < 50; i++) {
            kv.put("a/" + i % 7, "" + i);
            kv.delete("a/" + i * 3 % 7);
            kv.put("a/passing", "");
            kv.delete("a/passing");
            long now = kv.put("b", "unseen").revision();
            assertThat(watcher.syncAsync().join()).isGreaterThanOrEqualTo(now);
            assertThat(recordingListener.state().keySet())
                    .isEqualTo(new TreeSet<>(kv.get(Get.prefix("a/")).keyValues().stream()
                            .map(pair -> pair.key().toUtf8())
                            .toList()));
        }
    }

    @Test
    void a_listener_may_close_its_own_watch() throws InterruptedException {
        BlockingQueue<WatchBatch> received = new LinkedBlockingQueue<>();
        CompletableFuture<Watcher> own = new CompletableFuture<>();
        own.complete(client.watch(WatchOptions.key("a"), batch -> {
            own.join().close();
            received.add(batch);
        }));
        client.watch(WatchOptions.key("a"), recordingListener);
        kv.put("a", "1");
        assertThat(texts(received.take())).containsExactly("+a=1");
        kv.put("a", "2");
        recordingListener.await(Map.of("a", "2")::equals);
        assertThat(received).isEmpty();
        assertThat(own.join().syncAsync()).failsWithin(Requests.TIMEOUT);
    }

    @Test
    void an_exception_of_the_listener_does_not_end_the_watch() throws InterruptedException {
        BlockingQueue<String> received = new LinkedBlockingQueue<>();
        WatchListener failing = batch -> {
            received.addAll(texts(batch));
            throw new AssertionError("on purpose");
        };
        Watcher watcher = client.watch(WatchOptions.key("a"), failing);
        kv.put("a", "1");
        kv.put("a", "2");
        assertThat(List.of(received.take(), received.take())).containsExactly("+a=1", "+a=2");
        assertThat(watcher.syncAsync()).succeedsWithin(Requests.TIMEOUT);
    }

    @Test
    void closing_the_client_ends_its_watches() {
        Client passing = Client.connect(server.endpoint());
        Watcher watcher = passing.watch(WatchOptions.key("a"), recordingListener);
        passing.close();
        assertThat(recordingListener.end()).hasMessageContaining("the client is closed");
        watcher.close();
        assertThatThrownBy(() -> passing.watchAsync(WatchOptions.key("a"), recordingListener))
                .isInstanceOf(CallFailedException.class)
                .hasMessageContaining("the client is closed");
    }

    @Test
    void a_watch_without_a_server_fails() {
        try (Client lost = Client.builder()
                .endpoints(List.of(Requests.unusedEndpoint()))
                .callTimeout(Duration.ofMillis(200))
                .build()) {
            assertThatThrownBy(() -> lost.watch(WatchOptions.key("a"), recordingListener))
                    .isInstanceOf(CallFailedException.class);
        }
    }

    @Test
    void invalid_options_are_rejected() {
        assertThatThrownBy(() -> WatchOptions.key("")).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> WatchOptions.range(KeyRange.from(Bytes.fromUtf8("b"), Bytes.fromUtf8("a"))))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> WatchOptions.key("a").fromRevision(0)).isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> WatchOptions.key("a").fromRevision(7).withInitialState())
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> WatchOptions.key("a").onlyPuts().onlyDeletes())
                .isInstanceOf(IllegalArgumentException.class);
    }
}
