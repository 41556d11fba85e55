package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Replaces a database file by a new one. The caller holds the lock of the data directory. */
final class DatabaseRewrite {
    private DatabaseRewrite() {}

    /**
     * Replaces the file atomically, when the new one is complete.
     *
     * @param content the buckets of the new file; they may read from the old one
     * @return the size of the new file in bytes
     */
    static long run(Path database, Function<BoltDatabase, List<BucketRows>> content, ProgressLine progress)
            throws IOException {
        Path unfinished = UnfinishedFiles.unfinished(database);
        UnfinishedFiles.delete(unfinished);
        boolean done = false;
        try {
            long size = DatabaseFileReader.read(
                    database,
                    db -> write(new RowProgress(db, progress).watch(content.apply(db)), unfinished, progress));
            DurableFiles.rename(unfinished, database);
            done = true;
            return size;
        } finally {
            if (!done) {
                UnfinishedFiles.delete(unfinished);
            }
        }
    }

    private static long write(List<BucketRows> buckets, Path file, ProgressLine progress) {
        try {
            return DatabaseWriter.write(buckets, file, progress);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
