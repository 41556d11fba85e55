package dev.pharos.kvstore.v2store;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.kvstore.v2store.V2Exception.Code;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;

/**
 * The recent events of the v2 tree, and the watches that wait for the next ones. Nothing is queued for a watch: it
 * reads the history at its own pace, and ends if it falls too far behind. Thread-safe.
 */
public final class V2History {

    /** How many changes back a watch may start. These events are on disk. */
    static final int LENGTH = 1000;

    /** Up to this size, older events stay in memory too, for running watches. */
    private static final long RETAINED_BYTES = 4 << 20;

    /** The values of larger events are read from disk when they are needed. */
    private static final int MAX_EVENT_BYTES = 4096;

    /**
     * An event in memory.
     *
     * @param index that of the event; old events are dropped without loading their nodes into the processor's cache
     * @param fullBytes its size with the values
     */
    record Entry(V2Event event, long index, int fullBytes) {

        static Entry of(V2Event event) {
            int bytes = event.sizeBytes();
            return new Entry(bytes <= MAX_EVENT_BYTES ? event : event.withoutValues(), event.index(), bytes);
        }

        int retainedBytes() {
            return hasValues() ? fullBytes : event.sizeBytes();
        }

        boolean hasValues() {
            return fullBytes <= MAX_EVENT_BYTES;
        }
    }

    /** A position in the history, for the events of a node and perhaps of those below it. One thread polls it. */
    public static final class Watch {
        private final V2Path path;
        private final boolean isRecursive;
        private final Runnable onReady;

        /** Guarded by the history while the watch waits. */
        private long nextIndex;

        /** @param onReady called on the apply thread when a waiting watch should be polled again; must not block */
        public Watch(V2Path path, V2Listing.Scope scope, long firstIndex, Runnable onReady) {
            this.path = path;
            this.isRecursive = scope != V2Listing.Scope.CHILDREN;
            this.nextIndex = firstIndex;
            this.onReady = onReady;
        }

        private boolean matches(V2Event event) {
            V2Path changed = event.node().path();
            return event.index() >= nextIndex
                    && (changed.equals(path)
                            || (isRecursive && changed.isBelow(path) && !changed.isHiddenIn(path))
                            || (event.removesDirectory() && path.isBelow(changed)));
        }
    }

    private final RowReader rows;
    private final ConcurrentNavigableMap<Long, Entry> entries = new ConcurrentSkipListMap<>();
    private volatile V2Rows.Counter counter;

    /** Events before this index may be missing in {@link #entries}. */
    private volatile long firstRetained;

    /** All watchers of a key request the same event at about the same time. */
    private volatile @Nullable V2Event lastLoaded;

    /** By their paths. */
    @GuardedBy("this")
    private final NavigableMap<String, Set<Watch>> waiting = new TreeMap<>();

    @GuardedBy("this")
    private long bytes;

    @GuardedBy("this")
    private boolean isReplaced;

    V2History(RowReader rows, V2Rows.Counter counter, Collection<Entry> stored) {
        this.rows = rows;
        this.counter = counter;
        this.firstRetained = counter.isUsed() ? counter.firstEventIndex() : 0;
        for (Entry entry : stored) {
            add(entry);
        }
    }

    /** The index of the last change. */
    public long index() {
        return counter.index();
    }

    /** Throws a {@link V2Exception} unless a new watch may start at this index. */
    public void requireAvailable(long wanted) {
        if (wanted < counter.firstEventIndex()) {
            throw cleared(wanted);
        }
    }

    private V2Exception cleared(long wanted) {
        V2Rows.Counter current = counter;
        return new V2Exception(
                Code.HISTORY_CLEARED,
                "the requested history has been cleared [" + current.firstEventIndex() + "/" + wanted + "]",
                current.index());
    }

    /**
     * Returns the next event of a watch. If there is none, the watch waits, and must not be polled until it is ready.
     *
     * @throws V2Exception if events that the watch hasn't seen are gone
     */
    public Optional<V2Event> poll(Watch watch) {
        Entry next = scan(watch);
        if (next == null) {
            // The long part of the search was above, where it does not block the apply thread.
            synchronized (this) {
                next = scan(watch);
                if (next == null) {
                    await(watch);
                    return Optional.empty();
                }
            }
        }
        V2Event event = next.hasValues() ? next.event() : load(next.index());
        if (event == null) {
            throw cleared(watch.nextIndex);
        }
        watch.nextIndex = event.index() + 1;
        return Optional.of(event);
    }

    private @Nullable V2Event load(long wanted) {
        V2Event event = lastLoaded;
        if (event == null || event.index() != wanted) {
            event = V2Rows.findEvent(rows, wanted);
            lastLoaded = event;
        }
        return event;
    }

    /** Returns the first match, or moves the watch to the end. */
    private @Nullable Entry scan(Watch watch) {
        long last = index();
        Entry match = null;
        Iterator<Entry> later = entries.tailMap(watch.nextIndex).values().iterator();
        while (match == null && later.hasNext()) {
            Entry entry = later.next();
            match = watch.matches(entry.event()) ? entry : null;
        }
        // Checked afterwards, because events may be dropped during the search.
        if (watch.nextIndex < firstRetained) {
            throw cleared(watch.nextIndex);
        }
        if (match == null) {
            watch.nextIndex = Math.max(watch.nextIndex, last + 1);
        }
        return match;
    }

    @GuardedBy("this")
    private void await(Watch watch) {
        if (isReplaced) {
            watch.onReady.run();
        } else {
            waiting.computeIfAbsent(watch.path.latin1(), path -> new HashSet<>())
                    .add(watch);
        }
    }

    /** Forgets a watch if it is waiting. */
    public synchronized void cancel(Watch watch) {
        waiting.computeIfPresent(watch.path.latin1(), (path, watches) -> {
            watches.remove(watch);
            return watches.isEmpty() ? null : watches;
        });
    }

    synchronized void append(List<Entry> published, V2Rows.Counter newCounter) {
        if (newCounter.index() < index()) {
            // Only before the first write, see V2Store. Watches must not wait for the old, higher index.
            waiting.values().forEach(watches -> watches.forEach(watch -> watch.nextIndex = newCounter.index() + 1));
        }
        for (Entry entry : published) {
            add(entry);
            if (!waiting.isEmpty()) {
                wakeWatchesOf(entry.event());
            }
        }
        counter = newCounter;
        while (bytes > RETAINED_BYTES && entries.firstKey() < newCounter.firstEventIndex()) {
            firstRetained = entries.firstKey() + 1;
            bytes -= entries.pollFirstEntry().getValue().retainedBytes();
        }
    }

    @GuardedBy("this")
    private void add(Entry entry) {
        entries.put(entry.index(), entry);
        bytes += entry.retainedBytes();
    }

    @GuardedBy("this")
    private void wakeWatchesOf(V2Event event) {
        V2Path changed = event.node().path();
        for (V2Path path = changed; !path.equals(V2Path.ROOT); path = path.parent()) {
            waiting.computeIfPresent(path.latin1(), (text, watches) -> wake(watches, event) ? null : watches);
        }
        if (event.removesDirectory()) {
            // The digit 0 follows the slash.
            Map<String, Set<Watch>> inside = waiting.subMap(changed.childPrefix(), changed.latin1() + '0');
            inside.values().removeIf(watches -> wake(watches, event));
        }
    }

    /** Wakes and removes the watches that match; returns whether none is left. */
    private static boolean wake(Set<Watch> watches, V2Event event) {
        watches.removeIf(watch -> {
            boolean matches = watch.matches(event);
            if (matches) {
                wake(watch, event.index());
            }
            return matches;
        });
        return watches.isEmpty();
    }

    private static void wake(Watch watch, long at) {
        watch.nextIndex = Math.max(watch.nextIndex, at);
        watch.onReady.run();
    }

    /** Wakes all watches, so that they continue in the history of the store that has replaced this one. */
    public synchronized void markReplaced() {
        isReplaced = true;
        waiting.values().forEach(watches -> watches.forEach(watch -> wake(watch, index() + 1)));
        waiting.clear();
    }
}
