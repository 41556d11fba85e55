package dev.pharos.server.network.limits;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;
import org.jspecify.annotations.Nullable;

/**
 * Records the tenant of a connection and how long it has been waiting for its client, so that a full listener can close
 * the connection that has been idle for the longest time. Written by the event loop of the connection, read by any
 * thread.
 */
public final class ConnectionActivity {
    private static final AttributeKey<ConnectionActivity> KEY = AttributeKey.valueOf(ConnectionActivity.class, "own");

    private volatile long lastNanos = System.nanoTime();
    private volatile boolean isServing;

    private volatile Tenant tenant;

    /** The charge for the connection itself. */
    @GuardedBy("this")
    private @Nullable Account memory;

    private ConnectionActivity(Tenant tenant) {
        this.tenant = tenant;
    }

    public static ConnectionActivity of(Channel connection) {
        Attribute<ConnectionActivity> attribute = connection.attr(KEY);
        if (attribute.get() == null) {
            attribute.setIfAbsent(new ConnectionActivity(new Tenant(
                    Tenant.Kind.UNIDENTIFIED,
                    Tenant.of(connection.remoteAddress()).name())));
        }
        return attribute.get();
    }

    /** The connection has made progress, and now waits for a request or for more of it. */
    public void markWaiting() {
        lastNanos = System.nanoTime();
        isServing = false;
    }

    /** The server works on a request or streams a response. */
    public void markServing() {
        isServing = true;
    }

    /** Returns how long the connection has been waiting; negative if it isn't. */
    public long silentNanos(long nowNanos) {
        return isServing ? -1 : nowNanos - lastNanos;
    }

    /** The tenant of the last call that named one; until then, an unidentified client at the client's address. */
    public Tenant tenant() {
        return tenant;
    }

    /** Opens the account for the connection itself, which moves to the first tenant that makes a call. */
    public synchronized Account openAccount(FairBudget budget) {
        memory = budget.open(payer());
        return memory;
    }

    private Tenant payer() {
        Tenant owner = tenant;
        return owner.kind() == Tenant.Kind.UNIDENTIFIED ? owner : new Tenant(Tenant.Kind.CONNECTIONS, owner.toString());
    }

    public void onCall(Tenant caller) {
        if (caller.isAnonymous()) {
            return;
        }
        boolean wasStranger = tenant.kind() == Tenant.Kind.UNIDENTIFIED;
        tenant = caller;
        if (wasStranger) {
            synchronized (this) {
                if (memory != null) {
                    memory.moveTo(payer());
                }
            }
        }
    }
}
