package dev.pharos.server.process;

import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.DiskLock;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The directory of Raft's snapshot records, with etcd's failpoints around the record of a snapshot that a peer has
 * sent. The database file of such a snapshot is in this directory already.
 */
final class SnapshotFailpointDisk implements Disk {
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
        return name.length() > INDEX_END && disk.list().contains(name.substring(INDEX_START, INDEX_END) + ".snap.db");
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
