package dev.pharos.failpoints;

/** A failpoint term or variable is malformed. The message says where and why. */
public final class InvalidFailpointTermException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    InvalidFailpointTermException(String message) {
        super(message);
    }
}
