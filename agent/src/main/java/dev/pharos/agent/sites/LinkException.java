package dev.pharos.agent.sites;

/** Thrown if a link cannot continue. The message says why, and what to do. The copy stays as it is. */
final class LinkException extends RuntimeException {
    private static final long serialVersionUID = 1;

    LinkException(String message) {
        super(message);
    }
}
