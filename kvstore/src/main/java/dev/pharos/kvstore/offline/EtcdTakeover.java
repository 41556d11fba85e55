package dev.pharos.kvstore.offline;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.apply.KvStateMachine;
import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseException;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.kvstore.datadir.EtcdDatabaseImporter;
import dev.pharos.kvstore.datadir.UnusableDataDirException;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MemberSet;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.statemachine.StateMachine.AppliedState;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalRecovery.LogContent;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.WriteAheadLog;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Converts the data directory of a stopped etcd member, 3.4 to 3.7, into that of the same member of Pharos: with its
 * ID, its term, its vote and all entries that it has not applied yet.
 *
 * <p>The new files are built in a separate directory. Renaming {@code member} to {@code member.etcd} commits the
 * conversion: an interruption before that leaves etcd's directory unchanged. After a later interruption, the next start
 * completes the conversion.
 */
public final class EtcdTakeover {
    private static final System.Logger LOG = System.getLogger(EtcdTakeover.class.getName());

    private final DataDir dir;
    private final DataDir draft;
    private final Path kept;
    private final BackendOptions options;
    private final MembershipRules rules;

    private EtcdTakeover(DataDir dir, BackendOptions options, MembershipRules rules) {
        this.dir = dir;
        this.draft = dir.draft();
        this.kept = dir.root().resolve("member.etcd");
        this.options = options;
        this.rules = rules;
    }

    /**
     * Converts the directory if it is etcd's, or completes an interrupted conversion or recovery. Otherwise does
     * nothing.
     *
     * @throws UnusableDataDirException if etcd is still running, its cluster is too new, or its files are damaged
     */
    public static void runIfNeeded(DataDir dir, BackendOptions options, MembershipRules rules) {
        try {
            new EtcdTakeover(dir, options, rules).run();
        } catch (IOException
                | UncheckedIOException
                | StorageException
                | BoltDatabaseException
                | BackendException
                | IllegalArgumentException failure) {
            throw new UnusableDataDirException(
                    "cannot convert the etcd data directory " + dir.root() + ": " + failure.getMessage(), failure);
        }
    }

    private void run() throws IOException {
        dir.completeReplacement();
        if (!(dir.inspect() instanceof DataDirContent.EtcdMember)) {
            return;
        }
        requireConvertible();
        DiskLock lock = FileSystemDisk.at(draft.root()).lock();
        try {
            LOG.log(System.Logger.Level.INFO, "converting the etcd data directory {0}", dir.root());
            LogContent log = dir.readLog();
            buildDraft(log);
            requireStopped();
            if (!log.endsLike(dir.readLog())) {
                throw new IllegalArgumentException(
                        "etcd ran during the conversion; prevent etcd from restarting, and try again");
            }
            dir.replaceMember(kept);
        } finally {
            lock.close();
            if (Files.exists(dir.member())) {
                DurableDirectories.remove(draft.root());
            }
        }
        LOG.log(
                System.Logger.Level.INFO,
                "converted the etcd data directory; the original files remain in {0} until you delete them",
                kept);
    }

    private void requireConvertible() throws IOException {
        requireStopped();
        if (Files.exists(kept)) {
            throw new IllegalArgumentException(
                    kept + " already exists, probably from an earlier conversion; move it out of the data directory");
        }
        try (BoltDatabase db = BoltDatabase.open(database(dir.readLog()))) {
            String version = EtcdDatabaseImporter.clusterVersion(db);
            if (EtcdVersions.isTooNew(version) && members(db).size() > 1) {
                throw new IllegalArgumentException("nothing was changed, so you can start etcd again; "
                        + EtcdVersions.findIncompatibility(version).orElseThrow());
            }
        }
    }

    /** A running etcd holds a lock on the segment that it writes. */
    private void requireStopped() throws IOException {
        try (FileChannel segment = FileChannel.open(dir.lastSegment(), StandardOpenOption.WRITE)) {
            if (segment.tryLock() == null) {
                throw new IllegalArgumentException("etcd is still running; stop it first");
            }
        }
    }

    /** etcd may have stopped between the receipt of a snapshot and its installation. */
    private Path database(LogContent log) {
        long snapshot = log.snapshot().at().index();
        try (BoltDatabase db = BoltDatabase.open(dir.database())) {
            if (appliedIndex(db) >= snapshot) {
                return dir.database();
            }
            if (!dir.hasReceivedSnapshot(snapshot)) {
                throw new IllegalArgumentException(
                        "the database is at entry " + appliedIndex(db) + ", but the Raft log starts after entry "
                                + snapshot + ", so writes are missing; replace this member, or restore a backup");
            }
            return dir.receivedDatabase(snapshot);
        }
    }

    private static long appliedIndex(BoltDatabase db) {
        return db.get("meta", "consistent_index".getBytes(UTF_8))
                .map(row -> ByteBuffer.wrap(row).getLong())
                .orElse(0L);
    }

    private static List<ClusterMember> members(BoltDatabase db) {
        List<ClusterMember> members = new ArrayList<>();
        db.bucket("members").ifPresent(bucket -> {
            try (BucketCursor row = bucket.rows()) {
                while (row.next()) {
                    members.add(MemberJson.read(new String(row.value(), UTF_8)));
                }
            }
        });
        return members;
    }

    private void buildDraft(LogContent log) throws IOException {
        DurableDirectories.remove(draft.member());
        PlatformFiles.createPrivateDirectories(draft.member());
        Path database = database(log);
        List<Entry> applied;
        try (BoltDatabase db = BoltDatabase.open(database)) {
            long index = appliedIndex(db);
            if (index > log.last().index()) {
                throw new IllegalArgumentException("the database is at entry " + index
                        + ", but the Raft log ends at entry " + log.last().index());
            }
            applied = log.entries().stream()
                    .filter(entry -> entry.index() <= index)
                    .toList();
            importDatabase(db, new EtcdDatabaseImporter(database, draft.store(), options), log.snapshot(), applied);
        }
        try (LogReplay replay = new LogReplay(draft, options, rules)) {
            replay.apply(applied.stream().map(EtcdTakeover::unlessInDatabase).toList());
            ClusterStateStore cluster = replay.store().replicatedState().cluster();
            if (EtcdVersions.isTooNew(cluster.state().version())) {
                cluster.setVersion(EtcdVersions.CLUSTER);
            }
            writeLog(log, replay.apply(List.of()));
        }
        PlatformFiles.syncDirectory(draft.member());
    }

    /**
     * From 3.6 on, the database has the whole state. Before, the members and the v2 tree are those of the last Raft
     * snapshot, and the entries after it must be applied to them again.
     */
    private static void importDatabase(
            BoltDatabase db, EtcdDatabaseImporter importer, Snapshot last, List<Entry> applied) {
        if (db.get("meta", "storageVersion".getBytes(UTF_8)).isEmpty()) {
            importer.runWithMembersOf(last);
            return;
        }
        List<ClusterMember> members = members(db);
        Membership membership =
                Membership.of(ids(members, ClusterMember.Kind.VOTER), ids(members, ClusterMember.Kind.LEARNER));
        EntryId at =
                applied.isEmpty() ? last.at() : applied.get(applied.size() - 1).id();
        importer.run(new Snapshot(at, membership, Payload.EMPTY), rows -> {});
    }

    private static MemberSet ids(List<ClusterMember> members, ClusterMember.Kind kind) {
        return MemberSet.of(members.stream()
                .filter(member -> member.kind() == kind)
                .mapToLong(ClusterMember::id)
                .toArray());
    }

    /** Returns an empty entry in place of one whose effect is in the database. */
    private static Entry unlessInDatabase(Entry entry) {
        return entry.changesMembership() || KvStateMachine.isAboutClusterOrV2(entry)
                ? entry
                : new Entry(entry.type(), entry.term(), entry.index(), Payload.EMPTY);
    }

    /** The new log starts at the applied index, so earlier entries, which may set version 3.7, are never replicated. */
    private void writeLog(LogContent log, AppliedState store) {
        long index = store.applied().index();
        List<Entry> rest =
                log.entries().stream().filter(entry -> entry.index() > index).toList();
        HardState state = new HardState(
                log.hardState().term(),
                log.hardState().vote(),
                Math.max(index, log.hardState().commit()));
        try (MemberStorage storage = MemberStorage.inDirectory(draft.member(), WalOptions.defaults(), Runnable::run)) {
            WriteAheadLog created = storage.create(log.identity()).log();
            if (index == 0) {
                created.persist(List.of(WalWrite.of(state, rest)));
            } else {
                Snapshot start = new Snapshot(store.applied(), store.membership(), Payload.EMPTY);
                storage.snapshots().save(start);
                created.persist(List.of(WalWrite.restart(SnapshotMarker.of(start), Optional.of(state), rest)));
            }
        }
    }
}
