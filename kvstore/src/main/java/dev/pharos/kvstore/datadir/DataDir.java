package dev.pharos.kvstore.datadir;

import dev.pharos.kvstore.backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDirContent.Broken;
import dev.pharos.kvstore.datadir.DataDirContent.OfEtcd;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.recovery.WalRecovery;
import dev.pharos.raft.storage.snapshot.SnapshotStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/** The data directory of a member and the paths in it. Creating the object doesn't access the disk. */
public final class DataDir {
    private final Path root;
    private final Path log;

    private DataDir(Path root, Path log) {
        this.root = root;
        this.log = log;
    }

    /**
     * Returns the data directory at a path.
     *
     * @param logDir the directory of the log, if it isn't in the data directory ({@code --wal-dir})
     */
    public static DataDir at(Path root, Optional<Path> logDir) {
        Path absolute = root.toAbsolutePath().normalize();
        Path log = logDir.map(dir -> dir.toAbsolutePath().normalize()).orElse(defaultLog(absolute));
        return new DataDir(absolute, log);
    }

    private static Path defaultLog(Path root) {
        return root.resolve("member").resolve("wal");
    }

    public Path root() {
        return root;
    }

    /** Returns the directory of the Raft log's segments. */
    public Path log() {
        return log;
    }

    /** Returns the directory of the Raft snapshots. */
    public Path snapshots() {
        return member().resolve("snap");
    }

    /** Returns the directory of the newest complete store. */
    public Path store() {
        return stores().current();
    }

    Path storeOfSnapshot(long index) {
        return stores().ofSnapshot(index);
    }

    private StoreFolders stores() {
        return new StoreFolders(member());
    }

    /** Returns the path of the database file that another member sends with its snapshot. */
    Path receivedDatabase(long index) {
        return snapshots().resolve(ReceivedSnapshotFiles.nameOf(index));
    }

    /** Deletes a store that was replaced and that isn't open any more. */
    public static void removeStore(Path folder) {
        DurableDirectories.remove(folder);
    }

    Path member() {
        return root.resolve("member");
    }

    Path defaultLog() {
        return defaultLog(root);
    }

    /** Returns the temporary directory of a store that is being filled. */
    Path unfinishedStore() {
        return stores().unfinished();
    }

    /** Returns the path of etcd's database. */
    Path database() {
        return snapshots().resolve("db");
    }

    Path importedDatabase() {
        return snapshots().resolve("db.imported");
    }

    /** Returns whether a member was ever started here. Its process may still be running. */
    public boolean hasMember() {
        return Files.exists(member().resolve("lock"));
    }

    /**
     * Checks that a new member doesn't start in a directory with files of another program. Changes nothing.
     *
     * @throws UnusableDataDirException if there are such files; the message names them
     */
    public void requireNoForeignContent() {
        new ForeignFileCheck(this).requireNone();
    }

    /**
     * Finds out what the directory contains, and changes nothing. If you rely on the result, lock the directory first.
     */
    public DataDirContent inspect() {
        return new DataDirInspector(this).run();
    }

    /**
     * Reads the whole log of a member, and changes nothing.
     *
     * @throws dev.pharos.raft.storage.disk.StorageException if it is damaged
     */
    public WalRecovery.Extent verifyLog() {
        return WalRecovery.verify(new ReadOnlyDisk(log), new SnapshotStore(new ReadOnlyDisk(snapshots())));
    }

    /** Returns whether the database of another member's snapshot waits to be installed. */
    public boolean hasReceivedSnapshot(long index) {
        return Files.exists(receivedDatabase(index));
    }

    /**
     * Returns the restored backup from which this member was created, whether it is imported or not, until the member
     * has seen another one. Changes nothing.
     */
    public Optional<RestoredFromBackup> restored() {
        return new DataDirInspector(this).restored();
    }

    /**
     * Locks the directory and prepares it: afterwards it is empty or contains a member of Pharos. Missing directories
     * are created for their owner only; if other users can enter an existing one, a warning is logged. A restored
     * backup is imported, which takes time in proportion to its size. Replaced stores are deleted.
     *
     * @param timeout how long to wait for another process that has locked the directory
     * @return the lock; close it after the log and the store
     * @throws UnusableDataDirException if the directory is locked by another process or has unusable content
     */
    public DiskLock lock(Duration timeout, BackendOptions options) {
        requireUsable(inspect());
        DirectoryPermissionCheck.warnIfOpen(root);
        DiskLock lock = new DataDirLocker(member()).lock(timeout);
        try {
            DataDirContent content = inspect();
            requireUsable(content);
            if (content instanceof RestoredFromBackup restored) {
                RestoredBackupImport.run(this, restored, options);
            }
            stores().removeOthers();
            return lock;
        } catch (RuntimeException refused) {
            lock.close();
            throw refused;
        }
    }

    private static void requireUsable(DataDirContent content) {
        if (content instanceof OfEtcd ofEtcd) {
            throw new UnusableDataDirException(ofEtcd.advice());
        }
        if (content instanceof Broken broken) {
            throw new UnusableDataDirException(broken.reason());
        }
    }

    /** Returns whether a disk needs an operator: with less than a gigabyte free, or a quarter of a small one. */
    public static boolean isNearlyFull(long freeBytes, long totalBytes) {
        return freeBytes < Math.min(1L << 30, totalBytes / 4);
    }

    /** The file in which this member notes when it last sent a backup. */
    public Path lastBackup() {
        return member().resolve("last-backup");
    }

    /** The file in which the console notes when this member applied which revision. */
    public Path timeline() {
        return member().resolve("timeline");
    }
}
