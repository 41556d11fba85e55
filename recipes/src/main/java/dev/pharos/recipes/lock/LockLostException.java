package dev.pharos.recipes.lock;

import dev.pharos.client.model.PharosException;

/** Thrown when a lock is no longer held, and another process may hold it. The requested operation was not executed. */
public final class LockLostException extends PharosException {
    private static final long serialVersionUID = 1;

    public LockLostException(String reason) {
        super(reason);
    }
}
