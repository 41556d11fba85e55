package dev.pharos.kvstore.model;

import dev.pharos.wire.error.EtcdError;

/**
 * A request is rejected with one of etcd's errors. Nothing was changed, and every member rejects the request in the
 * same way. The layer that received the request turns the exception into its response.
 */
public final class RequestRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final EtcdError error;
    private final String advice;

    public RequestRejectedException(EtcdError error) {
        this(error, "");
    }

    /** @param advice what to do instead, if the error message that etcd defines doesn't say it */
    public RequestRejectedException(EtcdError error, String advice) {
        // No stack trace: clients can cause thousands of these exceptions.
        super(error.message(), null, false, false);
        this.error = error;
        this.advice = advice;
    }

    public EtcdError error() {
        return error;
    }

    public String advice() {
        return advice;
    }

    /** A timeout tells clients that the outcome is unknown, so they do not blindly retry the write. */
    public static RequestRejectedException responseDropped() {
        return new RequestRejectedException(
                EtcdError.TIMEOUT, "the write was applied, but its response exceeds the limits of the member");
    }
}
