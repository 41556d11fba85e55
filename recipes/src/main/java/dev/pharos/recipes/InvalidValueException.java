package dev.pharos.recipes;

import dev.pharos.client.model.PharosException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a value in the cluster cannot be used, such as a malformed configuration file or a counter that is not a
 * number. The message names the key. Retrying does not help until the value is corrected.
 */
public final class InvalidValueException extends PharosException {
    private static final long serialVersionUID = 1;

    public InvalidValueException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }
}
