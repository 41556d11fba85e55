package dev.pharos.client.model;

import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.DurationText;
import io.grpc.Status;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Thrown if a call failed. The call was not applied, unless the exception is a {@link CallOutcomeUnknownException}. */
public sealed class CallFailedException extends PharosException permits CallOutcomeUnknownException {
    private static final long serialVersionUID = 1;
    private static final String CLOSED = "the client is closed";
    private static final String REVISION_TOO_LARGE = "its events are too large for one batch";

    /** Whether a failed call may have changed the store. */
    public enum Outcome {
        /** The request was rejected or never sent. */
        NOT_APPLIED,
        /** The request may or may not have been applied. Repeat it only if it is idempotent. */
        UNKNOWN
    }

    private final Status.Code code;
    private final String text;
    private final EndpointFailures endpointFailures;

    /** Set only while the exception is being created. */
    private String explanation = "";

    /** @param message the human-readable message, which includes the status description and a hint */
    CallFailedException(
            String message,
            Status.Code code,
            String text,
            EndpointFailures endpointFailures,
            @Nullable Throwable cause) {
        super(message, cause);
        this.code = code;
        this.text = text;
        this.endpointFailures = endpointFailures;
    }

    public static CallFailedException of(Status status, Outcome outcome) {
        return of(status, outcome, "");
    }

    /** Creates the exception for a call that the server rejected with an explanation. The explanation may be empty. */
    public static CallFailedException of(Status status, Outcome outcome, String explanation) {
        String text = status.getDescription() == null ? "" : status.getDescription();
        String message = ErrorHints.message(status.getCode(), text, explanation);
        return of(outcome, message, status.withDescription(text), EndpointFailures.NONE, status.getCause())
                .explained(explanation);
    }

    private CallFailedException explained(String byServer) {
        explanation = byServer;
        return this;
    }

    /**
     * Creates the exception of a call that timed out.
     *
     * @param timeout the timeout of the call
     * @param endpointFailures what is wrong with each endpoint; may be empty
     */
    public static CallFailedException timeout(Outcome outcome, Duration timeout, EndpointFailures endpointFailures) {
        return of(
                outcome,
                "DEADLINE_EXCEEDED: no response within " + DurationText.of(timeout)
                        + (endpointFailures.isEmpty() ? "" : ": " + endpointFailures),
                EtcdError.CONTEXT_DEADLINE_EXCEEDED.toStatus(),
                endpointFailures,
                endpointFailures.isEmpty() ? null : new IllegalStateException(endpointFailures.description()));
    }

    /** Creates the exception of a call on a closed client. */
    public static CallFailedException clientClosed(Outcome outcome) {
        return of(Status.CANCELLED.withDescription(CLOSED), outcome);
    }

    /** Creates the exception for a watch that cannot buffer the events of a revision because they are too large. */
    public static CallFailedException revisionTooLarge(long revision) {
        return of(Status.RESOURCE_EXHAUSTED.withDescription(REVISION_TOO_LARGE), Outcome.NOT_APPLIED)
                .withContext("cannot watch revision " + revision);
    }

    private static CallFailedException of(
            Outcome outcome,
            String message,
            Status status,
            EndpointFailures endpointFailures,
            @Nullable Throwable cause) {
        String text = String.valueOf(status.getDescription());
        return switch (outcome) {
            case NOT_APPLIED -> new CallFailedException(message, status.getCode(), text, endpointFailures, cause);
            case UNKNOWN -> new CallOutcomeUnknownException(message, status.getCode(), text, endpointFailures, cause);
        };
    }

    /** Returns a copy of this exception that has the current thread's stack trace, and this exception as its cause. */
    public CallFailedException rethrown() {
        return of(outcome(), String.valueOf(getMessage()), status(), endpointFailures, this)
                .explained(explanation);
    }

    /** Returns a copy of this exception whose message begins with the given description of the call. */
    public CallFailedException withContext(String context) {
        return of(outcome(), context + ": " + getMessage(), status(), endpointFailures, getCause())
                .explained(explanation);
    }

    public Status.Code code() {
        return code;
    }

    /** Returns the error text of the server or of gRPC. */
    public String description() {
        return text;
    }

    /**
     * Returns the details that a Pharos server added to the error, such as the missing permission. The string may be
     * empty.
     */
    public String explanation() {
        return explanation;
    }

    /** Returns the problems of the endpoints when the call timed out. The result is empty if they are unknown. */
    public EndpointFailures endpointFailures() {
        return endpointFailures;
    }

    public Outcome outcome() {
        return Outcome.NOT_APPLIED;
    }

    /** Returns the etcd error, or an empty result if the failure is not an error that etcd defines. */
    public Optional<EtcdError> error() {
        return EtcdError.withMessage(text);
    }

    public boolean is(EtcdError error) {
        return text.equals(error.message());
    }

    /** Returns whether the client's timeout expired, as opposed to a timeout in the server. */
    public boolean isTimeout() {
        return code == Status.Code.DEADLINE_EXCEEDED && is(EtcdError.CONTEXT_DEADLINE_EXCEEDED);
    }

    /** Returns whether the call failed because the client was closed. */
    public boolean isClientClosed() {
        return text.equals(CLOSED);
    }

    /** Returns whether a watch ended because the events of one revision were too large. */
    public boolean isRevisionTooLarge() {
        return text.equals(REVISION_TOO_LARGE);
    }

    /** Returns whether a retry of the call may succeed. The result does not indicate whether a retry is safe. */
    public boolean isTransient() {
        return switch (code) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, ABORTED, INTERNAL, UNKNOWN -> true;
            default -> is(EtcdError.TOO_MANY_REQUESTS) || text.startsWith(ErrorExplanation.RATE_EXCEEDED);
        };
    }

    /**
     * Returns whether a server rejected the call, and will keep rejecting it until a permission, a limit or the request
     * is changed.
     */
    public boolean isRejection() {
        return !isTransient() && !isClientClosed() && code != Status.Code.CANCELLED;
    }

    public Status status() {
        return code.toStatus().withDescription(text);
    }
}
