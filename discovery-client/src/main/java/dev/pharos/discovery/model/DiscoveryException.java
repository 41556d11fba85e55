package dev.pharos.discovery.model;

import dev.pharos.client.model.PharosException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if no instance of a service can be called, or an instance can't be registered. The message says why, and what
 * to do about it.
 */
public final class DiscoveryException extends PharosException {
    private static final long serialVersionUID = 1;

    private final Reason reason;

    /** The cause of the failure, in a form that code can test. */
    public enum Reason {
        /** No instance of the service is registered; the name may be misspelt. */
        UNKNOWN_SERVICE,
        /** Instances are registered, but none is available, or none matches the filter. */
        NO_AVAILABLE_INSTANCE,
        /** No server of the registry has responded. */
        REGISTRY_UNREACHABLE,
        /** The user lacks permission to read or write the keys. */
        PERMISSION_DENIED,
        /** Another process has registered the same instance id. */
        ID_TAKEN,
        /** The instance is registered, but without a port. */
        NO_PORT
    }

    public DiscoveryException(Reason reason, String message) {
        this(reason, message, null);
    }

    public DiscoveryException(Reason reason, String message, @Nullable Throwable cause) {
        super(message, cause);
        this.reason = reason;
    }

    public Reason reason() {
        return reason;
    }
}
