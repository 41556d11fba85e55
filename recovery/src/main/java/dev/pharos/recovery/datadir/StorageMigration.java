package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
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
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Converts the data directory of a stopped etcd for the release before or after its own. */
public final class StorageMigration {
    private static final String CALLER = "schema/migration";
    private static final StorageVersion OLDEST = StorageVersion.LAST_UNWRITTEN;
    private static final StorageVersion NEWEST = new StorageVersion(3, 6);

    private final MemberDataDir directory;
    private final StorageVersion target;
    private final Force force;
    private final ProgressLine progress;
    private final ToolLog log;

    /** Whether to change the storage version even if the migration is rejected. */
    public enum Force {
        NEVER,
        IF_REJECTED
    }

    private StorageMigration(
            MemberDataDir directory, StorageVersion target, Force force, ToolLog log, ProgressLine progress) {
        this.directory = directory;
        this.target = target;
        this.force = force;
        this.progress = progress;
        this.log = log;
    }

    /**
     * Migrates the data directory.
     *
     * @param target the release, as {@code X.Y}
     * @throws ExitException if that fails; nothing is changed
     */
    public static void run(Path dataDir, String target, Force force, ToolLog log, ProgressLine progress) {
        StorageVersion version = parse(target);
        MemberDataDir directory = MemberDataDir.at(dataDir);
        if (directory.owner() == MemberDataDir.Owner.PHAROS) {
            rejectPharos(dataDir, version, log);
            return;
        }
        try {
            directory.runLocked(new StorageMigration(directory, version, force, log, progress)::run);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static StorageVersion parse(String target) {
        if (target.chars().filter(each -> each == '.').count() != 1) {
            throw ExitException.badArguments(
                    "wrong target version format, expected \"X.Y\", got " + GoStringLiterals.quoteUnicode(target));
        }
        StorageVersion version = StorageVersion.parse(target)
                .orElseThrow(
                        () -> ExitException.badArguments("failed to parse target version: strconv.ParseInt: parsing "
                                + GoStringLiterals.quoteUnicode(invalidNumber(target)) + ": invalid syntax"));
        if (version.compareTo(OLDEST) < 0) {
            throw ExitException.badArguments(
                    "target version \"" + version + "\" not supported. Minimal \"" + OLDEST + "\"");
        }
        return version;
    }

    private static String invalidNumber(String target) {
        int dot = target.indexOf('.');
        String major = target.substring(0, dot);
        return major.matches("\\d+") ? target.substring(dot + 1) : major;
    }

    /** A member of Pharos has its own storage, which no release of etcd reads. */
    private static void rejectPharos(Path dataDir, StorageVersion version, ToolLog log) {
        if (!version.equals(NEWEST)) {
            throw ExitException.error(dataDir + " is the data directory of a Pharos member, which etcd cannot read;"
                    + " save a snapshot and restore it instead");
        }
        log.info(CALLER, "storage version up-to-date", version(version));
    }

    private static Fields version(StorageVersion version) {
        return new Fields().with("storage-version", version);
    }

    private void run() throws IOException {
        Optional<StorageVersion> needed = WalVersionDetector.requiredVersion(directory.wal());
        StorageVersion present = DatabaseFileReader.read(directory.database(), this::present);
        if (present.equals(target)) {
            log.info(CALLER, "storage version up-to-date", version(present));
            return;
        }
        Optional<String> rejection = rejection(present, needed);
        if (rejection.isPresent() && force == Force.NEVER) {
            throw ExitException.error(rejection.get());
        }
        rejection.ifPresent(reason ->
                log.info(CALLER, "normal migrate failed, trying with force", new Fields().with("error", reason)));
        DatabaseWriter.rewrite(directory.database(), this::migrated, progress);
        if (rejection.isEmpty()) {
            log.info(CALLER, "updated storage version", new Fields().with("new-storage-version", target.text()));
        } else if (target.isWritten()) {
            log.warn(CALLER, "forcefully set storage version", version(target));
        } else {
            log.warn(CALLER, "forcefully cleared storage version", new Fields());
        }
    }

    private StorageVersion present(BoltDatabase db) {
        Optional<StorageVersion> written = StorageVersion.read(db).flatMap(StorageVersion::parse);
        if (written.isEmpty() && db.get("meta", "term".getBytes(UTF_8)).isEmpty()) {
            log.error(
                    CALLER,
                    "failed to detect storage version. Please make sure you are using data dir from etcd v3.5 and"
                            + " older",
                    new Fields());
            throw ExitException.error("missing term information");
        }
        return written.orElse(StorageVersion.LAST_UNWRITTEN);
    }

    private Optional<String> rejection(StorageVersion present, Optional<StorageVersion> needed) {
        if (present.major() != target.major()) {
            log.error(
                    CALLER,
                    "Changing major storage version is not supported",
                    new Fields().with("storage-version", present.text()).with("target-storage-version", target.text()));
            return Optional.of("cannot create migration plan: changing major storage version is not supported");
        }
        StorageVersion highest = present.compareTo(target) > 0 ? present : target;
        if (highest.compareTo(NEWEST) > 0) {
            return Optional.of("cannot create migration plan: version \"" + highest.text() + "\" is not supported");
        }
        return needed.filter(min -> target.compareTo(min) < 0)
                .map(min -> "cannot downgrade storage, WAL contains newer entries, as the target version ("
                        + target.text() + ") is lower than the version (" + min.text() + ") detected from WAL logs");
    }

    private List<BucketRows> migrated(BoltDatabase db) {
        Map<String, byte[]> meta = DatabaseFileReader.rows(db, "meta");
        if (target.isWritten()) {
            meta.put(StorageVersion.ROW, target.text().getBytes(UTF_8));
        } else {
            meta.remove(StorageVersion.ROW);
        }
        List<BucketRows> buckets = new ArrayList<>();
        db.buckets().stream().filter(bucket -> !bucket.name().equals("meta")).forEach(buckets::add);
        buckets.add(new InMemoryBucket("meta", meta));
        return buckets;
    }

    /** Finds the oldest release of etcd that can read a log, from the requests in its entries. */
    private static final class WalVersionDetector {
        private static final StorageVersion FIRST_WITH_DOWNGRADE_TEST = new StorageVersion(3, 6);

        /** The field of the only request type that release 3.6 added. */
        private static final int DOWNGRADE_TEST = 9900;

        private long lastDowngradeTest;
        private long snapshotIndex;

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
}
