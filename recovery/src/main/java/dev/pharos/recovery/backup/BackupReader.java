package dev.pharos.recovery.backup;

import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupArchive.DamagedPieceException;
import dev.pharos.recovery.archive.BackupFile;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.runtime.text.ByteText;
import dev.pharos.runtime.text.EtcdNumberFormat;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.proto.pharospb.Changes;
import dev.pharos.wire.proto.pharospb.RevisionTime;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;

/**
 * Finds the state of a moment in a backup: the last snapshot before it, and the changes from there on. It returns
 * exactly that state, or fails and says which moment can be restored instead.
 *
 * <p>A backup is read when something has gone wrong, so any of its files may be damaged or missing. If a snapshot is,
 * the reader tries the one before it. A damaged file of changes is skipped, because files may overlap; each one says
 * where it begins, so the next one shows whether there is a gap. Such problems are collected, and become warnings if
 * the moment is reached without those files, and the causes of the failure otherwise. An earlier state is never passed
 * off as the latest one: the archive names its newest file, and the changes must lead that far.
 *
 * <p>The snapshot and the changes stay in temporary files, so a store may be larger than the heap. One thread applies
 * the changes in order, while a small pool fetches the next files, which hides the latency of S3.
 */
public final class BackupReader {
    private static final Duration AWAY_TOLERANCE = Duration.ofSeconds(1);
    private static final int PARALLEL_READS = 8;

    private final BackupArchive archive;
    private final WorkDirectory work;
    private final ProgressLine progress;
    private final Consumer<String> warnings;

    /** What is wrong with the pieces that were left out. */
    private final List<String> problems = new ArrayList<>();

    /** How far the pieces of a series lead. */
    private record Reach(StoreImage image, Instant time, boolean isPastMoment) {}

    private BackupReader(BackupArchive archive, WorkDirectory work, ProgressLine progress, Consumer<String> warnings) {
        this.archive = archive;
        this.work = work;
        this.progress = progress;
        this.warnings = warnings;
    }

    /**
     * A continuous backup, or a file of {@code etcdctl snapshot save}.
     *
     * @param place the path or URL, as it is on the command line
     * @param environment has the credentials for S3
     */
    public record Source(String place, Optional<Path> keyFile, Map<String, String> environment) {
        public BackupArchive openArchive(WorkDirectory work) throws IOException {
            try {
                return BackupArchive.open(place, keyFile, environment, work);
            } catch (IllegalArgumentException invalid) {
                throw ExitException.badArguments(String.valueOf(invalid.getMessage()));
            }
        }

        /** Returns the ID of the cluster that was backed up last; empty for a snapshot file, which has none. */
        public Optional<Long> clusterId(WorkDirectory work) throws IOException {
            if (isFile()) {
                return Optional.empty();
            }
            try (BackupArchive archive = openArchive(work)) {
                return archive.snapshots().stream()
                        .reduce((earlier, later) -> later)
                        .map(BackupFile::clusterId);
            }
        }

        private boolean isFile() {
            return !place.contains("://") && Files.isRegularFile(RawProcessArguments.path(place));
        }

        /** Leaves out the environment, which may contain secrets. */
        @Override
        public String toString() {
            return place;
        }
    }

    /**
     * Reads the state of a moment.
     *
     * @throws IllegalStateException if the backup doesn't have that moment
     */
    public static StoreImage read(
            Source source, Moment moment, WorkDirectory work, ProgressLine progress, Consumer<String> warnings)
            throws IOException, InterruptedException {
        try {
            if (source.isFile()) {
                return readFile(RawProcessArguments.path(source.place()), moment, work, progress);
            }
            try (BackupArchive archive = source.openArchive(work)) {
                return new BackupReader(archive, work, progress, text -> {
                            progress.clear();
                            warnings.accept(text);
                        })
                        .read(moment);
            }
        } finally {
            progress.clear();
        }
    }

    private static StoreImage readFile(Path file, Moment moment, WorkDirectory work, ProgressLine progress)
            throws IOException {
        if (moment instanceof Moment.Time) {
            throw ExitException.badArguments(ByteText.ofUnicode(
                    file + " is a snapshot, which has no times; give a revision, or the folder of pharos backup"));
        }
        long bytes = Files.size(file);
        if (!SnapshotFileDigest.hasDigest(file)
                || !SnapshotFileDigest.digests(file, read -> progress.showPercentage("checking", read, bytes))
                        .match()) {
            throw new IllegalStateException(file + " is damaged, or not from 'etcdctl snapshot save'; for a continuous"
                    + " backup, name its folder");
        }
        return StoreImage.of(file, moment, work);
    }

    private StoreImage read(Moment moment) throws IOException, InterruptedException {
        List<BackupFile> snapshots = archive.snapshots();
        if (snapshots.isEmpty()) {
            throw new IllegalStateException(
                    "there is no backup in " + archive + ": it has no folder snapshots with a snapshot");
        }
        Optional<BackupFile> latest = moment instanceof Moment.Latest ? findLatest() : Optional.empty();
        List<BackupFile> candidates = new ArrayList<>(
                snapshots.stream().filter(piece -> isAtOrBefore(piece, moment)).toList());
        // The series that was written last, even if a wrong clock has dated another one later.
        candidates.sort(
                Comparator.comparing(piece -> latest.map(BackupFile::series).equals(Optional.of(piece.series()))));
        Collections.reverse(candidates);
        if (candidates.isEmpty()) {
            return readBeforeSnapshots(snapshots.get(0), moment);
        }
        for (BackupFile candidate : candidates) {
            Optional<SnapshotFile> snapshot = fetch(candidate);
            if (snapshot.isPresent()) {
                Reach reach = follow(candidate, snapshot.get(), moment);
                if (!candidate.series().equals(latest.orElse(candidates.get(0)).series())
                        || !isEnough(reach, moment, latest)) {
                    throw failure(
                            moment,
                            candidates.size() < snapshots.size(),
                            "The latest moment before it that can be restored is revision "
                                    + reach.image().revision() + ", at " + reach.time() + ": use --to "
                                    + reach.image().revision());
                }
                problems.forEach(problem ->
                        warnings.accept("warning: " + problem + "; this moment doesn't need it, but others may"));
                return reach.image();
            }
        }
        throw failure(moment, false, "No snapshot before it can be read");
    }

    private Optional<BackupFile> findLatest() throws IOException {
        try {
            Optional<BackupFile> latest = archive.latest();
            if (latest.isEmpty()) {
                problems.add("the file latest is missing, so later files may be missing, too");
            }
            return latest;
        } catch (DamagedPieceException damage) {
            problems.add("the file " + damage.getMessage());
            return Optional.empty();
        }
    }

    private static boolean isAtOrBefore(BackupFile piece, Moment moment) {
        if (moment instanceof Moment.Revision revision) {
            return piece.revision() <= revision.number();
        }
        return !(moment instanceof Moment.Time time) || !piece.time().isAfter(time.instant());
    }

    private boolean isEnough(Reach reach, Moment moment, Optional<BackupFile> latest) {
        if (moment instanceof Moment.Revision revision) {
            return reach.image().revision() == revision.number();
        }
        if (moment instanceof Moment.Time time) {
            return reach.isPastMoment() || reach.time().equals(time.instant());
        }
        boolean isComplete = latest.filter(last -> reach.image().revision() >= last.revision()
                        && !reach.time().isBefore(last.time()))
                .isPresent();
        if (!isComplete && problems.isEmpty()) {
            latest.ifPresent(last -> problems.add(last.name() + ", or the snapshot before it, is missing"));
        }
        return isComplete;
    }

    /** The oldest snapshot has the history that the cluster had not compacted yet, but not its times. */
    private StoreImage readBeforeSnapshots(BackupFile oldest, Moment moment) throws IOException {
        Optional<SnapshotFile> snapshot = moment instanceof Moment.Revision ? fetch(oldest) : Optional.empty();
        if (snapshot.isPresent()) {
            warnings.accept(
                    "warning: that is before the first snapshot, so the users and roles are those of " + oldest.time());
            return StoreImage.of(snapshot.get().path(), moment, work);
        }
        throw new IllegalStateException(archive + " doesn't have " + moment + ": " + String.join("; ", problems)
                + (problems.isEmpty() ? "" : "; ") + "it begins with revision " + oldest.revision() + ", at "
                + oldest.time());
    }

    private IllegalStateException failure(Moment moment, boolean hasLaterSnapshot, String advice) {
        // One cause, such as a wrong key, may concern every file.
        List<String> causes = problems.isEmpty()
                ? List.of(hasLaterSnapshot ? "the backup has a gap at that moment" : "the backup doesn't go that far")
                : problems.subList(0, Math.min(2, problems.size()));
        return new IllegalStateException(
                "cannot get " + moment + " from " + archive + ": " + String.join("; ", causes) + ". " + advice);
    }

    private Optional<SnapshotFile> fetch(BackupFile piece) throws IOException {
        try {
            Path file = archive.readSnapshot(
                    piece, bytes -> progress.show("reading the snapshot: " + EtcdNumberFormat.size(bytes)));
            return Optional.of(SnapshotFile.read(file));
        } catch (DamagedPieceException damage) {
            problems.add(damage.getMessage());
            return Optional.empty();
        }
    }

    private Reach follow(BackupFile start, SnapshotFile snapshot, Moment moment)
            throws IOException, InterruptedException {
        List<BackupFile> pieces = archive.changes(start.series(), snapshot.revision());
        Instant time = start.time();
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_READS);
        try (ChangeLog log = new ChangeLog(snapshot, work.newPath())) {
            Deque<Future<Changes>> reads = new ArrayDeque<>();
            for (int done = 0; done < pieces.size(); done++) {
                while (reads.size() < PARALLEL_READS && done + reads.size() < pieces.size()) {
                    BackupFile ahead = pieces.get(done + reads.size());
                    reads.add(threads.submit(() -> archive.readChanges(ahead)));
                }
                progress.show("reading the changes: file " + (done + 1) + " of at most " + pieces.size());
                Optional<Changes> read = await(reads.remove());
                if (read.isEmpty()) {
                    continue;
                }
                Changes changes = read.get();
                if (!log.reaches(changes)) {
                    problems.add("the changes before " + pieces.get(done).name() + " are missing");
                    break;
                }
                long before = log.revision();
                log.addRecords(changes);
                if (!isAtOrBefore(pieces.get(done), moment)) {
                    if (changes.getAccountsUnsure()) {
                        warnings.accept("warning: users or roles changed at an unknown moment around then, while"
                                + " the backup was behind; they are those of "
                                + time + ", so check them");
                    }
                    return within(changes, moment, new StoreImage(snapshot, log, before, Optional.of(time)));
                }
                log.addAccounts(changes);
                time = Collections.max(List.of(time, pieces.get(done).time()));
            }
            return new Reach(new StoreImage(snapshot, log, log.revision(), Optional.of(time)), time, false);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Finds a moment that lies in these changes, which follow a state. */
    private static Reach within(Changes changes, Moment moment, StoreImage before) {
        if (moment instanceof Moment.Time time) {
            long revision = changes.getTimesList().stream()
                    .filter(known -> known.getMillis() <= time.instant().toEpochMilli())
                    .mapToLong(RevisionTime::getRevision)
                    .reduce(before.revision(), Math::max);
            for (RevisionTime next : changes.getTimesList()) {
                long away = next.getAwaySinceMillis();
                if (next.getRevision() > revision
                        && away != 0
                        && away + AWAY_TOLERANCE.toMillis() < time.instant().toEpochMilli()) {
                    throw new IllegalStateException(
                            "the backup doesn't know the revision of " + time + ", because its member was away from "
                                    + Instant.ofEpochMilli(away) + " to " + Instant.ofEpochMilli(next.getMillis())
                                    + "; choose a revision from " + revision + " to " + next.getRevision());
                }
            }
            return new Reach(before.at(revision, time.instant()), time.instant(), true);
        }
        long revision = ((Moment.Revision) moment).number();
        Instant time = revision == before.revision()
                ? before.time().orElseThrow()
                : Instant.ofEpochMilli(changes.getTimesList().stream()
                        .filter(known -> known.getRevision() >= revision)
                        .mapToLong(RevisionTime::getMillis)
                        .reduce(changes.getTo().getMillis(), Math::min));
        return new Reach(before.at(revision, time), time, true);
    }

    /** Returns nothing for a damaged piece; the next one shows whether it was needed. */
    private Optional<Changes> await(Future<Changes> read) throws IOException, InterruptedException {
        try {
            return Optional.of(read.get());
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof DamagedPieceException damage) {
                problems.add(damage.getMessage());
                return Optional.empty();
            }
            throw failed.getCause() instanceof IOException unreachable
                    ? unreachable
                    : new IOException(failed.getCause());
        }
    }
}
