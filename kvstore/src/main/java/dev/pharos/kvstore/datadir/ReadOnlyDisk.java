package dev.pharos.kvstore.datadir;

import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.stream.Stream;

/**
 * A read-only {@link Disk}. The Raft library moves damaged files aside; here it gets a {@link StorageException}
 * instead, so that a rejected directory stays unchanged. A missing directory has no files.
 */
record ReadOnlyDisk(Path directory) implements Disk {
    @Override
    public String location() {
        return directory.toString();
    }

    @Override
    public List<String> list() {
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> String.valueOf(file.getFileName()))
                    .sorted()
                    .toList();
        } catch (IOException failed) {
            throw StorageException.io("listing", location(), failed);
        }
    }

    @Override
    public DiskFile open(String name) {
        Path path = directory.resolve(name);
        try {
            return new ReadOnlyFile(path, FileChannel.open(path, StandardOpenOption.READ));
        } catch (IOException failed) {
            throw StorageException.io("opening", path.toString(), failed);
        }
    }

    @Override
    public DiskFile create(String name) {
        throw readOnly(name);
    }

    @Override
    public void rename(String from, String to) {
        throw StorageException.of(directory.resolve(from) + " is damaged");
    }

    @Override
    public void delete(String name) {
        throw readOnly(name);
    }

    @Override
    public void syncDirectory() {}

    @Override
    public long freeBytes() {
        return 0;
    }

    @Override
    public DiskLock lock() {
        throw readOnly("lock");
    }

    private StorageException readOnly(String name) {
        return StorageException.of(directory.resolve(name) + " is opened read-only");
    }

    private record ReadOnlyFile(Path path, FileChannel channel) implements DiskFile {
        @Override
        public String name() {
            return path.toString();
        }

        @Override
        public long size() {
            try {
                return channel.size();
            } catch (IOException failed) {
                throw StorageException.io("reading the size of", name(), failed);
            }
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            int start = into.position();
            try {
                while (into.hasRemaining()) {
                    if (channel.read(into, offset + into.position() - start) < 0) {
                        break;
                    }
                }
                return into.position() - start;
            } catch (IOException failed) {
                throw StorageException.io("reading", name(), failed);
            }
        }

        @Override
        public void write(ByteBuffer from, long offset) {
            throw StorageException.of(name() + " is opened read-only");
        }

        @Override
        public void sync() {}

        @Override
        public void truncate(long size) {
            throw StorageException.of(name() + " is opened read-only");
        }

        @Override
        public void close() {
            try {
                channel.close();
            } catch (IOException failed) {
                throw StorageException.io("closing", name(), failed);
            }
        }
    }
}
