package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.EventHistory;
import dev.pharos.kvstore.model.EventHistory.Page;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.watch.WatchHubOptions.ReadLimit;
import dev.pharos.wire.error.EtcdError;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Reads the event history on a worker thread, because the hub's thread must not wait for disks, and passes the results
 * back to the hub's thread. The caller limits the number of reads in progress.
 */
final class AsyncHistoryReader {
    /** The history keeps the events of a large revision encoded, which costs this much besides each pair. */
    private static final int ROW_OVERHEAD_BYTES = 64;

    /** The objects of a previous pair and of its entry in a map. */
    private static final int PREVIOUS_OVERHEAD_BYTES = 200;

    private final EventHistory history;
    private final Executor worker;
    private final Executor hubThread;
    private final ReadLimit limit;
    private final long maxBytes;

    /**
     * @param worker has a thread for each read that may be in progress
     * @param hubThread runs callbacks on the hub's thread
     */
    AsyncHistoryReader(EventHistory history, Executor worker, Executor hubThread, WatchHubOptions options) {
        this.history = history;
        this.worker = worker;
        this.hubThread = hubThread;
        this.limit = options.readLimit();
        this.maxBytes = options.revisionBytes();
    }

    /**
     * The result of a read.
     *
     * @param pairs the previous pairs that were read, by their position; empty for those that have been compacted
     * @param pairBytes an estimate of the memory of those pairs
     */
    record HistoryRead(EventSpan span, Map<SubRevision, Optional<EncodedKeyValue>> pairs, long pairBytes) {
        boolean hasPrevious(Event event) {
            return pairs.containsKey(event.previous());
        }

        Optional<EncodedKeyValue> previous(Event event) {
            return pairs.getOrDefault(event.previous(), Optional.empty());
        }
    }

    static boolean mayHavePrevious(Event event) {
        return !event.isCreate() && event.previous().isPresent();
    }

    long revision() {
        return history.revision();
    }

    long compactRevision() {
        return history.compactRevision();
    }

    /** Returns the memory for the previous pairs of one revision. */
    long maxBytes() {
        return maxBytes;
    }

    /** Returns the size up to which a read is ordinary: that of a span of small revisions with its previous pairs. */
    long ordinaryBytes() {
        return 4 * limit.bytes();
    }

    /** Reads a span of events. The result is empty if the revision has been compacted. */
    void readEvents(long from, Consumer<Optional<HistoryRead>> callback) {
        run(() -> tryReadEvents(from), callback);
    }

    private Optional<HistoryRead> tryReadEvents(long from) {
        Page page;
        try {
            page = history.read(from, limit.events(), limit.bytes());
        } catch (RequestRejectedException rejected) {
            if (rejected.error() == EtcdError.COMPACTED) {
                return Optional.empty();
            }
            throw rejected;
        }
        long bytes = 0;
        for (Event event : page.events()) {
            bytes += ROW_OVERHEAD_BYTES + event.kv().encoded().length();
        }
        EventSpan span = new EventSpan(from, page.throughRevision(), page.events(), bytes);
        span.sortByKey();
        return Optional.of(new HistoryRead(span, Map.of(), 0));
    }

    /**
     * Reads previous pairs. The result is empty if the required ones exceed {@link #maxBytes}.
     *
     * @param span contains the required events, and stays in memory with their pairs
     * @param further events whose pairs are read too, as long as the read is small
     */
    void readPrevious(
            EventSpan span, List<Event> required, List<Event> further, Consumer<Optional<HistoryRead>> callback) {
        run(
                () -> {
                    Map<SubRevision, Optional<EncodedKeyValue>> pairs = new HashMap<>();
                    long bytes = addPrevious(required, pairs, maxBytes);
                    if (bytes > maxBytes) {
                        return Optional.empty();
                    }
                    bytes += addPrevious(further, pairs, limit.bytes() - bytes);
                    return Optional.of(new HistoryRead(span, pairs, bytes));
                },
                callback);
    }

    /** Adds pairs until their memory exceeds a limit, and returns that memory. */
    private long addPrevious(List<Event> events, Map<SubRevision, Optional<EncodedKeyValue>> pairs, long limitBytes) {
        long bytes = 0;
        for (int i = 0; i < events.size() && bytes <= limitBytes; i++) {
            Event event = events.get(i);
            if (mayHavePrevious(event) && !pairs.containsKey(event.previous())) {
                Optional<EncodedKeyValue> pair = history.previous(event);
                pairs.put(event.previous(), pair);
                bytes += PREVIOUS_OVERHEAD_BYTES
                        + pair.map(found -> found.encoded().length()).orElse(0);
            }
        }
        return bytes;
    }

    private void run(Supplier<Optional<HistoryRead>> read, Consumer<Optional<HistoryRead>> callback) {
        worker.execute(() -> {
            Optional<HistoryRead> result = read.get();
            hubThread.execute(() -> callback.accept(result));
        });
    }
}
