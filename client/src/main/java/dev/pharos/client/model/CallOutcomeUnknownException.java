package dev.pharos.client.model;

import io.grpc.Status;
import org.jspecify.annotations.Nullable;

/**
 * Thrown if a write was sent but its response was lost. The write may have been applied, or may still be applied later.
 * Reads never throw this exception.
 *
 * <p>Retry the write only if it is idempotent. Otherwise, read the current state first.
 */
public final class CallOutcomeUnknownException extends CallFailedException {
    private static final long serialVersionUID = 1;

    CallOutcomeUnknownException(
            String message,
            Status.Code code,
            String text,
            EndpointFailures endpointFailures,
            @Nullable Throwable cause) {
        super(message, code, text, endpointFailures, cause);
    }

    @Override
    public Outcome outcome() {
        return Outcome.UNKNOWN;
    }
}
