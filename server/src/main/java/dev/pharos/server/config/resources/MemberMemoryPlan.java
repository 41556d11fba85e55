package dev.pharos.server.config.resources;

import static dev.pharos.runtime.budget.HeapBudget.require;

import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.raft.model.RaftOptions.Flow;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.server.config.ServerStartException;
import dev.pharos.server.network.ResponseLimits;
import dev.pharos.server.network.limits.ReceiveBudget;
import dev.pharos.server.network.limits.ReceiveLimits;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.Tenant;
import io.netty.util.internal.PlatformDependent;
import java.lang.management.BufferPoolMXBean;
import java.lang.management.ManagementFactory;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Divides the heap and the direct memory of a member. Every limit that depends on them is here, with its reason.
 *
 * <p>The <em>state</em> of a member arrives through the Raft log, so the member cannot reject it. Its limits together
 * fit into the budget, which the constructor checks. Whatever the state does not use at the moment is the pool from
 * which <em>clients</em> draw; see {@link HeapBudget}. An empty member can therefore hold many more calls and
 * connections than a full one. Each method that returns a {@link FairBudget} declares a part of the plan, so call it
 * once.
 */
public final class MemberMemoryPlan {
    private static final long MIB = 1 << 20;

    /** The smallest heap that leaves a pool for clients when the state is at its limits. */
    private static final long MIN_HEAP_BYTES = 96 * MIB;

    /** Enough for the calls of a few dozen small tenants. */
    private static final long MIN_POOL_BYTES = 4 * MIB;

    /**
     * Memory that does not depend on the heap size: classes, metrics, the buffers of the log and of the store, log
     * lines, and at most 1 MiB each for the recent releases of locks and the pending additions to counters.
     */
    private static final long RUNTIME_BYTES = 20 * MIB;

    /** The limit of etcd's members for one message. */
    private static final long MAX_PEER_MESSAGE_BYTES = 512 * MIB;

    private static final long MIN_PEER_MESSAGE_BYTES = 16 * MIB;

    /** What a hostile connection can hold in incomplete frames and unread data without being charged for it. */
    private static final long MAX_CONNECTION_BUFFER_BYTES = 200 * 1024;

    private final long heapBytes;
    private final long directBytes = PlatformDependent.maxDirectMemory();
    private final long maxMessageBytes;
    private final HeapBudget budget;

    /** Divides the heap of this process. */
    MemberMemoryPlan(int maxMessageBytes) {
        this(HeapBudget.heapBytes(), maxMessageBytes);
    }

    /**
     * Divides a heap.
     *
     * @param maxMessageBytes the largest message that a client may send
     * @throws ServerStartException if the heap is too small for a member under load
     */
    MemberMemoryPlan(long heapBytes, int maxMessageBytes) {
        if (heapBytes < MIN_HEAP_BYTES) {
            throw new ServerStartException("the maximum heap size is " + heapBytes / MIB
                    + " MiB, but a member needs at least " + MIN_HEAP_BYTES / MIB
                    + " MiB; increase PHAROS_HEAP, or unset it to use the default");
        }
        this.heapBytes = heapBytes;
        this.maxMessageBytes = maxMessageBytes;
        this.budget = new HeapBudget(heapBytes);
        budget.reserve("runtime", RUNTIME_BYTES);
        budget.reserve("recent-events", recentEventBytes());

        StoreOptions.Memory store = store();
        long state = RUNTIME_BYTES
                + recentEventBytes()
                + keyBytes()
                + logBytes()
                + userBytes()
                + tokenBytes()
                + serviceEventBytes()
                + store.oldIndexBytes()
                + store.v2CacheBytes();
        require(state + MIN_POOL_BYTES <= budget.capacityBytes(), "the state limits must leave memory for clients");
        require(
                commandChangedBytes() <= heapBytes - budget.capacityBytes(),
                "the changes of one command must fit into the heap beside the budget");
        require(
                raftFlow().maxApplyingBytes() <= raftFlow().maxUnappliedBytes(),
                "a follower must accept the entries that it can apply at once");
        require(
                Multiplexing.MAX_CLAIM_BYTES < ResponseMemoryBudget.UNCOUNTED_BYTES,
                "the items of a claim must be sent without a reservation");
    }

    public HeapBudget budget() {
        return budget;
    }

    public long heapBytes() {
        return heapBytes;
    }

    // The state

    /** Starts to measure the state. The member must have opened its store. */
    public void measure(MemberContext member) {
        budget.measure(
                "keys",
                keyBytes(),
                () -> member.store().indexBytes() + member.applied().leases().heapBytes());
        budget.measure(
                "old-indexes", store().oldIndexBytes(), () -> member.store().oldIndexBytes());
        budget.measure("raft-log", logBytes(), () -> member.status().logBytes());
        budget.measure(
                "v2-cache", store().v2CacheBytes(), () -> member.applied().v2().cacheBytes());
        budget.measure("users", userBytes(), () -> member.auth().heapBytes());
    }

    /** The key index and the leases. Changing all keys at once briefly creates a second copy of the index. */
    public long keyBytes() {
        return heapBytes / 4;
    }

    /** Old indexes let clients read long ranges in pages.  */
    StoreOptions.Memory store() {
        return new StoreOptions.Memory(keyBytes() + keyBytes() / 4, heapBytes / 16, heapBytes / 32, commandReadBytes());
    }

    /** What one request may read. The upper bound keeps the time short, however large the heap is. */
    long commandReadBytes() {
        return Math.min(heapBytes / 3, 256 * MIB);
    }

    /** What one command may delete or rewrite, all of which stays in memory until the command is applied. */
    long commandChangedBytes() {
        return Math.min(heapBytes / 8, 64 * MIB);
    }

    /** The newest events serve watchers that are slightly behind without reading from disk. */
    long recentEventBytes() {
        return heapBytes / 12;
    }

    /**
     * What a watcher may get of one revision, such as the deletion of all keys. The watch hub needs this much for
     * each of the events, their previous pairs and their encoding, and only while watchers are catching up.
     */
    long revisionBytes() {
        return heapBytes / 8;
    }

    /** A snapshot is due after this many bytes of the log. Frequent snapshots cost flushes of the store. */
    public long snapshotEveryBytes() {
        return Math.min(heapBytes / 12, (heapBytes - 48 * MIB) / 10);
    }

    /**
     * The entries since the last snapshot, and as many before it for followers that lag. Under overload, the entries
     * that are not applied yet come on top, up to the limits of {@link #raftFlow}, and reduce the pool.
     */
    private long logBytes() {
        return 2 * snapshotEveryBytes();
    }

    /** Unapplied proposals, which are charged to their calls; enough for two of the largest requests. */
    long pendingProposalBytes() {
        return Math.max(heapBytes / 5, 2 * maxMessageBytes);
    }

    /** The entries that are on their way to a follower, not committed, being applied, and waiting to be applied. */
    public Flow raftFlow() {
        long inflight = Math.max(8 * MIB, heapBytes / 16);
        long applying = Math.max(4 * MIB, heapBytes / 32);
        return new Flow(MIB / 2, 512, inflight, heapBytes / 5, applying, heapBytes / 10);
    }

    /** With the default heap, this is enough for more than 10,000 users with a role each. */
    public long userBytes() {
        return Math.min(12 * MIB, heapBytes / 32);
    }

    /** Simple tokens. A client whose token is evicted logs in again. */
    public long tokenBytes() {
        return heapBytes / 32;
    }

    /** The events of all services. Each GiB of heap holds about 20,000. */
    public long serviceEventBytes() {
        return heapBytes / 128;
    }

    // What clients draw from the pool

    /** Open connections. One that is idle takes about 10 KiB, or 18 KiB with TLS. */
    FairBudget connections() {
        return budget.share("connections", connectionBytes());
    }

    long connectionBytes() {
        return heapBytes / 2;
    }

    /** Open calls with their requests, watchers and large responses. One tenant gets about a third of the heap. */
    public FairBudget calls(Consumer<Tenant> onRejection) {
        return budget.share("calls", Math.max(heapShareOfCalls(), 10 * maxMessageBytes), onRejection);
    }

    private long heapShareOfCalls() {
        return heapBytes / 32 * 17;
    }

    /** Responses of up to 64 KiB have their own limit, so that large ones cannot block them. */
    public FairBudget smallResponses() {
        return budget.share("small-responses", heapBytes / 20);
    }

    /** The calls in multiplexed streams that wait to be started, and their responses. */
    public FairBudget multiplexedCalls() {
        return budget.share("multiplexed-calls", heapBytes / 16);
    }

    /** Closed connections that stay in the heap because the work of a cancelled call continues. */
    public FairBudget closedConnections() {
        return budget.share("closed-connections", heapBytes / 8);
    }

    /** Rejected calls whose clients have not read the rejection. */
    private FairBudget rejectedCalls() {
        return budget.share("rejected-calls", heapBytes / 16);
    }

    /** Incomplete requests and TLS handshakes of all clients; enough for two of the largest requests. */
    public ReceiveBudget incompleteRequests(LongConsumer onRejection) {
        return new ReceiveBudget(
                budget.share("incomplete-requests", Math.max(heapBytes / 6, 2 * maxMessageBytes)),
                budget.share("abandoned-requests", heapBytes / 8),
                onRejection);
    }

    /** Incomplete messages of other members; enough for two of the largest. */
    public ReceiveLimits peerMessages(LongConsumer onRejection) {
        long largest = maxPeerMessageBytes();
        // Clients must not be able to cause the eviction of a Raft message, so this reduces their pool instead.
        FairBudget memory = new FairBudget(2 * largest);
        budget.measure("peer-messages", 2 * largest, memory::usedBytes);
        return new ReceiveLimits((int) largest, new ReceiveBudget(memory, onRejection));
    }

    long maxPeerMessageBytes() {
        long affordable = Math.min(MAX_PEER_MESSAGE_BYTES, heapBytes / 8);
        return Math.max(Math.max(MIN_PEER_MESSAGE_BYTES, maxMessageBytes), affordable);
    }

    /** Logins in progress, including abandoned ones; enough for 10,000 of one user from one address. */
    public FairBudget logins() {
        return budget.share("logins", 48 * MIB);
    }

    /** Writes of the v2 API that wait to be applied, and events that wait to be encoded. */
    public FairBudget v2Requests() {
        return budget.share("v2-requests", v2Bytes());
    }

    /** Pages of v2 listings and large values, on their way from a reader thread to an event loop. */
    public FairBudget v2Pages() {
        return budget.share("v2-pages", v2Bytes() / 2);
    }

    /** Responses of the v2 API that clients have not read yet. */
    public ReceiveBudget v2Responses() {
        return new ReceiveBudget(budget.share("v2-responses", v2Bytes()), bytes -> {});
    }

    /** Enough for the largest key with its previous value as JSON. */
    private long v2Bytes() {
        return Math.max(16 * MIB, heapBytes / 8);
    }

    /** The open pages of the console. One tenant gets enough for 4,000. */
    public FairBudget consoleStreams() {
        return budget.share("console-streams", 24 * MIB);
    }

    /** Temporary data for rendering the pages of the console. */
    public FairBudget consoleRenderings() {
        return budget.share("console-renderings", Math.max(24 * MIB, heapBytes / 8));
    }

    /** Requests that wait for a thread of the console, or for the thread of Prometheus service discovery. */
    public FairBudget waitingPages(String client) {
        return budget.share(client + "-requests", 8 * MIB);
    }

    /** Responses that browsers, or Prometheus, have not read yet; enough for two of the largest pages. */
    public FairBudget unreadPages(String client) {
        return budget.share(client + "-responses", Math.max(16 * MIB, heapBytes / 32));
    }

    // Direct memory, which is outside the heap and its budget. The launcher allows three times the heap. Responses may
    // use almost three quarters, and the last quarter is for the buffers of the connections.

    /** The number of connections whose buffers always fit. Ordinary connections need far less, so more may be open. */
    long guaranteedConnections() {
        return directBytes / 4 / MAX_CONNECTION_BUFFER_BYTES;
    }

    /** Returns whether the connections beyond {@link #guaranteedConnections} must give way. */
    boolean isShortOfDirectMemory() {
        return usedDirectBytes() > directBytes / 4 * 3;
    }

    /** Returns the use and the limit of direct memory, for diagnostics. */
    public HeapBudget.Part directMemory() {
        return new HeapBudget.Part("direct", false, directBytes, MemberMemoryPlan::usedDirectBytes);
    }

    /** Depending on the JDK, Netty allocates either through the JDK's pool or by itself. */
    private static long usedDirectBytes() {
        return Math.max(
                PlatformDependent.usedDirectMemory(),
                ManagementFactory.getPlatformMXBeans(BufferPoolMXBean.class).stream()
                        .filter(pool -> pool.getName().equals("direct"))
                        .mapToLong(BufferPoolMXBean::getMemoryUsed)
                        .sum());
    }

    /** Long responses, which are read from the store while they are sent. */
    public ResponseLimits responses(FairExecutor readers) {
        return new ResponseLimits(readers, new FairBudget(directBytes / 2), rejectedCalls());
    }

    /**
     * Metrics that scrapers have not read yet. They are on the heap only until an event loop takes them. They do not
     * draw from the pool, because operators need them most when the pool is exhausted.
     */
    public FairBudget unreadMetrics() {
        return new FairBudget(heapBytes / 16);
    }

    /** The requests to the metrics listeners. Other clients must not be able to make a liveness probe fail. */
    public ReceiveBudget monitoringRequests() {
        return new ReceiveBudget(heapBytes / 64);
    }

    /** Unread responses of streams. */
    public FairBudget streamBuffers() {
        return new FairBudget(directBytes / 8);
    }

    /** Unread responses of multiplexed streams, which must continue while a tenant doesn't read its watches. */
    public FairBudget multiplexBuffers() {
        return new FairBudget(directBytes / 16);
    }
}
