package dev.pharos.raft.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.SnapshotStore;
import java.util.List;
import java.util.Optional;

/** A thread-safe wrapper of the snapshot store, for the log thread and the executor that saves and loads snapshots. */
final class SharedSnapshotStore {
    /** If the newest snapshot is damaged, recovery uses the previous snapshot and replays the log from there. */
    private static final int KEPT = 2;

    @GuardedBy("this")
    private final SnapshotStore store;

    SharedSnapshotStore(SnapshotStore store) {
        this.store = store;
    }

    synchronized void save(Snapshot snapshot) {
        store.save(snapshot);
    }

    synchronized Optional<Snapshot> load(EntryId at) {
        return store.load(at);
    }

    /** Deletes all but the newest snapshots. Returns the index up to which none of the remaining ones needs the log. */
    synchronized long keepNewest() {
        store.keepNewest(KEPT);
        List<EntryId> stored = store.stored();
        return stored.isEmpty() ? 0 : stored.get(stored.size() - 1).index();
    }
}
