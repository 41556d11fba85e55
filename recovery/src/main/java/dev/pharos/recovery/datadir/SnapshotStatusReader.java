package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.index.IndexEditor;
import dev.pharos.kvstore.index.IndexEntry;
import dev.pharos.kvstore.index.KeyIndex;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.runtime.text.ProgressLine;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.util.zip.CRC32C;

/** Computes the status of a snapshot by reading all of it. */
public final class SnapshotStatusReader {
    private static final String KEY = "key";

    private final ProgressLine progress;
    private final CRC32C hash = new CRC32C();
    private long revision;
    private final IndexEditor keys = KeyIndex.EMPTY.edit();
    private boolean hasEmptyKey;
    private long bytes;

    private SnapshotStatusReader(ProgressLine progress) {
        this.progress = progress;
    }

    public static SnapshotStatus read(Path file, ProgressLine progress) {
        try {
            return DatabaseFileReader.read(file, db -> new SnapshotStatusReader(progress).read(db));
        } catch (IllegalArgumentException damage) {
            throw ExitException.error("error during bucket key iteration, name: \"key\" err: " + damage.getMessage());
        }
    }

    private SnapshotStatus read(BoltDatabase db) {
        for (StoredBucket bucket : db.buckets()) {
            hash.update(bucket.name().getBytes(ISO_8859_1));
            read(bucket, db.sizeBytes());
        }
        progress.clear();
        String version = StorageVersion.read(db).orElse("");
        return new SnapshotStatus(
                (int) hash.getValue(), revision, keys.liveCount() + (hasEmptyKey ? 1 : 0), db.sizeBytes(), version);
    }

    private void read(StoredBucket bucket, long totalBytes) {
        boolean isKeyBucket = bucket.name().equals(KEY);
        try (BucketCursor row = bucket.rows()) {
            while (row.next()) {
                byte[] key = row.key();
                byte[] value = row.value();
                hash.update(key);
                hash.update(value);
                if (isKeyBucket) {
                    KeyBucketRow record = new KeyBucketRow(Bytes.wrapUnsafe(key), Bytes.wrapUnsafe(value));
                    revision = record.revision().revision();
                    count(record);
                }
                bytes += key.length + value.length;
                progress.showPercentage("reading", bytes, totalBytes);
            }
        }
    }

    /** The key index can't hold an empty key, which a restore with {@code --bump-revision} leaves behind. */
    private void count(KeyBucketRow record) {
        Bytes key = EncodedKeyValue.decode(record.value()).key();
        boolean isPut = record.kind() == Kind.PUT;
        if (key.isEmpty()) {
            hasEmptyKey = isPut;
        } else if (isPut) {
            keys.put(new IndexEntry(
                    key, record.revision().revision(), record.revision().sub(), 0, 1, 0));
        } else {
            keys.remove(key);
        }
    }

    /**
     * The status of a snapshot or database file.
     *
     * @param hash a checksum of all bucket names, keys and values
     * @param revision the latest revision
     * @param totalKeys the number of keys at this revision
     * @param totalBytes the size of the pages in use
     * @param version the storage version, {@code X.Y.Z}; empty before 3.6
     */
    public record SnapshotStatus(int hash, long revision, long totalKeys, long totalBytes, String version) {}
}
