package dev.pharos.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StoreHashTest {
    private final ModelStore model = new ModelStore();

    @TempDir
    private Path folder;

    @Test
    void the_hash_of_a_compaction_is_that_of_the_previous_state() {
        try (StoreUnderTest tested = new StoreUnderTest(folder, StoreUnderTest.SMALL_STEPS)) {
            MvccStore store = tested.store();
            Random random = new Random(3);
            TreeMap<Long, KeyValueHash> expected = new TreeMap<>();
            for (int round = 0; round < 14; round++) {
                change(store, random);
                long revision = model.revision() - random.nextInt(3);
                expected.put(revision, model.hashOfCompaction(revision));
                model.compact(revision);
                CompletableFuture<Void> done = store.compact(revision);
                store.publish();
                if (round % 2 == 0) {
                    done.join();
                }
            }
            while (expected.size() > 10) {
                long forgotten = expected.firstKey();
                expected.remove(forgotten);
                assertThatThrownBy(() -> store.hash().hashKv(forgotten)).isInstanceOf(RequestRejectedException.class);
            }
            expected.forEach((revision, hash) ->
                    assertThat(store.hash().hashKv(revision)).isEqualTo(hash));
            assertThatThrownBy(() -> store.hash().hashKv(model.revision() + 1))
                    .isInstanceOf(RequestRejectedException.class);
            tested.restart();
            assertThat(tested.store().hash().hashKv(0)).isEqualTo(model.hash(model.revision()));
        }
    }

    private void change(MvccStore store, Random random) {
        RandomRequests requests = new RandomRequests(random);
        for (int i = 0; i < 6; i++) {
            WriteTxn txn = store.begin();
            ModelStore.Txn expected = model.begin();
            if (i % 3 == 2) {
                KeyRange range = requests.range();
                txn.delete(range);
                expected.delete(range);
            } else {
                Bytes key = requests.key();
                Bytes value = requests.value();
                txn.put(key, value, 0);
                expected.put(key, value, 0);
            }
            txn.end();
            expected.end();
        }
        store.publish();
    }
}
