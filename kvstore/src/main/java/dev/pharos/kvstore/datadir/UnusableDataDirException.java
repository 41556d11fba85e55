package dev.pharos.kvstore.datadir;

import org.jspecify.annotations.Nullable;

/**
 * A member can't start with this data directory. The message says why and what to do. The content of the directory is
 * unchanged.
 */
public final class UnusableDataDirException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public UnusableDataDirException(String text) {
        this(text, null);
    }

    public UnusableDataDirException(String text, @Nullable Throwable cause) {
        super(text, cause);
    }
}
