package dev.pharos.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.backend.BackendException;
import dev.pharos.kvstore.backend.BackendSnapshot;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.kvstore.model.EncodedKeyValue.Metadata;
import dev.pharos.kvstore.model.Event.Kind;
import dev.pharos.kvstore.model.Event.SubRevision;
import dev.pharos.kvstore.model.RangeQuery;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreExportTest {
    private static final RangeQuery EVERYTHING = RangeQuery.of(KeyRange.all());

    @TempDir
    private Path folder;

    @Test
    void an_exported_and_imported_store_is_equal() {
        try (StoreUnderTest tested = new StoreUnderTest(folder, StoreOptions.defaults());
                Backend other = Backend.open(folder.resolve("other"), BackendOptions.defaults())) {
            MvccStore store = tested.store();
            fill(store);
            store.compact(40).isDone();
            store.publish();
            copy(tested.backend(), other);
            try (MvccStore copy = MvccStore.open(other, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED)) {
                assertThat(copy.revision()).isEqualTo(store.revision());
                assertThat(copy.compactRevision()).isEqualTo(40);
                for (long revision = 40; revision <= store.revision(); revision++) {
                    assertThat(copy.view().range(EVERYTHING.at(revision)))
                            .isEqualTo(store.view().range(EVERYTHING.at(revision)));
                    if (revision > 40) {
                        assertThat(copy.hash().hashKv(revision).hash()).isEqualTo(hash(store, revision));
                    }
                }
                Await.until(() -> copy.logicalBytes() == store.logicalBytes());
                assertThat(copy.read(41, 1000, 1 << 20).events())
                        .hasSameSizeAs(store.read(41, 1000, 1 << 20).events());
            }
        }
    }

    private static int hash(MvccStore store, long revision) {
        return store.hash().hashKv(revision).hash();
    }

    private static void fill(MvccStore store) {
        RandomRequests requests = new RandomRequests(new Random(9));
        while (store.stagedRevision() < 80) {
            WriteTxn txn = store.begin();
            txn.delete(KeyRange.single(requests.key()));
            txn.put(requests.key(), requests.value(), 0);
            txn.end();
        }
        store.publish();
    }

    private static void copy(Backend from, Backend to) {
        try (StoreImport taken = StoreImport.into(to);
                BackendSnapshot frozen = from.snapshot();
                StoreExport export = StoreExport.of(frozen)) {
            while (export.next()) {
                KeyBucketRow row = export.row();
                taken.add(row.key(), row.value());
            }
            assertThat(export.revision()).isEqualTo(80);
            Bytes scheduled = export.compactionRows().get(Bytes.fromUtf8(StoreImport.SCHEDULED_COMPACTION));
            Bytes finished = export.compactionRows().get(Bytes.fromUtf8(StoreImport.FINISHED_COMPACTION));
            taken.finish(
                    KeyBucketRow.revisionOf(scheduled).revision(),
                    finished == null ? -1 : KeyBucketRow.revisionOf(finished).revision());
        }
    }

    @Test
    void an_incomplete_import_is_rejected() {
        try (Backend backend = Backend.open(folder, BackendOptions.defaults());
                StoreImport taken = StoreImport.into(backend)) {
            for (int revision = 2; revision < 5; revision++) {
                EncodedKeyValue kv = EncodedKeyValue.of(
                        Bytes.fromUtf8("k" + revision),
                        Bytes.wrapUnsafe(new byte[600_000]),
                        new Metadata(revision, revision, 1, 0));
                taken.add(KeyBucketRow.key(Kind.PUT, new SubRevision(revision, 0)), kv.encoded());
            }
            assertThatThrownBy(() -> MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED))
                    .isInstanceOf(BackendException.class)
                    .hasMessageContaining("is incomplete");
        }
    }

    @Test
    void unsorted_records_are_rejected() {
        try (Backend backend = Backend.open(folder, BackendOptions.defaults());
                StoreImport taken = StoreImport.into(backend)) {
            Bytes pair = EncodedKeyValue.of(Bytes.fromUtf8("k"), Bytes.EMPTY, new Metadata(3, 3, 1, 0))
                    .encoded();
            Bytes key = KeyBucketRow.key(Kind.PUT, new SubRevision(3, 0));
            taken.add(key, pair);
            assertThatThrownBy(() -> taken.add(key, pair)).isInstanceOf(IllegalArgumentException.class);
            assertThatThrownBy(() -> taken.add(Bytes.fromUtf8("x"), pair)).isInstanceOf(IllegalArgumentException.class);
        }
    }
}
