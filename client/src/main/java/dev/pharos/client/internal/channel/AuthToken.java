package dev.pharos.client.internal.channel;

import java.util.Optional;

/**
 * The auth token of one login, or no token if the servers don't use authentication. Compared by identity. Thread-safe.
 */
final class AuthToken {
    private final Optional<String> text;
    private volatile boolean accepted;

    AuthToken(Optional<String> text) {
        this.text = text;
    }

    Optional<String> text() {
        return text;
    }

    /** Called when a server accepted a request with this token. */
    void markAccepted() {
        if (!accepted) {
            accepted = true;
        }
    }

    boolean wasAccepted() {
        return accepted;
    }
}
