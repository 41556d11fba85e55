package dev.pharos.benchmarks.load;

import org.jspecify.annotations.Nullable;

/** Thrown when a load fails, so that there is no result to report. */
public final class LoadException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public LoadException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
