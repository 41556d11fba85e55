package dev.pharos.raft.storage;

import dev.pharos.raft.model.EntryId;
import java.util.Optional;

/** The file names of snapshots. They begin with the term and the index, so that they sort by age. */
final class SnapshotName {
    private static final String SUFFIX = ".snap";
    private static final int DIGITS = 16;
    private static final int LENGTH = DIGITS + 1 + DIGITS + SUFFIX.length();

    private SnapshotName() {}

    static String of(EntryId at) {
        return String.format("%016x-%016x%s", at.term(), at.index(), SUFFIX);
    }

    /** Returns the position of the snapshot, or empty if the name isn't that of a snapshot. */
    static Optional<EntryId> parse(String name) {
        if (name.length() != LENGTH || name.charAt(DIGITS) != '-' || !name.endsWith(SUFFIX)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new EntryId(
                    Long.parseUnsignedLong(name, 0, DIGITS, 16),
                    Long.parseUnsignedLong(name, DIGITS + 1, DIGITS + 1 + DIGITS, 16)));
        } catch (NumberFormatException e) {
            return Optional.empty();
        }
    }
}
