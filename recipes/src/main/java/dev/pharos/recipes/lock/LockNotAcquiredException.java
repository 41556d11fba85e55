package dev.pharos.recipes.lock;

import dev.pharos.client.model.PharosException;

/** Thrown when a lock was not acquired within the timeout. The caller is no longer in the lock's queue. */
public final class LockNotAcquiredException extends PharosException {
    private static final long serialVersionUID = 1;

    public LockNotAcquiredException(String circumstances) {
        super(circumstances);
    }
}
