package dev.pharos.recovery.archive;

import dev.pharos.wire.proto.pharospb.BackupPosition;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A snapshot or a file of changes in a backup.
 *
 * @param series names an unbroken history of one cluster, by the time of its start, the cluster's ID and the backup's
 * @param revision the last revision that the file contains completely
 * @param time when the cluster had that revision
 * @param number counts the files of changes in a series; after a restart, two may have the same
 */
public record BackupFile(Kind kind, String series, long revision, Instant time, long number) {
    /** The content of a file. */
    public enum Kind {
        SNAPSHOT,
        CHANGES
    }

    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss.SSS'Z'").withZone(ZoneOffset.UTC);
    private static final Pattern NAME = Pattern.compile("(snapshots|changes)/([0-9TZ.]{20}-[0-9a-f]{1,"
            + "16}-[0-9a-f]{8})[/_]([0-9]{19})-([0-9TZ.]{20})(?:-([0-9]{10}))?");

    /** Returns the name of a series that begins at this time. */
    public static String newSeries(Instant start, long clusterId, String backupId) {
        return TIME.format(start) + "-" + Long.toHexString(clusterId) + "-" + backupId;
    }

    public long clusterId() {
        return Long.parseUnsignedLong(series.substring(series.indexOf('-') + 1, series.lastIndexOf('-')), 16);
    }

    /** Returns what all series of one backup have in common. */
    public String backupId() {
        return series.substring(series.lastIndexOf('-') + 1);
    }

    public static BackupFile snapshot(String series, long revision, Instant time) {
        return new BackupFile(Kind.SNAPSHOT, series, revision, time, 0);
    }

    /** Returns the file for changes that end at a position. */
    public static BackupFile changes(String series, BackupPosition end, long number) {
        return new BackupFile(Kind.CHANGES, series, end.getRevision(), Instant.ofEpochMilli(end.getMillis()), number);
    }

    /** Returns empty if the name is not that of a backup file. */
    static Optional<BackupFile> parse(String name) {
        Matcher parts = NAME.matcher(name);
        try {
            return Optional.of(parts)
                    .filter(Matcher::matches)
                    .map(found -> new BackupFile(
                            found.group(1).equals("changes") ? Kind.CHANGES : Kind.SNAPSHOT,
                            found.group(2),
                            Long.parseLong(found.group(3)),
                            Instant.from(TIME.parse(found.group(4))),
                            found.group(5) == null ? 0 : Long.parseLong(found.group(5))))
                    .filter(file -> file.name().equals(name));
        } catch (DateTimeParseException | NumberFormatException other) {
            return Optional.empty();
        }
    }

    static String digits(long revision) {
        return String.format(Locale.ROOT, "%019d", revision);
    }

    /** Within a series, the names are in the order of the revisions. */
    public String name() {
        String moment = digits(revision) + "-" + TIME.format(time);
        return kind == Kind.SNAPSHOT
                ? "snapshots/" + series + "_" + moment
                : String.format(Locale.ROOT, "changes/%s/%s-%010d", series, moment, number);
    }
}
