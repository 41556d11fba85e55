package dev.pharos.kvstore.watch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.watch.IntervalTree.RangeItem;
import dev.pharos.kvstore.watch.WatcherRegistry.RangeIndex;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RangeIndexTest {
    private final RangeIndex<Item> index = new RangeIndex<>(new SplittableRandom(1));

    /** Compared by identity. */
    private static final class Item implements RangeItem {
        private final KeyRange range;

        Item(KeyRange range) {
            this.range = range;
        }

        @Override
        public KeyRange range() {
            return range;
        }

        @Override
        public String toString() {
            return range.toString();
        }
    }

    private Item added(KeyRange range) {
        Item item = new Item(range);
        index.add(item);
        return item;
    }

    private List<Item> matching(String... keys) {
        List<Item> found = new ArrayList<>();
        index.match(Stream.of(keys).map(Bytes::fromUtf8).sorted().toList(), found::add);
        return found;
    }

    @Test
    void a_single_key_matches_itself_only() {
        Item item = added(KeyRange.single(Bytes.fromUtf8("a")));
        assertThat(matching("a")).containsExactly(item);
        assertThat(matching("a0")).isEmpty();
        assertThat(matching("")).isEmpty();
    }

    @Test
    void an_item_is_found_by_its_range_and_matches_once_for_several_keys() {
        for (KeyRange range : List.of(KeyRange.single(Bytes.fromUtf8("a")), KeyRange.prefix(Bytes.fromUtf8("a")))) {
            Item item = added(range);
            assertThat(index.get(range)).isSameAs(item);
            assertThat(matching("a", "a", "ab", "b")).containsExactly(item);
            index.remove(range);
            assertThat(index.get(range)).isNull();
            assertThat(index.isEmpty()).isTrue();
        }
    }

    @Test
    void open_ended_ranges_match_every_greater_key() {
        Item fromB = added(KeyRange.fromKey(Bytes.fromUtf8("b")));
        Item all = added(KeyRange.all());
        assertThat(matching("a")).containsExactly(all);
        assertThat(matching("zzz")).containsExactlyInAnyOrder(all, fromB);
    }

    @Test
    void removing_a_missing_item_has_no_effect() {
        Item item = added(KeyRange.prefix(Bytes.fromUtf8("a")));
        index.remove(KeyRange.prefix(Bytes.fromUtf8("b")));
        index.remove(KeyRange.single(Bytes.fromUtf8("a")));
        assertThat(matching("a")).containsExactly(item);
    }

    @Test
    void matches_are_the_same_as_when_testing_every_range() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            List<Item> items = new ArrayList<>();
            for (int step = 0; step < 120; step++) {
                KeyRange range = range(random);
                if (index.get(range) == null) {
                    items.add(added(range));
                }
                if (!items.isEmpty() && random.nextInt(3) == 0) {
                    index.remove(items.remove(random.nextInt(items.size())).range());
                }
                String[] keys = Stream.generate(() -> key(random))
                        .limit(1 + random.nextInt(6))
                        .toArray(String[]::new);
                assertThat(matching(keys))
                        .as("seed %d", seed)
                        .containsExactlyInAnyOrderElementsOf(items.stream()
                                .filter(item ->
                                        Stream.of(keys).map(Bytes::fromUtf8).anyMatch(item.range()::contains))
                                .toList());
                String key = keys[0];
                assertThat(index.hasRangeWith(Bytes.fromUtf8(key)))
                        .isEqualTo(matching(key).stream()
                                .anyMatch(item -> !item.range().isSingle()));
            }
            items.forEach(item -> index.remove(item.range()));
            assertThat(index.isEmpty()).isTrue();
        }
    }

    private static String key(SplittableRandom random) {
        StringBuilder key = new StringBuilder();
        int length = 1 + random.nextInt(3);
        for (int i = 0; i < length; i++) {
            key.append((char) ('a' + random.nextInt(3)));
        }
        return key.toString();
    }

    private static KeyRange range(SplittableRandom random) {
        Bytes key = Bytes.fromUtf8(key(random));
        return switch (random.nextInt(4)) {
            case 0 -> KeyRange.single(key);
            case 1 -> KeyRange.prefix(key);
            case 2 -> KeyRange.fromKey(key);
            default -> new KeyRange(key, Bytes.fromUtf8(key(random)).concat(key));
        };
    }
}
