package dev.pharos.kvstore.bbolt;

import static dev.pharos.kvstore.bbolt.BoltTestFiles.assertHolds;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class BoltDatabaseRoundTripTest {
    @TempDir
    private Path folder;

    private Path write(List<? extends BucketRows> buckets) {
        return BoltTestFiles.write(folder.resolve("db"), BoltDatabaseWriter.of(buckets));
    }

    @Test
    void a_file_without_buckets_is_four_pages() {
        BoltDatabaseWriter plan = BoltDatabaseWriter.of(List.of());
        assertThat(plan.sizeBytes()).isEqualTo(4 * 4096);
        Path file = BoltTestFiles.write(folder.resolve("db"), plan);
        assertHolds(file, List.of());
        PageLayoutChecker.of(file, 4096);
    }

    @Test
    void empty_buckets_are_kept_and_need_no_pages() {
        List<RandomBucket> buckets =
                List.of(new RandomBucket("key"), new RandomBucket("alarm"), new RandomBucket("lease"));
        Path file = write(buckets);
        assertHolds(file, buckets);
        assertThat(PageLayoutChecker.of(file, 4096).leaves()).isEqualTo(1);
    }

    @Test
    void one_row_can_be_written_and_read() {
        Path file = write(List.of(new RandomBucket("meta").put("term", "12")));
        try (BoltDatabase db = BoltDatabase.open(file)) {
            assertThat(db.get("meta", utf8("term"))).hasValue(utf8("12"));
            assertThat(db.get("meta", utf8("ter"))).isEmpty();
            assertThat(db.get("meta", utf8("terms"))).isEmpty();
            assertThat(db.get("key", utf8("term"))).isEmpty();
        }
    }

    @Test
    void huge_values_can_be_written_and_read() {
        Random chance = new Random(1);
        RandomBucket bucket = RandomBucket.random("key", 9, chance, i -> 17, i -> i % 2 == 0 ? (2 << 20) + i : 40 * i);
        Path file = write(List.of(bucket, new RandomBucket("meta").put("a", "b")));
        assertHolds(file, List.of(bucket, new RandomBucket("meta").put("a", "b")));
        PageLayoutChecker.of(file, 4096);
    }

    @Test
    void many_small_rows_need_several_levels_of_branches() {
        RandomBucket bucket = new RandomBucket("key");
        for (int i = 0; i < 200_000; i++) {
            byte[] key = ByteBuffer.allocate(17)
                    .putLong(i)
                    .put((byte) '_')
                    .putLong(0)
                    .array();
            bucket.put(key, ("value " + i).repeat(3).getBytes(StandardCharsets.UTF_8));
        }
        Path file = write(List.of(bucket));
        assertHolds(file, List.of(bucket));
        assertThat(PageLayoutChecker.of(file, 4096).deepest()).isEqualTo(3);
        try (BoltDatabase db = BoltDatabase.open(file)) {
            for (int i = 0; i < 200_000; i += 997) {
                Row row = bucket.list().get(i);
                assertThat(db.get("key", row.key())).hasValue(row.value());
            }
        }
    }

    @Test
    void long_keys_need_a_deep_tree() {
        RandomBucket bucket = RandomBucket.random("key", 300, new Random(3), i -> 1800 + i % 900, i -> i % 7);
        Path file = write(List.of(bucket));
        assertHolds(file, List.of(bucket));
        assertThat(PageLayoutChecker.of(file, 4096).deepest()).isGreaterThanOrEqualTo(6);
    }

    @Test
    void the_longest_keys_allowed_share_branches_in_pairs() {
        RandomBucket bucket = RandomBucket.random("key", 33, new Random(4), i -> 32_768, i -> 10);
        Path file = write(List.of(bucket));
        assertHolds(file, List.of(bucket));
        PageLayoutChecker.of(file, 4096);
    }

    @Test
    void rows_of_page_size_do_not_waste_half_of_the_file() {
        for (int valueBytes : new int[] {2_050, 4_090, 4_200, 6_000, 8_300}) {
            RandomBucket bucket = RandomBucket.random("key", 500, new Random(5), i -> 17, i -> valueBytes);
            long content = 500L * (valueBytes + 17);
            assertThat(BoltDatabaseWriter.of(List.of(bucket)).sizeBytes()).isLessThan(content / 100 * 125);
        }
    }

    @Test
    void many_buckets_need_several_pages_for_the_root_bucket() {
        List<RandomBucket> buckets = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            buckets.add(RandomBucket.random("bucket-" + i, i, new Random(i), n -> 9, n -> 9));
        }
        Collections.shuffle(buckets, new Random(6));
        Path file = write(buckets);
        assertHolds(file, buckets);
        PageLayoutChecker.of(file, 4096);
    }

    @Test
    void bucket_names_are_bytes() {
        List<RandomBucket> buckets =
                List.of(new RandomBucket("\u0000"), new RandomBucket("\u00ff"), new RandomBucket("z"));
        assertHolds(write(buckets), buckets);
    }

    @Test
    void a_copied_database_is_identical() throws Exception {
        Path first = write(List.of(
                RandomBucket.random("key", 2000, new Random(7), i -> 17 + i % 2, i -> i % 700),
                new RandomBucket("meta")));
        Path second = folder.resolve("copy");
        try (BoltDatabase db = BoltDatabase.open(first)) {
            BoltTestFiles.write(second, BoltDatabaseWriter.of(db.buckets()));
        }
        assertThat(second).hasSameBinaryContentAs(first);
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 1024, 4096, 16_384, 65_536})
    void random_buckets_can_be_written_and_read_with_any_page_size(int pageSize) {
        for (int seed = 0; seed < 60; seed++) {
            Random chance = new Random(seed);
            List<RandomBucket> buckets = randomBuckets(chance);
            Path file = BoltTestFiles.write(folder.resolve("db"), BoltDatabaseWriter.of(buckets, pageSize));
            assertHolds(file, buckets);
            PageLayoutChecker.of(file, pageSize);
            lookUp(file, buckets.get(0));
        }
    }

    private static List<RandomBucket> randomBuckets(Random chance) {
        List<RandomBucket> buckets = new ArrayList<>();
        int count = 1 + chance.nextInt(6);
        for (int i = 0; i < count; i++) {
            int rows = chance.nextInt(chance.nextBoolean() ? 5 : 1500);
            int maxKey = 1 + chance.nextInt(chance.nextInt(5) == 0 ? 3000 : 60);
            int maxValue = 1 + chance.nextInt(chance.nextInt(5) == 0 ? 9000 : 300);
            buckets.add(RandomBucket.random(
                    "b" + i, rows, chance, n -> 1 + chance.nextInt(maxKey), n -> chance.nextInt(maxValue)));
        }
        return buckets;
    }

    private static void lookUp(Path file, RandomBucket bucket) {
        try (BoltDatabase db = BoltDatabase.open(file)) {
            StoredBucket stored = db.bucket(bucket.name()).orElseThrow();
            for (int i = 0; i < bucket.list().size(); i += 11) {
                Row row = bucket.list().get(i);
                assertThat(stored.get(row.key())).hasValue(row.value());
            }
            assertThat(stored.get(new byte[4000])).isEmpty();
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
