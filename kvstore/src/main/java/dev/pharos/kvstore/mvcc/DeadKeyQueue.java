package dev.pharos.kvstore.mvcc;

import dev.pharos.kvstore.index.IndexCursor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A queue of compacted keys that must be removed from the index: the compactor finds them, and the apply thread, which
 * owns the index, removes them. Thread-safe.
 *
 * <p>A deleted key that stays in the index only uses memory. So if the queue is full, the compactor doesn't wait; it
 * searches the index once the queue is empty again.
 */
final class DeadKeyQueue {
    /** The heap that queued keys may use, unless there is only one. */
    private static final long MAX_BYTES = 8 << 20;

    private static final int BYTES_PER_KEY = 112;
    private static final int MAX_PER_PUBLICATION = 4096;

    private record DeadKey(Bytes key, SubRevision deleted) {
        long heapBytes() {
            return (long) BYTES_PER_KEY + key.length();
        }
    }

    private final Queue<DeadKey> queue = new ConcurrentLinkedQueue<>();
    private final AtomicLong queuedBytes = new AtomicLong();

    /** Written by the compactor's thread. */
    private volatile boolean hasMissedKeys;

    /** Called on the compactor's thread. */
    void add(Bytes key, SubRevision deleted) {
        if (!offer(new DeadKey(key, deleted))) {
            hasMissedKeys = true;
        }
    }

    private boolean offer(DeadKey dead) {
        long queued = queuedBytes.get();
        if (queued > 0 && queued + dead.heapBytes() > MAX_BYTES) {
            return false;
        }
        queuedBytes.addAndGet(dead.heapBytes());
        return queue.add(dead);
    }

    /** Returns whether no dead keys are left, in the queue or in the index. */
    boolean isEmpty() {
        return queue.isEmpty() && !hasMissedKeys;
    }

    boolean hasMissedKeys() {
        return hasMissedKeys;
    }

    /** Returns whether keys were missed and the queue now has room for them. */
    boolean canTakeMissed() {
        return hasMissedKeys && queue.isEmpty();
    }

    /** Searches the index for missed keys until the queue is full. Called on the compactor's thread. */
    void addMissedKeys(ReadView view, long compactRevision) {
        IndexCursor keys = view.snapshot().index().cursor(KeyRange.all());
        while (keys.next()) {
            if (!keys.isLive()
                    && keys.modifiedRevision() < compactRevision
                    && !offer(new DeadKey(keys.key(), new SubRevision(keys.modifiedRevision(), keys.modifiedSub())))) {
                return;
            }
        }
        hasMissedKeys = false;
    }

    /** Removes queued keys from the index, unless they have been created again. Called on the apply thread. */
    void drop(StagedChanges stage) {
        for (int i = 0; i < MAX_PER_PUBLICATION; i++) {
            DeadKey dead = queue.poll();
            if (dead == null) {
                return;
            }
            queuedBytes.addAndGet(-dead.heapBytes());
            IndexEntry entry = stage.entry(dead.key());
            if (entry != null
                    && !entry.isLive()
                    && entry.modifiedRevision() == dead.deleted().revision()
                    && entry.modifiedSub() == dead.deleted().sub()) {
                stage.forget(dead.key());
            }
        }
    }
}
