package dev.pharos.kvstore.proposal;

import dev.pharos.kvstore.alarm.AlarmStore;
import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.AppliedStateReader;
import dev.pharos.kvstore.apply.AppliedStateReader.LoadedState;
import dev.pharos.kvstore.apply.AppliedStateWriter;
import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.KvStateMachine.Listeners;
import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.apply.ReplicatedState;
import dev.pharos.kvstore.apply.ResponseHeaderFactory;
import dev.pharos.kvstore.apply.SnapshotInstaller;
import dev.pharos.kvstore.auth.AuthStore;
import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.lease.LeaseStore;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.proposal.Proposer.EndOfTurnExecutor;
import dev.pharos.kvstore.proposal.Proposer.RequestIdGenerator;
import dev.pharos.kvstore.v2store.V2Store;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.RaftMessage;
import dev.pharos.raft.model.RaftMessage.InstallSnapshot;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.RaftOptions.Timing;
import dev.pharos.raft.node.NodeOptions;
import dev.pharos.raft.node.NodeOptions.SnapshotPolicy;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.transport.Transport;
import dev.pharos.testkit.await.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicInteger;

/** A Raft node with a store. It becomes the leader on demand, and proposals time out after a fifth of a second. */
final class SingleMemberCluster implements AutoCloseable {
    static final long ID = 5;
    private final AtomicInteger failures = new AtomicInteger();
    private static final int TIMEOUT_TICKS = 20;
    private static final int NEVER_BY_ITSELF = 1_000_000;

    final RaftNode<AppliedResult> node;
    final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    private final Backend backend;
    private final MvccStore store;

    SingleMemberCluster(Path home) {
        this.backend = Backend.open(home.resolve("store"), new BackendOptions(4 << 20, 4 << 20, 2));
        AppliedStateReader stored = new AppliedStateReader(backend);
        LeaseStore leases = new LeaseStore(LeaseOptions.of(2, Checkpoints.OFF), System::nanoTime, Runnable::run);
        this.store = MvccStore.open(backend, StoreOptions.defaults(), leases::attach);
        AppliedStateWriter rows = new AppliedStateWriter(backend, store);
        V2Store v2 = new V2Store(backend, store, stored.cluster());
        ReplicatedState parts = new ReplicatedState(
                store,
                leases,
                rows,
                new AlarmStore(stored.alarms(), rows),
                new ClusterStateStore(stored.cluster(), rows, v2::clusterChanged),
                new AuthStore(stored.auth(), rows),
                v2,
                new ResponseHeaderFactory(1, ID));
        KvStateMachine machine = new KvStateMachine(
                new LoadedState(parts, rows, stored.applied()),
                SnapshotInstaller.NONE,
                new Listeners(batch -> {}, term -> {}),
                MembershipRules.defaults());
        MembershipChange founder = new MembershipChange(
                Transition.AUTO,
                List.of(new Step(StepKind.ADD_VOTER, ID)),
                Payload.utf8(MemberJson.write(ClusterMember.voter(ID, List.of("http://localhost:1")))));
        this.node = RaftNode.builder(
                        ID,
                        machine,
                        MemberStorage.inDirectory(home, WalOptions.defaults(), Runnable::run),
                        new Nowhere())
                .founding(List.of(founder))
                .tickInterval(Duration.ofMillis(10))
                .options(RaftOptions.defaults().with(new Timing(NEVER_BY_ITSELF, 1, PreVote.ON)))
                .options(new NodeOptions(1000, 1000, 1000, TIMEOUT_TICKS, new SnapshotPolicy(1000, 1 << 20, 10)))
                .start();
    }

    Proposer proposer(Proposer.Limits limits) {
        return proposer(limits, EndOfTurnExecutor.NONE);
    }

    Proposer proposer(Proposer.Limits limits, EndOfTurnExecutor turnExecutor) {
        Proposer.ProposerCallbacks callbacks =
                new Proposer.ProposerCallbacks(turnExecutor, failures::incrementAndGet, Proposer.ProposalListener.NONE);
        return new Proposer(node, new RequestIdGenerator(ID, 1_000_000), limits, timer, callbacks);
    }

    /** The number of commands that failed for the proposers. */
    int failures() {
        return failures.get();
    }

    /** The node can only start an election after it has applied its own membership. */
    void lead() {
        while (node.status().applied() == 0
                || node.status().membership().voters().isEmpty()) {
            Thread.onSpinWait();
        }
        node.campaign();
        Await.until("the member is the leader", () -> node.status().leader() == ID);
    }

    MvccStore store() {
        return store;
    }

    @Override
    public void close() {
        node.close();
        store.close();
        backend.close();
        timer.shutdownNow();
    }

    private static final class Nowhere implements Transport {
        @Override
        public void send(RaftMessage message) {}

        @Override
        public void sendSnapshot(InstallSnapshot message, SnapshotDelivery delivery) {
            delivery.failed();
        }
    }
}
