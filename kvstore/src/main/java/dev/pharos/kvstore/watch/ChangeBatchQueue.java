package dev.pharos.kvstore.watch;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.ChangeBatch;
import dev.pharos.kvstore.model.Event;
import java.util.ArrayList;
import java.util.List;

/**
 * A bounded queue that passes changes from the apply thread to the hub's thread. If the hub is too slow, the queue
 * drops its content and reports that; the hub then reads the events from the history. Thread-safe.
 */
final class ChangeBatchQueue {
    private final int maxEvents;
    private final long maxBytes;

    @GuardedBy("this")
    private List<ChangeBatch> batches = new ArrayList<>();

    @GuardedBy("this")
    private int events;

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private long lostThrough;

    ChangeBatchQueue(int maxEvents, long maxBytes) {
        this.maxEvents = maxEvents;
        this.maxBytes = maxBytes;
    }

    /**
     * The content of the queue.
     *
     * @param lostThrough 0 if nothing was dropped; otherwise everything up to this revision was dropped, and the
     *     batches follow it
     */
    record PendingBatches(long lostThrough, List<ChangeBatch> batches) {
        boolean isEmpty() {
            return lostThrough == 0 && batches.isEmpty();
        }
    }

    /** Blocks only for the lock, which is held briefly. */
    synchronized void put(ChangeBatch batch) {
        events += Math.max(1, batch.events().size());
        if (events <= maxEvents) {
            bytes += pairBytes(batch);
        }
        if (events > maxEvents || bytes > maxBytes) {
            discard(batch.revision());
        } else {
            batches.add(batch);
        }
    }

    private static long pairBytes(ChangeBatch batch) {
        long bytes = 0;
        for (Event event : batch.events()) {
            bytes += event.kv().encoded().length();
        }
        return bytes;
    }

    /** Drops the content up to this revision; the hub must read it from the history. */
    synchronized void discard(long throughRevision) {
        batches = new ArrayList<>();
        events = 0;
        bytes = 0;
        lostThrough = throughRevision;
    }

    synchronized int eventCount() {
        return events;
    }

    synchronized PendingBatches drain() {
        PendingBatches pendingBatches = new PendingBatches(lostThrough, batches);
        discard(0);
        return pendingBatches;
    }
}
