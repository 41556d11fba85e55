package dev.pharos.recipes.faults;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;

/** Records every change of the store. */
final class StoreHistory implements WatchListener, AutoCloseable {
    private final List<WatchEvent> changes = new ArrayList<>();
    private final AtomicReference<CallFailedException> end = new AtomicReference<>();
    private final Watcher watcher;
    private long revision;

    StoreHistory(Client client) {
        watcher = client.watch(WatchOptions.range(KeyRange.all()).failOnCompaction(), this);
    }

    @Override
    public synchronized void onEvents(WatchBatch batch) {
        changes.addAll(batch.events());
        revision = batch.revision();
    }

    @Override
    public void onEnd(CallFailedException reason) {
        end.set(reason);
    }

    /** The revision up to which all changes are recorded. */
    synchronized long revision() {
        return revision;
    }

    void awaitRevision(long target) {
        Await.until(() -> {
            if (end.get() != null) {
                throw new AssertionError("the history has a gap", end.get());
            }
            return revision() >= target;
        });
    }

    /** Gets the state of the keys before and after each revision. */
    interface Reader {
        /**
         * Called for each revision.
         *
         * @param before the keys and values before
         * @param after the keys and values after
         */
        void read(long revision, Map<String, KeyValue> before, Map<String, KeyValue> after);
    }

    /** Replays the changes of all keys with a prefix. */
    synchronized void replay(String prefix, Reader reader) {
        TreeMap<String, KeyValue> before = new TreeMap<>();
        TreeMap<String, KeyValue> after = new TreeMap<>();
        long current = 0;
        for (WatchEvent event : changes) {
            String key = event.key().toUtf8();
            if (!key.startsWith(prefix)) {
                continue;
            }
            if (event.keyValue().modRevision() != current && current != 0) {
                reader.read(current, before, after);
                before = new TreeMap<>(after);
            }
            current = event.keyValue().modRevision();
            if (event.isPut()) {
                after.put(key, event.keyValue());
            } else {
                after.remove(key);
            }
        }
        if (current != 0) {
            reader.read(current, before, after);
        }
    }

    @Override
    public void close() {
        watcher.close();
    }
}
