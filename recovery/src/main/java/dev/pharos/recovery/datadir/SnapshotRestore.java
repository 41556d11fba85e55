package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backup.ConfStateJson;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.bbolt.InMemoryBucket;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.cluster.V2MembershipJson;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.EntryType;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.raft.model.MembershipChange.StepKind;
import dev.pharos.raft.model.MembershipChange.Transition;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.model.Snapshot;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.SnapshotMarker;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.WalWrite;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Restores a snapshot into a new data directory, with the layout of etcd's own tool: a database, and a log that creates
 * a cluster. Both etcd and Pharos start on it. Everything is written under temporary names and renamed at the end.
 */
public final class SnapshotRestore {
    private static final String CALLER = "snapshot/restore";

    private final Path snapshot;
    private final RestoreOptions options;
    private final ToolLog log;
    private final ProgressLine progress;

    private SnapshotRestore(Path snapshot, RestoreOptions options, ToolLog log, ProgressLine progress) {
        this.snapshot = snapshot;
        this.options = options;
        this.log = log;
        this.progress = progress;
    }

    /**
     * Restores the snapshot.
     *
     * @throws ExitException if that fails; nothing is left behind
     */
    public static void run(Path snapshot, RestoreOptions options, ToolLog log, ProgressLine progress) {
        try {
            new SnapshotRestore(snapshot, options, log, progress).run();
        } catch (IOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        } catch (UncheckedIOException failure) {
            throw ExitException.error(FileErrorText.of(failure));
        } catch (StorageException failure) {
            throw ExitException.error(String.valueOf(failure.getMessage()));
        }
    }

    private void run() throws IOException {
        RestoredCluster cluster = RestoredCluster.of(options);
        requireUnusedDirectories();
        log("restoring snapshot");
        DatabaseFileReader.requireFile("open", snapshot);
        checkDigest();
        boolean isNew = !Files.exists(options.dataDir());
        boolean done = false;
        try {
            write(cluster);
            for (ClusterMember member : cluster.members()) {
                logAddedMember(cluster, member);
            }
            renameToTarget();
            done = true;
        } finally {
            if (!done) {
                deleteUnfinished();
                if (isNew) {
                    Files.deleteIfExists(options.dataDir());
                }
            }
        }
        log("restored snapshot");
    }

    private void requireUnusedDirectories() throws IOException {
        if (!UnfinishedFiles.isUnused(options.dataDir())) {
            throw ExitException.error("data-dir "
                    + GoStringLiterals.quoteUnicode(options.dataDir().toString()) + " not empty or could not be read");
        }
        options.walDir().filter(Files::exists).ifPresent(walDir -> {
            throw ExitException.error("wal-dir " + GoStringLiterals.quoteUnicode(walDir.toString()) + " exists");
        });
        deleteUnfinished();
    }

    private void checkDigest() throws IOException {
        if (options.hashCheck() == RestoreOptions.HashCheck.SKIPPED) {
            return;
        }
        if (!SnapshotFileDigest.hasDigest(snapshot)) {
            throw ExitException.error("snapshot missing hash but --skip-hash-check=false");
        }
        long bytes = Files.size(snapshot);
        SnapshotFileDigest.Digests digests =
                SnapshotFileDigest.digests(snapshot, read -> progress.showPercentage("checking", read, bytes));
        progress.clear();
        if (!digests.match()) {
            throw ExitException.error(
                    "expected sha256 " + byteList(digests.stored()) + ", got " + byteList(digests.actual()));
        }
    }

    private static String byteList(Bytes digest) {
        StringJoiner text = new StringJoiner(" ", "[", "]");
        for (byte each : digest.toByteArray()) {
            text.add(Integer.toString(Byte.toUnsignedInt(each)));
        }
        return text.toString();
    }

    private void write(RestoredCluster cluster) throws IOException {
        Path snapshots = unfinishedMember().resolve("snap");
        PlatformFiles.createPrivateDirectories(snapshots);
        DatabaseFileReader.read(snapshot, db -> {
            writeDatabase(db, cluster, snapshots.resolve("db"));
            return cluster;
        });
        RestoredLog.write(cluster, unfinishedWal(), snapshots);
        PlatformFiles.syncDirectory(snapshots);
        PlatformFiles.syncDirectory(unfinishedMember());
    }

    private void writeDatabase(BoltDatabase db, RestoredCluster cluster, Path file) {
        try {
            log.info(CALLER, "Trimming membership information from the backend...", new Fields());
            RestoredBuckets buckets = new RestoredBuckets(db, cluster);
            if (options.numbers().bump() > 0) {
                bumpRevision(buckets);
            }
            DatabaseWriter.write(new RowProgress(db, progress).watch(buckets.all()), file, progress);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (IllegalArgumentException damage) {
            throw ExitException.error("the snapshot is damaged: " + damage.getMessage());
        }
    }

    private void bumpRevision(RestoredBuckets buckets) {
        long latest = buckets.lastRevision();
        long raised = latest + options.numbers().bump();
        if (raised < latest) {
            throw ExitException.badArguments("--bump-revision "
                    + options.numbers().bump() + " is too large; the latest revision is already " + latest);
        }
        log.info(
                CALLER,
                "bumping latest revision",
                new Fields()
                        .with("latest-revision", latest)
                        .with("bump-amount", options.numbers().bump())
                        .with("new-latest-revision", raised));
        buckets.raiseTo(raised);
        log.info(CALLER, "marking revision compacted", new Fields().with("revision", raised));
    }

    /** Renames the member directory last: without it, the target counts as empty. */
    private void renameToTarget() throws IOException {
        if (options.walDir().isPresent()) {
            DurableFiles.rename(unfinishedWal(), options.walDir().get());
        }
        boolean done = false;
        try {
            DurableFiles.rename(unfinishedMember(), member());
            done = true;
        } finally {
            if (!done && options.walDir().isPresent()) {
                UnfinishedFiles.delete(options.walDir().get());
            }
        }
        PlatformFiles.syncDirectory(options.dataDir().toAbsolutePath().resolveSibling("."));
    }

    private Path member() {
        return options.dataDir().resolve("member");
    }

    private Path unfinishedMember() {
        return UnfinishedFiles.unfinished(member());
    }

    private Path unfinishedWal() {
        return options.walDir()
                .map(UnfinishedFiles::unfinished)
                .orElse(unfinishedMember().resolve("wal"));
    }

    private void deleteUnfinished() throws IOException {
        UnfinishedFiles.delete(unfinishedMember());
        UnfinishedFiles.delete(unfinishedWal());
    }

    private void log(String message) {
        Path dataDir = options.dataDir();
        Path walDir = options.walDir().orElse(member().resolve("wal"));
        log.info(
                CALLER,
                message,
                new Fields()
                        .with("path", snapshot)
                        .with("wal-dir", walDir)
                        .with("data-dir", dataDir)
                        .with("snap-dir", member().resolve("snap"))
                        .with("initial-memory-map-size", options.numbers().mapBytes()));
    }

    private void logAddedMember(RestoredCluster cluster, ClusterMember member) {
        log.info(
                "membership/cluster",
                "added member",
                new Fields()
                        .with("cluster-id", Long.toHexString(cluster.identity().clusterId()))
                        .with("local-member-id", "0")
                        .with("added-peer-id", member.hexId())
                        .with("added-peer-peer-urls", member.peerUrls())
                        .with("added-peer-is-learner", false));
    }

    /**
     * The options of {@code snapshot restore}.
     *
     * @param walDir the directory for the log, if that isn't to be in the data directory
     * @param advertisedUrls the peer URLs of the restored member, separated by commas
     */
    public record RestoreOptions(
            Path dataDir,
            Optional<Path> walDir,
            String name,
            String initialCluster,
            String token,
            String advertisedUrls,
            HashCheck hashCheck,
            Numbers numbers) {
        /**
         * The numeric options.
         *
         * @param bump how much to raise the latest revision; older revisions then count as compacted. 0 leaves it
         *     as it is
         * @param mapBytes the memory map size, which only appears in the log
         */
        public record Numbers(long bump, long mapBytes) {}

        /** Whether to check the digest at the end of the snapshot. */
        public enum HashCheck {
            REQUIRED,
            SKIPPED
        }
    }

    /** The buckets of a restored database: the data of the snapshot with the membership of the new cluster. */
    private static final class RestoredBuckets {
        /** A server requires that all of them exist. */
        private static final List<String> BUCKETS = List.of(
                "alarm",
                "auth",
                "authRoles",
                "authUsers",
                "cluster",
                "key",
                "lease",
                "members",
                "members_removed",
                "meta");

        private static final String KEY = "key";
        private static final String META = "meta";

        private final Map<String, BucketRows> buckets = new LinkedHashMap<>();
        private final StoredBucket keyBucket;
        private final Map<String, byte[]> meta;

        /** Replaces the membership, and sets the applied index to the end of the new cluster's log. */
        RestoredBuckets(BoltDatabase source, RestoredCluster cluster) {
            this.keyBucket = DatabaseFileReader.keyBucket(source);
            this.meta = DatabaseFileReader.rows(source, META);
            BUCKETS.forEach(name -> buckets.put(name, new InMemoryBucket(name, Map.of())));
            source.buckets().forEach(bucket -> buckets.put(bucket.name(), bucket));

            Map<String, byte[]> members = new TreeMap<>();
            for (ClusterMember member : cluster.members()) {
                members.put(member.hexId(), MemberJson.write(member).getBytes(UTF_8));
            }
            buckets.put("members", new InMemoryBucket("members", members));
            buckets.put("members_removed", new InMemoryBucket("members_removed", Map.of()));
            meta.put("consistent_index", bigEndian(RestoredLog.at(cluster).index()));
            meta.put("term", bigEndian(RestoredLog.at(cluster).term()));
            meta.put("confState", ConfStateJson.toJson(cluster.membership()).getBytes(UTF_8));
            buckets.put(META, new InMemoryBucket(META, meta));
        }

        /** The latest revision in the snapshot. */
        long lastRevision() {
            long last = 0;
            try (BucketCursor row = keyBucket.rows()) {
                while (row.next()) {
                    last = KeyBucketRow.revisionOf(Bytes.wrapUnsafe(row.key())).revision();
                }
            }
            return last;
        }

        /** Raises the latest revision, and marks it as the one of a scheduled compaction. */
        void raiseTo(long revision) {
            byte[] row =
                    KeyBucketRow.key(Kind.PUT, new SubRevision(revision, 0)).toByteArray();
            meta.put(StoreImport.SCHEDULED_COMPACTION, row);
            buckets.put(META, new InMemoryBucket(META, meta));
            buckets.put(KEY, new BucketWithExtraRow(keyBucket, Bytes.wrapUnsafe(row)));
        }

        List<BucketRows> all() {
            return new ArrayList<>(buckets.values());
        }

        private static byte[] bigEndian(long number) {
            return ByteBuffer.allocate(Long.BYTES).putLong(number).array();
        }
    }

    /** A bucket with an additional last row, which has a key and an empty value. */
    private record BucketWithExtraRow(BucketRows bucket, Bytes lastKey) implements BucketRows {
        @Override
        public String name() {
            return bucket.name();
        }

        @Override
        public BucketCursor rows() {
            return new ExtendedCursor(bucket.rows(), lastKey.toByteArray());
        }

        private static final class ExtendedCursor implements BucketCursor {
            private static final byte[] EMPTY = {};

            private final BucketCursor rows;
            private final byte[] lastKey;
            private boolean isOnExtraRow;

            ExtendedCursor(BucketCursor rows, byte[] lastKey) {
                this.rows = rows;
                this.lastKey = lastKey;
            }

            @Override
            public boolean next() {
                if (isOnExtraRow) {
                    return false;
                }
                isOnExtraRow = !rows.next();
                return true;
            }

            @Override
            public byte[] key() {
                return isOnExtraRow ? lastKey : rows.key();
            }

            @Override
            public byte[] value() {
                return isOnExtraRow ? EMPTY : rows.value();
            }

            @Override
            public int valueBytes() {
                return isOnExtraRow ? 0 : rows.valueBytes();
            }

            @Override
            public void close() {
                rows.close();
            }
        }
    }

    /** Writes the Raft log of a restored member: a committed entry for each member, and a snapshot after them. */
    private static final class RestoredLog {
        private static final long TERM = 1;

        /** The last entry. */
        static EntryId at(RestoredCluster cluster) {
            return new EntryId(TERM, cluster.members().size());
        }

        /** Writes and syncs the log and its snapshot. */
        static void write(RestoredCluster cluster, Path wal, Path snapshots) throws IOException {
            List<Entry> entries = entries(cluster);
            HardState committed = new HardState(TERM, cluster.members().get(0).id(), entries.size());
            Snapshot snapshot = new Snapshot(
                    at(cluster), cluster.membership(), Payload.utf8(V2MembershipJson.json(state(cluster))));
            try (MemberStorage storage = MemberStorage.on(
                    FileSystemDisk.at(wal),
                    FileSystemDisk.at(snapshots),
                    WalOptions.defaults(),
                    RestoredLog::rejectPreparation)) {
                var log = storage.create(cluster.identity()).log();
                log.persist(List.of(WalWrite.of(committed, entries)));
                storage.snapshots().save(snapshot);
                log.persist(List.of(WalWrite.of(SnapshotMarker.of(snapshot))));
            }
            Files.deleteIfExists(wal.resolve("lock"));
        }

        /** The log is closed at once, so it needs no spare segment. */
        private static void rejectPreparation(Runnable preparation) {
            throw new RejectedExecutionException("no spare segment for " + preparation);
        }

        private static List<Entry> entries(RestoredCluster cluster) {
            List<Entry> entries = new ArrayList<>();
            for (ClusterMember member : cluster.members()) {
                Payload context = Payload.wrap(MemberJson.write(member).getBytes(UTF_8));
                Step step = new Step(StepKind.ADD_VOTER, member.id());
                MembershipChange change = new MembershipChange(Transition.AUTO, List.of(step), context);
                Payload data = MembershipChangeCodec.encode(EntryType.CHANGE, change);
                entries.add(new Entry(EntryType.CHANGE, TERM, entries.size() + 1L, data));
            }
            return entries;
        }

        private static ClusterState state(RestoredCluster cluster) {
            Map<Long, ClusterMember> members =
                    cluster.members().stream().collect(Collectors.toMap(ClusterMember::id, Function.identity()));
            return new ClusterState(members, Set.of(), "");
        }
    }
}
