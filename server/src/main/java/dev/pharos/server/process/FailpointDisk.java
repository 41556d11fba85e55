package dev.pharos.server.process;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalOptions.SegmentRetention;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.server.config.ServerOptions.StorageOptions.Durability;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/** The directory of the WAL, with etcd's failpoints around writes and syncs. Implements {@code raft}'s {@link Disk}. */
public final class FailpointDisk implements Disk {
    private final Disk disk;
    private final Durability durability;

    private FailpointDisk(Disk disk, Durability durability) {
        this.disk = disk;
        this.durability = durability;
    }

    /** The directory of the WAL. With {@link Durability#UNSAFE}, files are never synced. */
    public static Disk log(Path directory, Durability durability) {
        return new FailpointDisk(FileSystemDisk.at(directory), durability);
    }

    /** The directory of Raft's snapshot records, which only say where the log begins. */
    public static Disk snapshots(Path directory) {
        return new SnapshotFailpointDisk(FileSystemDisk.at(directory));
    }

    /** The segment options of the WAL; failpoints can override them in tests. */
    public static WalOptions walOptions(int kept) {
        WalOptions options = Failpoint.WAL_SEGMENT_BYTES
                .evaluate()
                .map(segmentBytes -> WalOptions.ofSegmentBytes(Long.parseLong(segmentBytes)))
                .orElseGet(WalOptions::defaults);
        return options.with(Failpoint.WAL_MOST_SEGMENTS
                .evaluate()
                .map(Integer::parseInt)
                .map(max -> new SegmentRetention(Math.min(kept, max), max))
                .orElseGet(() -> SegmentRetention.keeping(kept)));
    }

    @Override
    public String location() {
        return disk.location();
    }

    @Override
    public List<String> list() {
        return disk.list();
    }

    @Override
    public DiskFile open(String name) {
        return new FailpointFile(disk.open(name), durability);
    }

    @Override
    public DiskFile create(String name) {
        return new FailpointFile(disk.create(name), durability);
    }

    @Override
    public void rename(String from, String to) {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) {
        disk.delete(name);
        Failpoint.RAFT_AFTER_WAL_RELEASE.hit();
    }

    @Override
    public void syncDirectory() {
        disk.syncDirectory();
    }

    @Override
    public long freeBytes() {
        return disk.freeBytes();
    }

    @Override
    public DiskLock lock() {
        return disk.lock();
    }

    private record FailpointFile(DiskFile file, Durability durability) implements DiskFile {
        @Override
        public String name() {
            return file.name();
        }

        @Override
        public long size() {
            return file.size();
        }

        @Override
        public int read(ByteBuffer into, long offset) {
            return file.read(into, offset);
        }

        @Override
        public void write(ByteBuffer from, long offset) {
            Failpoint.RAFT_BEFORE_SAVE.hit();
            file.write(from, offset);
        }

        @Override
        public void sync() {
            Failpoint.WAL_BEFORE_SYNC.hit();
            if (durability == Durability.SYNCED) {
                file.sync();
            }
            Failpoint.WAL_AFTER_SYNC.hit();
            Failpoint.RAFT_AFTER_SAVE.hit();
        }

        @Override
        public void truncate(long size) {
            file.truncate(size);
        }

        @Override
        public void close() {
            file.close();
        }
    }

    /**
     * The directory of Raft's snapshot records, with etcd's failpoints around the record of a snapshot that a peer has
     * sent. The database file of such a snapshot is in this directory already.
     */
    private static final class SnapshotFailpointDisk implements Disk {
        private static final int INDEX_START = 17;
        private static final int INDEX_END = 33;

        private final Disk disk;

        /** True from the renaming of such a record until the directory is synced. */
        private final AtomicBoolean recordRenamed = new AtomicBoolean();

        SnapshotFailpointDisk(Disk disk) {
            this.disk = disk;
        }

        /** Record names start with {@code TERM-INDEX.snap}; the name of the database is {@code INDEX.snap.db}. */
        private boolean isReceivedSnapshot(String name) {
            return name.length() > INDEX_END
                    && disk.list().contains(name.substring(INDEX_START, INDEX_END) + ".snap.db");
        }

        @Override
        public String location() {
            return disk.location();
        }

        @Override
        public List<String> list() {
            return disk.list();
        }

        @Override
        public DiskFile open(String name) {
            return disk.open(name);
        }

        @Override
        public DiskFile create(String name) {
            if (isReceivedSnapshot(name)) {
                Failpoint.RAFT_BEFORE_SAVE_SNAP.hit();
            }
            return disk.create(name);
        }

        @Override
        public void rename(String from, String to) {
            disk.rename(from, to);
            if (isReceivedSnapshot(to)) {
                recordRenamed.set(true);
            }
        }

        @Override
        public void delete(String name) {
            disk.delete(name);
        }

        @Override
        public void syncDirectory() {
            disk.syncDirectory();
            if (recordRenamed.getAndSet(false)) {
                Failpoint.RAFT_AFTER_SAVE_SNAP.hit();
            }
        }

        @Override
        public long freeBytes() {
            return disk.freeBytes();
        }

        @Override
        public DiskLock lock() {
            return disk.lock();
        }
    }
}
