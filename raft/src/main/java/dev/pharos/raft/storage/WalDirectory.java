package dev.pharos.raft.storage;

import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskLock;
import java.util.concurrent.Executor;

/** A locked directory for a log, with the options for creating segments in it. */
public record WalDirectory(Disk disk, DiskLock lock, WalOptions options, Executor background) {
    /** Returns whether this is the name of an unfinished segment, which may be deleted. */
    public static boolean isUnfinished(String name) {
        return name.endsWith(SegmentPreallocator.SUFFIX);
    }
}
