package dev.pharos.wire.internal;

import dev.pharos.wire.error.EtcdError;
import io.grpc.Status;
import java.util.Set;

/**
 * Which failed calls the Go client retries, by the kind of call. For retries after a new login, see
 * {@link EtcdError#requiresNewToken}.
 */
public enum RetryPolicy {
    /** Idempotent calls: reads, and granting and revoking leases. Retried when the server is unavailable. */
    REPEATABLE {
        @Override
        public boolean retries(Status failure) {
            return failure.getCode() == Status.Code.UNAVAILABLE;
        }
    },
    /** Writes. Retried only if the request was certainly not sent. */
    ONCE {
        @Override
        public boolean retries(Status failure) {
            return failure.getCode() == Status.Code.UNAVAILABLE && NEVER_SENT.contains(textOf(failure));
        }
    },
    /** Watches and lease renewals. Reopened after a lost connection; any other failure ends them. */
    STREAM {
        @Override
        public boolean retries(Status failure) {
            return failure.getCode() == Status.Code.UNAVAILABLE || failure.getCode() == Status.Code.INTERNAL;
        }
    };

    /** The failure of a request that was never sent. Clients retry even writes after this failure. */
    public static final Status NO_CONNECTION = Status.UNAVAILABLE.withDescription("there is no connection available");

    private static final Set<String> NEVER_SENT = Set.of("there is no address available", textOf(NO_CONNECTION));

    public abstract boolean retries(Status failure);

    private static String textOf(Status failure) {
        String description = failure.getDescription();
        return description == null ? "" : description;
    }
}
