package dev.pharos.recipes.session;

import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.PharosException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;

/** Thrown when a session has no lease, or its lease may be lost, together with everything that was bound to it. */
public final class SessionLostException extends PharosException {
    private static final long serialVersionUID = 1;

    public SessionLostException(String reason) {
        super(reason);
    }

    public SessionLostException(String reason, Throwable cause) {
        super(reason, cause);
    }

    /**
     * Returns the cause of a failed future, for callers that work under a session's lease: a "lease not found" error
     * becomes a lost session.
     */
    static Throwable causeOf(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        boolean isLeaseLost = cause instanceof CallFailedException call && call.is(EtcdError.LEASE_NOT_FOUND);
        return isLeaseLost ? new SessionLostException("the session's lease no longer exists", cause) : cause;
    }

    /** Returns a copy with the stack trace of this thread, and this exception as its cause. */
    SessionLostException rethrown() {
        return new SessionLostException(String.valueOf(getMessage()), this);
    }

    /** Returns a copy whose message starts with the operation that failed. */
    SessionLostException withContext(String context) {
        return new SessionLostException(context + ": " + getMessage(), this);
    }
}
