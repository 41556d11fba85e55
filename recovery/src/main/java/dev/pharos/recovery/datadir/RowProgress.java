package dev.pharos.recovery.datadir;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.runtime.text.ProgressLine;
import java.util.List;

/**
 * Shows the progress of the first pass over the rows of a database. The second pass writes them, and
 * {@link DatabaseWriter} shows its progress.
 */
final class RowProgress {
    private final long totalBytes;
    private final ProgressLine progress;
    private long readBytes;

    RowProgress(BoltDatabase source, ProgressLine progress) {
        this.totalBytes = source.sizeBytes();
        this.progress = progress;
    }

    /** Wraps buckets so that reading them updates the progress. */
    List<BucketRows> watch(List<BucketRows> buckets) {
        return buckets.stream().<BucketRows>map(CountedBucket::new).toList();
    }

    private void count(int bytes) {
        readBytes += bytes;
        if (readBytes <= totalBytes) {
            progress.showPercentage("reading", readBytes, totalBytes);
        }
    }

    private final class CountedBucket implements BucketRows {
        private final BucketRows bucket;
        private boolean isFirstPassDone;

        CountedBucket(BucketRows bucket) {
            this.bucket = bucket;
        }

        @Override
        public String name() {
            return bucket.name();
        }

        @Override
        public BucketCursor rows() {
            BucketCursor rows = bucket.rows();
            if (isFirstPassDone) {
                return rows;
            }
            isFirstPassDone = true;
            return new CountingCursor(rows);
        }
    }

    private final class CountingCursor implements BucketCursor {
        private final BucketCursor rows;

        CountingCursor(BucketCursor rows) {
            this.rows = rows;
        }

        @Override
        public boolean next() {
            boolean onRow = rows.next();
            if (onRow) {
                count(rows.key().length + rows.valueBytes());
            }
            return onRow;
        }

        @Override
        public byte[] key() {
            return rows.key();
        }

        @Override
        public byte[] value() {
            return rows.value();
        }

        @Override
        public int valueBytes() {
            return rows.valueBytes();
        }

        @Override
        public void close() {
            rows.close();
        }
    }
}
