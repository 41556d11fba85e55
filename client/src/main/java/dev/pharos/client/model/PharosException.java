package dev.pharos.client.model;

import org.jspecify.annotations.Nullable;

/**
 * The base class of the exceptions with which the Pharos libraries report that an operation has failed. A wrong
 * argument or a call in the wrong state causes the JDK's usual exceptions instead.
 */
public abstract class PharosException extends RuntimeException {
    private static final long serialVersionUID = 1;

    protected PharosException(String message) {
        super(message);
    }

    protected PharosException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
