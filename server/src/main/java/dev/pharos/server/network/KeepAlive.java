package dev.pharos.server.network;

import java.time.Duration;

/**
 * Keepalive rules for gRPC connections.
 *
 * @param minClientInterval shortest time between a client's pings; a client that violates it three times in a row is
 *     disconnected with {@code too_many_pings}. Without an open call, only one ping in two hours is allowed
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

    public static KeepAlive standard() {
        return new KeepAlive(Duration.ofSeconds(5), Duration.ofHours(2), Duration.ofSeconds(20), IdlePings.REFUSED);
    }
}
