package dev.pharos.agent.memory;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Policy;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.runtime.budget.HeapBudget;
import dev.pharos.wire.internal.FairBudget;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Divides the heap of the agent. Every limit that depends on the size of the heap is in this file, with its reason.
 *
 * <p>Copies and caches have limits that fit into the budget together, which the constructor checks. What they do not
 * use is the pool from which the agent's clients draw; see {@link HeapBudget}. Each method that returns a {@link
 * FairBudget} declares a part of the plan, so call it once.
 */
public final class AgentMemoryPlan implements AutoCloseable {
    private static final long MIB = 1 << 20;
    private static final long HEAP = HeapBudget.heapBytes();

    /** Classes, the clients and the DNS server. */
    private static final long RUNTIME_BYTES = Math.min(16 * MIB, HEAP / 4);

    /** The records of all services of all sites, in all forms in which the agent keeps them. */
    private static final long REGISTRY_BYTES = HEAP / 100 * 42 - RUNTIME_BYTES;

    /** The registrations through Consul's API with their checks. They also count as records of the registry. */
    public static final long REGISTRATION_BYTES = HEAP / 16;

    /** The instances that have changed recently, for Eureka's delta. */
    public static final long EUREKA_CHANGE_BYTES = HEAP / 32;

    /** Rendered responses of Consul's and Eureka's API. */
    public static final long RESPONSE_CACHE_BYTES = HEAP / 16;

    /** One response. While it is rendered, it exists three times. */
    public static final long MAX_RESPONSE_BYTES = Math.min(256 * MIB, HEAP / 32);

    /** The last results of Consul's queries for keys. */
    public static final long FOLLOWED_KEY_BYTES = HEAP / 16;

    /** The keys of one response, or the events of one revision of them. Eight such reads may run at a time. */
    public static final int MAX_KEY_READ_BYTES = (int) Math.min(64 * MIB, HEAP / 128);

    /** The recent events of all shared watches, for clients that are slightly behind. */
    public static final long WATCH_HISTORY_BYTES = Math.min(32 * MIB, HEAP / 16);

    /** The permissions of callers for the followed prefixes, with their tokens; enough for thousands of callers. */
    public static final long PERMISSION_CACHE_BYTES = Math.min(8 * MIB, HEAP / 64);

    /** The default limit for the copy of one link, and for that of one followed prefix. A reload briefly has two. */
    public static final long COPY_BYTES = Math.min(64 * MIB, HEAP / 16);

    /** The changes that a link has received and not written yet. */
    public static final int LINK_FEED_BYTES = (int) Math.min(16 * MIB, HEAP / 32);

    /** An idle connection to Consul's or Eureka's API. */
    public static final int HTTP_CONNECTION_BYTES = 12 << 10;

    /** The connections to Consul's and Eureka's API with their requests and unread responses. */
    static final long HTTP_BYTES = HEAP / 2;

    /** One local connection gets a smaller share than a member gives the agent, so it cannot exhaust that share. */
    private static final long CALL_BYTES = 96 * MIB;

    private final HeapBudget budget = new HeapBudget(HEAP);
    private final ScheduledExecutorService timer =
            Executors.newSingleThreadScheduledExecutor(new DefaultThreadFactory("memory", true));

    /** Starts to keep the pool within what the copies and caches leave. */
    public AgentMemoryPlan() {
        long caches = REGISTRATION_BYTES
                + EUREKA_CHANGE_BYTES
                + RESPONSE_CACHE_BYTES
                + FOLLOWED_KEY_BYTES
                + WATCH_HISTORY_BYTES
                + PERMISSION_CACHE_BYTES;
        HeapBudget.require(
                RUNTIME_BYTES + REGISTRY_BYTES + caches + COPY_BYTES + LINK_FEED_BYTES < budget.capacityBytes(),
                "the registry, the caches and one link must leave memory for clients");
        HeapBudget.require(
                2 * MAX_RESPONSE_BYTES <= RESPONSE_CACHE_BYTES + 1, "the largest response must fit into the cache");
        HeapBudget.require(MAX_KEY_READ_BYTES < FOLLOWED_KEY_BYTES, "the largest key read must fit into the cache");
        budget.reserve("runtime", RUNTIME_BYTES);
        long millis = HeapBudget.REBALANCE_INTERVAL.toMillis();
        repeat(timer, budget::rebalance, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** The owner of a copy or a cache reports its use here. */
    public HeapBudget budget() {
        return budget;
    }

    /** Adds a cache to the budget. Its weights must be bytes, and its maximum weight is its limit. */
    public void measure(String name, Cache<?, ?> cache) {
        Policy.Eviction<?, ?> eviction = cache.policy().eviction().orElseThrow();
        budget.measure(
                name, eviction.getMaximum(), () -> eviction.weightedSize().orElseThrow());
    }

    /**
     * Returns the budget for the copy of the registry.
     *
     * @param hasCompatibilityApi whether Consul's or Eureka's API keeps each instance in its own form, too
     */
    public CatalogBudget registry(boolean hasCompatibilityApi) {
        int forms = hasCompatibilityApi ? 2 : 1;
        CatalogBudget records = CatalogBudget.ofTotal(REGISTRY_BYTES / forms);
        budget.measure("registry", REGISTRY_BYTES, () -> forms * records.usedBytes());
        return records;
    }

    public FairBudget httpConnections() {
        return budget.share("http-connections", HTTP_BYTES);
    }

    /** The keys that were read for responses that wait to be rendered. */
    public FairBudget waitingResponses() {
        return budget.share("waiting-answers", HEAP / 8);
    }

    /** The connections to the etcd endpoint, and their calls that have not been admitted yet. */
    public FairBudget endpointConnections() {
        return budget.share("endpoint-connections", HEAP / 4);
    }

    /** Closed connections that stay in the heap because a cancelled call still waits for the cluster. */
    public FairBudget closedConnections() {
        return budget.share("closed-connections", HEAP / 8);
    }

    /** The open calls of the etcd endpoint with their requests; enough for several of the largest. */
    public FairBudget endpointCalls(int maxRequestBytes) {
        return budget.share("endpoint-calls", Math.min(HEAP / 3, Math.max(CALL_BYTES, 6L * maxRequestBytes)));
    }

    /** Responses and events that are arriving from the cluster, or wait for their turn. */
    public FairBudget endpointResponses() {
        return budget.share("endpoint-responses", HEAP / 4);
    }

    /** Unread responses of streams. They are in direct memory, whose default limit is the size of the heap. */
    public FairBudget endpointBuffers() {
        return new FairBudget(Math.min(HEAP / 4, 4 * CALL_BYTES));
    }

    /** Unread rejections and acknowledgements of the etcd endpoint, which are mostly in direct memory, too. */
    public FairBudget endpointRejections() {
        return new FairBudget(HEAP / 8);
    }

    @Override
    public void close() {
        timer.shutdownNow();
    }
}
