package dev.pharos.kvstore.watch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.watch.MemoryHistory.Change;
import dev.pharos.kvstore.watch.WatchHub.WatchHubContext;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchLimits;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions.LeaderRequirement;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(120)
class WatchHubTest {
    private final MemoryHistory history = new MemoryHistory();
    private final AtomicLong clock = new AtomicLong();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    private WatchHub start(EventHistory of, WatchHubOptions options) {
        return WatchHub.start(
                of,
                options,
                new WatchHubContext(
                        clock::get, new SplittableRandom(1), WatchMetricsListener.NONE, failures::add, () -> {}));
    }

    private static int events(RecordingSink sink) {
        return sink.responses().stream().mapToInt(WatchResponse::getEventsCount).sum();
    }

    @Test
    void events_reach_the_sink() {
        try (WatchHub hub = start(history, WatchHubOptions.defaults())) {
            RecordingSink sink = RecordingSink.open();
            WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
            assertThat(stream.create(WatchEngineHarness.key("a"))).isTrue();
            Await.until(() -> sink.requestsDone() == 1);
            hub.published(history.put("a", "1"));
            Await.until(() -> events(sink) == 1);
            stream.requestProgress();
            Await.until(() -> sink.responses().size() == 3);
            stream.cancel(0);
            Await.until(() -> sink.responses().size() == 4);
            stream.close();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void changes_made_without_watchers_are_read_from_the_history() {
        try (WatchHub hub = start(history, WatchHubOptions.defaults())) {
            hub.published(history.put("a", "1"));
            hub.published(history.put("a", "2"));
            RecordingSink sink = RecordingSink.open();
            WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
            stream.create(WatchEngineHarness.key("a"));
            stream.create(WatchEngineHarness.since(2, WatchEngineHarness.key("a")));
            Await.until(() -> events(sink) == 2);
            assertThat(sink.responses().get(0).getHeader().getRevision()).isEqualTo(3);
            hub.published(history.put("a", "3"));
            Await.until(() -> events(sink) == 4);
            stream.close();
        }
        assertThat(failures).isEmpty();
    }

    @Test
    void progress_notifications_use_the_given_clock() {
        try (WatchHub hub = start(history, WatchHubOptions.defaults())) {
            RecordingSink sink = RecordingSink.open();
            WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
            stream.create(WatchEngineHarness.key("a", WatchFlag.PROGRESS));
            Await.until(() -> sink.requestsDone() == 1);
            clock.addAndGet(Duration.ofMinutes(12).toNanos());
            hub.post(engine -> {});
            Await.until(() -> sink.responses().size() == 2);
            assertThat(sink.responses().get(1).getHeader().getRevision()).isEqualTo(1);
        }
    }

    @Test
    void closing_the_hub_ends_all_streams_and_rejects_new_ones() {
        WatchHub hub = start(history, WatchHubOptions.defaults());
        RecordingSink sink = RecordingSink.open();
        WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
        hub.close();
        hub.close();
        assertThat(sink.end()).contains(EtcdError.STOPPED);
        assertThatThrownBy(() -> hub.openStream(RecordingSink.open(), WatchStreamOptions.defaults()))
                .isInstanceOf(RequestRejectedException.class)
                .hasMessage(EtcdError.STOPPED.message());
        stream.create(WatchEngineHarness.key("a"));
        stream.onReady();
        stream.close();
        hub.published(history.put("a", "1"));
    }

    @Test
    void losing_the_leader_ends_the_streams_that_require_one() {
        try (WatchHub hub = start(history, WatchHubOptions.defaults())) {
            RecordingSink needs = RecordingSink.open();
            RecordingSink needsNot = RecordingSink.open();
            WatchStreamHandle one =
                    hub.openStream(needs, new WatchStreamOptions(LeaderRequirement.NEEDED, FairBudget.unlimited()));
            WatchStreamHandle other = hub.openStream(needsNot, WatchStreamOptions.defaults());
            hub.endStreamsThatRequireLeader(EtcdError.NO_LEADER);
            Await.until(() -> needs.end().isPresent());
            assertThat(needs.end()).contains(EtcdError.NO_LEADER);
            assertThat(needsNot.end()).isEmpty();
            hub.endAll(EtcdError.STOPPED);
            Await.until(() -> needsNot.end().isPresent());
            one.close();
            other.close();
        }
    }

    @Test
    void streams_above_the_limit_are_rejected_until_one_is_closed() {
        WatchHubOptions options = WatchEngineHarness.optionsWith(new WatchLimits(1, 10, 10, 10));
        try (WatchHub hub = start(history, options)) {
            WatchStreamHandle first = hub.openStream(RecordingSink.open(), WatchStreamOptions.defaults());
            assertThatThrownBy(() -> hub.openStream(RecordingSink.open(), WatchStreamOptions.defaults()))
                    .isInstanceOf(RequestRejectedException.class)
                    .hasMessage(EtcdError.TOO_MANY_REQUESTS.message());
            first.close();
            first.close();
            hub.openStream(RecordingSink.open(), WatchStreamOptions.defaults()).close();
        }
    }

    @Test
    void requests_above_the_limit_are_rejected_while_the_connection_is_full() {
        WatchHubOptions options = WatchEngineHarness.optionsWith(new WatchLimits(1, 1000, 1000, 5));
        try (WatchHub hub = start(history, options)) {
            RecordingSink sink = RecordingSink.full();
            WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
            for (int i = 0; i < 5; i++) {
                assertThat(stream.create(WatchEngineHarness.key("a"))).isTrue();
            }
            assertThat(stream.create(WatchEngineHarness.key("a"))).isFalse();
            sink.makeRoom(100);
            stream.onReady();
            Await.until(() -> sink.requestsDone() == 5);
            assertThat(stream.create(WatchEngineHarness.key("a"))).isTrue();
        }
    }

    @Test
    void an_unreadable_history_stops_the_hub_and_is_reported() {
        EventHistory broken = unreadable(() -> new IllegalStateException("the disk is broken"));
        try (WatchHub hub = start(broken, WatchHubOptions.defaults())) {
            RecordingSink sink = RecordingSink.open();
            WatchStreamHandle stream = hub.openStream(sink, WatchStreamOptions.defaults());
            stream.create(WatchEngineHarness.since(2, WatchEngineHarness.key("a")));
            Await.until(() -> sink.end().isPresent());
            Await.until(() -> !failures.isEmpty());
            assertThat(failures).hasSize(1);
            assertThat(failures.get(0)).hasMessage("the disk is broken");
        }
    }

    @Test
    void a_read_that_fails_after_the_hub_was_closed_is_not_reported() throws InterruptedException {
        CompletableFuture<Thread> reader = new CompletableFuture<>();
        CompletableFuture<RuntimeException> failure = new CompletableFuture<>();
        EventHistory slow = unreadable(() -> {
            reader.complete(Thread.currentThread());
            return failure.join();
        });
        try (WatchHub hub = start(slow, WatchHubOptions.defaults())) {
            hub.openStream(RecordingSink.open(), WatchStreamOptions.defaults())
                    .create(WatchEngineHarness.since(2, WatchEngineHarness.key("a")));
            reader.join();
        }

        failure.complete(new IllegalStateException("the store is closed"));
        reader.join().join();

        assertThat(failures).isEmpty();
    }

    private static EventHistory unreadable(Supplier<RuntimeException> failure) {
        return new EventHistory() {
            @Override
            public long revision() {
                return 10;
            }

            @Override
            public long compactRevision() {
                return 0;
            }

            @Override
            public Page read(long fromRevision, int maxEvents, long maxBytes) {
                throw failure.get();
            }

            @Override
            public Optional<EncodedKeyValue> previous(Event event) {
                return Optional.empty();
            }
        };
    }

    @Test
    void watch_guarantees_hold_with_concurrent_writers_and_slow_readers() {
        WatchHubOptions options =
                WatchEngineHarness.optionsWith(new ReadLimit(50, 10_000)).withRecentBytes(20_000);
        List<SlowReader> readers = new ArrayList<>();
        try (WatchHub hub = start(history, options)) {
            CompletableFuture<Void> writer = CompletableFuture.runAsync(() -> write(hub));
            List<CompletableFuture<Void>> reading = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                SlowReader reader = new SlowReader(hub, i);
                readers.add(reader);
                reading.add(CompletableFuture.runAsync(() -> reader.run(writer)));
            }
            writer.join();
            reading.forEach(CompletableFuture::join);
            readers.forEach(SlowReader::finish);
        }
        assertThat(failures).isEmpty();
        WatchValidator judge = new WatchValidator(Protos.events(history.everything()), history.compactRevision());
        for (SlowReader reader : readers) {
            assertThat(reader.sink.overruns()).isZero();
            for (WatchSpec spec : reader.specs) {
                assertThat(judge.judgeComplete(
                                WatchPropertyTest.watched(spec, reader.sink.responses()), history.revision()))
                        .isEmpty();
            }
        }
    }

    private void write(WatchHub hub) {
        SplittableRandom random = new SplittableRandom(7);
        for (int i = 0; i < 3000; i++) {
            String key = "a/" + random.nextInt(20);
            String other = "b/" + random.nextInt(20);
            hub.published(
                    random.nextInt(4) == 0
                            ? history.txn(Change.delete(key), Change.put(other, "" + i))
                            : history.put(key, "value " + i));
            if (i == 2000) {
                history.compact(history.revision() - 1000);
            }
            LockSupport.parkNanos(20_000);
        }
    }

    /** A client that reads at its own speed. */
    private final class SlowReader {
        final RecordingSink sink = RecordingSink.full();
        final List<WatchSpec> specs = new ArrayList<>();
        final WatchStreamHandle stream;
        final SplittableRandom random;

        SlowReader(WatchHub hub, int seed) {
            this.stream = hub.openStream(sink, WatchStreamOptions.defaults());
            this.random = new SplittableRandom(seed);
        }

        void run(CompletableFuture<Void> writer) {
            long id = 1;
            while (!writer.isDone()) {
                if (id <= 40) {
                    Set<WatchFlag> wishes = random.nextBoolean() ? Set.of(WatchFlag.PREVIOUS) : Set.of();
                    long start = random.nextBoolean() ? 0 : Math.max(1, history.revision() - 100);
                    WatchSpec spec = WatchEngineHarness.withId(
                            id,
                            WatchEngineHarness.since(
                                    start, WatchEngineHarness.prefix(random.nextBoolean() ? "a/" : "b/1")));
                    spec = new WatchSpec(spec.watchId(), spec.range(), spec.startRevision(), wishes);
                    specs.add(spec);
                    assertThat(stream.create(spec)).isTrue();
                    id++;
                }
                stream.requestProgress();
                sink.makeRoom(random.nextInt(50));
                stream.onReady();
                LockSupport.parkNanos(random.nextInt(500_000));
            }
        }

        /** A watch that starts now shows when everything has been received. */
        void finish() {
            sink.makeRoom(Long.MAX_VALUE / 4);
            stream.onReady();
            Await.until(() -> stream.create(WatchEngineHarness.withId(1000, WatchEngineHarness.key("z"))));
            Await.until(() -> {
                stream.requestProgress();
                LockSupport.parkNanos(1_000_000);
                return sink.responses().stream()
                        .anyMatch(response -> response.getWatchId() == -1
                                && response.getHeader().getRevision() == history.revision());
            });
        }
    }
}
