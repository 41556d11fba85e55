package dev.pharos.recovery.undo;

import dev.pharos.runtime.process.ExitException;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** A set of revisions, written as {@code 17}, {@code 17..20} or {@code 17,19..20}. Not thread-safe. */
public final class Revisions {
    private static final String NUMBER = "[1-9][0-9]{0,17}";

    /** The last revision of each range, by its first. The ranges neither overlap nor touch. */
    private final NavigableMap<Long, Long> ranges = new TreeMap<>();

    static Revisions of(long first, long last) {
        Revisions revisions = new Revisions();
        revisions.add(first, last);
        return revisions;
    }

    public static Revisions parse(String text) {
        Revisions revisions = new Revisions();
        for (String range : text.split(",", -1)) {
            String[] ends = range.split("\\.\\.", -1);
            if (!range.matches(NUMBER + "(\\.\\." + NUMBER + ")?")
                    || Long.parseLong(ends[0]) > Long.parseLong(ends[ends.length - 1])
                    || (!revisions.isEmpty() && Long.parseLong(ends[0]) <= revisions.last())) {
                throw ExitException.badArguments("--revision must be a revision such as 17, a range such as 17..20,"
                        + " or a list in ascending order such as 17,19..20; got \"" + text + "\"");
            }
            revisions.add(Long.parseLong(ends[0]), Long.parseLong(ends[ends.length - 1]));
        }
        return revisions;
    }

    /** Adds a range, which must follow all earlier ones. */
    void add(long first, long last) {
        ranges.put(!isEmpty() && last() + 1 == first ? ranges.lastKey() : first, last);
    }

    /** Lets the last range end at a later revision. */
    void extendTo(long last) {
        ranges.put(ranges.lastKey(), last);
    }

    boolean contains(long revision) {
        Map.Entry<Long, Long> range = ranges.floorEntry(revision);
        return range != null && revision <= range.getValue();
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    public int rangeCount() {
        return ranges.size();
    }

    public long first() {
        return ranges.firstKey();
    }

    public long last() {
        return ranges.lastEntry().getValue();
    }

    @Override
    public String toString() {
        return ranges.entrySet().stream()
                .map(range -> range.getKey() + (range.getKey().equals(range.getValue()) ? "" : ".." + range.getValue()))
                .collect(Collectors.joining(","));
    }
}
