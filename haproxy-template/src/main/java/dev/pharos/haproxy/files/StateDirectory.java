package dev.pharos.haproxy.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The directory with the state of haproxy-template:
 *
 * <pre>
 *   generations/   the files that were applied, for a rollback
 *   rejected/      files that a check rejected, with its output
 *   registry/      the last state of the registry, and the instances that are preserved
 *   pinned         the number of the generation that stays in effect regardless of the registry
 *   status.json    the status, for people and tools
 *   options.json   the options of the last run, for explain
 *   lock           held while files change
 *   exec.lock      held by a process that runs its own HAProxy
 * </pre>
 */
public final class StateDirectory {
    private static final int REJECTED_KEPT = 5;

    private final Path directory;
    private final int generationsKept;

    private StateDirectory(Path directory, int generationsKept) {
        this.directory = directory;
        this.generationsKept = generationsKept;
    }

    /** Opens the directory, and creates it if necessary. */
    public static StateDirectory open(Path directory, int generationsKept) throws IOException {
        StateDirectory state = new StateDirectory(directory.toAbsolutePath(), generationsKept);
        try {
            for (String inside : List.of("generations", "rejected", "registry")) {
                // The generated files and the cached keys may contain secrets.
                PlatformFiles.createPrivateDirectories(
                        Files.createDirectories(state.directory).resolve(inside));
            }
            return state;
        } catch (IOException failure) {
            throw new IOException(
                    "cannot create the state directory %s (%s); specify a writable directory with --home or --state"
                            .formatted(state.directory, failure),
                    failure);
        }
    }

    public GenerationStore generationStore() {
        return new GenerationStore(directory.resolve("generations"), generationsKept);
    }

    /** Returns the store of rejected files. */
    public GenerationStore rejected() {
        return new GenerationStore(directory.resolve("rejected"), REJECTED_KEPT);
    }

    /** Returns the directory of the registry's state, for commands that only read it. It may not exist yet. */
    public static Path registry(Path state) {
        return state.resolve("registry");
    }

    public Path options() {
        return directory.resolve("options.json");
    }

    public Path status() {
        return directory.resolve("status.json");
    }

    /**
     * Acquires the lock for changes of files; blocks while another process holds it. Closing the result releases it,
     * and so does the end of the process.
     */
    public Closeable lock() throws IOException {
        FileChannel channel = FileChannel.open(directory.resolve("lock"), CREATE, WRITE);
        try {
            channel.lock();
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Acquires the lock for a process that runs its own HAProxy; empty if another one holds it. */
    public Optional<Closeable> tryLockForExec() throws IOException {
        FileChannel channel = FileChannel.open(directory.resolve("exec.lock"), CREATE, WRITE);
        if (channel.tryLock() == null) {
            channel.close();
            return Optional.empty();
        }
        return Optional.of(channel);
    }

    /** Returns the number of the pinned generation, if there is one. */
    public Optional<Long> pinned() {
        try {
            return AtomicFileWriter.read(pin()).map(String::strip).map(Long::valueOf);
        } catch (IOException | NumberFormatException unreadable) {
            return Optional.empty();
        }
    }

    /** Keeps a generation in effect regardless of the registry. */
    public void pin(long generation) throws IOException {
        AtomicFileWriter.put(List.of(new TextFile(pin(), generation + "\n")));
    }

    public void unpin() throws IOException {
        Files.deleteIfExists(pin());
    }

    private Path pin() {
        return directory.resolve("pinned");
    }

    @Override
    public String toString() {
        return directory.toString();
    }
}
