package dev.pharos.runtime.budget;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A queue in which owners take turns, so that an item doesn't wait behind the backlog of others. Not thread-safe. */
public final class FairQueue<K, T> {
    /** In the order of the owners' turns. No queue is empty. */
    private final Map<K, Deque<T>> queues = new LinkedHashMap<>();

    public void add(K owner, T item) {
        queues.computeIfAbsent(owner, first -> new ArrayDeque<>()).addLast(item);
    }

    /**
     * Adds an item in front of its owner's other items.
     *
     * @return the owner's last item, which is dropped, if the owner has more than the limit
     */
    public Optional<T> addFirst(K owner, T item, int limit) {
        Deque<T> own = queues.computeIfAbsent(owner, first -> new ArrayDeque<>());
        own.addFirst(item);
        return own.size() > limit ? Optional.of(own.removeLast()) : Optional.empty();
    }

    /** Removes an item, and returns whether it was in the queue. */
    public boolean remove(K owner, T item) {
        int before = size(owner);
        queues.computeIfPresent(owner, (same, own) -> own.remove(item) && own.isEmpty() ? null : own);
        return size(owner) < before;
    }

    int size(K owner) {
        Deque<T> own = queues.get(owner);
        return own == null ? 0 : own.size();
    }

    /** Removes the first item of the owner whose turn it is; returns null if the queue is empty. */
    public @Nullable T poll() {
        return pollOwnedBy(any -> true);
    }

    /** Removes the first item of the first owner that may have a turn. The other owners keep their turn. */
    @Nullable
    T pollOwnedBy(Predicate<K> mayHaveTurn) {
        for (Map.Entry<K, Deque<T>> turn : queues.entrySet()) {
            if (mayHaveTurn.test(turn.getKey())) {
                T item = turn.getValue().removeFirst();
                endTurn(turn.getKey(), turn.getValue());
                return item;
            }
        }
        return null;
    }

    /** Removes the first item that is ready. Owners without such an item keep their turn. */
    public @Nullable T poll(Predicate<T> isReady) {
        for (Map.Entry<K, Deque<T>> turn : queues.entrySet()) {
            for (Iterator<T> items = turn.getValue().iterator(); items.hasNext(); ) {
                T item = items.next();
                if (isReady.test(item)) {
                    items.remove();
                    endTurn(turn.getKey(), turn.getValue());
                    return item;
                }
            }
        }
        return null;
    }

    private void endTurn(K owner, Deque<T> own) {
        queues.remove(owner);
        if (!own.isEmpty()) {
            queues.put(owner, own);
        }
    }
}
