package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.runtime.text.ProgressLine;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Set;

/** Writes buckets into a new database file, which has no free pages. */
public final class DatabaseWriter {
    private DatabaseWriter() {}

    /** Creates the file, readable by its owner only, syncs it and returns its size in bytes. */
    public static long write(List<BucketRows> buckets, Path file, ProgressLine progress) throws IOException {
        BoltDatabaseWriter plan = BoltDatabaseWriter.of(buckets);
        try (FileChannel channel = FileChannel.open(
                        file,
                        Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
                OutputStream out = new ProgressStream(Channels.newOutputStream(channel), plan.sizeBytes(), progress)) {
            plan.writeTo(out);
            channel.force(true);
        } finally {
            progress.clear();
        }
        return plan.sizeBytes();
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
