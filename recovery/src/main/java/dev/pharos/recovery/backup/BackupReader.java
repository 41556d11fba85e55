package dev.pharos.recovery.backup;

import com.google.common.collect.Lists;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupArchive.DamagedFileException;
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
 * <p>A backup is read when something has gone wrong, so any of its files may be damaged or missing. If a snapshot is
 * unusable, the reader tries the previous one. A damaged file of changes is skipped, because files may overlap; each
 * one says where it begins, so the next one shows whether there is a gap. Such problems are collected, and become
 * warnings if the moment is reached without those files, and the causes of the failure otherwise. An earlier state is
 * never passed off as the latest one: the archive names its newest file, and the changes must lead that far.
 *
 * <p>The snapshot and the changes stay in temporary files, so a store may be larger than the heap. One thread applies
 * the changes in order, while a small pool fetches the next files, which hides the latency of S3.
 */
public final class BackupReader {
    private static final Duration OFFLINE_TOLERANCE = Duration.ofSeconds(1);
    private static final int PARALLEL_READS = 8;

    private final BackupArchive archive;
    private final WorkDirectory work;
    private final ProgressLine progress;
    private final Consumer<String> warnings;

    /** The problems of the files that were skipped. */
    private final List<String> problems = new ArrayList<>();

    /** How far the files of a series lead. */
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
     * @param location the path or URL, as it is on the command line
     * @param environment has the credentials for S3
     */
    public record Source(String location, Optional<Path> keyFile, Map<String, String> environment) {
        public BackupArchive openArchive(WorkDirectory work) throws IOException {
            try {
                return BackupArchive.open(location, keyFile, environment, work);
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
                List<BackupFile> snapshots = requireSnapshots(archive);
                return Optional.of(snapshots.get(snapshots.size() - 1).clusterId());
            }
        }

        public boolean isFile() {
            return !location.contains("://") && Files.isRegularFile(RawProcessArguments.path(location));
        }

        /** Leaves out the environment, which may contain secrets. */
        @Override
        public String toString() {
            return location;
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
                return readFile(RawProcessArguments.path(source.location()), moment, work, progress);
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

    /**
     * Reads what the backup has after a revision, as far as it is readable. The first image continues from the snapshot
     * before the revision, so no compaction has thinned it out. If it ends early, a second one has the newest snapshot.
     */
    static List<StoreImage> readAfter(
            Source source, long revision, WorkDirectory work, ProgressLine progress, Consumer<String> warnings)
            throws IOException, InterruptedException {
        if (source.isFile()) {
            return List.of(StoreImage.of(RawProcessArguments.path(source.location()), new Moment.Latest(), work));
        }
        try (BackupArchive archive = source.openArchive(work)) {
            BackupReader reader = new BackupReader(archive, work, progress, warnings);
            Optional<BackupFile> latest = reader.findLatest();
            List<BackupFile> snapshots = newestFirst(archive.snapshots(), latest);
            long end = latest.map(BackupFile::revision).orElse(Long.MAX_VALUE);
            List<StoreImage> images = new ArrayList<>();
            reader.followFirst(snapshots.stream()
                            .filter(file -> file.revision() <= revision)
                            .toList())
                    .ifPresent(images::add);
            long reached = images.isEmpty() ? revision : images.get(0).revision();
            if (reached < end || images.isEmpty()) {
                reader.followFirst(snapshots.stream()
                                .filter(file -> file.revision() > reached)
                                .toList())
                        .ifPresent(images::add);
                progress.clear();
                warnings.accept("warning: the backup has a gap after revision " + reached
                        + ", so newer counters and users may" + " be missing"
                        + reader.problems.stream()
                                .findFirst()
                                .map(problem -> ": " + problem)
                                .orElse(""));
            }
            return images;
        } finally {
            progress.clear();
        }
    }

    /** Follows the first readable snapshot as far as its changes lead. */
    private Optional<StoreImage> followFirst(List<BackupFile> snapshots) throws IOException, InterruptedException {
        for (BackupFile candidate : snapshots) {
            Optional<SnapshotFile> snapshot = fetch(candidate);
            if (snapshot.isPresent()) {
                return Optional.of(
                        follow(candidate, snapshot.get(), new Moment.Latest()).image());
            }
        }
        return Optional.empty();
    }

    /** Begins with the series that was written last, even if a wrong clock has dated another one later. */
    private static List<BackupFile> newestFirst(List<BackupFile> snapshots, Optional<BackupFile> latest) {
        return Lists.reverse(snapshots.stream()
                .sorted(Comparator.comparing(
                        file -> latest.map(BackupFile::series).equals(Optional.of(file.series()))))
                .toList());
    }

    private static StoreImage readFile(Path path, Moment moment, WorkDirectory work, ProgressLine progress)
            throws IOException {
        if (moment instanceof Moment.Time) {
            throw ExitException.badArguments(ByteText.ofUnicode(
                    path + " is a snapshot, which records no times; specify a revision, or use a continuous backup"));
        }
        long bytes = Files.size(path);
        if (!SnapshotFileDigest.hasDigest(path)
                || !SnapshotFileDigest.digests(path, read -> progress.showPercentage("checking", read, bytes))
                        .match()) {
            throw new IllegalStateException(path + " is damaged, or was not written by 'etcdctl snapshot save';"
                    + " for a continuous backup, specify its directory");
        }
        return StoreImage.of(path, moment, work);
    }

    private static List<BackupFile> requireSnapshots(BackupArchive archive) throws IOException {
        List<BackupFile> snapshots = archive.snapshots();
        if (snapshots.isEmpty()) {
            throw new IllegalStateException("there is no backup in " + archive + ": the location does not exist or"
                    + " contains no snapshot. Specify the location that was given to pharos backup --to");
        }
        return snapshots;
    }

    private StoreImage read(Moment moment) throws IOException, InterruptedException {
        List<BackupFile> snapshots = requireSnapshots(archive);
        Optional<BackupFile> latest = moment instanceof Moment.Latest ? findLatest() : Optional.empty();
        List<BackupFile> candidates = newestFirst(
                snapshots.stream().filter(file -> isAtOrBefore(file, moment)).toList(), latest);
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
                            "The closest earlier point that can be restored is revision "
                                    + reach.image().revision() + ", at " + reach.time() + ": use --to "
                                    + reach.image().revision());
                }
                problems.forEach(problem ->
                        warnings.accept("warning: " + problem + "; this restore is not affected, but others may be"));
                return reach.image();
            }
        }
        throw failure(moment, false, "No snapshot from before that point is readable");
    }

    private Optional<BackupFile> findLatest() throws IOException {
        try {
            Optional<BackupFile> latest = archive.latest();
            if (latest.isEmpty()) {
                problems.add("the file 'latest' is missing, so the newest backup files may be missing too");
            }
            return latest;
        } catch (DamagedFileException damage) {
            problems.add("the file " + damage.getMessage());
            return Optional.empty();
        }
    }

    private static boolean isAtOrBefore(BackupFile file, Moment moment) {
        if (moment instanceof Moment.Revision revision) {
            return file.revision() <= revision.number();
        }
        return !(moment instanceof Moment.Time time) || !file.time().isAfter(time.instant());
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
                    "warning: the revision precedes the first snapshot, so users and roles are as of " + oldest.time());
            return StoreImage.of(snapshot.get().path(), moment, work);
        }
        throw new IllegalStateException(archive + " does not contain " + moment + ": " + String.join("; ", problems)
                + (problems.isEmpty() ? "" : "; ") + "the backup begins at revision " + oldest.revision() + ", at "
                + oldest.time());
    }

    private IllegalStateException failure(Moment moment, boolean hasLaterSnapshot, String advice) {
        // One cause, such as a wrong key, may concern every file.
        List<String> causes = problems.isEmpty()
                ? List.of(hasLaterSnapshot ? "the backup has a gap at that point" : "the backup ends before that point")
                : problems.subList(0, Math.min(2, problems.size()));
        return new IllegalStateException(
                "cannot read " + moment + " from " + archive + ": " + String.join("; ", causes) + ". " + advice);
    }

    private Optional<SnapshotFile> fetch(BackupFile file) throws IOException {
        try {
            Path path = archive.readSnapshot(
                    file, bytes -> progress.show("reading the snapshot: " + EtcdNumberFormat.size(bytes)));
            return Optional.of(SnapshotFile.read(path));
        } catch (DamagedFileException damage) {
            problems.add(damage.getMessage());
            return Optional.empty();
        }
    }

    private Reach follow(BackupFile start, SnapshotFile snapshot, Moment moment)
            throws IOException, InterruptedException {
        List<BackupFile> files = archive.changes(start.series(), snapshot.revision());
        Instant time = start.time();
        ExecutorService threads = Executors.newFixedThreadPool(PARALLEL_READS);
        try (ChangeLog log = new ChangeLog(snapshot, work.newPath())) {
            Deque<Future<Changes>> reads = new ArrayDeque<>();
            for (int done = 0; done < files.size(); done++) {
                while (reads.size() < PARALLEL_READS && done + reads.size() < files.size()) {
                    BackupFile ahead = files.get(done + reads.size());
                    reads.add(threads.submit(() -> archive.readChanges(ahead)));
                }
                progress.show("reading the changes: file " + (done + 1) + " of at most " + files.size());
                Optional<Changes> read = await(reads.remove());
                if (read.isEmpty()) {
                    continue;
                }
                Changes changes = read.get();
                if (!log.reaches(changes)) {
                    problems.add("the changes before " + files.get(done).name() + " are missing");
                    break;
                }
                long before = log.revision();
                log.addRecords(changes);
                if (!isAtOrBefore(files.get(done), moment)) {
                    if (changes.getAccountsUnsure()) {
                        warnings.accept("warning: users or roles changed at an unknown time while the backup was"
                                + " behind; they are restored as of "
                                + time + ", so check them");
                    }
                    return within(changes, moment, new StoreImage(snapshot, log, before, Optional.of(time)));
                }
                log.addAccounts(changes);
                time = Collections.max(List.of(time, files.get(done).time()));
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
                long offline = next.getAwaySinceMillis();
                if (next.getRevision() > revision
                        && offline != 0
                        && offline + OFFLINE_TOLERANCE.toMillis()
                                < time.instant().toEpochMilli()) {
                    throw new IllegalStateException(
                            "cannot determine the revision at " + time + ", because the source member was offline from "
                                    + Instant.ofEpochMilli(offline) + " to " + Instant.ofEpochMilli(next.getMillis())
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

    /** Returns empty for a damaged file; the next file shows whether it was needed. */
    private Optional<Changes> await(Future<Changes> read) throws IOException, InterruptedException {
        try {
            return Optional.of(read.get());
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof DamagedFileException damage) {
                problems.add(damage.getMessage());
                return Optional.empty();
            }
            throw failed.getCause() instanceof IOException unreachable
                    ? unreachable
                    : new IOException(failed.getCause());
        }
    }
}
