package dev.pharos.recovery.backup;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupArchive.DamagedPieceException;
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
 * snapshot now and then.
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
 * revision never means two things in one archive, so a cluster that is not a successor of the last one is refused.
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

    /** Changes that were read don't wait long for a member that hangs. */
    private static final Duration PENDING_READ_TIMEOUT = Duration.ofSeconds(3);

    private static final long MAX_PIECE_BYTES = 4 << 20;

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

    /** The newest piece in the archive. */
    private @Nullable BackupFile last;

    /** Where that ends; null if there is no series to continue. */
    private @Nullable BackupPosition stored;

    /** What was read after that. */
    private Changes.@Nullable Builder pending;

    /** The end of another cluster's series, which this process has succeeded, and until when it looks at it. */
    private @Nullable BackupFile predecessor;

    private Instant predecessorWatchedUntil = Instant.MIN;

    private boolean isContinuous;
    private long pendingBytes;
    private long storedAtNanos = System.nanoTime();
    private long nextSeriesNanos = System.nanoTime();
    private Future<?> snapshot = CompletableFuture.completedFuture(null);
    private volatile Instant snapshotDue = Instant.MIN;
    private String problem = "";
    private boolean hasAnswer;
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

    /** Goes on until it is told to stop. Only a refusal at the start ends it, since that is usually a wrong flag. */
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
                if (!hasAnswer && failure instanceof CallFailedException call && !call.isTransient()) {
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
            return "the cluster requires a login that this backup does not have yet."
                    + " After a restore, that passes by itself; otherwise add --user";
        }
        return failure instanceof IOException io ? FileErrorText.of(io) : String.valueOf(failure.getMessage());
    }

    private void report(String newProblem) {
        if (!newProblem.equals(problem)) {
            log.accept(
                    newProblem.isEmpty()
                            ? "the backup is current again"
                            : "the backup is behind, and keeps trying: " + newProblem);
            problem = newProblem;
        }
    }

    private void resume() throws IOException {
        List<BackupFile> known = archive.snapshots();
        Optional<BackupFile> latest;
        try {
            latest = archive.latest();
        } catch (DamagedPieceException foreign) {
            throw new IllegalStateException(
                    "cannot continue the backup in " + archive + ": its file " + foreign.getMessage()
                            + ". To start a new backup, choose another place with --to",
                    foreign);
        }
        if (known.isEmpty()) {
            return;
        }
        BackupFile newest = Collections.max(
                known, Comparator.comparingLong(BackupFile::revision).thenComparing(BackupFile::name));
        last = latest.filter(piece -> piece.series().equals(newest.series())).orElse(newest);
        if (!schedule.snapshotsNow()) {
            snapshotDue = Collections.min(List.of(newest.time(), Instant.now())).plus(schedule.snapshotInterval());
        }
        if (last.kind() == BackupFile.Kind.CHANGES) {
            continueAfter(last, BackupArchive.reach(newest, archive.changes(newest.series(), newest.revision())));
        }
    }

    private void continueAfter(BackupFile end, BackupFile reached) throws IOException {
        if (reached.revision() < end.revision()) {
            log.accept("starting again with a snapshot, because a file after " + reached.name() + " is missing");
            return;
        }
        try {
            stored = archive.readChanges(end).getTo();
            log.accept("continuing the backup in " + archive + " after revision " + stored.getRevision());
        } catch (DamagedPieceException damage) {
            log.accept("starting again with a snapshot, because " + damage.getMessage());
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
            hasAnswer = true;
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

    /** A change of the users ends a file, which has only one state of them. */
    private void storeIfDue() throws IOException {
        Duration interval = pendingBytes == 0 ? IDLE_WRITE_INTERVAL : WRITE_INTERVAL;
        if ((pending != null && pending.hasAccounts())
                || pendingBytes >= MAX_PIECE_BYTES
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

    /** Returns nothing if the server has no such call. */
    private Optional<Changes> read(@Nullable BackupPosition after, long restorableMillis, Duration timeout)
            throws InterruptedException {
        ChangesRequest.Builder request = ChangesRequest.newBuilder().setRestorableMillis(restorableMillis);
        if (after != null) {
            request.setAfter(after);
        }
        try {
            return Optional.of(Futures.getResponse(cluster.client()
                    .rpc()
                    .channel()
                    .call(RpcRequest.idempotent(BackupsGrpc.getReadChangesMethod(), request.build(), timeout))));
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
        BackupFile piece = BackupFile.changes(series, changes.getTo(), number);
        archive.writeChanges(piece, changes);
        last = piece;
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
        log.accept("taking a first snapshot for " + archive + reason);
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
            throw new IOException("it needs a snapshot" + reason + ", and waits to spare the cluster");
        }
    }

    private void pauseAfter(long startNanos, Duration max) {
        long now = System.nanoTime();
        nextSeriesNanos = now + Math.min(SERIES_PAUSE_FACTOR * (now - startNanos), max.toNanos());
    }

    /** A copy that was restored for a test looks like a successor, but the backup of the original goes on. */
    private void requirePredecessorEnded(String ownSeries) throws IOException {
        BackupFile end = predecessor;
        if (end != null
                && Instant.now().isBefore(predecessorWatchedUntil)
                && archive.changes(end.series(), end.revision()).stream()
                        .anyMatch(piece -> piece.number() > end.number())) {
            archive.deleteSeries(ownSeries);
            pending = null;
            throw new IllegalStateException(archive + " has the backup of a cluster that still runs; this one was"
                    + " restored from it, and needs another place with --to");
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
                    + " has the backup of another cluster, or of data that this one has lost: it goes up to revision "
                    + last.revision() + ", and this cluster is at " + revision
                    + ". Restore that backup, or choose another place with --to");
        }
    }

    private String newSeries(Instant start, long clusterId) {
        return BackupFile.newSeries(start, clusterId, last == null ? newBackupId : last.backupId());
    }

    /** etcd doesn't tell the passwords of users, nor which of its histories a revision belongs to. */
    private void backUpWithoutChanges() throws IOException, InterruptedException {
        if (!lacksChanges) {
            lacksChanges = true;
            log.accept("the server is etcd, an agent or a proxy, so there are only snapshots, and what is written after"
                    + " the last one would be lost; name only members of Pharos in --endpoints to have all changes");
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
            Path file = work.newPath();
            try {
                long revision = SnapshotFile.download(cluster.client(), file).revision();
                requireSuccessor(clusterId, revision, false);
                BackupFile piece = BackupFile.snapshot(newSeries(Instant.now(), clusterId), revision, Instant.now());
                keep(piece, file);
                archive.markLatest(piece);
                last = piece;
                deleteOld();
            } finally {
                pauseAfter(startNanos, SNAPSHOT_RETRY_INTERVAL);
                Files.deleteIfExists(file);
            }
        } else if (stored != null) {
            throw new IOException("the server doesn't tell its changes any more");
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
                    log.accept("a snapshot has failed, and is taken again in a minute: " + describe(failure));
                }
                return null;
            });
        }
    }

    /** Uses no field but {@link #snapshotDue}, so it may run on either thread. */
    private void takeSnapshot(String ofSeries, BackupPosition before) throws IOException, InterruptedException {
        Path file = work.newPath();
        try {
            SnapshotFile content = SnapshotFile.download(cluster.client(), file);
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
            keep(BackupFile.snapshot(ofSeries, revision, Instant.ofEpochMilli(after.getMillis())), file);
        } finally {
            Files.deleteIfExists(file);
        }
    }

    private void keep(BackupFile piece, Path file) throws IOException {
        archive.writeSnapshot(piece, file);
        snapshotDue = Instant.now().plus(schedule.snapshotInterval());
        log.accept(
                "stored a snapshot of revision " + piece.revision() + ", " + EtcdNumberFormat.size(Files.size(file)));
    }

    private void deleteOld() {
        try {
            int deleted = archive.deleteOlderThan(schedule.retention(), Instant.now());
            if (deleted > 0) {
                log.accept("deleted " + deleted + " old snapshots with their changes");
            }
        } catch (IOException | IllegalStateException failure) {
            log.accept("old files stay until the next snapshot: " + describe(failure));
        }
    }

    @Override
    public void close() {
        snapshots.shutdownNow();
    }
}
