package dev.pharos.server.api.v2;

/** Rejects a request for members, statistics or users. These errors have a status and a message, but no code. */
final class V2HttpException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final int status;

    V2HttpException(int status, String message) {
        super(message, null, false, false);
        this.status = status;
    }

    int status() {
        return status;
    }
}
