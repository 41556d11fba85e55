package dev.pharos.raft.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.util.ArrayDeque;
import java.util.List;

/** A bounded queue with many producer threads and one consumer. Thread-safe. */
final class Mailbox<T> {
    private final int capacity;

    @GuardedBy("this")
    private final ArrayDeque<T> items = new ArrayDeque<>();

    private volatile Runnable wakeUp = () -> {};
    private volatile boolean isEmpty = true;
    private volatile boolean isClosed;

    Mailbox(int capacity) {
        this.capacity = capacity;
    }

    /** Sets the callback that wakes the consumer. */
    void setWakeUp(Runnable action) {
        wakeUp = action;
    }

    /** Adds the item. Returns false if the mailbox is full or closed. */
    boolean offer(T item) {
        boolean added = add(item, capacity);
        wakeConsumer();
        return added;
    }

    /** Like {@link #offer}, but doesn't wake the consumer. {@link #wakeConsumer} does. */
    boolean offerQuietly(T item) {
        return add(item, capacity);
    }

    /**
     * Adds the item even if the mailbox is full. Only for items whose number is limited otherwise: confirmations of
     * work that the consumer itself handed out, and the wake-up, of which there is one at a time.
     */
    void put(T item) {
        add(item, Integer.MAX_VALUE);
        wakeConsumer();
    }

    private synchronized boolean add(T item, int limit) {
        if (isClosed || items.size() >= limit) {
            return false;
        }
        items.addLast(item);
        isEmpty = false;
        return true;
    }

    /** Wakes the consumer if there are items. */
    void wakeConsumer() {
        if (!isEmpty) {
            wakeUp.run();
        }
    }

    boolean isEmpty() {
        return isEmpty;
    }

    /** Whether the consumer has items to take, or must learn that no more will come. */
    boolean needsConsumer() {
        return !isEmpty || isClosed;
    }

    /** Whether the mailbox is closed and empty. */
    boolean isExhausted() {
        return isClosed && isEmpty;
    }

    synchronized void drainTo(List<T> target, int max) {
        for (int i = 0; i < max && !items.isEmpty(); i++) {
            target.add(items.removeFirst());
        }
        isEmpty = items.isEmpty();
    }

    /** Rejects further items. It doesn't wake the consumer. */
    synchronized void close() {
        isClosed = true;
    }
}
