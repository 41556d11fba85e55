package dev.pharos.server.api.console.page;

/** A request of the console that can't be served. The message is for the user. */
public final class PageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;

    /** @param status the HTTP status of the response */
    public PageException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
