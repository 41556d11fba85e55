package dev.pharos.recovery.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.client.Client;
import dev.pharos.client.rpc.ResponseStream;
import dev.pharos.kvstore.backup.AuthHistory;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseException;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.bbolt.SnapshotFileDigest;
import dev.pharos.kvstore.bbolt.StoredBucket;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.wire.proto.etcdserverpb.SnapshotResponse;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;

/**
 * An etcd database file and its range of revisions.
 *
 * @param oldestRevision the first revision that is not compacted
 * @param accountsVersion see {@link AuthHistory}
 */
record SnapshotFile(Path path, long oldestRevision, long revision, long accountsVersion) {
    private static final Duration IDLE_TIMEOUT = Duration.ofMinutes(5);

    static SnapshotFile download(Client client, Path file) throws IOException, InterruptedException {
        try (OutputStream out = Files.newOutputStream(file);
                ResponseStream<SnapshotResponse> stream =
                        client.rpc().maintenance().snapshot()) {
            for (var part = stream.next(IDLE_TIMEOUT); part.isPresent(); part = stream.next(IDLE_TIMEOUT)) {
                part.get().getBlob().writeTo(out);
            }
        }
        try {
            SnapshotFileDigest.verify(file);
            return read(file);
        } catch (BoltDatabaseException damage) {
            throw new IOException("the member sent a damaged snapshot: " + damage.getMessage(), damage);
        }
    }

    /** Reads the file's head; a damaged file causes a {@code BoltDatabaseException}. */
    static SnapshotFile read(Path path) {
        try (BoltDatabase db = BoltDatabase.open(path);
                BucketCursor row = records(db).rows()) {
            long oldest = Math.max(
                    1,
                    Math.max(
                            revision(db, StoreImport.SCHEDULED_COMPACTION),
                            revision(db, StoreImport.FINISHED_COMPACTION)));
            long newest = oldest;
            while (row.next()) {
                newest = Math.max(newest, ByteBuffer.wrap(row.key()).getLong());
            }
            return new SnapshotFile(
                    path,
                    oldest,
                    newest,
                    AuthHistory.version(name -> db.get("auth", name).orElse(null)));
        }
    }

    static StoredBucket records(BoltDatabase db) {
        return db.bucket("key").orElseThrow(() -> new IllegalStateException("the file is not an etcd database"));
    }

    private static long revision(BoltDatabase db, String name) {
        return db.get("meta", name.getBytes(UTF_8))
                .map(row -> ByteBuffer.wrap(row).getLong())
                .orElse(0L);
    }
}
