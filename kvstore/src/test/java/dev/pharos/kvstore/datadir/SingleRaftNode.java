package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.raft.statemachine.ProposalResults;
import dev.pharos.raft.statemachine.SnapshotImage;
import dev.pharos.raft.statemachine.StateMachine;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.transport.Transport;
import java.time.Duration;

/** A single-member Raft node on the log of a data directory. The result of a command is its log position. */
final class SingleRaftNode implements StateMachine<EntryId>, Transport {
    private static final long REQUEST = 1;

    private final AppliedState applied;

    private SingleRaftNode(AppliedState applied) {
        this.applied = applied;
    }

    /** Starts from the imported state, wins the election and applies a command. Returns its position. */
    static EntryId commitOn(DataDir dir, RestoredFromBackup restored) {
        SingleRaftNode lone = new SingleRaftNode(new AppliedState(restored.at(), restored.membership()));
        MemberStorage storage = MemberStorage.on(
                FileSystemDisk.at(dir.log()), FileSystemDisk.at(dir.snapshots()), WalOptions.defaults(), Runnable::run);
        long self = restored.identity().memberId();
        try (RaftNode<EntryId> node = RaftNode.builder(self, lone, storage, lone)
                .tickInterval(Duration.ofMillis(5))
                .start()) {
            node.campaign();
            node.readIndex().join();
            return node.propose(REQUEST, Payload.utf8("command")).join();
        }
    }

    @Override
    public AppliedState recovered() {
        return applied;
    }

    @Override
    public void apply(Entry entry, ProposalResults<EntryId> results) {
        if (!entry.data().isEmpty()) {
            results.complete(REQUEST, entry.id());
        }
    }

    @Override
    public void applyMembership(Entry entry, Membership membership, ProposalResults<EntryId> results) {
        throw new IllegalStateException("the members are applied already: " + entry);
    }

    @Override
    public SnapshotImage capture(EntryId at, Membership membership) {
        return () -> Payload.EMPTY;
    }

    @Override
    public void restore(Snapshot snapshot) {
        throw new IllegalStateException("the state is there already: " + snapshot.at());
    }

    @Override
    public void send(RaftMessage message) {}

    @Override
    public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
        delivery.failed();
    }
}
