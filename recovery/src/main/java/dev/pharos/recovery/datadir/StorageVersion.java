package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The storage version of a database file. Only etcd 3.6 and later write it into the file. */
record StorageVersion(int major, int minor) implements Comparable<StorageVersion> {
    static final String ROW = "storageVersion";
    static final StorageVersion LAST_UNWRITTEN = new StorageVersion(3, 5);

    private static final Pattern FORMAT = Pattern.compile("(\\d{1,4})\\.(\\d{1,4})(\\..*)?");
    private static final String BUCKET = "meta";

    /** The text in the file; empty before 3.6. */
    static Optional<String> read(BoltDatabase db) {
        return db.get(BUCKET, ROW.getBytes(UTF_8)).map(text -> new String(text, UTF_8));
    }

    /** Empty if the text is not a version. */
    static Optional<StorageVersion> parse(String text) {
        Matcher parts = FORMAT.matcher(text);
        return parts.matches()
                ? Optional.of(new StorageVersion(Integer.parseInt(parts.group(1)), Integer.parseInt(parts.group(2))))
                : Optional.empty();
    }

    boolean isWritten() {
        return compareTo(LAST_UNWRITTEN) > 0;
    }

    /** The text to write into the file. */
    String text() {
        return this + ".0";
    }

    @Override
    public int compareTo(StorageVersion other) {
        return major != other.major ? Integer.compare(major, other.major) : Integer.compare(minor, other.minor);
    }

    @Override
    public String toString() {
        return major + "." + minor;
    }
}
