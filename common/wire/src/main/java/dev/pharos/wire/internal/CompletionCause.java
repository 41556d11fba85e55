package dev.pharos.wire.internal;

import java.util.concurrent.CompletionException;

/** Unwraps the exception of a failed future. */
public final class CompletionCause {
    private CompletionCause() {}

    /** Returns the original failure, without the {@link CompletionException}s that later stages wrap around it. */
    public static Throwable of(Throwable failure) {
        Throwable cause = failure;
        while (cause instanceof CompletionException && cause.getCause() != null) {
            cause = cause.getCause();
        }
        return cause;
    }
}
