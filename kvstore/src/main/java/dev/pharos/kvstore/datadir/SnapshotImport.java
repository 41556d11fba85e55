package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.NativeLibraryException;
import dev.pharos.kvstore.backend.RowReader;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Snapshot;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;

/**
 * Creates a store from the database that another member has sent with its snapshot. The store is filled under a
 * temporary name. Once it has its final name, every start uses it instead of the previous one.
 */
public final class SnapshotImport {
    private static final long MAX_MEMORY_BYTES = 16 << 20;

    /** The completed steps. */
    public enum Step {
        STORE_FILLED,
        STORE_IN_PLACE
    }

    private final DataDir dir;
    private final BackendOptions options;
    private final Consumer<Step> progress;

    /** @param options the options of the active store; the new one is filled with less memory, because both are open */
    public SnapshotImport(DataDir dir, BackendOptions options, Consumer<Step> progress) {
        this.dir = dir;
        this.options = new BackendOptions(
                Math.min(options.memtableBytes(), MAX_MEMORY_BYTES),
                Math.min(options.blockCacheBytes(), MAX_MEMORY_BYTES),
                options.backgroundJobs(),
                options.maxOpenFiles());
        this.progress = progress;
    }

    /**
     * Imports the database and keeps the file.
     *
     * @param check throws an exception if the rows can't be used; called before the new store gets its final name
     * @return the directory of the new store, which is completely on disk
     * @throws UnusableDataDirException if the database is missing or damaged, or if the disk fails; existing stores are
     *     unchanged then
     */
    public Path run(Snapshot snapshot, Consumer<RowReader> check) {
        Path database = dir.receivedDatabase(snapshot.at().index());
        if (!Files.exists(database)) {
            throw new UnusableDataDirException(
                    "failed to find database snapshot file (snap: snapshot file doesn't exist): "
                            + database + " of the snapshot at " + describe(snapshot.at())
                            + "; remove this member from the cluster"
                            + " and add it again, with an empty data directory");
        }
        try {
            DurableDirectories.remove(dir.unfinishedStore());
            importDatabase(snapshot, database, check);
            progress.accept(Step.STORE_FILLED);
            Path directory = dir.storeOfSnapshot(snapshot.at().index());
            DurableDirectories.move(dir.unfinishedStore(), directory);
            progress.accept(Step.STORE_IN_PLACE);
            return directory;
        } catch (UncheckedIOException failed) {
            throw failure(snapshot.at(), database, failed);
        }
    }

    private void importDatabase(Snapshot snapshot, Path database, Consumer<RowReader> check) {
        try {
            new EtcdDatabaseImporter(database, dir.unfinishedStore(), options).run(snapshot, check);
        } catch (NativeLibraryException noDamage) {
            throw noDamage;
        } catch (RuntimeException damage) {
            // Any exception is safe to handle here, because the new store isn't used yet.
            DurableDirectories.remove(dir.unfinishedStore());
            throw failure(snapshot.at(), database, damage);
        }
    }

    private static UnusableDataDirException failure(EntryId at, Path database, RuntimeException reason) {
        return new UnusableDataDirException(
                "cannot install the snapshot at " + describe(at) + " from " + database + ": " + reason.getMessage()
                        + "; the installation is retried at the next start; if the file"
                        + " is damaged, remove this member from the cluster"
                        + " and add it again, with an empty data directory",
                reason);
    }

    private static String describe(EntryId at) {
        return "index " + at.index() + " of term " + at.term();
    }
}
