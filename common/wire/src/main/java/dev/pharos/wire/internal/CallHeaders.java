package dev.pharos.wire.internal;

import io.grpc.Metadata;
import java.time.Duration;

/** The gRPC headers that clients, the agent and servers share. The value of a set header is {@code true}. */
public final class CallHeaders {

    /** The call must fail if the member has no leader. */
    public static final Metadata.Key<String> HAS_LEADER =
            Metadata.Key.of("hasleader", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Requests a progress notification for all watches of the stream every {@link #CONFIRMATION_INTERVAL}, provided
     * that the stream has received everything that the cluster had just committed. etcd ignores this header.
     */
    public static final Metadata.Key<String> CONFIRMATIONS =
            Metadata.Key.of("pharos-confirmations", Metadata.ASCII_STRING_MARSHALLER);

    /**
     * Marks a call that a proxy makes for one of its clients, whatever the value is. Servers, including etcd, ignore
     * the common name of the connection's certificate for such a call.
     */
    public static final Metadata.Key<String> PROXIED =
            Metadata.Key.of("grpcgateway-accept", Metadata.ASCII_STRING_MARSHALLER);

    public static final Duration CONFIRMATION_INTERVAL = Duration.ofSeconds(5);

    /** A confirmation that arrives later than this after the previous one is overdue. */
    public static final Duration MAX_CONFIRMATION_GAP = CONFIRMATION_INTERVAL.plusSeconds(2);

    private CallHeaders() {}

    public static boolean isSet(Metadata headers, Metadata.Key<String> key) {
        return "true".equals(headers.get(key));
    }
}
