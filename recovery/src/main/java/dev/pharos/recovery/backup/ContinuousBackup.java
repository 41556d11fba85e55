package dev.pharos.recovery.backup;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupArchive.DamagedFileException;
import dev.pharos.recovery.archive.BackupFile;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.process.ShutdownSignals;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.FileErrorText;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import dev.pharos.wire.proto.pharospb.BackupPosition;
import dev.pharos.wire.proto.pharospb.BackupsGrpc;
import dev.pharos.wire.proto.pharospb.Changes;
import dev.pharos.wire.proto.pharospb.ChangesRequest;
import io.grpc.Status;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a backup current: asks the cluster for its changes every second, stores them every few seconds, and takes a
 * snapshot periodically.
 *
 * <pre>
 *   cluster -> ContinuousBackup -> BackupArchive -> BackupReader -> StoreImage -> NewCluster -> data directories
 *   stopped members -> QuorumRecovery ----------------------------------^
 * </pre>
 *
 * <p>The archive is the only durable state. {@code stored} is the position at which it ends, and {@code pending} has
 * the changes that follow it without a gap. That is at most one file, even during an outage, because the cluster keeps
 * its history: after any failure, and after a restart, the backup continues from the end of the archive. If the cluster
 * cannot continue from there, for example after a compaction or a restore, a new series begins with a snapshot. A
 * revision never means two things in one archive, so a cluster that is not a successor of the last one is rejected.
 *
 * <p>The caller's thread owns the state. A second thread deletes old files and takes the snapshots within a series,
 * during which the changes continue; {@code snapshotDue} is the only mutable field that it uses.
 */
public final class ContinuousBackup implements AutoCloseable {
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WRITE_INTERVAL = Duration.ofSeconds(5);

    /** A file without changes proves that there were none, so that a restore can go to that time. */
    private static final Duration IDLE_WRITE_INTERVAL = Duration.ofMinutes(1);

    private static final Duration SNAPSHOT_RETRY_INTERVAL = Duration.ofMinutes(1);

    /** Limits how long a hung member can delay the storing of changes that were already read. */
    private static final Duration PENDING_READ_TIMEOUT = Duration.ofSeconds(3);

    private static final long MAX_FILE_BYTES = 4 << 20;

    /** New series take a tenth of the time at most, even if a client compacts all history again and again. */
    private static final int SERIES_PAUSE_FACTOR = 9;

    /** How often to take a snapshot, whether to begin with one in any case, and for how long to keep the past. */
    public record Schedule(Duration snapshotInterval, boolean snapshotsNow, Duration retention) {}

    private final LiveCluster cluster;
    private final BackupArchive archive;
    private final WorkDirectory work;
    private final Schedule schedule;
    private final Consumer<String> log;
    private final String newBackupId = HexFormat.of().toHexDigits(new SecureRandom().nextInt());
    private final ExecutorService snapshots =
            Executors.newSingleThreadExecutor(task -> new Thread(task, "backup-snapshot"));

    /** The newest file in the archive. */
    private @Nullable BackupFile last;

    /** Where the newest file ends; null if there is no series to continue. */
    private @Nullable BackupPosition stored;

    /** The changes that were read but are not stored yet. */
    private Changes.@Nullable Builder pending;

    /** The end of another cluster's series, which this backup continues. It is monitored for a while. */
    private @Nullable BackupFile predecessor;

    private Instant predecessorWatchedUntil = Instant.MIN;

    private boolean isContinuous;
    private long pendingBytes;
    private long storedAtNanos = System.nanoTime();
    private long nextSeriesNanos = System.nanoTime();
    private Future<?> snapshot = CompletableFuture.completedFuture(null);
    private volatile Instant snapshotDue = Instant.MIN;
    private String problem = "";
    private boolean hasResponse;
    private boolean lacksChanges;

    public ContinuousBackup(
            LiveCluster cluster, BackupArchive archive, WorkDirectory work, Schedule schedule, Consumer<String> log) {
        this.cluster = cluster;
        this.archive = archive;
        this.work = work;
        this.schedule = schedule;
        this.log = log;
    }

    /** Stores what the cluster has now, with a snapshot if one is due. */
    public void runOnce() throws IOException, InterruptedException {
        resume();
        round();
        store();
        if (last != null && stored != null && Instant.now().isAfter(snapshotDue)) {
            takeSnapshot(last.series(), stored);
            deleteOld();
        }
        snapshots.shutdown();
        snapshots.awaitTermination(1, TimeUnit.DAYS);
    }

    /** Runs until a shutdown signal. Fails on a rejection only at the start, where a wrong flag is the usual cause. */
    public void runUntil(Supplier<ShutdownSignals> stop) throws IOException, InterruptedException {
        isContinuous = true;
        boolean isResumed = false;
        do {
            try {
                if (!isResumed) {
                    resume();
                    isResumed = true;
                }
                round();
                startSnapshotIfDue();
                report("");
            } catch (IOException | UncheckedIOException | CallFailedException failure) {
                if (!hasResponse && failure instanceof CallFailedException call && !call.isTransient()) {
                    throw call;
                }
                if (!isResumed && !isOutage(failure)) {
                    throw failure;
                }
                report(describe(failure));
            }
        } while (!stop.get().await(POLL_INTERVAL));
        if (!isResumed) {
            throw new IOException("nothing was backed up: " + problem);
        }
        try {
            round();
        } finally {
            store();
        }
    }

    private static boolean isOutage(Exception failure) {
        return Stream.<Throwable>iterate(failure, Objects::nonNull, Throwable::getCause)
                .anyMatch(cause -> cause instanceof SocketException || cause instanceof SocketTimeoutException);
    }

    /** Returns the newest revision in the archive. */
    public long revision() {
        return last == null ? 0 : last.revision();
    }

    private static String describe(Exception failure) {
        if (failure instanceof CallFailedException call && call.is(EtcdError.USER_EMPTY)) {
            return "the cluster requires authentication, and the backup is not logged in."
                    + " After a restore, this resolves automatically; otherwise add --user";
        }
        return failure instanceof IOException io ? FileErrorText.of(io) : String.valueOf(failure.getMessage());
    }

    private void report(String newProblem) {
        if (!newProblem.equals(problem)) {
            log.accept(
                    newProblem.isEmpty()
                            ? "the backup is up to date again"
                            : "the backup is behind and will retry: " + newProblem);
            problem = newProblem;
        }
    }

    private void resume() throws IOException {
        List<BackupFile> known = archive.snapshots();
        Optional<BackupFile> latest;
        try {
            latest = archive.latest();
        } catch (DamagedFileException foreign) {
            throw new IllegalStateException(
                    "cannot continue the backup in " + archive + ": its file " + foreign.getMessage()
                            + ". To start a new backup, choose another destination with --to",
                    foreign);
        }
        if (known.isEmpty()) {
            return;
        }
        BackupFile newest = Collections.max(
                known, Comparator.comparingLong(BackupFile::revision).thenComparing(BackupFile::name));
        last = latest.filter(file -> file.series().equals(newest.series())).orElse(newest);
        if (!schedule.snapshotsNow()) {
            snapshotDue = Collections.min(List.of(newest.time(), Instant.now())).plus(schedule.snapshotInterval());
        }
        if (last.kind() == BackupFile.Kind.CHANGES) {
            continueAfter(last, BackupArchive.reach(newest, archive.changes(newest.series(), newest.revision())));
        }
    }

    private void continueAfter(BackupFile end, BackupFile reached) throws IOException {
        if (reached.revision() < end.revision()) {
            log.accept("taking a new snapshot, because a file after " + reached.name() + " is missing");
            return;
        }
        try {
            stored = archive.readChanges(end).getTo();
            log.accept("continuing the backup in " + archive + " after revision " + stored.getRevision());
        } catch (DamagedFileException damage) {
            log.accept("taking a new snapshot, because " + damage.getMessage());
        }
    }

    /** Reads up to the present, and stores what is due. */
    private void round() throws IOException, InterruptedException {
        storeIfDue();
        boolean isCatchingUp = false;
        while (true) {
            Optional<Changes> page = read(
                    pending == null ? stored : pending.getTo(),
                    restorableMillis(),
                    pendingBytes > 0 && !isCatchingUp ? PENDING_READ_TIMEOUT : cluster.timeout());
            hasResponse = true;
            if (page.isEmpty()) {
                backUpWithoutChanges();
                return;
            }
            if (stored == null || !page.get().getDiscontinuity().isEmpty()) {
                startSeries(page.get());
            } else {
                add(page.get());
                storeIfDue();
                if (!page.get().getMore()) {
                    return;
                }
            }
            isCatchingUp = true;
        }
    }

    /** A change to users or roles ends a file, because a file holds only one version of them. */
    private void storeIfDue() throws IOException {
        Duration interval = pendingBytes == 0 ? IDLE_WRITE_INTERVAL : WRITE_INTERVAL;
        if ((pending != null && pending.hasAccounts())
                || pendingBytes >= MAX_FILE_BYTES
                || System.nanoTime() - storedAtNanos >= interval.toNanos()) {
            store();
        }
    }

    /** Returns 0 for a single run, because the alert for a backup that falls behind watches this time. */
    private long restorableMillis() {
        if (!isContinuous) {
            return 0;
        }
        if (pending != null && pendingBytes == 0) {
            return pending.getTo().getMillis();
        }
        return stored == null ? 0 : stored.getMillis();
    }

    /** Returns empty if the server does not implement the RPC. */
    private Optional<Changes> read(@Nullable BackupPosition after, long restorableMillis, Duration timeout)
            throws InterruptedException {
        ChangesRequest.Builder request = ChangesRequest.newBuilder()
                .setRestorableMillis(restorableMillis)
                .setEncrypted(archive.isEncrypted());
        if (after != null) {
            request.setAfter(after);
        }
        try {
            return Optional.of(Futures.getResponse(cluster.client()
                    .rpc()
                    .channel()
                    .call(RpcRequest.of(BackupsGrpc.getReadChangesMethod(), request.build(), timeout))));
        } catch (CallFailedException failure) {
            if (failure.code() == Status.Code.UNIMPLEMENTED) {
                return Optional.empty();
            }
            throw failure;
        }
    }

    private void add(Changes page) {
        Changes.Builder all = pending == null
                ? page.toBuilder()
                : pending.mergeFrom(page.toBuilder().clearFrom().build());
        pending = all.setTo(page.getTo()).clearMore();
        pendingBytes += page.getRecordsCount() == 0 ? 0 : page.getSerializedSize();
    }

    private void store() throws IOException {
        if (pending != null && last != null) {
            Changes changes = pending.build();
            requirePredecessorEnded(last.series());
            write(last.series(), last.number() + 1, changes);
        }
    }

    private void write(String series, long number, Changes changes) throws IOException {
        BackupFile file = BackupFile.changes(series, changes.getTo(), number);
        archive.writeChanges(file, changes);
        last = file;
        stored = changes.getTo();
        storedAtNanos = System.nanoTime();
        pending = null;
        pendingBytes = 0;
    }

    /** Nothing can be restored without a snapshot, so the changes wait for it. */
    private void startSeries(Changes start) throws IOException, InterruptedException {
        store();
        BackupPosition position = start.getTo();
        requireSuccessor(position.getClusterId(), position.getRevision(), start.getOtherHistory());
        String reason = start.getDiscontinuity().isEmpty() ? "" : ", because " + start.getDiscontinuity();
        requireEndOfPause(reason);
        long startNanos = System.nanoTime();
        log.accept("taking a base snapshot for " + archive + reason);
        String series = newSeries(Instant.ofEpochMilli(position.getMillis()), position.getClusterId());
        if (last != null && last.clusterId() != position.getClusterId()) {
            predecessor =
                    archive.changes(last.series(), last.revision()).stream().reduce(last, (earlier, later) -> later);
        }

        Duration maxPause = SNAPSHOT_RETRY_INTERVAL;
        try {
            takeSnapshot(series, position);
            write(series, 0, start);
            maxPause = schedule.snapshotInterval();
        } finally {
            pauseAfter(startNanos, maxPause);
        }
        predecessorWatchedUntil = Instant.now().plus(IDLE_WRITE_INTERVAL.multipliedBy(3));
        requirePredecessorEnded(series);
        snapshots.execute(this::deleteOld);
    }

    private void requireEndOfPause(String reason) throws IOException {
        if (System.nanoTime() - nextSeriesNanos < 0) {
            throw new IOException("a new snapshot is needed" + reason + ", but is delayed to limit cluster load");
        }
    }

    private void pauseAfter(long startNanos, Duration max) {
        long now = System.nanoTime();
        nextSeriesNanos = now + Math.min(SERIES_PAUSE_FACTOR * (now - startNanos), max.toNanos());
    }

    /** A copy that was restored for a test looks like a successor, but the original's backup continues. */
    private void requirePredecessorEnded(String ownSeries) throws IOException {
        BackupFile end = predecessor;
        if (end != null
                && Instant.now().isBefore(predecessorWatchedUntil)
                && archive.changes(end.series(), end.revision()).stream()
                        .anyMatch(file -> file.number() > end.number())) {
            archive.deleteSeries(ownSeries);
            pending = null;
            throw new IllegalStateException(archive + " is still in use by the backup of the cluster from which this"
                    + " cluster was restored; choose another destination with --to");
        }
    }

    /**
     * In an archive, too, a revision never means two things. So another history must come from one of our recoveries.
     */
    private void requireSuccessor(long clusterId, long revision, boolean isOtherHistory) {
        if (last == null) {
            return;
        }
        boolean isSame = !isOtherHistory && clusterId == last.clusterId();
        if (revision < (isSame ? last.revision() : Math.max(last.revision() + 1, NewCluster.MIN_JUMP))) {
            throw new IllegalStateException(archive
                    + " contains the backup of another cluster, or data that this cluster has lost:"
                    + " the backup ends at revision "
                    + last.revision() + ", and the cluster is at revision " + revision
                    + ". Check --endpoints, restore the backup, or choose another destination with --to");
        }
    }

    private String newSeries(Instant start, long clusterId) {
        return BackupFile.newSeries(start, clusterId, last == null ? newBackupId : last.backupId());
    }

    /** Takes only snapshots: etcd exposes neither password hashes nor the history to which a revision belongs. */
    private void backUpWithoutChanges() throws IOException, InterruptedException {
        if (!lacksChanges) {
            lacksChanges = true;
            log.accept("the server is etcd, an agent or a proxy, so only snapshots are backed up, and later writes"
                    + " would be lost; to back up every change, list only Pharos members in --endpoints");
        }
        if (stored == null && (!isContinuous || Instant.now().isAfter(snapshotDue))) {
            requireEndOfPause("");
            long startNanos = System.nanoTime();
            long clusterId = Futures.getResponse(cluster.client()
                            .rpc()
                            .maintenance()
                            .status(StatusRequest.getDefaultInstance(), cluster.timeout()))
                    .getHeader()
                    .getClusterId();
            Path path = work.newPath();
            try {
                long revision = SnapshotFile.download(cluster.client(), path).revision();
                requireSuccessor(clusterId, revision, false);
                BackupFile file = BackupFile.snapshot(newSeries(Instant.now(), clusterId), revision, Instant.now());
                keep(file, path);
                archive.markLatest(file);
                last = file;
                deleteOld();
            } finally {
                pauseAfter(startNanos, SNAPSHOT_RETRY_INTERVAL);
                Files.deleteIfExists(path);
            }
        } else if (stored != null) {
            throw new IOException("the server no longer provides changes; list only Pharos members in --endpoints");
        }
    }

    private void startSnapshotIfDue() {
        BackupPosition position = stored;
        BackupFile end = last;
        if (position != null
                && end != null
                && snapshot.isDone()
                && Instant.now().isAfter(snapshotDue)) {
            snapshot = snapshots.submit(() -> {
                try {
                    takeSnapshot(end.series(), position);
                    deleteOld();
                } catch (IOException | RuntimeException failure) {
                    snapshotDue = Instant.now().plus(SNAPSHOT_RETRY_INTERVAL);
                    log.accept("the snapshot failed and will be retried in a minute: " + describe(failure));
                }
                return null;
            });
        }
    }

    /** Uses no field but {@link #snapshotDue}, so it may run on either thread. */
    private void takeSnapshot(String ofSeries, BackupPosition before) throws IOException, InterruptedException {
        Path path = work.newPath();
        try {
            SnapshotFile content = SnapshotFile.download(cluster.client(), path);
            long revision = content.revision();
            // Another cluster may have taken the address meanwhile.
            BackupPosition after = read(null, 0, cluster.timeout())
                    .orElse(Changes.getDefaultInstance())
                    .getTo();
            if (after.getClusterId() != before.getClusterId()
                    || after.getAppliedIndex() < before.getAppliedIndex()
                    || content.accountsVersion() < before.getAccountsVersion()
                    || revision < before.getRevision()
                    || revision > after.getRevision()) {
                throw new IOException("the snapshot came from a member that is behind, or from another cluster");
            }
            keep(BackupFile.snapshot(ofSeries, revision, Instant.ofEpochMilli(after.getMillis())), path);
        } finally {
            Files.deleteIfExists(path);
        }
    }

    private void keep(BackupFile file, Path path) throws IOException {
        archive.writeSnapshot(file, path);
        snapshotDue = Instant.now().plus(schedule.snapshotInterval());
        log.accept("stored a snapshot of revision " + file.revision() + ", " + EtcdNumberFormat.size(Files.size(path)));
    }

    private void deleteOld() {
        try {
            int deleted = archive.deleteOlderThan(schedule.retention(), Instant.now());
            if (deleted > 0) {
                log.accept("deleted " + deleted + " old snapshots with their changes");
            }
        } catch (IOException | IllegalStateException failure) {
            log.accept("cannot delete old files; will retry after the next snapshot: " + describe(failure));
        }
    }

    @Override
    public void close() {
        snapshots.shutdownNow();
    }
}
