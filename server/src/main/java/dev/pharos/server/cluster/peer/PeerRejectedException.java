package dev.pharos.server.cluster.peer;

/** Another member responded with an HTTP error status. */
public final class PeerRejectedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int status;
    private final String text;

    PeerRejectedException(int status, String text) {
        super(text.strip(), null, false, false);
        this.text = text.strip();
        this.status = status;
    }

    public String text() {
        return text;
    }

    /** The HTTP status code. */
    public int status() {
        return status;
    }
}
