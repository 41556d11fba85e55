package dev.pharos.raft.storage;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Snapshot;
import java.util.List;

/** A log that was only read: its newest usable snapshot, and the entries after it. */
public record LogContent(LogIdentity identity, Snapshot snapshot, HardState hardState, List<Entry> entries) {
    public LogContent {
        entries = List.copyOf(entries);
    }

    /** Returns the position of the last entry, or of the snapshot if there is none. */
    public EntryId last() {
        return entries.isEmpty()
                ? snapshot.at()
                : entries.get(entries.size() - 1).id();
    }

    /** Returns whether nothing was written between the two readings. */
    public boolean endsLike(LogContent other) {
        return last().equals(other.last()) && hardState().equals(other.hardState());
    }
}
