package dev.pharos.recovery.archive;

import dev.pharos.kvstore.datadir.DurableDirectories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A temporary directory that only its owner can enter. It holds whole stores, so the directories left by killed
 * processes are deleted when the next work directory is created.
 */
public final class WorkDirectory implements AutoCloseable {
    private static final String PREFIX = "pharos-work-";

    /**
     * The names of this process's directories. Their lock files must not be opened again, because closing any
     * descriptor of a file releases the POSIX locks that the process holds on it.
     */
    private static final Set<Path> OWN = ConcurrentHashMap.newKeySet();

    private final Path path;
    private final FileChannel lock;

    private WorkDirectory(Path path) throws IOException {
        this.path = path;
        OWN.add(path.getFileName());
        // The lock file gets its final name only after it is locked.
        Path draft = path.resolve("lock.new");
        this.lock = FileChannel.open(draft, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        lock.lock();
        Files.move(draft, path.resolve("lock"));
    }

    /** Creates a work directory in {@code TMPDIR}, or else in the system's temporary directory. */
    public static WorkDirectory create(Map<String, String> environment) throws IOException {
        String named = environment.getOrDefault("TMPDIR", "");
        Path parent = Path.of(named.isEmpty() ? System.getProperty("java.io.tmpdir") : named);
        WorkDirectory created = new WorkDirectory(Files.createTempDirectory(parent, PREFIX));
        try (DirectoryStream<Path> others = Files.newDirectoryStream(parent, PREFIX + "*")) {
            for (Path other : others) {
                if (!OWN.contains(other.getFileName())) {
                    created.removeIfAbandoned(other);
                }
            }
        }
        return created;
    }

    private void removeIfAbandoned(Path other) {
        try {
            if (Files.getOwner(other, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(path))) {
                try (FileChannel file = FileChannel.open(other.resolve("lock"), StandardOpenOption.WRITE)) {
                    if (file.tryLock() != null) {
                        remove(other, file);
                    }
                }
            }
        } catch (IOException | UncheckedIOException | OverlappingFileLockException inUse) {
            // It is being created or deleted.
        }
    }

    /** Returns a path in it that isn't in use. Thread-safe. */
    public Path newPath() {
        return path.resolve(UUID.randomUUID().toString());
    }

    @Override
    public void close() throws IOException {
        try {
            remove(path, lock);
        } finally {
            OWN.remove(path.getFileName());
        }
    }

    /** Windows cannot delete a directory while a file in it is open, so the lock file goes last. */
    private static void remove(Path directory, FileChannel lock) throws IOException {
        Path lockFile = directory.resolve("lock");
        try (lock;
                DirectoryStream<Path> entries = Files.newDirectoryStream(directory, entry -> !entry.equals(lockFile))) {
            for (Path entry : entries) {
                DurableDirectories.remove(entry);
            }
        }
        Files.deleteIfExists(lockFile);
        Files.deleteIfExists(directory);
    }
}
