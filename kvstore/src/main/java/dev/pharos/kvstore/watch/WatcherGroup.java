package dev.pharos.kvstore.watch;

import java.util.LinkedHashSet;
import java.util.Set;

/**
 * Watchers of one stream at the same position (etcd: watcherGroup): they have received everything below the cursor that
 * they need. The members of a stream's main group aren't listed; they are all watchers that are in no other group.
 * Owned by the hub's thread.
 */
final class WatcherGroup {
    final WatchStreamState stream;

    /** Never decreases. For a synced main group, it is the lowest revision that the group still needs. */
    long cursor;

    /** Set while this group receives the current span. */
    boolean served;

    /** Empty for a main group. */
    final Set<Watcher> members = new LinkedHashSet<>();

    WatcherGroup(WatchStreamState stream, long cursor) {
        this.stream = stream;
        this.cursor = cursor;
    }

    boolean isMain() {
        return this == stream.main;
    }

    int size() {
        return isMain() ? stream.mainSize() : members.size();
    }

    void advanceTo(long revision) {
        cursor = Math.max(cursor, revision);
    }
}
