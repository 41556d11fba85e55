package dev.pharos.server.network.limits;

import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import java.net.SocketAddress;
import java.util.concurrent.Executor;
import java.util.function.LongConsumer;

/**
 * Limits the memory that all connections together use for incomplete messages. That data has arrived already, so the
 * budget evicts instead of rejecting: when it is exceeded, the largest connections of the tenants that buffer the most
 * drop their data. Connections with little data are neither counted nor evicted. Thread-safe.
 *
 * @param abandoned for HTTP requests whose client has left. It is separate, because an exceeded share leads to
 *     rejections, and a flood of incomplete requests would leave the shares almost empty
 * @param onRejection receives the buffered bytes of each evicted connection; called on any thread, must not block
 */
public record ReceiveBudget(FairBudget memory, FairBudget abandoned, LongConsumer onRejection) {
    /** Up to this size, buffered data isn't counted. Most requests arrive in one piece and never reach it. */
    public static final int UNCOUNTED_BYTES = 4 * 1024;

    /** Creates a budget for a listener whose abandoned requests do not draw from the pool of a memory plan. */
    public ReceiveBudget(FairBudget memory, LongConsumer onRejection) {
        this(memory, new FairBudget(memory.capacityBytes() / 2), onRejection);
    }

    /** Creates a budget that is not a part of a member's memory plan. */
    public ReceiveBudget(long capacityBytes) {
        this(new FairBudget(capacityBytes), bytes -> {});
    }

    /**
     * Creates the account of one connection.
     *
     * @param loop the event loop of the connection
     * @param reject drops the buffered data and reports that with {@link ReceiveAccount#setHeldBytes}; runs on the loop
     */
    public ReceiveAccount open(Tenant tenant, Executor loop, Runnable reject) {
        return new ReceiveAccount(this, () -> tenant, loop, reject);
    }

    /** Creates the account of a connection whose tenant may become known later. */
    public ReceiveAccount open(Channel connection, Runnable reject) {
        return new ReceiveAccount(this, ConnectionActivity.of(connection)::tenant, connection.eventLoop(), reject);
    }

    /**
     * Opens an account for a request that a handler still holds after its client has left. The handler ends by itself,
     * and an account without an eviction would have others evicted in its place.
     */
    public Account openAbandoned(SocketAddress client) {
        return abandoned.open(Tenant.of(client).closedConnections()).evictableBy(() -> {});
    }

    /** Returns whether the abandoned requests of an address hold more than its share. */
    public boolean hasTooManyAbandoned(SocketAddress client) {
        return abandoned.isOverdrawnBy(Tenant.of(client).closedConnections());
    }

    /** The number of bytes that are counted now. */
    public long heldBytes() {
        return memory.usedBytes();
    }
}
