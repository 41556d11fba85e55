package dev.pharos.recipes.stm;

import dev.pharos.client.model.PharosException;

/** Thrown when a guard condition of a transaction is no longer true. Nothing was written. */
public final class GuardFailedException extends PharosException {
    private static final long serialVersionUID = 1;

    GuardFailedException() {
        super("nothing was written, because a guard condition is false; the lock or leadership may have been lost");
    }
}
