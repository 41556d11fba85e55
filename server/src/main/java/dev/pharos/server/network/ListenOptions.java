package dev.pharos.server.network;

import dev.pharos.server.network.limits.ReceiveBudget;
import java.time.Duration;
import java.util.List;
import java.util.Set;

/**
 * Options of a group of listeners.
 *
 * @param maxInboundMessageBytes size limit of a gRPC request; longer ones fail with {@code RESOURCE_EXHAUSTED}
 * @param maxInboundMetadataBytes size limit for the headers of a gRPC call, including tokens
 * @param maxConcurrentStreams limit of concurrent calls per gRPC connection
 * @param budget memory for incomplete gRPC messages
 * @param protocolTimeout how long a new connection may take to show which protocol it uses
 * @param reuse socket options for sharing addresses, as far as the platform supports them
 */
public record ListenOptions(
        List<ListenAddress> addresses,
        int maxInboundMessageBytes,
        int maxInboundMetadataBytes,
        int maxConcurrentStreams,
        ReceiveBudget budget,
        KeepAlive keepAlive,
        Duration protocolTimeout,
        Set<SocketReuse> reuse) {
    private static final int MESSAGES_AT_ONCE = 32;
    private static final int METADATA_BYTES = 16 * 1024;

    public ListenOptions {
        addresses = List.copyOf(addresses);
        reuse = Set.copyOf(reuse);
    }

    public static ListenOptions of(List<ListenAddress> addresses, int maxInboundMessageBytes) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                METADATA_BYTES,
                Integer.MAX_VALUE,
                new ReceiveBudget((long) MESSAGES_AT_ONCE * maxInboundMessageBytes),
                KeepAlive.standard(),
                Duration.ofSeconds(10),
                Set.of());
    }

    public ListenOptions withBudget(ReceiveBudget shared) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                maxInboundMetadataBytes,
                maxConcurrentStreams,
                shared,
                keepAlive,
                protocolTimeout,
                reuse);
    }

    public ListenOptions withKeepAlive(KeepAlive rules) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                maxInboundMetadataBytes,
                maxConcurrentStreams,
                budget,
                rules,
                protocolTimeout,
                reuse);
    }

    public ListenOptions withMaxConcurrentStreams(int streams) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                maxInboundMetadataBytes,
                streams,
                budget,
                keepAlive,
                protocolTimeout,
                reuse);
    }

    ListenOptions withProtocolTimeout(Duration timeout) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                maxInboundMetadataBytes,
                maxConcurrentStreams,
                budget,
                keepAlive,
                timeout,
                reuse);
    }

    public ListenOptions withReuse(Set<SocketReuse> shared) {
        return new ListenOptions(
                addresses,
                maxInboundMessageBytes,
                maxInboundMetadataBytes,
                maxConcurrentStreams,
                budget,
                keepAlive,
                protocolTimeout,
                shared);
    }

    /**
     * Keepalive rules for gRPC connections.
     *
     * @param minClientInterval shortest time between a client's pings; a client that violates it three times in a
     *     row is disconnected with {@code too_many_pings}. Without an open call, only one ping in two hours is allowed
     * @param serverInterval time without traffic after which the server pings; zero means never
     * @param serverTimeout how long the server waits for the response to its ping
     */
    public record KeepAlive(
            Duration minClientInterval, Duration serverInterval, Duration serverTimeout, IdlePings idlePings) {
        /** Whether {@link #minClientInterval} also applies to clients without an open call. */
        public enum IdlePings {
            PERMITTED,
            REFUSED
        }

        static KeepAlive standard() {
            return new KeepAlive(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20), IdlePings.REFUSED);
        }
    }

    /** Socket options that let a listening socket share its address. */
    public enum SocketReuse {
        /**
         * {@code SO_REUSEPORT}: several sockets may listen on the port, and the kernel distributes connections among
         * them.
         */
        PORT,
        /**
         * {@code SO_REUSEADDR}: the address may still have closing connections of an earlier socket. On Unix systems
         * this is always on.
         */
        ADDRESS
    }
}
