package dev.pharos.server.network.http.json;

/** The input isn't valid JSON, or doesn't match the expected message. The exception's message is sent to the client. */
public final class InvalidJsonException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    InvalidJsonException(String message) {
        super(message);
    }

    InvalidJsonException(String message, Throwable cause) {
        super(message, cause);
    }
}
