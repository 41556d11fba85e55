package dev.pharos.raft.storage;

import dev.pharos.raft.storage.disk.Disk;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** The file name of a segment: its sequence number and the first index that it may contain. */
public record SegmentName(long sequence, long firstIndex) {
    private static final String SUFFIX = ".wal";
    private static final int DIGITS = 16;

    /** Returns the parsed name, or empty if it isn't that of a segment. */
    static Optional<SegmentName> parse(String name) {
        return parse(name, SUFFIX, SegmentName::new);
    }

    /** Parses two hexadecimal numbers and a suffix, which is also the form of the names of snapshots. */
    static <T> Optional<T> parse(String name, String suffix, BiFunction<Long, Long, T> factory) {
        if (name.length() != DIGITS + 1 + DIGITS + suffix.length()
                || name.charAt(DIGITS) != '-'
                || !name.endsWith(suffix)) {
            return Optional.empty();
        }
        try {
            return Optional.of(factory.apply(
                    Long.parseUnsignedLong(name, 0, DIGITS, 16),
                    Long.parseUnsignedLong(name, DIGITS + 1, DIGITS + 1 + DIGITS, 16)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }

    /** Returns all segments in a directory, in no particular order. */
    static Stream<SegmentName> on(Disk disk) {
        return disk.list().stream().flatMap(name -> parse(name).stream());
    }

    public String fileName() {
        return String.format("%016x-%016x%s", sequence, firstIndex, SUFFIX);
    }

    @Override
    public String toString() {
        return fileName();
    }
}
