package dev.pharos.kvstore.backend;

import org.jspecify.annotations.Nullable;

/**
 * The rows can't be read or written, or have an unknown format. The member must stop: after a failed write, the state
 * on disk is unknown, and the Raft log restores it.
 */
public final class BackendException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public BackendException(String text) {
        super(text);
    }

    public BackendException(String text, @Nullable Throwable cause) {
        super(text, cause);
    }
}
