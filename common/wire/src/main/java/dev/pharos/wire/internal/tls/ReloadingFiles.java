package dev.pharos.wire.internal.tls;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * A value that is loaded from files, such as a certificate with its key, and loaded again when they change. If the new
 * files can't be used, for example because only one of them has been written yet, the previous value stays.
 * Thread-safe.
 */
public final class ReloadingFiles<T> {
    /** A failure may have a cause outside of the files, such as too many open files. */
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final List<Path> files;
    private final Supplier<T> loader;
    private final Consumer<String> onFailure;

    /** The versions of the files at the last attempt to load them. */
    @GuardedBy("this")
    private List<Object> loadedVersions;

    @GuardedBy("this")
    private long triedNanos;

    private volatile T value;
    private volatile String failure = "";

    /**
     * Loads the files.
     *
     * @param loader throws an {@link IllegalArgumentException} if the files can't be used; so does this constructor
     * @param onFailure receives the reason why changed files can't be used
     */
    public ReloadingFiles(List<Path> files, Supplier<T> loader, Consumer<String> onFailure) {
        this.files = List.copyOf(files);
        this.loader = loader;
        this.onFailure = onFailure;
        this.loadedVersions = versions();
        this.value = loader.get();
    }

    /** Returns the value that was loaded last, without looking at the files. Never blocks. */
    public T latest() {
        return value;
    }

    /** Loads the files again if they have changed, and returns the value. */
    public synchronized T refresh() {
        List<Object> versions = versions();
        boolean isChanged = !versions.equals(loadedVersions);
        if (isChanged || (!failure.isEmpty() && System.nanoTime() - triedNanos > RETRY_NANOS)) {
            triedNanos = System.nanoTime();
            loadedVersions = versions;
            try {
                value = loader.get();
                failure = "";
            } catch (IllegalArgumentException unusable) {
                failure = files.stream().map(Path::toString).collect(Collectors.joining(", ")) + ": "
                        + unusable.getMessage();
                if (isChanged) {
                    onFailure.accept(failure);
                }
            }
        }
        return value;
    }

    /** Names the files and says why they couldn't be loaded; empty if there is no problem. */
    public String failure() {
        return failure;
    }

    private List<Object> versions() {
        return files.stream().map(ReloadingFiles::version).toList();
    }

    private static Object version(Path file) {
        try {
            BasicFileAttributes seen = Files.readAttributes(file, BasicFileAttributes.class);
            return List.of(
                    seen.lastModifiedTime(),
                    seen.size(),
                    Objects.requireNonNullElse(seen.fileKey(), ""),
                    Files.isReadable(file));
        } catch (IOException missing) {
            return String.valueOf(missing);
        }
    }
}
