package dev.pharos.raft.storage.disk;

import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the disk fails or contains invalid data. The member must stop: after a failed write or sync, the content
 * of the disk isn't known, and a successful retry would only hide this.
 */
public final class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private StorageException(String text, @Nullable Throwable cause) {
        super(text, cause);
    }

    public static StorageException of(String text) {
        return new StorageException(text, null);
    }

    /** Returns an exception for a {@code file} whose content is invalid from the byte {@code offset} on. */
    public static StorageException at(String file, long offset, String reason) {
        return new StorageException(file + ", byte " + offset + ": " + reason, null);
    }

    public static StorageException io(String action, String file, IOException cause) {
        return new StorageException(action + " " + file + " failed: " + cause.getMessage(), cause);
    }

    public static StorageException io(String action, String file, long offset, IOException cause) {
        return new StorageException(
                action + " " + file + " at byte " + offset + " failed: " + cause.getMessage(), cause);
    }

    /** Returns an exception for an operation on a component that has already stopped because of {@code earlier}. */
    public static StorageException stoppedBy(Throwable earlier) {
        return new StorageException("stopped by an earlier failure: " + earlier.getMessage(), earlier);
    }
}
