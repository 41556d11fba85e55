package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One watcher. Kept small because there may be millions. Owned by the hub's thread. */
final class Watcher {
    /** Set if the watcher starts at a future revision: it gets no progress notification below that one. */
    private static final int FUTURE = 1 << 8;

    /** Set if the watcher got an event since the last check for progress notifications. */
    private static final int HAD_EVENTS = 1 << 9;

    private static final int SELECTOR_FLAGS =
            bit(WatchFlag.NO_PUT) | bit(WatchFlag.NO_DELETE) | bit(WatchFlag.PREVIOUS);

    final long id;
    final WatchedRange range;

    /** Never null while the watcher is registered. */
    WatcherGroup group;

    /** The neighbours in the list of {@link #range}. */
    @Nullable
    Watcher previous;

    @Nullable
    Watcher next;

    /** The watcher needs no events below this revision; the group's cursor may be higher. */
    private long nextRevision;

    private int flags;

    Watcher(long id, WatchedRange range, WatcherGroup group, Set<WatchFlag> requested) {
        this.id = id;
        this.range = range;
        this.group = group;
        for (WatchFlag flag : requested) {
            flags |= bit(flag);
        }
    }

    void startAt(long revision) {
        nextRevision = revision;
    }

    void startInFuture(long revision) {
        nextRevision = revision;
        flags |= FUTURE;
    }

    long position() {
        return Math.max(nextRevision, group.cursor);
    }

    /** Moves the watcher to another group without losing or repeating events. */
    void moveTo(WatcherGroup other) {
        long position = position();
        if (position > nextRevision) {
            flags &= ~FUTURE;
        }
        nextRevision = position;
        group = other;
    }

    private static int bit(WatchFlag flag) {
        return switch (flag) {
            case NO_PUT -> 1;
            case NO_DELETE -> 1 << 1;
            case PREVIOUS -> 1 << 2;
            case PROGRESS -> 1 << 3;
            case FRAGMENT -> 1 << 4;
        };
    }

    boolean has(WatchFlag flag) {
        return (flags & bit(flag)) != 0;
    }

    /** Watchers with the same selector get the same encoding of each event. */
    int selector() {
        return flags & SELECTOR_FLAGS;
    }

    boolean wants(SharedEvent event) {
        return !has(event.isPut() ? WatchFlag.NO_PUT : WatchFlag.NO_DELETE);
    }

    /** Returns the lowest revision for which it may get a progress notification. */
    long minProgressRevision() {
        return (flags & FUTURE) != 0 ? nextRevision : nextRevision - 1;
    }

    void markHadEvents() {
        flags |= HAD_EVENTS;
    }

    boolean clearHadEvents() {
        boolean was = (flags & HAD_EVENTS) != 0;
        flags &= ~HAD_EVENTS;
        return was;
    }
}
