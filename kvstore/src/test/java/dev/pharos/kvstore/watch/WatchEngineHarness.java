package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.watch.WatchHub.WatchMetricsListener;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchLimits;
import dev.pharos.kvstore.watch.WatchHubOptions.WatchStreamOptions;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Set;
import java.util.SplittableRandom;

/** Runs a {@link WatchEngine} in the thread of a test, with a manual clock and a manual history reader. */
final class WatchEngineHarness {
    final MemoryHistory history = new MemoryHistory();
    final ChangeBatchQueue batchQueue;
    final WatchEngine engine;
    final ArrayDeque<Runnable> atWorker = new ArrayDeque<>();
    final ArrayDeque<Runnable> atHome = new ArrayDeque<>();
    long now;
    long eventsSent;
    WatchMetricsListener.Gauges gauges = new WatchMetricsListener.Gauges(0, 0, 0);

    WatchEngineHarness() {
        this(WatchHubOptions.defaults());
    }

    WatchEngineHarness(WatchHubOptions options) {
        this(options, new ChangeBatchQueue(100_000, 1L << 30), 1);
    }

    WatchEngineHarness(WatchHubOptions options, ChangeBatchQueue batchQueue, long seed) {
        this.batchQueue = batchQueue;
        AsyncHistoryReader reader = new AsyncHistoryReader(history, atWorker::add, atHome::add, options);
        this.engine = new WatchEngine(reader, options, new SplittableRandom(seed), new WatchMetricsListener() {
            @Override
            public void eventsSent(long more) {
                eventsSent += more;
            }

            @Override
            public void gauges(Gauges latest) {
                gauges = latest;
            }
        });
    }

    /** A client with one stream. */
    final class Client {
        final RecordingSink sink;
        final WatchStreamState stream;

        Client(RecordingSink sink) {
            this(sink, WatchStreamOptions.defaults());
        }

        Client(RecordingSink sink, WatchStreamOptions options) {
            this.sink = sink;
            this.stream = engine.open(sink, options, now);
        }

        void create(WatchSpec spec) {
            engine.create(stream, spec);
            settle();
        }

        void cancel(long id) {
            engine.cancel(stream, id);
            settle();
        }

        void askProgress() {
            engine.requestProgress(stream);
            settle();
        }

        void makeRoom(long answers) {
            makeRoomQuietly(answers);
            settle();
        }

        void makeRoomQuietly(long answers) {
            if (sink.makeRoom(answers)) {
                engine.ready(stream);
            }
        }
    }

    Client client() {
        return new Client(RecordingSink.open());
    }

    Client slowClient() {
        return new Client(RecordingSink.full());
    }

    void put(String key, String value) {
        commit(history.put(key, value));
    }

    void delete(String key) {
        commit(history.delete(key));
    }

    void txn(MemoryHistory.Change... changes) {
        commit(history.txn(changes));
    }

    void commit(ChangeBatch batch) {
        batchQueue.put(batch);
        settle();
    }

    void pass(Duration time) {
        now += time.toNanos();
        settle();
    }

    /** Runs the engine until there is nothing left to do. */
    void settle() {
        boolean more = true;
        while (more) {
            turn();
            more = turn();
            more |= runOne(atWorker);
            more |= runOne(atHome);
        }
    }

    boolean turn() {
        ChangeBatchQueue.PendingBatches batches = batchQueue.drain();
        if (!batches.isEmpty()) {
            engine.addChanges(batches);
        }
        engine.tick(now);
        return engine.turn();
    }

    static boolean runOne(ArrayDeque<Runnable> jobs) {
        Runnable job = jobs.poll();
        if (job != null) {
            job.run();
        }
        return job != null;
    }

    static WatchSpec key(String key, WatchFlag... wishes) {
        return new WatchSpec(0, KeyRange.single(Bytes.fromUtf8(key)), 0, Set.of(wishes));
    }

    static WatchSpec prefix(String prefix, WatchFlag... wishes) {
        return new WatchSpec(0, KeyRange.prefix(Bytes.fromUtf8(prefix)), 0, Set.of(wishes));
    }

    static WatchSpec since(long startRevision, WatchSpec spec) {
        return new WatchSpec(spec.watchId(), spec.range(), startRevision, spec.flags());
    }

    static WatchSpec withId(long id, WatchSpec spec) {
        return new WatchSpec(id, spec.range(), spec.startRevision(), spec.flags());
    }

    static WatchHubOptions optionsWith(WatchLimits limits) {
        return options(WatchHubOptions.defaults().readLimit(), limits);
    }

    static WatchHubOptions optionsWith(ReadLimit readLimit) {
        return options(readLimit, WatchHubOptions.defaults().limits());
    }

    private static WatchHubOptions options(ReadLimit readLimit, WatchLimits limits) {
        WatchHubOptions base = WatchHubOptions.defaults();
        return new WatchHubOptions(
                base.recentBytes(),
                base.revisionBytes(),
                base.fragmentBytes(),
                readLimit,
                base.progressInterval(),
                limits);
    }
}
