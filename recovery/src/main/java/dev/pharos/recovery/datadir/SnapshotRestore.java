package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DurableDirectories;
import dev.pharos.raft.storage.disk.StorageException;
import dev.pharos.recovery.datadir.ToolLog.Fields;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.runtime.text.GoStringLiterals;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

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
            throw ExitException.error(
                    "data-dir " + GoStringLiterals.quote(options.dataDir().toString()) + " not empty or could not be read");
        }
        options.walDir().filter(Files::exists).ifPresent(walDir -> {
            throw ExitException.error("wal-dir " + GoStringLiterals.quote(walDir.toString()) + " exists");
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
        SnapshotFileDigest.Digests digests = SnapshotFileDigest.digests(
                snapshot, read -> progress.showPercentage("checking", read, bytes));
        progress.clear();
        if (!digests.match()) {
            throw ExitException.error(
                    "expected sha256 " + byteList(digests.stored()) + ", got " + byteList(digests.actual()));
        }
    }

    private static String byteList(Bytes digest) {
        StringBuilder text = new StringBuilder("[");
        for (byte each : digest.toByteArray()) {
            text.append(text.length() == 1 ? "" : " ").append(Byte.toUnsignedInt(each));
        }
        return text.append(']').toString();
    }

    private void write(RestoredCluster cluster) throws IOException {
        Path snapshots = unfinishedMember().resolve("snap");
        DurableDirectories.createPrivate(snapshots);
        DatabaseFileReader.read(snapshot, db -> {
            writeDatabase(db, cluster, snapshots.resolve("db"));
            return cluster;
        });
        RestoredLog.write(cluster, unfinishedWal(), snapshots);
        DurableFiles.syncFolder(snapshots);
        DurableFiles.syncFolder(unfinishedMember());
    }

    private void writeDatabase(BoltDatabase db, RestoredCluster cluster, Path file) {
        try {
            log.info(CALLER, "Trimming membership information from the backend...", new Fields());
            RestoredBuckets buckets = RestoredBuckets.of(db, cluster);
            if (options.bump() > 0) {
                bumpRevision(buckets);
            }
            DatabaseWriter.write(
                    new RowProgress(db, progress).watch(buckets.all()), file, progress);
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        } catch (IllegalArgumentException damage) {
            throw ExitException.error("the snapshot is damaged: " + damage.getMessage());
        }
    }

    private void bumpRevision(RestoredBuckets buckets) {
        long latest = buckets.lastRevision();
        long raised = latest + options.bump();
        if (raised < latest) {
            throw ExitException.badArguments(
                    "--bump-revision " + options.bump() + " is too large; the latest revision is already " + latest);
        }
        log
                .info(
                        CALLER,
                        "bumping latest revision",
                        new Fields()
                                .with("latest-revision", latest)
                                .with("bump-amount", options.bump())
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
        DurableFiles.syncFolder(options.dataDir().toAbsolutePath().resolveSibling("."));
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
        Path walDir = options.walDir().orElse(dataDir.resolve("member").resolve("wal"));
        log
                .info(
                        CALLER,
                        message,
                        new Fields()
                                .with("path", snapshot)
                                .with("wal-dir", walDir)
                                .with("data-dir", dataDir)
                                .with("snap-dir", dataDir.resolve("member").resolve("snap"))
                                .with("initial-memory-map-size", options.mapBytes()));
    }

    private void logAddedMember(RestoredCluster cluster, ClusterMember member) {
        log
                .info(
                        "membership/cluster",
                        "added member",
                        new Fields()
                                .with(
                                        "cluster-id",
                                        Long.toHexString(cluster.identity().clusterId()))
                                .with("local-member-id", "0")
                                .with("added-peer-id", member.hexId())
                                .with(
                                        "added-peer-peer-urls",
                                        member.peerUrls().stream()
                                                .map(ByteText::ofUnicode)
                                                .toList())
                                .with("added-peer-is-learner", false));
    }
}
