package dev.pharos.kvstore.mvcc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.model.Event;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RecentChangesTest {
    private static final List<KeyRange> RANGES =
            List.of(KeyRange.single(Bytes.fromUtf8("k1")), KeyRange.from(Bytes.fromUtf8("k3"), Bytes.fromUtf8("k7")));

    @Test
    void the_changes_of_some_ranges_are_the_last_events_in_them(@TempDir Path folder) {
        Random random = new Random(5);
        try (StoreUnderTest tested = new StoreUnderTest(folder, StoreUnderTest.SMALL_STEPS)) {
            MvccStore store = tested.store();
            List<Event> events = new ArrayList<>();
            for (int step = 0; step < 300; step++) {
                WriteTxn txn = store.begin();
                random.ints(2, 0, 9).distinct().forEach(number -> change(txn, Bytes.fromUtf8("k" + number), random));
                txn.end();
                events.addAll(store.publish().events());

                long revision = 1 + random.nextLong(store.revision());
                int limit = 1 + random.nextInt(20);
                List<Event> expected = new ArrayList<>(events);
                expected.removeIf(event ->
                        event.revision() > revision || RANGES.stream().noneMatch(range -> range.contains(event.key())));
                Collections.reverse(expected);
                assertThat(store.view().changes(RANGES, revision, limit, Long.MAX_VALUE, () -> false))
                        .isEqualTo(expected.subList(0, Math.min(limit, expected.size())));
            }
            assertThat(store.view().changes(RANGES, 0, 100, 1, () -> false)).hasSize(1);
            assertThat(store.view().changes(RANGES, 100, 100, Long.MAX_VALUE, () -> true))
                    .isEmpty();
        }
    }

    private static void change(WriteTxn txn, Bytes key, Random random) {
        if (random.nextInt(3) == 0) {
            txn.delete(KeyRange.single(key));
        } else {
            txn.put(key, Bytes.fromUtf8("v" + random.nextInt()), 0);
        }
    }

    @Test
    void a_compaction_leaves_the_value_that_a_key_had_at_its_revision(@TempDir Path folder) {
        try (StoreUnderTest tested = new StoreUnderTest(folder, StoreUnderTest.SMALL_STEPS)) {
            MvccStore store = tested.store();
            for (int revision = 2; revision <= 6; revision++) {
                WriteTxn txn = store.begin();
                txn.put(Bytes.fromUtf8(revision == 5 ? "other" : "k1"), Bytes.EMPTY, 0);
                txn.end();
            }
            CompletableFuture<Void> removed = store.compact(5);
            store.publish();
            removed.join();

            assertThat(store.view().changes(RANGES, 0, 10, Long.MAX_VALUE, () -> false))
                    .extracting(Event::revision)
                    .containsExactly(6L, 4L);
            assertThatThrownBy(() -> store.view().changes(RANGES, 4, 10, Long.MAX_VALUE, () -> false))
                    .hasMessageContaining("compacted");
        }
    }
}
