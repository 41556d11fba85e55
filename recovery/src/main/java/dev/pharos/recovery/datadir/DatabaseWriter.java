package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.internal.DurableFiles;
import dev.pharos.wire.internal.platform.PlatformFiles;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;

/** Writes buckets into a new database file, which has no free pages. */
public final class DatabaseWriter {
    private DatabaseWriter() {}

    /** Creates the file, readable by its owner only, syncs it and returns its size in bytes. */
    public static long write(List<BucketRows> buckets, Path file, ProgressLine progress) throws IOException {
        BoltDatabaseWriter plan = BoltDatabaseWriter.of(buckets);
        try (FileChannel channel = PlatformFiles.createPrivateFile(file);
                OutputStream out = new ProgressStream(Channels.newOutputStream(channel), plan.sizeBytes(), progress)) {
            plan.writeTo(out);
            channel.force(true);
        } finally {
            progress.clear();
        }
        return plan.sizeBytes();
    }

    /**
     * Replaces a file atomically, when the new one is complete. The caller holds the lock of the data directory.
     *
     * @param content the buckets of the new file; they may read from the old one
     * @return the size of the new file in bytes
     */
    static long rewrite(Path database, Function<BoltDatabase, List<BucketRows>> content, ProgressLine progress)
            throws IOException {
        Path unfinished = UnfinishedFiles.unfinished(database);
        UnfinishedFiles.delete(unfinished);
        boolean done = false;
        try {
            long size = DatabaseFileReader.read(
                    database,
                    db -> writeUnchecked(new RowProgress(db, progress).watch(content.apply(db)), unfinished, progress));
            DurableFiles.rename(unfinished, database);
            done = true;
            return size;
        } finally {
            if (!done) {
                UnfinishedFiles.delete(unfinished);
            }
        }
    }

    private static long writeUnchecked(List<BucketRows> buckets, Path file, ProgressLine progress) {
        try {
            return write(buckets, file, progress);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    private static final class ProgressStream extends FilterOutputStream {
        private final long total;
        private final ProgressLine progress;
        private long written;

        ProgressStream(OutputStream out, long total, ProgressLine progress) {
            super(out);
            this.total = total;
            this.progress = progress;
        }

        @Override
        public void write(int one) throws IOException {
            out.write(one);
            written(1);
        }

        @Override
        public void write(byte[] bytes, int from, int count) throws IOException {
            out.write(bytes, from, count);
            written(count);
        }

        private void written(int count) {
            written += count;
            progress.showPercentage("writing", written, total);
        }
    }
}
