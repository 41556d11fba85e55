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

    public ListenOptions withProtocolTimeout(Duration timeout) {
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
}
