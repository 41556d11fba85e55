package dev.pharos.recovery.backup;

import dev.pharos.recovery.archive.BackupArchive;
import dev.pharos.recovery.archive.BackupFile;
import dev.pharos.recovery.archive.WorkDirectory;
import dev.pharos.runtime.process.RawProcessArguments;
import dev.pharos.wire.internal.GoDuration;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Checks that a backup is still being written. A stopped backup is intact, but lacks more with every minute. */
public record BackupFreshness(BackupReader.Source source, WorkDirectory work, Clock clock) {
    /** A running backup writes a file every minute, even if the cluster is idle. */
    public static final Duration MAX_SILENCE = Duration.ofMinutes(5);

    /** A running backup stores changes within five seconds. */
    public static final Duration WAIT = Duration.ofSeconds(20);

    private static final long POLL_MILLIS = 500;
    private static final String REMEDY = ". Start pharos backup, or check its log. If you take backups periodically,"
            + " specify their interval with --max-age";

    /** Throws an {@link IllegalStateException} if the backup ends before that age. */
    public void requireYoungerThan(Duration maxAge) throws IOException {
        Instant end;
        if (source.isFile()) {
            end = Files.getLastModifiedTime(RawProcessArguments.path(source.location()))
                    .toInstant();
        } else {
            try (BackupArchive archive = source.openArchive(work)) {
                end = latestOf(archive).time();
            }
        }
        Duration age = Duration.between(end, clock.instant());
        if (age.compareTo(maxAge) > 0) {
            throw new IllegalStateException("the backup is intact, but it has stopped: it ends at "
                    + end.truncatedTo(ChronoUnit.SECONDS) + ", "
                    + GoDuration.format(age.truncatedTo(ChronoUnit.SECONDS))
                    + " ago" + REMEDY);
        }
    }

    /**
     * Waits until the backup has a revision, or has at least come closer to it.
     *
     * @throws IllegalStateException if the time is up
     */
    public void requireProgress(long revision, Duration timeout) throws IOException, InterruptedException {
        long start = System.nanoTime();
        try (BackupArchive archive = source.openArchive(work)) {
            long first = latestOf(archive).revision();
            for (long last = first;
                    last < revision && last == first;
                    last = latestOf(archive).revision()) {
                if (System.nanoTime() - start > timeout.toNanos()) {
                    throw new IllegalStateException("the backup is intact, but it has stopped: it ends at revision "
                            + last + ", the cluster is at revision " + revision + ", and nothing was stored for "
                            + GoDuration.format(timeout) + REMEDY);
                }
                Thread.sleep(POLL_MILLIS);
            }
        }
    }

    private static BackupFile latestOf(BackupArchive archive) throws IOException {
        return archive.latest()
                .orElseThrow(() -> new IllegalStateException("the file 'latest' is missing in " + archive));
    }
}
