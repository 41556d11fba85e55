package dev.pharos.recipes.election;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.watch.WatchBatch;
import dev.pharos.client.watch.WatchBatch.Origin;
import dev.pharos.client.watch.WatchEvent;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.recipes.internal.contention.ContenderQueue;
import dev.pharos.wire.value.Bytes;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Derives the leader after each revision from the watch events of all candidates. Called by one thread at a time. */
final class LeaderTracker implements WatchListener {
    private static final System.Logger LOG = System.getLogger(LeaderTracker.class.getName());

    private final ContenderQueue queue;
    private final Consumer<Optional<Candidate>> listener;
    private final Map<Bytes, KeyValue> candidates = new HashMap<>();
    private final TreeSet<KeyValue> byCreateRevision =
            new TreeSet<>(Comparator.comparingLong(KeyValue::createRevision).thenComparing(KeyValue::key));
    private boolean started;
    private Optional<KeyValue> reported = Optional.empty();

    LeaderTracker(ContenderQueue queue, Consumer<Optional<Candidate>> listener) {
        this.queue = queue;
        this.listener = listener;
    }

    @Override
    public void onEvents(WatchBatch batch) {
        if (batch.origin() == Origin.SNAPSHOT) {
            candidates.clear();
            byCreateRevision.clear();
        }
        long revision = 0;
        for (WatchEvent event : batch.events()) {
            long next = event.keyValue().modRevision();
            // The intermediate states of a resynchronisation never existed in the store.
            if (batch.origin() == Origin.EVENTS && revision != 0 && next != revision) {
                report();
            }
            revision = next;
            if (queue.contains(event.keyValue())) {
                apply(event);
            }
        }
        report();
    }

    private void apply(WatchEvent event) {
        KeyValue pair = event.keyValue();
        KeyValue previous = event.isPut() ? candidates.put(pair.key(), pair) : candidates.remove(pair.key());
        if (previous != null) {
            byCreateRevision.remove(previous);
        }
        if (event.isPut()) {
            byCreateRevision.add(pair);
        }
    }

    private void report() {
        Optional<KeyValue> first =
                byCreateRevision.isEmpty() ? Optional.empty() : Optional.of(byCreateRevision.first());
        if (!started || !first.equals(reported)) {
            started = true;
            reported = first;
            listener.accept(first.map(Candidate::of));
        }
    }

    @Override
    public void onEnd(CallFailedException reason) {
        LOG.log(
                System.Logger.Level.WARNING,
                "the servers ended the watch of an election; its observer gets no more leaders",
                reason);
    }
}
