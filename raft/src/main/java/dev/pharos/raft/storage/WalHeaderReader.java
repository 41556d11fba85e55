package dev.pharos.raft.storage;

import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.StorageException;
import java.util.List;
import java.util.Optional;

/** Reads the identity at the start of a log without opening the log. */
public final class WalHeaderReader {
    private WalHeaderReader() {}

    /** Returns the member and the cluster that the log belongs to, or empty if there is no log. */
    public static Optional<LogIdentity> identity(Disk disk) {
        List<SegmentName> segments = SegmentFinder.find(disk);
        return segments.isEmpty() ? Optional.empty() : Optional.of(identity(disk, segments.get(0)));
    }

    /** The head of a segment is durable before the segment has its name, so it can be damaged, but not torn. */
    private static LogIdentity identity(Disk disk, SegmentName segment) {
        try (DiskFile file = disk.open(segment.fileName())) {
            RecordReader reader = new RecordReader(file, 0, Seed.ANY);
            boolean crcFirst = reader.next() == Step.RECORD && reader.type() == RecordType.CRC;
            if (!crcFirst || reader.next() != Step.RECORD || reader.type() != RecordType.METADATA) {
                throw StorageException.at(segment.fileName(), reader.start(), "the head of the segment is damaged");
            }
            return LogIdentity.read(reader.data());
        }
    }
}
