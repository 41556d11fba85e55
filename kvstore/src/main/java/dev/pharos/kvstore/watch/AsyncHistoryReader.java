package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.EventHistory.Page;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.watch.RecentEvents.EventSpan;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import dev.pharos.wire.error.EtcdError;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Reads the event history on a worker thread, because the hub's thread must not wait for disks, and passes the results
 * back to the hub's thread. At most two reads are pending, because each caller waits for its result.
 */
final class AsyncHistoryReader {
    private final EventHistory history;
    private final Executor worker;
    private final Executor hubThread;
    private final long maxBytes;

    /**
     * @param worker runs one task at a time
     * @param hubThread runs callbacks on the hub's thread
     * @param maxBytes the maximum memory of the events that watchers get from one read; only a revision with very many
     *     keys comes close to it
     */
    AsyncHistoryReader(EventHistory history, Executor worker, Executor hubThread, long maxBytes) {
        this.history = history;
        this.worker = worker;
        this.hubThread = hubThread;
        this.maxBytes = maxBytes;
    }

    long revision() {
        return history.revision();
    }

    long compactRevision() {
        return history.compactRevision();
    }

    /** Reads a span of events. The result is empty if the revision has been compacted. */
    void read(long from, ReadLimit limit, Consumer<Optional<EventSpan>> callback) {
        worker.execute(() -> {
            Optional<EventSpan> span = tryRead(from, limit);
            hubThread.execute(() -> callback.accept(span));
        });
    }

    private Optional<EventSpan> tryRead(long from, ReadLimit limit) {
        try {
            Page page = history.read(from, limit.events(), limit.bytes());
            SharedEvents events = SharedEvents.ofHistory(page.events(), maxBytes);
            return Optional.of(new EventSpan(from, page.throughRevision(), events));
        } catch (RequestRejectedException rejected) {
            if (rejected.error() == EtcdError.COMPACTED) {
                return Optional.empty();
            }
            throw rejected;
        }
    }

    /** Reads the previous pairs of the first events, in order: as many as there is memory for, with their encodings. */
    void previous(List<SharedEvent> events, Consumer<List<Optional<EncodedKeyValue>>> callback) {
        worker.execute(() -> {
            List<Optional<EncodedKeyValue>> pairs = new ArrayList<>(events.size());
            for (long bytes = 0; pairs.size() < events.size() && bytes < maxBytes / 3; ) {
                Optional<EncodedKeyValue> pair =
                        history.previous(events.get(pairs.size()).event());
                pairs.add(pair);
                bytes += pair.map(found -> found.encoded().length()).orElse(0);
            }
            hubThread.execute(() -> callback.accept(pairs));
        });
    }
}
