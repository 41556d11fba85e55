package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;

/** Replaces the state of this member by a snapshot from another member. */
public interface SnapshotInstaller {
    /** For a member that never receives snapshots. If its store is behind the log, the store must be damaged. */
    SnapshotInstaller NONE = (snapshot, present) -> {
        throw new IllegalStateException("the store ends at " + present.applied() + ", but the Raft log starts at "
                + snapshot.at() + ": the store was damaged or replaced; restore the member from a backup");
    };

    /**
     * Installs a snapshot. Returns when the new state is durable and visible to all readers. Called on the apply thread
     * between batches, or on the starting thread.
     *
     * @param present the applied position of the replaced state; the snapshot is newer
     * @return the new state, exactly at the snapshot's position
     * @throws RuntimeException if the installation fails; the old state is unchanged, and the member must stop
     */
    LoadedState install(Snapshot snapshot, AppliedState present);
}
