package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseException;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.datadir.DataDirContent.Broken;
import dev.pharos.kvstore.datadir.DataDirContent.Empty;
import dev.pharos.kvstore.datadir.DataDirContent.EtcdMember;
import dev.pharos.kvstore.datadir.DataDirContent.PharosMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.codec.MalformedRecordException;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.SegmentFinder;
import dev.pharos.raft.storage.SegmentName;
import dev.pharos.raft.storage.SnapshotStore;
import dev.pharos.raft.storage.disk.StorageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Finds out what a data directory contains. Only reads. */
final class DataDirInspector {
    private static final byte[] APPLIED_INDEX = "consistent_index".getBytes(UTF_8);

    private final DataDir dir;
    private final ReadOnlyDisk logDisk;
    private final SnapshotStore snapshots;
    private final boolean hasStore;
    private final boolean hasDatabase;

    DataDirInspector(DataDir dir) {
        this.dir = dir;
        this.logDisk = new ReadOnlyDisk(dir.log());
        this.snapshots = new SnapshotStore(new ReadOnlyDisk(dir.snapshots()));
        this.hasStore = Files.isDirectory(dir.store());
        this.hasDatabase = Files.exists(dir.database());
    }

    DataDirContent run() {
        try {
            for (Path directory : List.of(dir.root(), dir.member(), dir.log(), dir.snapshots(), dir.store())) {
                if (Files.exists(directory) && !Files.isDirectory(directory)) {
                    return new Broken(directory + " is not a directory");
                }
            }
            Optional<Broken> unknownFormat = findUnknownFormat();
            if (unknownFormat.isPresent()) {
                return unknownFormat.get();
            }
            List<SegmentName> segments = SegmentFinder.find(logDisk);
            if (segments.isEmpty()) {
                return withoutLog();
            }
            return hasDatabase ? withDatabase(segments) : withoutDatabase(segments);
        } catch (StorageException | BoltDatabaseException | BackendException | UncheckedIOException damage) {
            return new Broken(dir.root() + " is damaged: " + damage.getMessage());
        }
    }

    /** Damage is reported by {@link #run}. */
    Optional<RestoredFromBackup> restored() {
        try {
            List<SegmentName> segments = SegmentFinder.find(logDisk);
            if (segments.isEmpty()) {
                return Optional.empty();
            }
            FirstSegmentSummary log = FirstSegmentSummary.of(logDisk, segments);
            return log.isRestored() && readRestored(log) instanceof RestoredFromBackup restored
                    ? Optional.of(restored)
                    : Optional.empty();
        } catch (StorageException | UncheckedIOException damage) {
            return Optional.empty();
        }
    }

    private DataDirContent withoutLog() {
        if (hasDatabase) {
            return new Broken(
                    dir.database() + " is the database of an etcd member, but its Raft log is missing in " + dir.log()
                            + logHint() + "; restore the backup again into a new directory",
                    true);
        }
        if (!snapshots.stored().isEmpty() || (hasStore && hasApplied())) {
            return new Broken(
                    "the Raft log of the member in " + dir.root() + " is missing in " + dir.log() + logHint(), true);
        }
        return new Empty();
    }

    /** Returns a hint if {@code --wal-dir} is probably missing or wrong. */
    private String logHint() {
        boolean isDefault = dir.log().equals(dir.defaultLog());
        if (isDefault) {
            return "; if the log is in a separate directory, pass it with --wal-dir";
        }
        boolean found = !SegmentFinder.find(new ReadOnlyDisk(dir.defaultLog())).isEmpty();
        return found
                ? "; there is a Raft log in " + dir.defaultLog() + ": start without --wal-dir"
                : "; check --wal-dir";
    }

    /**
     * Returns whether the store has applied anything. If not, it is left over from a first start that was interrupted
     * early.
     */
    private boolean hasApplied() {
        boolean flushed = new ReadOnlyDisk(dir.store()).list().stream().anyMatch(name -> name.endsWith(".sst"));
        if (!flushed) {
            return false;
        }
        return Backend.readVerified(dir.store(), rows -> rows.get(ColumnFamily.META, APPLIED_INDEX) != null);
    }

    private DataDirContent withoutDatabase(List<SegmentName> segments) {
        if (hasStore) {
            return new PharosMember();
        }
        // The log is created before the store; at that point, it contains only the initial members.
        boolean isFirstStart = snapshots.stored().isEmpty()
                && FirstSegmentSummary.of(logDisk, segments).isUnfinished();
        return isFirstStart
                ? new PharosMember()
                : new Broken("there is a Raft log in " + dir.log() + ", but the store " + dir.store() + " is missing");
    }

    private DataDirContent withDatabase(List<SegmentName> segments) {
        FirstSegmentSummary log = FirstSegmentSummary.of(logDisk, segments);
        if (log.isRestored()) {
            BoltDatabase.open(dir.database()).close();
            return readRestored(log);
        }
        if (hasStore) {
            return new Broken(dir.root() + " contains both a store and the database of an etcd member, "
                    + dir.database() + ": etcd was started on the data directory of a Pharos member; to keep"
                    + " the store, move the etcd database out of the data directory");
        }
        if (log.isUnfinished()) {
            return new Broken("the Raft log in " + dir.log()
                    + " contains only the initial members and no snapshot: a restore was interrupted, or etcd"
                    + " was stopped during its first start; restore the backup again into a new directory");
        }
        return new EtcdMember();
    }

    /**
     * Checked first, because a later format may differ in everything else. A directory without the file has format 1.
     */
    private Optional<Broken> findUnknownFormat() {
        try {
            String format = Files.exists(dir.formatFile())
                    ? Files.readString(dir.formatFile(), ISO_8859_1).strip()
                    : "1";
            return format.matches("[1-9][0-9]{0,8}") && Integer.parseInt(format) <= DataDir.FORMAT
                    ? Optional.empty()
                    : Optional.of(new Broken(dir.root() + " has the data format " + format.replaceAll("\\W", "?")
                            + ", but this version of Pharos supports formats only up to " + DataDir.FORMAT
                            + ". Nothing was changed. Start the newer version again, or, to"
                            + " downgrade permanently, restore a backup with this version"));
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable);
        }
    }

    /**
     * Reads the members of a restored data directory from its log. The database of etcd 3.4 doesn't contain them after
     * a restore; later releases store them in both places.
     */
    private DataDirContent readRestored(FirstSegmentSummary log) {
        Optional<Snapshot> snapshot = snapshots.load(log.snapshotAt());
        if (snapshot.isEmpty()) {
            return new Broken("the Raft log in " + dir.log() + " starts with the snapshot at " + log.snapshotAt()
                    + ", which is missing in " + dir.snapshots()
                    + "; restore the backup again into a new directory");
        }
        List<ClusterMember> members = new ArrayList<>();
        for (Entry entry : log.changes()) {
            try {
                MembershipChange change = MembershipChangeCodec.decode(entry);
                members.add(MemberJson.read(new String(change.context().array(), UTF_8)));
            } catch (MalformedRecordException | IllegalArgumentException malformed) {
                return new Broken("entry " + entry.id() + " of the Raft log in " + dir.log()
                        + " contains no valid member: " + malformed.getMessage());
            }
        }
        var membership = snapshot.get().membership();
        boolean complete = membership.members().size() == members.size()
                && members.stream().allMatch(member -> membership.contains(member.id()));
        if (!complete || !membership.contains(log.identity().memberId())) {
            return new Broken("the Raft log in " + dir.log() + " of " + log.identity() + " has the members " + members
                    + ", but the snapshot has " + membership);
        }
        return new RestoredFromBackup(log.identity(), log.snapshotAt(), membership, members);
    }
}
