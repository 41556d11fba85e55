package dev.pharos.formats.internal.config;

import org.jspecify.annotations.Nullable;

/** A file or a value of the configuration can't be used. The message names the key and the reason. */
public final class InvalidConfigException extends IllegalArgumentException {
    private static final long serialVersionUID = 1;

    public InvalidConfigException(String key, String reason, @Nullable Throwable cause) {
        super(key + ": " + reason, cause);
    }
}
