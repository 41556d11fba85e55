package dev.pharos.recovery.datadir;

import dev.pharos.raft.codec.EntryCodec;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.storage.RecordReader;
import dev.pharos.raft.storage.RecordReader.Seed;
import dev.pharos.raft.storage.RecordReader.Step;
import dev.pharos.raft.storage.RecordType;
import dev.pharos.raft.storage.SegmentFinder;
import dev.pharos.raft.storage.SegmentName;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.disk.Disk;
import dev.pharos.raft.storage.disk.DiskFile;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.runtime.process.ExitException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Finds the oldest release of etcd that can read a log, from the requests in its entries. */
final class WalVersionDetector {
    private static final StorageVersion FIRST_WITH_DOWNGRADE_TEST = new StorageVersion(3, 6);

    /** The field of the only request type that release 3.6 added. */
    private static final int DOWNGRADE_TEST = 9900;

    private long lastDowngradeTest;
    private long snapshotIndex;

    private WalVersionDetector() {}

    /** The release that the entries after the last snapshot require; empty if they require none. */
    static Optional<StorageVersion> requiredVersion(Path directory) {
        if (!Files.isDirectory(directory)) {
            throw ExitException.badArguments(
                    "failed to get the lastest snapshot: open " + directory + ": no such file or directory");
        }
        return new WalVersionDetector().read(directory);
    }

    private Optional<StorageVersion> read(Path directory) {
        Disk disk = FileSystemDisk.at(directory);
        List<SegmentName> segments = SegmentFinder.find(disk);
        if (segments.isEmpty()) {
            throw ExitException.badArguments("failed to open wal: wal: file not found");
        }
        for (SegmentName segment : segments) {
            try (DiskFile file = disk.open(segment.fileName())) {
                read(new RecordReader(file, 0, Seed.ANY));
            } catch (MalformedRecordException damage) {
                throw ExitException.badArguments(
                        "failed to read wal: " + segment.fileName() + ": " + damage.getMessage());
            }
        }
        return lastDowngradeTest > snapshotIndex ? Optional.of(FIRST_WITH_DOWNGRADE_TEST) : Optional.empty();
    }

    private void read(RecordReader reader) {
        while (reader.next() == Step.RECORD) {
            if (reader.type() == RecordType.ENTRY) {
                visit(EntryCodec.read(reader.data()));
            } else if (reader.type() == RecordType.MARKER) {
                snapshotIndex = SnapshotMarker.read(reader.data()).at().index();
            }
        }
        if (reader.stop() == Step.DAMAGED) {
            throw new MalformedRecordException(reader.stopReason());
        }
    }

    /** An entry replaces the one with the same index and all later ones. */
    private void visit(Entry entry) {
        if (entry.index() <= lastDowngradeTest) {
            lastDowngradeTest = 0;
        }
        if (entry.type() == EntryType.NORMAL && isDowngradeTest(entry)) {
            lastDowngradeTest = entry.index();
        }
    }

    private static boolean isDowngradeTest(Entry entry) {
        try {
            ProtoReader request = new ProtoReader(entry.data());
            while (request.next()) {
                if (request.field() == DOWNGRADE_TEST) {
                    return true;
                }
                request.skip();
            }
        } catch (MalformedRecordException requestOfV2Api) {
            return false;
        }
        return false;
    }
}
