package dev.pharos.server.network;

import dev.pharos.server.config.ServerOptions.ServiceOptions.KeepAliveOptions;
import dev.pharos.server.config.ServerOptions.ServiceOptions.SocketOptions;
import dev.pharos.server.network.limits.ReceiveBudget;
import java.time.Duration;
import java.util.List;

/**
 * Options of a group of listeners.
 *
 * @param maxInboundMessageBytes size limit of a gRPC request; longer ones fail with {@code RESOURCE_EXHAUSTED}
 * @param maxConcurrentStreams limit of concurrent calls per gRPC connection
 * @param budget memory for incomplete gRPC messages
 * @param protocolTimeout how long a new connection may take to show which protocol it uses
 * @param sockets options for sharing addresses, as far as the platform supports them
 */
public record ListenOptions(
        List<ListenAddress> addresses,
        int maxInboundMessageBytes,
        int maxConcurrentStreams,
        ReceiveBudget budget,
        KeepAliveOptions keepAlive,
        Duration protocolTimeout,
        SocketOptions sockets) {
    private static final int MESSAGES_AT_ONCE = 32;

    public ListenOptions {
        addresses = List.copyOf(addresses);
    }

    public static ListenOptions of(List<ListenAddress> addresses, int maxInboundMessageBytes) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                Integer.MAX_VALUE,
                new ReceiveBudget((long) MESSAGES_AT_ONCE * maxInboundMessageBytes),
                new KeepAliveOptions(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20)),
                Duration.ofSeconds(10),
                SocketOptions.NO_REUSE);
    }

    /** Sets the limits and the keepalive rules of gRPC connections. */
    public ListenOptions withGrpc(int maxStreams, ReceiveBudget shared, KeepAliveOptions rules) {
        return new ListenOptions(
                addresses, maxInboundMessageBytes, maxStreams, shared, rules, protocolTimeout, sockets);
    }

    public ListenOptions withSockets(SocketOptions reuse) {
        return new ListenOptions(
                addresses, maxInboundMessageBytes, maxConcurrentStreams, budget, keepAlive, protocolTimeout, reuse);
    }
}
