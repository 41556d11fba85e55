package dev.pharos.server.cluster.bootstrap;

import dev.pharos.kvstore.apply.AppliedResult;
import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.MembershipChangeFactory;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.RaftOptions;
import dev.pharos.raft.model.RaftOptions.PreVote;
import dev.pharos.raft.model.RaftOptions.Timing;
import dev.pharos.raft.node.NodeOptions;
import dev.pharos.raft.node.NodeOptions.SnapshotPolicy;
import dev.pharos.raft.node.RaftNode;
import dev.pharos.raft.node.RaftNodeBuilder;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.transport.Transport;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.RaftTiming;
import dev.pharos.server.config.resources.ComponentOptions;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import java.util.List;

/** Configures the Raft node from the server's options. */
public final class RaftNodeFactory {
    private static final int HEARTBEAT_TICKS = 1;
    private static final int MAX_PENDING_PROPOSALS = 50_000;
    private static final int MAILBOX_CAPACITY = 65_536;
    private static final long ETCD_DEFAULT_SNAPSHOT_COUNT = 10_000;
    private static final long DEFAULT_SNAPSHOT_COUNT = 100_000;

    /**
     * Less than half a second of work at full speed, like etcd's 5,000: a short stall delays proposals and doesn't fail
     * them.
     */
    private static final int MAX_UNAPPLIED_ENTRIES = 20_000;

    private static final long NO_REQUEST_ID = 0;

    private RaftNodeFactory() {}

    public static RaftNodeBuilder<AppliedResult> builder(
            Bootstrap bootstrap,
            MemberStorage storage,
            KvStateMachine machine,
            Transport network,
            ComponentOptions components) {
        ServerOptions options = components.options();
        RaftTiming timing = options.raft();
        MemberMemoryPlan memory = components.memory();
        long self = bootstrap.identity().memberId();
        RaftNodeBuilder<AppliedResult> builder = RaftNode.builder(self, machine, storage, network)
                .clusterId(bootstrap.identity().clusterId())
                .founding(bootstrap.founders())
                .tickInterval(timing.heartbeat())
                .options(RaftOptions.defaults().with(ticks(timing)).with(memory.raftFlow()))
                .options(nodeOptions(timing, memory));
        return options.member().forceNewCluster() ? builder.forceNewCluster(promotion(self)) : builder;
    }

    /** Promotes this learner. Only its ID is known here; the cluster state has its other attributes. */
    private static MembershipChange promotion(long self) {
        return MembershipChangeFactory.promote(
                new ClusterMember(self, "", List.of(), List.of(), ClusterMember.Kind.LEARNER), NO_REQUEST_ID);
    }

    /**
     * Returns the number of entries between snapshots. A snapshot flushes the store here, and frequent flushes cost
     * more than the few seconds of replay that they save at a start. A number that the user has set is used as it is.
     */
    private static long entriesBetweenSnapshots(RaftTiming timing) {
        return timing.snapshotCount() == ETCD_DEFAULT_SNAPSHOT_COUNT ? DEFAULT_SNAPSHOT_COUNT : timing.snapshotCount();
    }

    private static Timing ticks(RaftTiming timing) {
        return new Timing(timing.electionTicks(), HEARTBEAT_TICKS, timing.preVote() ? PreVote.ON : PreVote.OFF);
    }

    private static NodeOptions nodeOptions(RaftTiming timing, MemberMemoryPlan memory) {
        long timeoutTicks = ComponentOptions.requestTimeoutMillis(timing)
                / timing.heartbeat().toMillis();
        return new NodeOptions(
                MAX_PENDING_PROPOSALS,
                MAILBOX_CAPACITY,
                MAX_UNAPPLIED_ENTRIES,
                (int) Math.max(1, timeoutTicks),
                new SnapshotPolicy(
                        entriesBetweenSnapshots(timing), memory.snapshotEveryBytes(), timing.snapshotCatchupEntries()));
    }
}
