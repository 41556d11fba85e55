package dev.pharos.raft.storage;

import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.HardState;
import java.util.List;
import java.util.Optional;

/**
 * What one step of the Raft core writes to the log. An entry replaces the one with the same index and all later ones.
 * The snapshot file of a marker must already be durable. {@code marker} records a snapshot of the member's own state
 * and changes nothing else. {@code restart} records a snapshot from the leader, which replaces the whole log before the
 * entries of the same write are appended.
 */
public record WalWrite(
        Optional<HardState> hardState,
        List<Entry> entries,
        Optional<SnapshotMarker> marker,
        Optional<SnapshotMarker> restart) {
    public WalWrite {
        entries = List.copyOf(entries);
    }

    public static WalWrite restart(SnapshotMarker at, Optional<HardState> hardState, List<Entry> entries) {
        return new WalWrite(hardState, entries, Optional.empty(), Optional.of(at));
    }

    static WalWrite of(Optional<HardState> hardState, List<Entry> entries) {
        return new WalWrite(hardState, entries, Optional.empty(), Optional.empty());
    }

    public static WalWrite of(HardState hardState) {
        return of(Optional.of(hardState), List.of());
    }

    public static WalWrite of(List<Entry> entries) {
        return of(Optional.empty(), entries);
    }

    public static WalWrite of(HardState hardState, List<Entry> entries) {
        return of(Optional.of(hardState), entries);
    }

    public static WalWrite of(SnapshotMarker marker) {
        return new WalWrite(Optional.empty(), List.of(), Optional.of(marker), Optional.empty());
    }
}
