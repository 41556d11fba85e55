package dev.pharos.kvstore.validation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class KeyRangeSetTest {
    @Test
    void an_empty_set_contains_no_key() {
        assertThat(new KeyRangeSet().contains(key("a"))).isFalse();
    }

    @Test
    void a_single_key_contains_only_itself() {
        KeyRangeSet spans = new KeyRangeSet();
        spans.add(KeyRange.single(key("b")));

        assertThat(spans.contains(key("b"))).isTrue();
        assertThat(spans.contains(key("a"))).isFalse();
        assertThat(spans.contains(key("b\0"))).isFalse();
        assertThat(spans.contains(key("c"))).isFalse();
    }

    @Test
    void overlapping_and_adjacent_ranges_are_merged() {
        KeyRangeSet spans = new KeyRangeSet();
        spans.add(KeyRange.from(key("c"), key("e")));
        spans.add(KeyRange.from(key("a"), key("b")));
        spans.add(KeyRange.from(key("b"), key("d")));
        spans.add(KeyRange.from(key("c"), key("cc")));

        assertThat(List.of("a", "b", "c", "d", "dzz")).allMatch(text -> spans.contains(key(text)));
        assertThat(spans.contains(key("e"))).isFalse();
    }

    @Test
    void a_set_contains_the_keys_of_all_its_ranges() {
        Random random = new Random(11);
        for (int round = 0; round < 2_000; round++) {
            KeyRangeSet first = new KeyRangeSet();
            KeyRangeSet second = new KeyRangeSet();
            List<KeyRange> ranges = new ArrayList<>();
            for (int i = random.nextInt(6); i >= 0; i--) {
                KeyRange range = range(random);
                ranges.add(range);
                (random.nextBoolean() ? first : second).add(range);
            }
            KeyRangeSet both = KeyRangeSet.union(first, second);
            NavigableSet<Bytes> probes = new TreeSet<>();
            boolean any = false;
            for (int probe = random.nextInt(30); probe >= 0; probe--) {
                Bytes key = key(random);
                boolean expected = ranges.stream().anyMatch(range -> range.contains(key));
                assertThat(both.contains(key)).as("%s in %s", key, ranges).isEqualTo(expected);
                probes.add(key);
                any |= expected;
            }
            assertThat(both.containsAny(probes))
                    .as("one of %s in %s", probes, ranges)
                    .isEqualTo(any);
        }
    }

    @Test
    void the_parts_of_a_range_have_each_common_key_once_and_in_order() {
        Random random = new Random(12);
        for (int round = 0; round < 5_000; round++) {
            KeyRangeSet set = new KeyRangeSet();
            for (int i = random.nextInt(5); i > 0; i--) {
                set.add(range(random));
            }
            KeyRange range = range(random);
            List<KeyRange> parts = set.partsOf(range);

            assertThat(parts).extracting(KeyRange::key).isSorted();
            for (int probe = 0; probe < 30; probe++) {
                Bytes key = key(random);
                assertThat(parts.stream().filter(part -> part.contains(key)).count())
                        .as("%s in %s of %s", key, parts, range)
                        .isEqualTo(set.contains(key) && range.contains(key) ? 1 : 0);
            }
        }
    }

    private static KeyRange range(Random random) {
        return random.nextInt(3) == 0 ? KeyRange.single(key(random)) : KeyRange.from(key(random), key(random));
    }

    private static Bytes key(Random random) {
        byte[] key = new byte[1 + random.nextInt(3)];
        for (int i = 0; i < key.length; i++) {
            key[i] = new byte[] {0, 'a', 'b', (byte) 0xff}[random.nextInt(4)];
        }
        return Bytes.wrapUnsafe(key);
    }

    private static Bytes key(String text) {
        return Bytes.fromUtf8(text);
    }
}
