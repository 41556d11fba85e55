package dev.pharos.runtime.budget;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/**
 * The cancelled calls of one connection whose work continues. They refer to the connection, so they are charged for it
 * once it is closed and its own charge has ended. Otherwise a client could fill the heap by sending one slow request on
 * each of many connections, and resetting them. Thread-safe.
 */
final class CancelledCalls {
    /** The heap memory of a connection with TLS and a full table of headers. */
    static final int CONNECTION_BYTES = 32 * 1024;

    private static final AttributeKey<CancelledCalls> KEY = AttributeKey.valueOf(CancelledCalls.class, "own");

    @GuardedBy("this")
    private int count;

    @GuardedBy("this")
    private boolean isConnectionClosed;

    /** Null while there are no calls. */
    @GuardedBy("this")
    private @Nullable Account memory;

    private CancelledCalls() {}

    /**
     * Returns the cancelled calls of a connection.
     *
     * @param connection null if it was already gone when the call started
     */
    static CancelledCalls of(@Nullable Channel connection) {
        CancelledCalls created = new CancelledCalls();
        CancelledCalls existing =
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

    /** Adds a call. The tenant of the first call pays until all have been removed. */
    synchronized void add(FairBudget budget, Tenant tenant) {
        if (count++ == 0) {
            // The work ends by itself. An account without an eviction would have others evicted in its place.
            memory = budget.open(tenant).evictableBy(() -> {});
            if (isConnectionClosed) {
                memory.charge(CONNECTION_BYTES);
            }
        }
    }

    synchronized void remove() {
        if (--count == 0 && memory != null) {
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
