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

/**
 * A directory of Raft's storage, with etcd's failpoints. This class forwards to the file system; its two variants, for
 * the WAL and for snapshot records, override the steps that have a failpoint.
 */
public abstract class FailpointDisk implements Disk {
    private final Disk disk;

    private FailpointDisk(Path directory) {
        this.disk = FileSystemDisk.at(directory);
    }

    /** The directory of the WAL. With {@link Durability#UNSAFE}, files are never synced. */
    public static Disk log(Path directory, Durability durability) {
        return new FailpointDisk(directory) {
            @Override
            public DiskFile open(String name) {
                return new FailpointFile(super.open(name), durability);
            }

            @Override
            public DiskFile create(String name) {
                return new FailpointFile(super.create(name), durability);
            }

            @Override
            public void delete(String name) {
                super.delete(name);
                Failpoint.RAFT_AFTER_WAL_RELEASE.hit();
            }
        };
    }

    /** The directory of Raft's snapshot records, which only record where the log begins. */
    public static Disk snapshots(Path directory) {
        return new SnapshotRecordDisk(directory);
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
        return disk.open(name);
    }

    @Override
    public DiskFile create(String name) {
        return disk.create(name);
    }

    @Override
    public void rename(String from, String to) {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) {
        disk.delete(name);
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

    /** Has failpoints around the record of a snapshot that a peer has sent, whose database file is here already. */
    private static final class SnapshotRecordDisk extends FailpointDisk {
        private static final int INDEX_START = 17;
        private static final int INDEX_END = 33;

        /** True from the renaming of such a record until the directory is synced. */
        private final AtomicBoolean recordRenamed = new AtomicBoolean();

        SnapshotRecordDisk(Path directory) {
            super(directory);
        }

        /** Record names start with {@code TERM-INDEX.snap}; the name of the database is {@code INDEX.snap.db}. */
        private boolean isReceivedSnapshot(String name) {
            return name.length() > INDEX_END && list().contains(name.substring(INDEX_START, INDEX_END) + ".snap.db");
        }

        @Override
        public DiskFile create(String name) {
            if (isReceivedSnapshot(name)) {
                Failpoint.RAFT_BEFORE_SAVE_SNAP.hit();
            }
            return super.create(name);
        }

        @Override
        public void rename(String from, String to) {
            super.rename(from, to);
            if (isReceivedSnapshot(to)) {
                recordRenamed.set(true);
            }
        }

        @Override
        public void syncDirectory() {
            super.syncDirectory();
            if (recordRenamed.getAndSet(false)) {
                Failpoint.RAFT_AFTER_SAVE_SNAP.hit();
            }
        }
    }
}
