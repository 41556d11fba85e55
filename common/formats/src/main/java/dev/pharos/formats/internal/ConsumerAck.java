package dev.pharos.formats.internal;

import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The acknowledgement of either one consumer of a service, or all its consumers that are connected to one member.
 * Stored as {@code 57} or {@code 57 preserving} for one consumer, and as {@code 57 consumers=300 preserving=2} for
 * several. Either form may end with the names of processes, as in {@code from=812@shop-1:57,640@shop-2:61}.
 *
 * @param revision the revision of the service that all of them have processed
 * @param preserving how many of them keep instances that the registry has lost
 * @param slowest some of the consumers, starting with the one that is furthest behind
 */
public record ConsumerAck(long revision, int consumers, int preserving, List<Consumer> slowest) {
    /** Keeps the value small, however many consumers a member has. */
    public static final int MAX_NAMED = 8;

    private static final int MAX_NAME_CHARS = 80;
    private static final Pattern FORMAT =
            Pattern.compile("(\\d{1,18})(?:( preserving)| consumers=(\\d{1,9}) preserving=(\\d{1,9}))?"
                    + "(?: from=(\\S{1,1024}))?(?: .*)?");
    private static final Pattern PROCESS = Pattern.compile("([^:,]+):(\\d{1,18})");
    private static final Pattern NOT_IN_NAME = Pattern.compile("[^\\w.@-]");

    /**
     * A consumer, and the revision that it has processed.
     *
     * @param name {@code PID@HOST}. The consumer chooses it, so it is shortened and reduced to harmless characters.
     */
    public record Consumer(String name, long revision) {
        public static final Comparator<Consumer> SLOWEST_FIRST =
                Comparator.comparingLong(Consumer::revision).thenComparing(Consumer::name);

        public Consumer {
            name = NOT_IN_NAME
                    .matcher(name.substring(0, Math.min(name.length(), MAX_NAME_CHARS)))
                    .replaceAll("_");
        }
    }

    /** Returns the acknowledgement of a single consumer without a name. */
    public static ConsumerAck of(long revision, boolean isPreserving) {
        return new ConsumerAck(revision, 1, isPreserving ? 1 : 0, List.of());
    }

    /** Returns this acknowledgement of a single consumer, with the name of its process. */
    public ConsumerAck from(String process) {
        return new ConsumerAck(revision, consumers, preserving, List.of(new Consumer(process, revision)));
    }

    /**
     * Parses a stored acknowledgement, and ignores further fields. A malformed value counts as up to date, so that it
     * blocks no drain.
     */
    public static ConsumerAck parse(String value) {
        Matcher parts = FORMAT.matcher(value);
        if (!parts.matches()) {
            return of(Long.MAX_VALUE, false);
        }
        long revision = Long.parseLong(parts.group(1));
        List<Consumer> slowest = PROCESS.matcher(parts.group(5) == null ? "" : parts.group(5))
                .results()
                .limit(MAX_NAMED)
                .map(process -> new Consumer(process.group(1), Long.parseLong(process.group(2))))
                .toList();
        return parts.group(3) == null
                ? new ConsumerAck(revision, 1, parts.group(2) == null ? 0 : 1, slowest)
                : new ConsumerAck(
                        revision, Integer.parseInt(parts.group(3)), Integer.parseInt(parts.group(4)), slowest);
    }

    /** Returns the stored form. */
    public String encode() {
        String processes = slowest.isEmpty()
                ? ""
                : slowest.stream()
                        .map(process -> process.name() + ":" + process.revision())
                        .collect(Collectors.joining(",", " from=", ""));
        if (consumers == 1) {
            return revision + (preserving > 0 ? " preserving" : "") + processes;
        }
        return revision + " consumers=" + consumers + " preserving=" + preserving + processes;
    }
}
