package dev.pharos.formats.internal;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The acknowledgement of either one consumer of a service, or all its consumers that are connected to one member.
 * Stored as {@code 57} or {@code 57 preserving} for one consumer, and as {@code 57 consumers=300 preserving=2} for
 * several.
 *
 * @param revision the revision of the service that all of them have processed
 * @param preserving how many of them keep instances that the registry has lost
 */
public record ConsumerAck(long revision, int consumers, int preserving) {

    private static final Pattern FORMAT =
            Pattern.compile("(\\d{1,18})(?:( preserving)| consumers=(\\d{1,9}) preserving=(\\d{1,9}))?");

    /** Returns the acknowledgement of a single consumer. */
    public static ConsumerAck of(long revision, boolean isPreserving) {
        return new ConsumerAck(revision, 1, isPreserving ? 1 : 0);
    }

    /** Parses a stored acknowledgement. A malformed value counts as up to date, so that it blocks no drain. */
    public static ConsumerAck parse(String value) {
        Matcher parts = FORMAT.matcher(value);
        if (!parts.matches()) {
            return of(Long.MAX_VALUE, false);
        }
        long revision = Long.parseLong(parts.group(1));
        return parts.group(3) == null
                ? of(revision, parts.group(2) != null)
                : new ConsumerAck(revision, Integer.parseInt(parts.group(3)), Integer.parseInt(parts.group(4)));
    }

    /** Returns the stored form. */
    public String encode() {
        if (consumers == 1) {
            return revision + (preserving > 0 ? " preserving" : "");
        }
        return revision + " consumers=" + consumers + " preserving=" + preserving;
    }
}
