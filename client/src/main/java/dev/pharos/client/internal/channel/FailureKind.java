package dev.pharos.client.internal.channel;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.RetryPolicy;
import io.grpc.Status;
import java.util.Optional;

/** Says whether a failed attempt may have been applied, and whether a retry can succeed. */
enum FailureKind {
    /** Not applied; another member, or the same one soon, can serve the request. */
    RETRYABLE,
    /** Not applied; every member would reject the request. */
    REJECTED,
    /** The request may or may not have been applied. */
    UNKNOWN_OUTCOME;

    /** The start of the error that gRPC's client reports for an oversized response. */
    static final String RESPONSE_TOO_LARGE = "gRPC message exceeds maximum size";

    static FailureKind of(Status failure, boolean mayHaveArrived) {
        // A proxy may also say that it hasn't sent the request.
        if ((!mayHaveArrived && failure.getCode() == Status.Code.UNAVAILABLE) || RetryPolicy.ONCE.retries(failure)) {
            return RETRYABLE;
        }
        if (String.valueOf(failure.getDescription()).startsWith(RESPONSE_TOO_LARGE)) {
            return UNKNOWN_OUTCOME;
        }
        Optional<EtcdError> error = EtcdError.withMessage(failure.getDescription());
        return error.isPresent() ? of(error.get(), failure.getCode()) : of(failure.getCode());
    }

    private static FailureKind of(EtcdError error, Status.Code code) {
        return switch (error) {
            case NO_LEADER, PROPOSAL_DROPPED, NOT_SUPPORTED_FOR_LEARNER -> RETRYABLE;
            case UNHEALTHY, TOO_MANY_REQUESTS, NOT_ENOUGH_STARTED_MEMBERS -> REJECTED;
            default -> of(code);
        };
    }

    /** A server that returns an error of its own has not applied the request, unless it timed out itself. */
    private static FailureKind of(Status.Code code) {
        return switch (code) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNKNOWN, INTERNAL -> UNKNOWN_OUTCOME;
            default -> REJECTED;
        };
    }
}
