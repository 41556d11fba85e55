package dev.pharos.server.config.resources;

import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseStore.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.operations.ClusterLimits;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.kvstore.watch.WatchHubOptions;
import dev.pharos.server.config.CompactionOptions;
import dev.pharos.server.config.FeatureGates.FeatureGate;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.config.ServerOptions.RaftTiming;
import java.time.Duration;

/** Derives the options of each component from the options of the server. */
public record ComponentOptions(ServerOptions options, MemberMemoryPlan memory, FileBudget files) {
    private static final int KEPT_COMPACTION_HASHES = 10;
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;
    private static final long CONNECTION_BYTES = 10 * 1024;
    private static final long TLS_CONNECTION_BYTES = 18 * 1024;

    /** Divides the heap and the open files of this process. */
    public static ComponentOptions of(ServerOptions options) {
        return new ComponentOptions(
                options, new MemberMemoryPlan(maxMessageBytes(options)), FileBudget.ofThisProcess());
    }

    public LeaseOptions leases() {
        RaftTiming raft = options.raft();
        boolean checkpoints = options.gates().isEnabled(FeatureGate.LEASE_CHECKPOINT);
        return LeaseOptions.of(
                LeaseOptions.minTtlSeconds(raft.electionTicks(), raft.heartbeat()),
                checkpoints ? Checkpoints.ON : Checkpoints.OFF);
    }

    public BackendOptions backend() {
        return BackendOptions.defaults().withMaxOpenFiles(files.store());
    }

    public StoreOptions store() {
        CompactionOptions compaction = options.storage().compaction();
        return new StoreOptions(
                compaction.batchRevisions(), compaction.pause(), KEPT_COMPACTION_HASHES, memory.store());
    }

    public WatchHubOptions watches() {
        return WatchHubOptions.defaults()
                .withRecentBytes(memory.recentEventBytes())
                .withRevisionBytes(memory.revisionBytes())
                .withFragmentBytes(maxMessageBytes())
                .withProgressInterval(options.service().watchProgressInterval());
    }

    /** The limits that this member announces to the other members. */
    public ClusterLimits.MemberLimits limits() {
        return new ClusterLimits.MemberLimits(
                memory.keyBytes(),
                memory.userBytes(),
                memory.maxPeerMessageBytes() - MESSAGE_OVERHEAD_BYTES / 2,
                memory.commandReadBytes(),
                memory.commandChangedBytes());
    }

    public Proposer.Limits proposals() {
        return new Proposer.Limits(
                options.service().limits().maxRequestBytes(),
                memory.pendingProposalBytes(),
                requestTimeoutMillis(options.raft()));
    }

    /** The number of client connections that the file and memory limits allow. */
    int maxClientConnections() {
        return (int) Math.min(files.clients(), memory.connectionBytes() / bytesPerConnection());
    }

    long bytesPerConnection() {
        return options.security().client().isPresent() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES;
    }

    /** The largest message that a client may send: the largest request and its overhead. */
    public int maxMessageBytes() {
        return maxMessageBytes(options);
    }

    private static int maxMessageBytes(ServerOptions options) {
        return Math.addExact(options.service().limits().maxRequestBytes(), MESSAGE_OVERHEAD_BYTES);
    }

    public Duration requestTimeout() {
        return Duration.ofMillis(requestTimeoutMillis(options.raft()));
    }

    /** How long to wait for a response of another member; the same as etcd's dial timeout. */
    public Duration peerTimeout() {
        return options.raft().election().plusSeconds(1);
    }

    public MembershipRules membershipRules() {
        return new MembershipRules(options.bootstrap().maxLearners());
    }

    /** The timeout of a request: five seconds and two election timeouts. */
    public static long requestTimeoutMillis(RaftTiming timing) {
        return 5_000 + 2 * timing.election().toMillis();
    }
}
