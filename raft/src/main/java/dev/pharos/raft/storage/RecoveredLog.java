package dev.pharos.raft.storage;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Snapshot;
import java.util.List;

/**
 * The persistent state of a member at its start: the newest usable snapshot, the entries after it without gaps, and the
 * log to append to.
 *
 * <p>The hard state is the last one stored, with two corrections. Its commit index is at least that of the snapshot.
 * Its term is at least the newest term in the log, with no vote if it was raised: a crash may keep the entries of a
 * batch but lose the hard state after them, and nothing was promised before that was durable.
 */
public record RecoveredLog(
        LogIdentity identity, Snapshot snapshot, HardState hardState, List<Entry> entries, WriteAheadLog log) {
    public RecoveredLog {
        entries = List.copyOf(entries);
    }
}
