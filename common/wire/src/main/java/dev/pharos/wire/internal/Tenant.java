package dev.pharos.wire.internal;

import java.net.InetSocketAddress;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/** The party that a server charges for resources: a user, or the address of a client that has no user. */
public record Tenant(Kind kind, String name) {
    /** The server itself. */
    public static final Tenant SERVER = new Tenant(Kind.ADDRESS, "server");

    /** The type of a tenant's name. */
    public enum Kind {
        USER,
        /** An address, while authentication is disabled or during a login. */
        ADDRESS,

        /** An address whose client has no valid credentials, although authentication is enabled. */
        ANONYMOUS,

        /** The address of a connection on which no user or address has been charged for a call yet. */
        UNIDENTIFIED,

        /** The connections of another tenant. They have a separate share, so that they cannot crowd out its calls. */
        CONNECTIONS,

        /** The closed connections that the abandoned work of a user or an address keeps in memory. */
        CLOSED_CONNECTIONS
    }

    /** Returns the tenant of an IP address. All clients of Unix sockets are one tenant. */
    public static Tenant of(@Nullable SocketAddress client) {
        return new Tenant(
                Kind.ADDRESS,
                client instanceof InetSocketAddress tcp ? tcp.getAddress().getHostAddress() : "local");
    }

    /** Returns the tenant of a user, or that of its address if the user's name is empty. */
    public static Tenant of(String user, SocketAddress client) {
        return user.isEmpty() ? of(client) : new Tenant(Kind.USER, user);
    }

    /**
     * Returns the tenant that pays for this one's closed connections. Its share of the pool is separate, so that they
     * cannot crowd out lease renewals. Anonymous clients pay by address, so that one cannot block the logins of all.
     */
    public Tenant closedConnections() {
        return new Tenant(Kind.CLOSED_CONNECTIONS, name);
    }

    public boolean isAnonymous() {
        return kind == Kind.ANONYMOUS;
    }

    @Override
    public String toString() {
        return switch (kind) {
            case USER -> "user \"" + name + "\"";
            case CONNECTIONS -> "the connections of " + name;
            case CLOSED_CONNECTIONS -> "the closed connections of " + name;
            case ADDRESS, UNIDENTIFIED -> "address " + name;
            case ANONYMOUS -> "address " + name + " (unauthenticated)";
        };
    }
}
