package dev.pharos.raft.storage;

import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.Comparator;
import java.util.List;

/** Finds the segments of a log. */
public final class SegmentFinder {
    private SegmentFinder() {}

    /**
     * Returns all segments, oldest first. Returns none if no log was ever created here, or its creation was
     * interrupted.
     */
    public static List<SegmentName> find(Disk disk) {
        List<SegmentName> segments = SegmentName.on(disk)
                .sorted(Comparator.comparingLong(SegmentName::sequence))
                .toList();
        for (int i = 1; i < segments.size(); i++) {
            if (segments.get(i).sequence() != segments.get(i - 1).sequence() + 1) {
                throw StorageException.of(disk.location() + ": a WAL segment is missing or duplicated between "
                        + segments.get(i - 1) + " and " + segments.get(i));
            }
        }
        return segments;
    }

    /** Deletes segments whose creation was interrupted by a crash. They contain nothing that was acknowledged. */
    static void removeUnfinished(Disk disk) {
        disk.list().stream()
                .filter(name -> name.endsWith(SegmentPreallocator.SUFFIX))
                .forEach(disk::delete);
    }
}
