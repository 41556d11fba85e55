package dev.pharos.runtime.text;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.FileSystemException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;

/** Describes I/O errors as Go programs do, with the messages of the operating system. */
public final class FileErrorText {
    private FileErrorText() {}

    /** For example {@code open FILE: no such file or directory}. */
    public static String of(String action, Path file, IOException failure) {
        return action + " " + file + ": " + reason(failure);
    }

    public static String of(String action, Path file, UncheckedIOException failure) {
        return action + " " + file + ": " + reason(cause(failure));
    }

    /** Names the file if the exception does. */
    public static String of(UncheckedIOException failure) {
        return of(cause(failure));
    }

    private static IOException cause(UncheckedIOException failure) {
        return Objects.requireNonNull(failure.getCause(), failure::toString);
    }

    public static String of(IOException failure) {
        if (failure instanceof FileSystemException named && named.getFile() != null) {
            return named.getFile() + ": " + reason(failure);
        }
        return reason(failure);
    }

    private static String reason(IOException failure) {
        if (failure instanceof NoSuchFileException) {
            return "no such file or directory";
        }
        if (failure instanceof AccessDeniedException) {
            return "permission denied";
        }
        if (failure instanceof FileAlreadyExistsException) {
            return "file exists";
        }
        boolean hasReason = failure instanceof FileSystemException named && named.getReason() != null;
        String reason = hasReason ? ((FileSystemException) failure).getReason() : failure.getMessage();
        return reason == null ? failure.getClass().getSimpleName() : reason.toLowerCase(Locale.ROOT);
    }
}
