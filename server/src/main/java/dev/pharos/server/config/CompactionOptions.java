package dev.pharos.server.config;

import dev.pharos.wire.internal.GoStrings;
import java.time.Duration;
import java.util.Optional;

/**
 * Options of automatic compaction.
 *
 * @param autoMaintenance whether a member that is low on space compacts the store and rejects heavy writers
 */
public record CompactionOptions(Retention retention, boolean autoMaintenance, int batchRevisions, Duration pause) {
    /** How much history automatic compaction keeps. */
    public sealed interface Retention {
        /** Keeps all revisions: automatic compaction is off. */
        record Everything() implements Retention {}

        /** Keeps as many revisions as space allows, and at least the revisions of the last {@code minimum}. */
        record SpaceBased(Duration minimum) implements Retention {}

        /** Keeps the revisions of the last {@code length}. */
        record Period(Duration length) implements Retention {}

        /** Keeps the last {@code count} revisions. */
        record Revisions(long count) implements Retention {}
    }

    /** Returns the history that remains when a member compacts to free space; empty if it never does. */
    public Optional<Duration> minRetention() {
        return autoMaintenance && retention instanceof Retention.SpaceBased bySpace
                ? Optional.of(bySpace.minimum())
                : Optional.empty();
    }

    /**
     * Parses {@code --auto-compaction-mode} and {@code --auto-compaction-retention}.
     *
     * @throws InvalidOptionException if the retention is neither a number nor a duration
     */
    static Retention retention(String mode, String text) {
        boolean isByRevision = mode.equals("revision");
        try {
            long number = FlagType.INT64.parseInteger(text);
            if (number >= 0) {
                return retention(isByRevision, number, text);
            }
        } catch (InvalidOptionException e) {
            // Not a number, so it must be a duration.
        }
        Duration length = parse(text);
        if (length.isZero() || length.isNegative()) {
            return new Retention.Everything();
        }
        return isByRevision ? new Retention.Revisions(length.toNanos()) : new Retention.Period(length);
    }

    private static Retention retention(boolean isByRevision, long number, String text) {
        if (number == 0) {
            return new Retention.Everything();
        }
        if (isByRevision) {
            return new Retention.Revisions(number);
        }
        // Go's durations overflow beyond this.
        if (number > Duration.ofNanos(Long.MAX_VALUE).toHours()) {
            throw new InvalidOptionException(
                    "error parsing CompactionRetention: time: invalid duration " + GoStrings.quote(text));
        }
        return new Retention.Period(Duration.ofHours(number));
    }

    private static Duration parse(String text) {
        try {
            return DurationOption.parse(text);
        } catch (InvalidOptionException e) {
            throw new InvalidOptionException("error parsing CompactionRetention: " + e.text());
        }
    }
}
