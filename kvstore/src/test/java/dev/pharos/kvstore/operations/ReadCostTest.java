package dev.pharos.kvstore.operations;

import static dev.pharos.kvstore.validation.TestRequests.absent;
import static dev.pharos.kvstore.validation.TestRequests.bytes;
import static dev.pharos.kvstore.validation.TestRequests.op;
import static dev.pharos.kvstore.validation.TestRequests.range;
import static dev.pharos.kvstore.validation.TestRequests.txn;
import static dev.pharos.kvstore.validation.TestRequests.when;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.mvcc.MvccStore;
import dev.pharos.kvstore.mvcc.MvccStore.LeaseAttachmentListener;
import dev.pharos.kvstore.mvcc.MvccStore.StoreOptions;
import dev.pharos.kvstore.mvcc.ReadView;
import dev.pharos.kvstore.mvcc.WriteTxn;
import dev.pharos.wire.proto.etcdserverpb.Compare;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class ReadCostTest {
    @Test
    void many_live_keys_and_old_values_keep_a_transaction_off_the_event_loop(@TempDir Path folder) {
        try (Backend backend = Backend.open(folder, BackendOptions.defaults());
                MvccStore store = MvccStore.open(backend, StoreOptions.defaults(), LeaseAttachmentListener.IGNORED)) {
            putAndDelete(store, 6000);
            ReadView view = store.view();
            RequestOp live = op(range("b", "c"));
            RequestOp deleted = op(range("a", "b"));
            Compare overLive = absent("b").toBuilder().setRangeEnd(bytes("c")).build();
            RangeRequest old = range("a1").toBuilder().setRevision(2).build();

            assertThat(ReadCost.isQuick(when(absent("a"), txn(live, deleted, deleted)), view))
                    .isTrue();
            assertThat(ReadCost.isQuick(txn(live, op(txn(live))), view)).isFalse();
            assertThat(ReadCost.isQuick(when(overLive, txn(live)), view)).isFalse();
            assertThat(ReadCost.isQuick(txn(op(old)), view)).isFalse();
        }
    }

    private static void putAndDelete(MvccStore store, int keys) {
        WriteTxn puts = store.begin();
        for (int i = 0; i < keys; i++) {
            puts.put(Bytes.fromUtf8("a" + i), Bytes.fromUtf8("v"), 0);
            puts.put(Bytes.fromUtf8("b" + i), Bytes.fromUtf8("v"), 0);
        }
        puts.end();
        WriteTxn delete = store.begin();
        delete.delete(KeyRange.prefix(Bytes.fromUtf8("a")));
        delete.end();
        store.publish();
    }
}
