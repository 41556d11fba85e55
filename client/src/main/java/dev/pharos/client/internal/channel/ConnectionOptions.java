package dev.pharos.client.internal.channel;

import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.tls.ClientTls;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The endpoints of the cluster and how to connect to them.
 *
 * @param endpoints at least one
 * @param tls for endpoints without a scheme and with {@code https}; the latter use the defaults if this is empty
 * @param connectTimeout for one connection attempt, a login, and a member's health check
 * @param failbackInterval after which time, varied by up to 50 %, the client tries to return to its preferred member
 * @param isMultiplexing whether the client may use the Pharos extensions of etcd's API
 */
public record ConnectionOptions(
        List<Endpoint> endpoints,
        Optional<ClientTls> tls,
        Optional<Login> login,
        Duration connectTimeout,
        KeepAlive keepAlive,
        MessageLimits messageLimits,
        Duration failbackInterval,

        boolean isMultiplexing) {
    /**
     * How the client gets its token.
     *
     * @param user supplies the current name, or empty if the secret is the token itself; it changes only with the
     *     secrets
     * @param secrets supplies the token or the passwords to try; throws an {@link IllegalArgumentException} on failure
     * @param isRenewable whether a new token may be available after a server has rejected the current token
     */
    public record Login(Supplier<Optional<String>> user, Supplier<List<String>> secrets, boolean isRenewable) {}

    /** HTTP/2 pings: their interval, and how long to wait for a response. A zero interval disables them. */
    public record KeepAlive(Duration time, Duration timeout) {}

    /** Limits the size of single messages. */
    public record MessageLimits(int maxSendBytes, int maxReceiveBytes) {
        private static final MessageLimits DEFAULT = new MessageLimits(2 << 20, Integer.MAX_VALUE);

        /** Returns limits of 2 MiB for requests and none for responses. */
        public static MessageLimits defaults() {
            return DEFAULT;
        }

        public MessageLimits {
            if (maxSendBytes <= 0 || maxReceiveBytes <= 0) {
                throw new IllegalArgumentException(
                        "message size limits must be positive: " + maxSendBytes + ", " + maxReceiveBytes);
            }
        }
    }

    public ConnectionOptions {
        endpoints = List.copyOf(endpoints);
        if (endpoints.isEmpty()) {
            throw new IllegalArgumentException("at least one endpoint is required");
        }
    }

    /** Returns the same options for a single endpoint. */
    ConnectionOptions withEndpoint(Endpoint endpoint) {
        return new ConnectionOptions(
                List.of(endpoint),
                tls,
                login,
                connectTimeout,
                keepAlive,
                messageLimits,
                failbackInterval,
                isMultiplexing);
    }

    /** Returns the options for another login on the same connections, whose shared streams belong to one token. */
    ConnectionOptions withLogin(Login other) {
        return new ConnectionOptions(
                endpoints, tls, Optional.of(other), connectTimeout, keepAlive, messageLimits, failbackInterval, false);
    }
}
