package dev.pharos.haproxy.files;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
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
public final class StateFolder {
    private static final int REJECTED_KEPT = 5;

    private final Path folder;
    private final int generationsKept;

    private StateFolder(Path folder, int generationsKept) {
        this.folder = folder;
        this.generationsKept = generationsKept;
    }

    /** Opens the folder, and creates it if necessary. */
    public static StateFolder open(Path folder, int generationsKept) throws IOException {
        StateFolder state = new StateFolder(folder.toAbsolutePath(), generationsKept);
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

    /** Acquires the lock for changes of files; blocks while another process holds it. */
    public ProcessLock lock() throws IOException {
        return ProcessLock.take(folder.resolve("lock"));
    }

    /** Acquires the lock for a program that runs its own HAProxy; empty if another one holds it. */
    public Optional<ProcessLock> execute() throws IOException {
        return ProcessLock.tryTake(folder.resolve("exec.lock"));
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

    /**
     * A file lock between processes: only its holder changes the files. The kernel releases it when the process ends.
     */
    public static final class ProcessLock implements AutoCloseable {
        private final FileChannel channel;

        private ProcessLock(FileChannel channel) {
            this.channel = channel;
        }

        /** Acquires the lock; blocks while another process holds it. */
        static ProcessLock take(Path lock) throws IOException {
            FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            try {
                channel.lock();
                return new ProcessLock(channel);
            } catch (IOException | RuntimeException failure) {
                channel.close();
                throw failure;
            }
        }

        /** Acquires the lock without waiting; returns empty if another process holds it. */
        static Optional<ProcessLock> tryTake(Path lock) throws IOException {
            FileChannel channel = FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
            if (channel.tryLock() == null) {
                channel.close();
                return Optional.empty();
            }
            return Optional.of(new ProcessLock(channel));
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
