package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.bbolt.BoltDatabaseException;
import dev.pharos.kvstore.datadir.DataDirContent.Broken;
import dev.pharos.kvstore.datadir.DataDirContent.EtcdMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.storage.SegmentFinder;
import dev.pharos.raft.storage.SegmentName;
import dev.pharos.raft.storage.SnapshotStore;
import dev.pharos.raft.storage.WalRecovery;
import dev.pharos.raft.storage.WalRecovery.LogContent;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The data directory of a member and the paths in it. Creating the object doesn't access the disk. */
public final class DataDir {
    /** The format of the files that this build writes. Raise it with each change that older builds would misread. */
    public static final int FORMAT = 2;

    /** The file in a draft that names the directory of the former member. */
    private static final String REPLACES = "replaces";

    private static final int MAX_FOREIGN_NAMES = 5;

    /**
     * Files that are not foreign: those of the file system and of startup scripts (logs, process ids, options).
     * Generated certificates ({@code fixtures}) are written before the member, and former members are kept as
     * {@code member.SUFFIX}.
     */
    private static final Pattern HARMLESS = Pattern.compile(
            "\\..*|member\\..*|lost\\+found|fixtures|stdout|stderr|(.*\\.)?(log|out|err|pid|conf|ya?ml|json|env)");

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

    private StoreDirectories stores() {
        return new StoreDirectories(member());
    }

    /** Returns the path of the database file that another member sends with its snapshot. */
    public Path receivedDatabase(long index) {
        return snapshots().resolve(ReceivedSnapshotFiles.nameOf(index));
    }

    public Path member() {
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
    public Path database() {
        return snapshots().resolve("db");
    }

    Path importedDatabase() {
        return snapshots().resolve("db.imported");
    }

    /** Returns whether a member was ever started here. Its process may still be running. */
    public boolean hasMember() {
        return Files.exists(member().resolve("lock"));
    }

    /** Returns the data directory inside this one, if this is the directory of a member from {@code pharos init}. */
    public Optional<Path> nestedDataDir() {
        return Optional.of(root().resolve("data")).filter(nested -> Files.isDirectory(nested.resolve("member")));
    }

    /**
     * Checks that a new member doesn't start in a directory with files of another application. Changes nothing.
     *
     * @throws UnusableDataDirException if there are such files; the message names them
     */
    public void requireNoForeignContent() {
        List<String> names = foreignFiles();
        if (!names.isEmpty()) {
            String rest =
                    names.size() > MAX_FOREIGN_NAMES ? " and " + (names.size() - MAX_FOREIGN_NAMES) + " more" : "";
            throw new UnusableDataDirException(root + " is not a Pharos data directory and contains other files ("
                    + names.stream().limit(MAX_FOREIGN_NAMES).collect(Collectors.joining(", ")) + rest
                    + "); set --data-dir to an empty or new directory, or, to use this directory anyway, create "
                    + member());
        }
    }

    private List<String> foreignFiles() {
        if (!Files.isDirectory(root) || Files.exists(member())) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(root)) {
            return files.filter(file -> !log.startsWith(file))
                    .map(file -> String.valueOf(file.getFileName()))
                    .filter(name -> !HARMLESS.matcher(name).matches())
                    .sorted()
                    .toList();
        } catch (IOException unreadable) {
            throw new UnusableDataDirException("cannot read the directory " + root + ": " + unreadable, unreadable);
        }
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
    public LogContent readLog() {
        return WalRecovery.read(new ReadOnlyDisk(log), new SnapshotStore(new ReadOnlyDisk(snapshots())));
    }

    /** Returns whether the database of another member's snapshot waits to be installed. */
    public boolean hasReceivedSnapshot(long index) {
        return Files.exists(receivedDatabase(index));
    }

    /**
     * Returns the restored backup from which this member was created, whether or not it has been imported. Empty once
     * the log has grown beyond the restored state. Changes nothing.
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
            // Only after the import, so that a rejected backup stays unchanged.
            markFormat();
            stores().removeOthers();
            return lock;
        } catch (RuntimeException rejected) {
            lock.close();
            throw rejected;
        }
    }

    private void requireUsable(DataDirContent content) {
        if (content instanceof EtcdMember) {
            throw new UnusableDataDirException(root + " belongs to an etcd member, and must be converted first");
        }
        if (content instanceof Broken broken) {
            throw new UnusableDataDirException(broken.reason());
        }
    }

    private void markFormat() {
        try {
            if (!Files.exists(formatFile()) || !Files.readString(formatFile()).equals(FORMAT + "\n")) {
                DurableFiles.replace(
                        formatFile(), out -> out.write((FORMAT + "\n").getBytes(UTF_8)), PlatformFiles.privateFile());
            }
        } catch (IOException failed) {
            throw new UnusableDataDirException("cannot write " + formatFile() + ": " + failed.getMessage(), failed);
        }
    }

    /** Returns the staging directory in which a replacement for this member is built. */
    public DataDir draft() {
        return at(root.resolve("member.draft"), Optional.empty());
    }

    /**
     * Replaces the member with the draft, and keeps the old files in {@code former}. Moving the old files is the commit
     * point: after an interruption, either nothing has changed, or {@link #completeReplacement} finishes the work.
     */
    public void replaceMember(Path former) throws IOException {
        DurableFiles.replace(draft().root.resolve(REPLACES), former.getFileName() + "\n");
        DurableFiles.rename(member(), former);
        completeReplacement();
    }

    /** Returns whether a replacement was committed, and then interrupted. */
    public boolean isBeingReplaced() throws IOException {
        Path note = draft().root.resolve(REPLACES);
        return !Files.exists(member())
                && Files.exists(note)
                && Files.exists(draft().member())
                && Files.exists(root.resolve(Files.readString(note).strip()));
    }

    /** Does nothing unless a replacement was interrupted. */
    public void completeReplacement() throws IOException {
        DataDir draft = draft();
        Path note = draft.root.resolve(REPLACES);
        if (!isBeingReplaced()) {
            return;
        }
        // Uses a separate lock, because the builder of the draft may still hold the draft's lock.
        DiskLock lock = FileSystemDisk.at(draft.root.resolve("completion")).lock();
        try {
            takeLogOf(draft, root.resolve(Files.readString(note).strip()));
            DurableFiles.rename(draft.member(), member());
        } finally {
            lock.close();
        }
        DurableDirectories.remove(draft.root);
    }

    /**
     * If the log is in a separate directory, moves its segments to the former member and replaces them with the
     * draft's. The directory itself stays, because it may be a mount point. Can be repeated after an interruption.
     */
    private void takeLogOf(DataDir draft, Path formerMember) throws IOException {
        if (log.equals(defaultLog()) || !Files.exists(draft.log)) {
            return;
        }
        if (!Files.exists(formerMember.resolve("wal.moved"))) {
            DurableDirectories.copyFiles(log, formerMember.resolve("wal.tmp"));
            DurableFiles.rename(formerMember.resolve("wal.tmp"), formerMember.resolve("wal.moved"));
        }
        try (DirectoryStream<Path> segments = Files.newDirectoryStream(log, "*.{wal,tmp}")) {
            for (Path segment : segments) {
                Files.delete(segment);
            }
        }
        DurableDirectories.copyFiles(draft.log, log);
        DurableFiles.rename(draft.log, draft.root.resolve("copied"));
    }

    Path formatFile() {
        return member().resolve("format");
    }

    /** Returns the newest file of the log, which must exist. */
    public Path lastSegment() {
        List<SegmentName> segments = SegmentFinder.find(new ReadOnlyDisk(log));
        return log.resolve(segments.get(segments.size() - 1).fileName());
    }

    /** The file with the milliseconds for which a restored member waits before it serves for the first time. */
    public Path leaseWait() {
        return member().resolve("lease-wait");
    }

    /** Returns whether less than 1 GiB is free, or less than a quarter of a disk smaller than 4 GiB. */
    public static boolean isNearlyFull(long freeBytes, long totalBytes) {
        return freeBytes < Math.min(1L << 30, totalBytes / 4);
    }

    /** Returns whether the next segment of the log or the next flush of the store may not fit on a disk. */
    public static boolean isCriticallyFull(long freeBytes, long totalBytes) {
        return freeBytes < Math.min(256L << 20, totalBytes / 10);
    }

    /** Returns the data directory, or the directory of the log if its disk has less free space. */
    public File fullestDisk() {
        return log.toFile().exists()
                        && log.toFile().getUsableSpace() < root().toFile().getUsableSpace()
                ? log.toFile()
                : root().toFile();
    }

    /** The file in which this member records when it last sent a backup. */
    public Path lastBackup() {
        return member().resolve("last-backup");
    }

    /** The file in which this member remembers the limits of the other members. */
    public Path peerLimits() {
        return member().resolve("peer-limits");
    }

    /** The file in which this member keeps the recent events of each service. */
    public Path serviceEvents() {
        return member().resolve("service-events");
    }

    /** The file in which the console records when this member applied which revision. */
    public Path timeline() {
        return member().resolve("timeline");
    }

    /**
     * The stores in a data directory. The first one is named {@code kv}. A store from a snapshot is named after the
     * snapshot's index, and gets this name when it is complete. The newest one is used; all others can be deleted.
     */
    record StoreDirectories(Path member) {
        private static final String FIRST = "kv";
        private static final Pattern OF_SNAPSHOT = Pattern.compile("kv-[0-9a-f]{16}");

        /** Returns the directory of the store to use, which may not exist yet. */
        Path current() {
            return all().stream()
                    .filter(directory -> OF_SNAPSHOT.matcher(name(directory)).matches())
                    .max(Comparator.comparing(StoreDirectories::name))
                    .orElse(member.resolve(FIRST));
        }

        Path ofSnapshot(long index) {
            return member.resolve(String.format("%s-%016x", FIRST, index));
        }

        Path unfinished() {
            return member.resolve("kv.tmp");
        }

        /** Deletes all other stores. None of them may be open. */
        void removeOthers() {
            Path current = current();
            for (Path directory : all()) {
                if (!directory.equals(current)) {
                    DurableDirectories.remove(directory);
                }
            }
        }

        private List<Path> all() {
            if (!Files.isDirectory(member)) {
                return List.of();
            }
            try (Stream<Path> files = Files.list(member)) {
                return files.filter(this::isStore).toList();
            } catch (IOException failed) {
                throw new UncheckedIOException(failed);
            }
        }

        private boolean isStore(Path file) {
            String name = name(file);
            return name.equals(FIRST)
                    || file.equals(unfinished())
                    || OF_SNAPSHOT.matcher(name).matches();
        }

        private static String name(Path file) {
            return Optional.ofNullable(file.getFileName()).map(Path::toString).orElse("");
        }
    }

    /**
     * Warns if other users can enter a directory. The permissions aren't changed, because they may be intentional, and
     * the directories with the data are closed to others anyway.
     */
    static final class DirectoryPermissionCheck {
        private static final System.Logger LOG = System.getLogger(DirectoryPermissionCheck.class.getName());

        private DirectoryPermissionCheck() {}

        static void warnIfOpen(Path directory) {
            try {
                if (!Files.isDirectory(directory)) {
                    return;
                }
                PlatformFiles.modeIfShared(directory)
                        .ifPresent(mode -> LOG.log(
                                System.Logger.Level.WARNING,
                                "the directory {0} has the permissions {1};"
                                        + " rwx------ is recommended to deny access to other users",
                                directory,
                                mode));
            } catch (IOException | UnsupportedOperationException unknown) {
                LOG.log(System.Logger.Level.DEBUG, "cannot read the permissions of {0}: {1}", directory, unknown);
            }
        }
    }

    /** Locks a data directory. Waits, because the previous process may still be shutting down. */
    private record DataDirLocker(Path directory) {
        private static final System.Logger LOG = System.getLogger(DataDirLocker.class.getName());
        private static final long POLL_NANOS = Duration.ofMillis(100).toNanos();

        DiskLock lock(Duration timeout) {
            FileSystemDisk disk = open();
            long deadline = System.nanoTime() + timeout.toNanos();
            boolean hasLogged = false;
            while (true) {
                try {
                    return disk.lock();
                } catch (StorageException taken) {
                    if (taken.getCause() != null) {
                        throw new UnusableDataDirException(String.valueOf(taken.getMessage()), taken);
                    }
                    if (System.nanoTime() - deadline >= 0
                            || Thread.currentThread().isInterrupted()) {
                        throw new UnusableDataDirException(
                                taken.getMessage()
                                        + ": two members cannot share a data directory; stop the"
                                        + " other member or choose another --data-dir",
                                taken);
                    }
                    if (!hasLogged) {
                        hasLogged = true;
                        LOG.log(
                                System.Logger.Level.WARNING,
                                "waiting for the lock of the data directory: {0}",
                                taken.getMessage());
                    }
                    LockSupport.parkNanos(POLL_NANOS);
                }
            }
        }

        private FileSystemDisk open() {
            try {
                return FileSystemDisk.at(directory);
            } catch (StorageException failed) {
                String reason =
                        failed.getCause() instanceof FileSystemException cause ? reason(cause) : failed.getMessage();
                throw new UnusableDataDirException(
                        "cannot create the directory " + directory + ": " + reason + "; choose another --data-dir",
                        failed);
            }
        }

        /** The message of such an exception often contains only the file name. */
        private static String reason(FileSystemException failure) {
            if (failure instanceof AccessDeniedException) {
                return "the user " + System.getProperty("user.name") + " has no write permission for "
                        + Path.of(failure.getFile()).getParent();
            }
            return failure.getReason() == null
                    ? failure.getClass().getSimpleName() + " " + failure.getFile()
                    : String.valueOf(failure.getMessage());
        }
    }

    /**
     * Converts a restored backup into the data directory of a member. The log and its snapshot are kept. The database
     * is imported into a store with a temporary name, which is then renamed, and only after that the database is moved
     * aside. After an interruption at any point, the next start continues.
     */
    static final class RestoredBackupImport {
        private static final System.Logger LOG = System.getLogger(RestoredBackupImport.class.getName());

        /** The completed steps. */
        enum Step {
            STORE_FILLED,
            STORE_IN_PLACE,
            DATABASE_ASIDE
        }

        private final DataDir dir;
        private final RestoredFromBackup restored;
        private final BackendOptions options;
        private final Consumer<Step> progress;

        RestoredBackupImport(
                DataDir dir, RestoredFromBackup restored, BackendOptions options, Consumer<Step> progress) {
            this.dir = dir;
            this.restored = restored;
            this.options = options;
            this.progress = progress;
        }

        /**
         * Imports the backup. The caller must have locked the directory.
         *
         * @throws UnusableDataDirException if the database is damaged or can't be read or written; the backup is
         *     unchanged then
         */
        public static void run(DataDir dir, RestoredFromBackup restored, BackendOptions options) {
            new RestoredBackupImport(dir, restored, options, step -> {}).run();
        }

        void run() {
            LOG.log(
                    System.Logger.Level.INFO,
                    "importing the restored backup in {0} for {1}",
                    dir.root(),
                    restored.identity());
            try {
                if (!Files.exists(dir.store())) {
                    importDatabase();
                    DurableDirectories.move(dir.unfinishedStore(), dir.store());
                    progress.accept(Step.STORE_IN_PLACE);
                }
                DurableDirectories.move(dir.database(), dir.importedDatabase());
                progress.accept(Step.DATABASE_ASIDE);
            } catch (UncheckedIOException failed) {
                throw failure(failed);
            }
            LOG.log(
                    System.Logger.Level.INFO,
                    "imported the restored backup; {0} can be deleted",
                    dir.importedDatabase());
        }

        private void importDatabase() {
            DurableDirectories.remove(dir.unfinishedStore());
            try {
                new EtcdDatabaseImporter(dir.database(), dir.unfinishedStore(), options).run(restored);
            } catch (BoltDatabaseException
                    | BackendException
                    | IllegalArgumentException
                    | UncheckedIOException damage) {
                DurableDirectories.remove(dir.unfinishedStore());
                throw failure(damage);
            }
            progress.accept(Step.STORE_FILLED);
        }

        private UnusableDataDirException failure(RuntimeException reason) {
            return new UnusableDataDirException(
                    "cannot import the backup " + dir.database() + ": " + reason.getMessage(), reason);
        }
    }
}
