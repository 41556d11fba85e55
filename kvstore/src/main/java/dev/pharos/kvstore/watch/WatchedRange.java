package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.IntervalTree.RangeItem;
import dev.pharos.wire.value.KeyRange;
import org.jspecify.annotations.Nullable;

/** A key range with all watchers of exactly this range, in the order of their creation. Owned by the hub's thread. */
final class WatchedRange implements RangeItem {
    private final KeyRange range;
    private @Nullable Watcher first;
    private @Nullable Watcher last;
    private int size;

    WatchedRange(KeyRange range) {
        this.range = range;
    }

    @Override
    public KeyRange range() {
        return range;
    }

    @Nullable
    Watcher first() {
        return first;
    }

    int size() {
        return size;
    }

    void add(Watcher watcher) {
        Watcher previousLast = last;
        watcher.previous = previousLast;
        if (previousLast == null) {
            first = watcher;
        } else {
            previousLast.next = watcher;
        }
        last = watcher;
        size++;
    }

    void remove(Watcher watcher) {
        if (watcher.previous == null) {
            first = watcher.next;
        } else {
            watcher.previous.next = watcher.next;
        }
        if (watcher.next == null) {
            last = watcher.previous;
        } else {
            watcher.next.previous = watcher.previous;
        }
        size--;
    }
}
