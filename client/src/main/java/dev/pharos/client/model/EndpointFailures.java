package dev.pharos.client.model;

import java.io.Serializable;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The reasons why the endpoints of a client did not serve a call.
 *
 * @param description the problem of each endpoint and what to do about it, in human-readable form. The wording may
 *     change
 * @param causes the causes that were recognized at one or more endpoints, for code that must react to them
 */
public record EndpointFailures(String description, Set<Cause> causes) implements Serializable {
    /** Nothing is known about the endpoints. */
    public static final EndpointFailures NONE = of("");

    /** A recognized reason why an endpoint does not serve. */
    public enum Cause {
        /** The endpoint has not responded yet. */
        NO_RESPONSE,
        /** No server listens at the endpoint. */
        CONNECTION_REFUSED,
        /** The endpoint does not serve gRPC, or only one side uses TLS. */
        WRONG_PROTOCOL,
        /** The client or the server rejected the other's certificate. */
        CERTIFICATE,
        /** The member is running but has no leader. */
        NO_LEADER,
        /** The certificate of the server, or of its CA, has expired. */
        CERTIFICATE_EXPIRED
    }

    public EndpointFailures {
        causes = Set.copyOf(causes);
    }

    public static EndpointFailures of(String description, Cause... causes) {
        return new EndpointFailures(description, Set.of(causes));
    }

    /** Combines the failures of several endpoints. */
    public static EndpointFailures combine(List<EndpointFailures> failures) {
        Set<Cause> causes = EnumSet.noneOf(Cause.class);
        failures.forEach(failure -> causes.addAll(failure.causes));
        String description = failures.stream()
                .filter(failure -> !failure.isEmpty())
                .map(EndpointFailures::description)
                .collect(Collectors.joining("; "));
        return new EndpointFailures(description, causes);
    }

    public EndpointFailures withDescription(String other) {
        return new EndpointFailures(other, causes);
    }

    public boolean isEmpty() {
        return description.isEmpty();
    }

    public boolean has(Cause cause) {
        return causes.contains(cause);
    }

    /** Returns the description. */
    @Override
    public String toString() {
        return description;
    }
}
