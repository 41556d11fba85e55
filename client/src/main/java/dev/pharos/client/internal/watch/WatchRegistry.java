package dev.pharos.client.internal.watch;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;

/** The state of each watch of a stream: waiting, unconfirmed or live. Owner: that of the stream. */
final class WatchRegistry {
    /** Servers limit the number of watches that are being created. */
    private static final int MAX_UNCONFIRMED = 500;

    private final Set<StreamWatch> waiting = new LinkedHashSet<>();

    /** In the order of the requests, which is also that of the responses. */
    private final Queue<StreamWatch> unconfirmed = new ArrayDeque<>();

    private final Map<Long, StreamWatch> live = new HashMap<>();

    void enqueue(StreamWatch watch) {
        waiting.add(watch);
    }

    boolean hasWaiting() {
        return !waiting.isEmpty();
    }

    /**
     * Returns the next watch to request and marks it as unconfirmed. Empty if none is waiting or too many are
     * unconfirmed.
     */
    Optional<StreamWatch> nextToRequest() {
        Iterator<StreamWatch> next = waiting.iterator();
        if (!next.hasNext() || unconfirmed.size() >= MAX_UNCONFIRMED) {
            return Optional.empty();
        }
        StreamWatch watch = next.next();
        next.remove();
        unconfirmed.add(watch);
        return Optional.of(watch);
    }

    /** Returns the watch that the next response to a create request belongs to. */
    Optional<StreamWatch> pollUnconfirmed() {
        return Optional.ofNullable(unconfirmed.poll());
    }

    void addLive(StreamWatch watch) {
        live.put(watch.id(), watch);
    }

    Optional<StreamWatch> live(long id) {
        return Optional.ofNullable(live.get(id));
    }

    Collection<StreamWatch> live() {
        return live.values();
    }

    /** Removes a watch and returns whether it was live. An unconfirmed one stays until its response arrives. */
    boolean remove(StreamWatch watch) {
        waiting.remove(watch);
        return live.remove(watch.id(), watch);
    }

    /** Marks all watches as waiting, the live ones first. */
    void resetAll() {
        List<StreamWatch> all = new ArrayList<>(live.values());
        all.addAll(unconfirmed);
        all.addAll(removeWaiting());
        live.clear();
        unconfirmed.clear();
        all.stream().filter(watch -> !watch.isEnded()).forEach(waiting::add);
    }

    List<StreamWatch> removeWaiting() {
        List<StreamWatch> removed = List.copyOf(waiting);
        waiting.clear();
        return removed;
    }
}
