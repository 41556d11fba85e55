package dev.pharos.runtime.budget;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The parent of all memory limits of a process. Each process has one class, its memory plan, that declares the parts of
 * its heap here. Thread-safe.
 *
 * <p>There are two kinds of parts. A <em>measured</em> part is state that the process cannot reject, such as the keys
 * of a member. What the measured parts leave is the <em>pool</em>, from which the <em>shared</em> parts draw: the
 * memory that clients make the process hold. The limits of the shared parts add up to more than the pool, so that any
 * single part can be large. Their total use is limited by the pool: a charge that does not fit into the pool is
 * rejected unless its tenant holds very little, and when the pool shrinks, {@link #rebalance} evicts the calls and
 * connections of the tenants that hold the most.
 */
public final class HeapBudget {
    /** How often a process calls {@link #rebalance}. The heap above the capacity absorbs the growth in between. */
    public static final Duration REBALANCE_INTERVAL = Duration.ofMillis(100);

    /** Enough for a tenant with a few locks, registrations and watches. */
    private static final long MIN_SHARE_BYTES = 128 << 10;

    /** Enough for a few hundred concurrent calls. */
    private static final long RELEASE_RESERVE_BYTES = 2 << 20;

    private final long capacityBytes;
    private final FairBudget pool;
    private final List<Part> parts = new CopyOnWriteArrayList<>();

    /** A part of the heap, with its limit and its current use in bytes. */
    public record Part(String name, boolean isShared, long limitBytes, LongSupplier usedBytes) {}

    /** Creates a budget for a heap of this size, without any parts. */
    public HeapBudget(long heapBytes) {
        // The rest is for the garbage collector, which also loses a part of each region to large arrays.
        this.capacityBytes = heapBytes / 100 * 85;
        // The charge for a call grows with the heap, so the minimum share must grow, too.
        this.pool = new FairBudget(null, capacityBytes, Math.max(MIN_SHARE_BYTES, heapBytes / 4096), tenant -> {});
    }

    /** Returns how much of the heap all parts may use together. */
    public long capacityBytes() {
        return capacityBytes;
    }

    /** Returns the size of this process's heap. Only memory plans may call this method. */
    public static long heapBytes() {
        return Runtime.getRuntime().maxMemory();
    }

    /** Declares a part whose owner keeps it within its limit, and whose use reduces the pool. */
    public void measure(String name, long limitBytes, LongSupplier usedBytes) {
        parts.add(new Part(name, false, limitBytes, usedBytes));
        rebalance();
    }

    /** Declares a part that always counts as full. */
    public void reserve(String name, long bytes) {
        measure(name, bytes, () -> bytes);
    }

    /** Declares a part that draws from the pool. */
    public FairBudget share(String name, long limitBytes) {
        return share(name, limitBytes, tenant -> {});
    }

    /**
     * Adds a share that reports its rejections.
     *
     * @param onRejection is called for each charge that is rejected; must not block
     */
    public FairBudget share(String name, long limitBytes, Consumer<Tenant> onRejection) {
        FairBudget budget = new FairBudget(pool, limitBytes, 0, onRejection);
        parts.add(new Part(name, true, limitBytes, budget::usedBytes));
        return budget;
    }

    /** Declares the reserve for calls that release something. It reduces the pool, so it has room when that is full. */
    public FairBudget releaseReserve() {
        FairBudget reserve = new FairBudget(RELEASE_RESERVE_BYTES);
        measure("releases", RELEASE_RESERVE_BYTES, reserve::usedBytes);
        return reserve;
    }

    /** Adjusts the pool to the measured parts, and evicts if that would otherwise leave small tenants no room. */
    public void rebalance() {
        long poolBytes = Math.max(0, capacityBytes - measuredBytes());
        pool.resize(poolBytes);
        pool.evictDownTo(poolBytes - poolBytes / 16);
    }

    private long measuredBytes() {
        return parts.stream()
                .filter(part -> !part.isShared())
                .mapToLong(part -> part.usedBytes().getAsLong())
                .sum();
    }

    /** Returns the parts in the order of their declaration, after one named {@code total} for their sum. */
    public List<Part> parts() {
        Part total = new Part("total", false, capacityBytes, () -> measuredBytes() + pool.usedBytes());
        return Stream.concat(Stream.of(total), parts.stream()).toList();
    }

    /**
     * Checks a relation between the limits of a memory plan.
     *
     * @throws IllegalStateException if it does not hold
     */
    public static void require(boolean holds, String relation) {
        if (!holds) {
            throw new IllegalStateException("the memory plan is inconsistent: " + relation);
        }
    }
}
