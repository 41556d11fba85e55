package dev.pharos.haproxy.files;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.Closeable;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * The folder with the program's state:
 *
 * <pre>
 *   generations/   the files that were applied, for a rollback
 *   rejected/      files that a check rejected, with its output
 *   registry/      the last state of the registry, and the instances that are retained
 *   pinned         the number of the generation that stays in force whatever the registry says
 *   status.json    the status, for people and tools
 *   lock           held while files change
 *   exec.lock      held by a program that runs its own HAProxy
 * </pre>
 */
public final class StateDirectory {
    private static final int REJECTED_KEPT = 5;

    private final Path folder;
    private final int generationsKept;

    private StateDirectory(Path folder, int generationsKept) {
        this.folder = folder;
        this.generationsKept = generationsKept;
    }

    /** Opens the folder, and creates it if necessary. */
    public static StateDirectory open(Path folder, int generationsKept) throws IOException {
        StateDirectory state = new StateDirectory(folder.toAbsolutePath(), generationsKept);
        try {
            for (String inside : List.of("generations", "rejected", "registry")) {
                Files.createDirectories(state.folder.resolve(inside));
            }
            return state;
        } catch (IOException failure) {
            throw new IOException(
                    "the state cannot be kept in %s (%s); name a folder of yours with --home"
                            .formatted(state.folder, failure),
                    failure);
        }
    }

    public GenerationStore generationStore() {
        return new GenerationStore(folder.resolve("generations"), generationsKept);
    }

    /** Returns the store of rejected files. */
    public GenerationStore rejected() {
        return new GenerationStore(folder.resolve("rejected"), REJECTED_KEPT);
    }

    /** Returns the folder of the registry's state, for programs that only read it. It may not exist yet. */
    public static Path registry(Path state) {
        return state.resolve("registry");
    }

    public Path status() {
        return folder.resolve("status.json");
    }

    /**
     * Acquires the lock for changes of files; blocks while another process holds it. Closing the result releases it,
     * and so does the end of the process.
     */
    public Closeable lock() throws IOException {
        FileChannel channel = FileChannel.open(folder.resolve("lock"), CREATE, WRITE);
        try {
            channel.lock();
            return channel;
        } catch (IOException | RuntimeException failure) {
            channel.close();
            throw failure;
        }
    }

    /** Acquires the lock for a program that runs its own HAProxy; empty if another one holds it. */
    public Optional<Closeable> tryLockForExec() throws IOException {
        FileChannel channel = FileChannel.open(folder.resolve("exec.lock"), CREATE, WRITE);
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

    /** Keeps a generation in force, whatever the registry says. */
    public void pin(long generation) throws IOException {
        AtomicFileWriter.put(List.of(new TextFile(pin(), generation + "\n")));
    }

    public void unpin() throws IOException {
        Files.deleteIfExists(pin());
    }

    private Path pin() {
        return folder.resolve("pinned");
    }

    @Override
    public String toString() {
        return folder.toString();
    }
}
