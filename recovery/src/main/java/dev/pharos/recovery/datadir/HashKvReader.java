package dev.pharos.recovery.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.DatabaseFileHash;
import dev.pharos.kvstore.mvcc.DatabaseFileHash.KeyBucketRows;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.KeyValueHash;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.runtime.process.ExitException;
import dev.pharos.wire.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.file.Path;

/** Computes the hash of the key-value history in a database file, as {@code HashKV} of a member does. */
public final class HashKvReader {
    private static final String SERVER_PREFIX = "etcdserver: ";

    private HashKvReader() {}

    /**
     * Computes the hash of the keys in a database file.
     *
     * @param revision the last revision to include; 0 for the latest
     */
    public static KeyValueHash read(Path file, long revision) {
        return DatabaseFileReader.read(file, db -> read(db, revision));
    }

    private static KeyValueHash read(BoltDatabase db, long revision) {
        try {
            DatabaseFileHash hash = DatabaseFileHash.of(
                    records(db),
                    compactionRevision(db, StoreImport.SCHEDULED_COMPACTION),
                    compactionRevision(db, StoreImport.FINISHED_COMPACTION));
            return hash.at(revision);
        } catch (RequestRejectedException rejected) {
            throw ExitException.error(rejected.error().message().replace(SERVER_PREFIX, ""));
        } catch (IllegalArgumentException | BackendException damage) {
            throw ExitException.error("the history in the file is damaged: " + damage.getMessage());
        }
    }

    private static KeyBucketRows records(BoltDatabase db) {
        StoredBucket bucket = DatabaseFileReader.keyBucket(db);
        return visitor -> {
            try (BucketCursor row = bucket.rows()) {
                boolean more = true;
                while (more && row.next()) {
                    more = visitor.test(new KeyBucketRow(Bytes.wrapUnsafe(row.key()), Bytes.wrapUnsafe(row.value())));
                }
            }
        };
    }

    /** The revision in a row about a compaction; -1 if there is none. */
    private static long compactionRevision(BoltDatabase db, String name) {
        return db.get("meta", name.getBytes(UTF_8))
                .filter(row -> row.length >= Long.BYTES)
                .map(row -> ByteBuffer.wrap(row).getLong())
                .orElse(-1L);
    }
}
