package dev.pharos.server.network.limits;

import dev.pharos.wire.internal.budget.Tenant;
import io.netty.channel.Channel;
import io.netty.util.Attribute;
import io.netty.util.AttributeKey;

/**
 * Records since when a connection has been waiting for its client, so that a full listener can close the one that has
 * been silent for the longest time, and whose it is. Written by the event loop of the connection, read by any thread.
 */
public final class ConnectionActivity {
    private static final AttributeKey<ConnectionActivity> KEY = AttributeKey.valueOf(ConnectionActivity.class, "own");

    private static final Tenant STRANGERS = new Tenant(Tenant.Kind.ANONYMOUS, "");

    private volatile long lastNanos = System.nanoTime();
    private volatile boolean isServing;

    private volatile Tenant tenant;

    private ConnectionActivity(Tenant tenant) {
        this.tenant = tenant;
    }

    public static ConnectionActivity of(Channel connection) {
        Attribute<ConnectionActivity> attribute = connection.attr(KEY);
        if (attribute.get() == null) {
            attribute.setIfAbsent(new ConnectionActivity(Tenant.of(connection.remoteAddress())));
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

    /** The tenant of the last call that named one; until then the client's address. */
    Tenant tenant() {
        return tenant;
    }

    /** Connections that have never had a user count as one tenant, whatever their addresses are. */
    public void onCall(Tenant caller) {
        if (!caller.isAnonymous()) {
            tenant = caller;
        } else if (tenant.kind() != Tenant.Kind.USER) {
            tenant = STRANGERS;
        }
    }
}
