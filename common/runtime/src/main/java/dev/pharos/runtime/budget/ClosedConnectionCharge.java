package dev.pharos.runtime.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/**
 * The charge for a closed connection that cancelled calls keep in memory while their work continues. The connection's
 * own charge ends when it closes, so without this one a client could fill the heap by sending one slow request on each
 * of many connections, and resetting them. Thread-safe.
 */
final class ClosedConnectionCharge {
    /** The heap memory of a connection with TLS and a full table of headers. */
    static final int CONNECTION_BYTES = 32 * 1024;

    private static final AttributeKey<ClosedConnectionCharge> KEY =
            AttributeKey.valueOf(ClosedConnectionCharge.class, "own");

    @GuardedBy("this")
    private int calls;

    @GuardedBy("this")
    private boolean isConnectionClosed;

    /** Null while there are no calls. */
    @GuardedBy("this")
    private @Nullable Account memory;

    private ClosedConnectionCharge() {}

    /**
     * Returns the charge that the calls of a connection share.
     *
     * @param connection null if it was already gone when the call started
     */
    static ClosedConnectionCharge of(@Nullable Channel connection) {
        ClosedConnectionCharge created = new ClosedConnectionCharge();
        ClosedConnectionCharge existing =
                connection == null ? null : connection.attr(KEY).setIfAbsent(created);
        if (existing != null) {
            return existing;
        }
        if (connection != null && connection.isOpen()) {
            connection.closeFuture().addListener(closed -> created.onConnectionClosed());
        } else {
            created.onConnectionClosed();
        }
        return created;
    }

    /** Adds a cancelled call. The tenant of the first call pays until all have been removed. */
    synchronized void addCall(FairBudget budget, Tenant tenant) {
        if (calls++ == 0) {
            // The work ends by itself. An account without an eviction would have others evicted in its place.
            memory = budget.open(tenant).evictableBy(() -> {});
            if (isConnectionClosed) {
                memory.charge(CONNECTION_BYTES);
            }
        }
    }

    synchronized void removeCall() {
        if (--calls == 0 && memory != null) {
            memory.close();
            memory = null;
        }
    }

    private synchronized void onConnectionClosed() {
        isConnectionClosed = true;
        if (memory != null) {
            memory.charge(CONNECTION_BYTES);
        }
    }
}
