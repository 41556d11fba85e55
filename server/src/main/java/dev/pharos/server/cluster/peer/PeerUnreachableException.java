package dev.pharos.server.cluster.peer;

/** No member sent a usable response. A request that changes something may have been executed nevertheless. */
public final class PeerUnreachableException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    PeerUnreachableException(String text) {
        super(text, null, false, false);
    }
}
