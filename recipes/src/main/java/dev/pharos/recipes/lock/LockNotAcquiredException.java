package dev.pharos.recipes.lock;

/** Thrown when a lock was not acquired within the timeout. The caller is no longer in the lock's queue. */
public final class LockNotAcquiredException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public LockNotAcquiredException(String circumstances) {
        super(circumstances);
    }
}
