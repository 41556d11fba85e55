package dev.pharos.raft.storage;

/**
 * Determines up to which position a segment was certainly synced when it was written. A batch consists of entries and
 * markers, followed by at most one hard state, and is synced before anything else is written. So a record after a hard
 * state that follows an entry or marker proves that this entry or marker was synced. It doesn't prove that the hard
 * state was synced, because one that only has a new commit index is written without a sync.
 */
final class SyncedPrefix {
    private long lastBinding;
    private long batchEnd;
    private long proven;

    void record(RecordType type, long end) {
        proven = Math.max(proven, batchEnd);
        switch (type) {
            case ENTRY, MARKER -> lastBinding = end;
            case HARD_STATE -> batchEnd = lastBinding;
            case CRC, METADATA -> {}
        }
    }

    long end() {
        return proven;
    }
}
