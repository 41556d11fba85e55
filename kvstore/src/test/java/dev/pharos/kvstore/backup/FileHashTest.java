package dev.pharos.kvstore.backup;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BucketCursor;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.mvcc.DatabaseFileHash;
import dev.pharos.kvstore.mvcc.DatabaseFileHash.KeyBucketRows;
import dev.pharos.kvstore.mvcc.KeyBucketRow;
import dev.pharos.kvstore.mvcc.StoreImport;
import dev.pharos.wire.value.Bytes;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A backup has the same hashes as its store. */
class FileHashTest {
    @TempDir
    private Path folder;

    private Path file() {
        return folder.resolve("db");
    }

    private static DatabaseFileHash hash(BoltDatabase db) {
        KeyBucketRows rows = visitor -> {
            try (BucketCursor row = db.bucket("key").orElseThrow().rows()) {
                boolean more = true;
                while (more && row.next()) {
                    more = visitor.test(new KeyBucketRow(Bytes.wrapUnsafe(row.key()), Bytes.wrapUnsafe(row.value())));
                }
            }
        };
        return DatabaseFileHash.of(
                rows, revision(db, StoreImport.SCHEDULED_COMPACTION), revision(db, StoreImport.FINISHED_COMPACTION));
    }

    private static long revision(BoltDatabase db, String row) {
        return db.get("meta", row.getBytes(UTF_8))
                .map(value -> ByteBuffer.wrap(value).getLong())
                .orElse(-1L);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void a_backup_has_the_same_hash_as_the_store_at_every_revision(int seed) {
        Map<Long, Integer> expected;
        long compacted;
        long last;
        try (FilledStore store = FilledStore.open(folder.resolve("kv")).change(new Random(seed), 150)) {
            store.backup(file());
            expected = store.hashes();
            compacted = store.store().compactRevision();
            last = store.store().revision();
        }
        try (BoltDatabase db = BoltDatabase.open(file())) {
            DatabaseFileHash hash = hash(db);
            expected.forEach((revision, value) -> {
                assertThat(hash.at(revision).hash()).as("at %d", revision).isEqualTo(value);
                assertThat(hash.at(revision).compactRevision()).isEqualTo(compacted);
            });
            assertThat(hash.at(0).revision()).isEqualTo(last);
            assertThatThrownBy(() -> hash.at(last + 1)).isInstanceOf(RequestRejectedException.class);
            if (compacted > 1) {
                assertThatThrownBy(() -> hash.at(compacted - 1)).isInstanceOf(RequestRejectedException.class);
            }
        }
    }

    @Test
    void an_empty_store_has_a_hash() {
        int expected;
        try (FilledStore store = FilledStore.open(folder.resolve("kv"))) {
            store.backup(file());
            expected = store.store().hash().hashKv(0).hash();
        }
        try (BoltDatabase db = BoltDatabase.open(file())) {
            assertThat(hash(db).at(0).hash()).isEqualTo(expected);
            assertThat(hash(db).at(0).revision()).isEqualTo(1);
            assertThat(hash(db).at(0).compactRevision()).isEqualTo(-1);
        }
    }
}
