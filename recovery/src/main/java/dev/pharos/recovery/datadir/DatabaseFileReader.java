package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseException;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.FileErrorText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;

/** Reads database files of etcd (bbolt), with the error messages of {@code etcdutl}. */
public final class DatabaseFileReader {
    private static final String INTEGRITY = "snapshot file integrity check failed. 1 errors found. ";

    private DatabaseFileReader() {}

    /**
     * Requires a file that exists and isn't a directory.
     *
     * @param action the system call to name in the error
     */
    static void requireFile(String action, Path file) {
        try {
            if (Files.readAttributes(file, BasicFileAttributes.class).isDirectory()) {
                throw ExitException.error("open " + file + ": is a directory");
            }
        } catch (IOException failed) {
            throw ExitException.error(FileErrorText.of(action, file, failed));
        }
    }

    /**
     * Opens a file, passes it to a reader and closes it.
     *
     * @throws ExitException if the file can't be opened, is not a database or is damaged
     */
    static <T> T read(Path file, Function<BoltDatabase, T> reader) {
        requireFile("stat", file);
        try (BoltDatabase db = open(file)) {
            return reader.apply(db);
        } catch (BoltDatabaseException damage) {
            throw ExitException.error(INTEGRITY + damage.getMessage());
        }
    }

    private static BoltDatabase open(Path file) {
        try {
            return BoltDatabase.open(file);
        } catch (BoltDatabaseException none) {
            throw ExitException.error("invalid database: " + none.getMessage());
        } catch (UncheckedIOException failed) {
            throw ExitException.error(FileErrorText.of("open", file, failed));
        }
    }

    /** The bucket with the history of the keys. */
    static StoredBucket keyBucket(BoltDatabase db) {
        return db.bucket("key")
                .orElseThrow(
                        () -> ExitException.error("the file has no bucket \"key\", so it is not an etcd database"));
    }

    /** All rows of a bucket, which must be small; empty if there is no such bucket. */
    public static Map<String, byte[]> rows(BoltDatabase db, String bucket) {
        Map<String, byte[]> rows = new TreeMap<>();
        StoredBucket stored = db.bucket(bucket).orElse(null);
        if (stored != null) {
            try (BucketCursor row = stored.rows()) {
                while (row.next()) {
                    rows.put(new String(row.key(), ISO_8859_1), row.value());
                }
            }
        }
        return rows;
    }
}
