package dev.pharos.kvstore.watch;

import dev.pharos.kvstore.model.Event;
import dev.pharos.kvstore.watch.WatchSpec.WatchFlag;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** One watcher. Kept small because there may be millions. Owned by the hub's thread. */
final class Watcher {
    /** Set if the watcher starts at a future revision: it gets no progress notification below that one. */
    private static final int FUTURE = 1 << 8;

    /** Set if the watcher got an event since the last check for progress notifications. */
    private static final int HAD_EVENTS = 1 << 9;

    private static final int UNSYNCED = 1 << 10;

    /** Set if the previous pairs of the watcher's next revision do not fit into memory. */
    private static final int PREVIOUS_TOO_LARGE = 1 << 11;

    private static final int SELECTOR_FLAGS =
            bit(WatchFlag.NO_PUT) | bit(WatchFlag.NO_DELETE) | bit(WatchFlag.PREVIOUS);

    final long id;
    final WatchStreamState stream;
    final WatchedRange range;

    /** While the watcher is unsynced, the round of its stream in which it is served next. */
    long round;

    /** The neighbours in the list of {@link #range}. */
    @Nullable
    Watcher previous;

    @Nullable
    Watcher next;

    private long nextRevision;

    private int flags;

    Watcher(long id, WatchStreamState stream, WatchedRange range, Set<WatchFlag> requested) {
        this.id = id;
        this.range = range;
        this.stream = stream;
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

    /**
     * Returns the revision below which the watcher needs no events. A synced watcher also needs none that the hub has
     * dispatched, but its position only changes when it gets some.
     */
    long position() {
        return nextRevision;
    }

    void advanceTo(long revision) {
        if (revision > nextRevision) {
            nextRevision = revision;
            flags &= ~FUTURE;
        }
    }

    boolean isSynced() {
        return (flags & UNSYNCED) == 0;
    }

    void setSynced(boolean isSynced) {
        flags = isSynced ? flags & ~UNSYNCED : flags | UNSYNCED;
    }

    void markPreviousTooLarge() {
        flags |= PREVIOUS_TOO_LARGE;
    }

    boolean isPreviousTooLarge() {
        return (flags & PREVIOUS_TOO_LARGE) != 0;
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

    boolean wants(Event event) {
        return !has(event.kind() == Event.Kind.PUT ? WatchFlag.NO_PUT : WatchFlag.NO_DELETE);
    }

    /** Returns the lowest revision for which it may get a progress notification. */
    long minProgressRevision() {
        return startsInFuture() ? nextRevision : nextRevision - 1;
    }

    boolean startsInFuture() {
        return (flags & FUTURE) != 0;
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
