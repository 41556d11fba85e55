package dev.pharos.raft.storage.disk;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A directory of the file system. It and its files are accessible only to their owner (0700 and 0600). */
public final class FileSystemDisk implements Disk {
    private static final int MAX_RENAME_ATTEMPTS = 15;

    private static final String LOCK_NAME = "lock";

    /**
     * The directories that this process has locked. A lock of the operating system belongs to the process and is
     * released as soon as any channel of the file is closed, so a second opener must not even touch the file.
     */
    private static final Set<Path> LOCKED_BY_THIS_PROCESS = ConcurrentHashMap.newKeySet();

    private final Path directory;

    private FileSystemDisk(Path directory) {
        this.directory = directory;
    }

    /** Opens the directory. Creates it and its missing parents, and syncs them. */
    public static FileSystemDisk at(Path directory) {
        Path absolute = directory.toAbsolutePath().normalize();
        try {
            createDirectory(absolute);
            return new FileSystemDisk(absolute.toRealPath());
        } catch (IOException e) {
            throw StorageException.io("creating directory", absolute.toString(), e);
        }
    }

    private static void createDirectory(Path directory) throws IOException {
        Path parent = directory.getParent();
        if (Files.isDirectory(directory) || parent == null) {
            return;
        }
        createDirectory(parent);
        try {
            Files.createDirectory(directory, permissions(directory, "rwx------"));
        } catch (FileAlreadyExistsException e) {
            // Members that start at the same time in their own directories may both create the common parent.
            if (!Files.isDirectory(directory)) {
                throw e;
            }
        }
        sync(parent);
    }

    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public List<String> list() {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw StorageException.io("listing", location(), e);
        }
    }

    @Override
    public DiskFile create(String name) {
        return open(
                "creating",
                name,
                Set.of(
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.READ,
                        StandardOpenOption.WRITE));
    }

    @Override
    public DiskFile open(String name) {
        return open("opening", name, Set.of(StandardOpenOption.READ, StandardOpenOption.WRITE));
    }

    private DiskFile open(String action, String name, Set<OpenOption> options) {
        Path path = directory.resolve(name);
        try {
            return new FileSystemFile(name, path, FileChannel.open(path, options, permissions(path, "rw-------")));
        } catch (IOException e) {
            throw StorageException.io(action, path.toString(), e);
        }
    }

    @Override
    public void rename(String from, String to) {
        Path source = directory.resolve(from);
        for (int attempt = 1; ; attempt++) {
            try {
                Files.move(
                        source,
                        directory.resolve(to),
                        StandardCopyOption.ATOMIC_MOVE,
                        StandardCopyOption.REPLACE_EXISTING);
                return;
            } catch (IOException e) {
                // Windows refuses while a virus scanner has the file open.
                if (!isOnWindows(source) || !Files.exists(source) || attempt == MAX_RENAME_ATTEMPTS) {
                    throw StorageException.io("renaming", source.toString(), e);
                }
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(10L * attempt));
            }
        }
    }

    @Override
    public void delete(String name) {
        try {
            Files.delete(directory.resolve(name));
        } catch (IOException e) {
            throw StorageException.io("deleting", directory.resolve(name).toString(), e);
        }
    }

    @Override
    public void syncDirectory() {
        try {
            sync(directory);
        } catch (IOException e) {
            throw StorageException.io("syncing", location(), e);
        }
    }

    @Override
    public long freeBytes() {
        try {
            return Files.getFileStore(directory).getUsableSpace();
        } catch (IOException unknown) {
            return 0;
        }
    }

    @Override
    public DiskLock lock() {
        if (!LOCKED_BY_THIS_PROCESS.add(directory)) {
            throw StorageException.of(location() + " is in use by this process already");
        }
        boolean locked = false;
        try {
            FileChannel channel = FileChannel.open(
                    directory.resolve(LOCK_NAME),
                    Set.of(StandardOpenOption.CREATE, StandardOpenOption.WRITE),
                    permissions(directory, "rw-------"));
            DirectoryLock lock = new DirectoryLock(channel, tryLock(channel));
            locked = true;
            return lock;
        } catch (IOException e) {
            throw StorageException.io("locking", location(), e);
        } finally {
            if (!locked) {
                LOCKED_BY_THIS_PROCESS.remove(directory);
            }
        }
    }

    private FileLock tryLock(FileChannel channel) throws IOException {
        @Nullable FileLock lock = null;
        try {
            lock = channel.tryLock();
        } catch (OverlappingFileLockException e) {
            channel.close();
            throw StorageException.of(location() + " is in use by this process already");
        }
        if (lock == null) {
            channel.close();
            throw StorageException.of(location() + " is in use by another process");
        }
        return lock;
    }

    private static boolean isOnWindows(Path path) {
        return path.getFileSystem().getSeparator().equals("\\");
    }

    /** Java cannot open a directory on Windows, where members run only for development. */
    private static void sync(Path directory) throws IOException {
        if (isOnWindows(directory)) {
            return;
        }
        try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
            channel.force(true);
        }
    }

    private static FileAttribute<?>[] permissions(Path path, String mode) {
        boolean posix = path.getFileSystem().supportedFileAttributeViews().contains("posix");
        return posix
                ? new FileAttribute<?>[] {PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode))}
                : new FileAttribute<?>[0];
    }

    private final class DirectoryLock implements DiskLock {
        private final FileChannel channel;
        private final FileLock lock;

        DirectoryLock(FileChannel channel, FileLock lock) {
            this.channel = channel;
            this.lock = lock;
        }

        @Override
        public void close() {
            if (!channel.isOpen()) {
                return;
            }
            try (channel) {
                lock.release();
            } catch (IOException e) {
                throw StorageException.io("unlocking", location(), e);
            } finally {
                LOCKED_BY_THIS_PROCESS.remove(directory);
            }
        }
    }

    /** A file of the file system. */
    private static final class FileSystemFile implements DiskFile {
        /** The JDK copies a heap buffer into a direct buffer, which it keeps for each thread. This limits its size. */
        private static final int MAX_WRITE_BYTES = 1 << 20;

        private final String name;
        private final Path path;
        private final FileChannel channel;

        FileSystemFile(String name, Path path, FileChannel channel) {
            this.name = name;
            this.path = path;
            this.channel = channel;
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public long size() {
            try {
                return channel.size();
            } catch (IOException e) {
                throw StorageException.io("reading the size of", path.toString(), e);
            }
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            int from = into.position();
            try {
                while (into.hasRemaining()) {
                    int count = channel.read(into, offset + into.position() - from);
                    if (count < 0) {
                        break;
                    }
                }
                return into.position() - from;
            } catch (IOException e) {
                throw StorageException.io("reading", path.toString(), offset, e);
            }
        }

        @Override
        public void write(ByteBuffer from, long offset) {
            int limit = from.limit();
            long at = offset;
            try {
                while (from.position() < limit) {
                    from.limit(Math.min(limit, from.position() + MAX_WRITE_BYTES));
                    at += channel.write(from, at);
                }
            } catch (IOException e) {
                throw StorageException.io("writing", path.toString(), at, e);
            } finally {
                from.limit(limit);
            }
        }

        @Override
        public void sync() {
            try {
                channel.force(false);
            } catch (IOException e) {
                throw StorageException.io("syncing", path.toString(), e);
            }
        }

        @Override
        public void truncate(long size) {
            try {
                channel.truncate(size);
            } catch (IOException e) {
                throw StorageException.io("truncating", path.toString(), size, e);
            }
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException e) {
                throw StorageException.io("closing", path.toString(), e);
            }
        }
    }
}
