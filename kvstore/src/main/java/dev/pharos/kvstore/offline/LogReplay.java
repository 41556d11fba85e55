package dev.pharos.kvstore.offline;

import dev.pharos.kvstore.activestore.ActiveStore;
import dev.pharos.kvstore.activestore.ActiveStore.SnapshotInstallListener;
import dev.pharos.kvstore.activestore.ActiveStore.StoreCallbacks;
import dev.pharos.kvstore.activestore.ActiveStore.StoreLocation;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.KvStateMachine.Listeners;
import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.apply.SnapshotInstaller;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.quorum.MembershipChanger;
import dev.pharos.raft.statemachine.ProposalResults;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.statemachine.StateMachine.ChangeVerdict;
import java.util.List;

/** Applies log entries to the store of a data directory, without a Raft node. Closing it makes the store durable. */
final class LogReplay implements AutoCloseable, ProposalResults<AppliedResult> {
    private final ActiveStore store;
    private final KvStateMachine machine;

    LogReplay(DataDir dir, BackendOptions options, MembershipRules rules) {
        this.store = ActiveStore.open(
                new StoreLocation(dir, options, StoreOptions.defaults()),
                new LeaseStore(LeaseOptions.of(1, LeaseOptions.Checkpoints.ON), System::nanoTime, Runnable::run),
                new ResponseHeaderFactory(0, 0),
                // An unfinished compaction continues when the store is opened again.
                new StoreCallbacks(compactionFailure -> {}, SnapshotInstallListener.NONE));
        this.machine = new KvStateMachine(
                store.state(), SnapshotInstaller.NONE, new Listeners(changes -> {}, term -> {}), rules);
    }

    /** Applies the entries that the store does not contain yet, and returns the new applied state. */
    AppliedState apply(List<Entry> entries) {
        for (Entry entry : entries) {
            if (entry.index() <= machine.recovered().applied().index()) {
                continue;
            }
            if (entry.changesMembership()) {
                changeMembership(entry);
            } else {
                machine.apply(entry, this);
            }
        }
        machine.batchApplied(this);
        return machine.recovered();
    }

    private void changeMembership(Entry entry) {
        MembershipChange change = MembershipChangeCodec.decode(entry);
        Membership membership = machine.recovered().membership();
        if (machine.validateChange(entry, change) == ChangeVerdict.ACCEPTED) {
            membership = MembershipChanger.apply(membership, change).membership();
        }
        machine.applyMembership(entry, membership, this);
    }

    ActiveStore store() {
        return store;
    }

    @Override
    public void complete(long requestId, AppliedResult result) {}

    @Override
    public boolean isAwaited(long requestId) {
        return false;
    }

    @Override
    public void close() {
        store.close();
    }
}
