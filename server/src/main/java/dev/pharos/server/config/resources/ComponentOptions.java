package dev.pharos.server.config.resources;

import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.backend.BackendOptions;
import dev.pharos.kvstore.lease.LeaseOptions;
import dev.pharos.kvstore.lease.LeaseOptions.Checkpoints;
import dev.pharos.kvstore.mvcc.StoreOptions;
import dev.pharos.kvstore.proposal.Proposer;
import dev.pharos.kvstore.watch.protocol.WatchHubOptions;
import dev.pharos.server.config.CompactionOptions;
import dev.pharos.server.config.FeatureGate;
import dev.pharos.server.config.RaftTiming;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.network.limits.ReceiveLimits;
import dev.pharos.wire.internal.budget.FairBudget;
import dev.pharos.wire.internal.budget.Tenant;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Derives the options of each component from the options of the server. */
public record ComponentOptions(ServerOptions options, MemoryBudget memory, FileBudget files) {
    private static final int KEPT_COMPACTION_HASHES = 10;
    private static final int MESSAGE_OVERHEAD_BYTES = 512 * 1024;
    private static final long CONNECTION_BYTES = 10 * 1024;
    private static final long TLS_CONNECTION_BYTES = 18 * 1024;
    private static final long MIN_PEER_MESSAGE_LIMIT = 16 << 20;

    /** The limit of etcd's members. */
    private static final long MAX_PEER_MESSAGE_LIMIT = 512 << 20;

    public LeaseOptions leases() {
        RaftTiming raft = options.raft();
        boolean checkpoints = options.gates().isEnabled(FeatureGate.LEASE_CHECKPOINT);
        return LeaseOptions.of(
                LeaseOptions.minTtlSeconds(raft.electionTicks(), raft.heartbeat()),
                checkpoints ? Checkpoints.ON : Checkpoints.OFF);
    }

    public BackendOptions backend() {
        return memory.backend().withMaxOpenFiles(files.store());
    }

    public StoreOptions store() {
        CompactionOptions compaction = options.storage().compaction();
        return new StoreOptions(
                compaction.batchRevisions(), compaction.pause(), KEPT_COMPACTION_HASHES, memory.oldIndexBytes());
    }

    public WatchHubOptions watches() {
        return WatchHubOptions.defaults()
                .withRecentBytes(memory.recentEventBytes())
                .withFragmentBytes(maxMessageBytes())
                .withProgressInterval(options.service().watchProgressInterval());
    }

    public Proposer.Limits proposals() {
        return new Proposer.Limits(
                options.service().limits().maxRequestBytes(),
                Math.max(
                        memory.pendingProposalBytes(),
                        2L * options.service().limits().maxRequestBytes()),
                requestTimeoutMillis(options.raft()));
    }

    /** As many as there are files for, and as fit into half of the heap. */
    int maxClientConnections() {
        long bytes = options.security().client().isPresent() ? TLS_CONNECTION_BYTES : CONNECTION_BYTES;
        return (int) Math.min(files.clients(), memory.heapBytes() / 2 / bytes);
    }

    /** The largest message that a client may send: the largest request and its overhead. */
    public int maxMessageBytes() {
        return Math.addExact(options.service().limits().maxRequestBytes(), MESSAGE_OVERHEAD_BYTES);
    }

    /** Memory for open calls; enough for a connection with two of the largest requests, whatever the heap size is. */
    public FairBudget callBudget(Consumer<Tenant> onRefusal) {
        return new FairBudget(Math.max(memory.callBytes(), 10L * maxMessageBytes()), onRefusal);
    }

    /** Memory for incomplete requests; enough for two of the largest requests, whatever the heap size is. */
    public ReceiveBudget clientBudget(LongConsumer onRefusal) {
        return new ReceiveBudget(Math.max(memory.incompleteRequestBytes(), 2L * maxMessageBytes()), onRefusal);
    }

    /**
     * Limits for messages from peers. A Raft message contains a request that another member accepted, whose limit isn't
     * known here. So the limit is what this member has memory for.
     */
    public ReceiveLimits peerLimits(LongConsumer onRefusal) {
        long affordable = Math.min(MAX_PEER_MESSAGE_LIMIT, memory.memberMessageBytes());
        int largest = (int) Math.max(Math.max(MIN_PEER_MESSAGE_LIMIT, maxMessageBytes()), affordable);
        return new ReceiveLimits(
                largest, new ReceiveBudget(Math.max(memory.incompleteMessageBytes(), 2L * largest), onRefusal));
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
