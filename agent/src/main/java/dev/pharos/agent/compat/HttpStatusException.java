package dev.pharos.agent.compat;

/** Fails a request with an HTTP status and a message for the caller. */
public final class HttpStatusException extends RuntimeException {
    private static final long serialVersionUID = 1;

    private final int status;

    public HttpStatusException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    /** Rejects a request with 400, unless a condition holds. */
    public static void require(boolean holds, String message) {
        if (!holds) {
            throw new HttpStatusException(400, message);
        }
    }

    public int status() {
        return status;
    }
}
