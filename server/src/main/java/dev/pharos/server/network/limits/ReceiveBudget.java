package dev.pharos.server.network.limits;

import dev.pharos.wire.internal.budget.Tenant;
import io.netty.channel.Channel;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongConsumer;

/**
 * Limits the memory that all connections together use for incomplete messages. When it is exceeded, the largest
 * connections of the tenants that buffer the most are refused, so that the others can continue. Connections with little
 * data are neither counted nor refused. Thread-safe.
 */
public final class ReceiveBudget {
    /** Up to this size, buffered data isn't counted. Most requests arrive in one piece and never reach it. */
    public static final int UNCOUNTED_BYTES = 4 * 1024;

    private final long capacity;
    private final LongConsumer onRefusal;
    private final AtomicLong held = new AtomicLong();

    /** The accounts whose data is counted. */
    private final Set<ReceiveAccount> accounts = ConcurrentHashMap.newKeySet();

    /** @param onRefusal receives the buffered bytes of each refused connection; called on any thread, must not block */
    public ReceiveBudget(long capacity, LongConsumer onRefusal) {
        this.capacity = capacity;
        this.onRefusal = onRefusal;
    }

    public ReceiveBudget(long capacity) {
        this(capacity, bytes -> {});
    }

    /**
     * Creates the account of one connection.
     *
     * @param loop the event loop of the connection
     * @param refuse drops the buffered data and reports that with {@link ReceiveAccount#setHeldBytes}; runs on the loop
     */
    public ReceiveAccount open(Tenant tenant, Executor loop, Runnable refuse) {
        return new ReceiveAccount(this, () -> tenant, loop, refuse);
    }

    /** Creates the account of a connection whose tenant may become known later. */
    public ReceiveAccount open(Channel connection, Runnable refuse) {
        return new ReceiveAccount(this, ConnectionActivity.of(connection)::tenant, connection.eventLoop(), refuse);
    }

    /** The number of bytes that are counted now. */
    public long heldBytes() {
        return held.get();
    }

    void changed(ReceiveAccount account, long before, long now) {
        if (before == 0) {
            accounts.add(account);
        } else if (now == 0) {
            accounts.remove(account);
        }
        long total = held.addAndGet(now - before);
        if (now > before && total > capacity) {
            refuseLargest();
            if (held.get() > capacity + capacity / 2) {
                // Larger connections were refused but haven't dropped their data yet, because their event loops are
                // busy reading.
                refuse(account, now);
            }
        }
    }

    /** Frees more than necessary, so that the next message doesn't cause another search. */
    private synchronized void refuseLargest() {
        List<Holding> holdings = accounts.stream()
                .map(account -> new Holding(account, account.heldBytes()))
                .toList();
        long beingFreed = holdings.stream()
                .filter(holding -> holding.account().isRefused())
                .mapToLong(Holding::bytes)
                .sum();
        long toFree = held.get() - beingFreed - capacity;
        if (toFree <= 0) {
            return;
        }
        toFree += capacity / 8;
        for (Holding largest : inOrderOfRefusal(holdings)) {
            refuse(largest.account(), largest.bytes());
            toFree -= largest.bytes();
            if (toFree <= 0) {
                return;
            }
        }
    }

    /** Orders the connections by what their tenant still holds when its larger ones are refused. */
    private static List<Holding> inOrderOfRefusal(List<Holding> holdings) {
        Map<Tenant, Long> sums = new HashMap<>();
        Map<Holding, Long> ranks = new HashMap<>();
        holdings.stream()
                .filter(holding -> !holding.account().isRefused())
                .sorted(Comparator.comparingLong(Holding::bytes))
                .forEachOrdered(
                        each -> ranks.put(each, sums.merge(each.account().tenant(), each.bytes(), Long::sum)));
        return ranks.entrySet().stream()
                .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                .map(Map.Entry::getKey)
                .toList();
    }

    private record Holding(ReceiveAccount account, long bytes) {}

    private void refuse(ReceiveAccount account, long bytes) {
        if (account.refuse()) {
            onRefusal.accept(bytes);
        }
    }
}
