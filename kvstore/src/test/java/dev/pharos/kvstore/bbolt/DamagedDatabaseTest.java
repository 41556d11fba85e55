package dev.pharos.kvstore.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@Tag("long")
class DamagedDatabaseTest {
    private static final int BRANCH = 1;
    private static final int LEAF = 2;
    private static final int FLAGS_AT = 8;
    private static final int COUNT_AT = 10;
    private static final int OVERFLOW_AT = 12;
    private static final int FIRST_ELEMENT = 16;

    @TempDir
    private Path folder;

    private Path file;

    /** A file with three levels, overflow pages, an inline bucket and 512-byte pages. */
    @BeforeEach
    void writeFile() {
        RandomBucket key = RandomBucket.random("key", 150, new Random(1), i -> 30 + i % 5, i -> i == 70 ? 1200 : 10);
        List<RandomBucket> buckets = List.of(key, new RandomBucket("meta").put("term", "1"), new RandomBucket("lease"));
        file = BoltTestFiles.write(folder.resolve("db"), BoltDatabaseWriter.of(buckets, FilePatch.PAGE_SIZE));
        assertThat(PageLayoutChecker.of(file, FilePatch.PAGE_SIZE).deepest()).isEqualTo(3);
        assertThat(BoltTestFiles.readAll(file)).isEqualTo(151);
    }

    @Test
    void any_damaged_byte_is_harmless_or_reported() throws IOException {
        Random chance = new Random(1);
        int reported = 0;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            byte[] good = Files.readAllBytes(file);
            for (int i = 0; i < good.length; i++) {
                reported += damaged(channel, i, (byte) ~good[i]);
                reported += damaged(channel, i, (byte) (good[i] ^ 1 << chance.nextInt(8)));
                channel.write(ByteBuffer.wrap(good, i, 1), i);
            }
        }
        assertThat(reported).isPositive();
        assertThat(BoltTestFiles.readAll(file)).isEqualTo(151);
    }

    private int damaged(FileChannel channel, int at, byte value) throws IOException {
        channel.write(ByteBuffer.wrap(new byte[] {value}), at);
        try {
            assertThat(BoltTestFiles.readAll(file)).as("byte %d", at).isLessThanOrEqualTo(151);
            return 0;
        } catch (BoltDatabaseException expected) {
            return 1;
        }
    }

    @Test
    void a_page_with_random_content_is_harmless_or_reported() throws IOException {
        byte[] good = Files.readAllBytes(file);
        for (int seed = 0; seed < 3000; seed++) {
            Random chance = new Random(seed);
            byte[] bad = good.clone();
            int length = 1 + chance.nextInt(40);
            int at = 1024 + chance.nextInt(bad.length - 1024 - length);
            for (int i = at; i < at + length; i++) {
                bad[i] = (byte) (chance.nextBoolean() ? chance.nextInt(4) : chance.nextInt());
            }
            Files.write(file, bad);
            try {
                lookUp(chance);
                assertThat(BoltTestFiles.readAll(file)).isBetween(0, 2000);
            } catch (BoltDatabaseException expected) {
                assertThat(expected).hasMessageMatching("(?s).*(page|bucket|directory|file).*");
            }
        }
    }

    private void lookUp(Random chance) {
        byte[] key = new byte[30];
        try (BoltDatabase db = BoltDatabase.open(file)) {
            for (int i = 0; i < 10; i++) {
                chance.nextBytes(key);
                db.get("key", key);
            }
        }
    }

    @Test
    void a_truncated_file_is_reported() throws IOException {
        byte[] good = Files.readAllBytes(file);
        for (int length = 0; length < good.length; length++) {
            Files.write(file, Arrays.copyOf(good, length));
            assertThatThrownBy(() -> BoltDatabase.open(file)).isInstanceOf(BoltDatabaseException.class);
        }
    }

    @Test
    void one_valid_meta_page_is_sufficient() {
        for (int page = 0; page < 2; page++) {
            writeFile();
            new FilePatch(file).putLong(page, FIRST_ELEMENT + 24, 7).save();
            assertThat(BoltTestFiles.readAll(file)).isEqualTo(151);
        }
    }

    @Test
    void a_file_without_a_valid_meta_page_is_rejected() {
        new FilePatch(file)
                .putInt(0, FIRST_ELEMENT, 0)
                .putInt(1, FIRST_ELEMENT + 4, 3)
                .save();
        assertReported("neither page 0 nor page 1 is a valid meta page");
    }

    @Test
    void the_newer_meta_page_is_used() throws IOException {
        byte[] wrong = new MetaPage(FilePatch.PAGE_SIZE, 2, 2, 20, 0).encode();
        byte[] good = Files.readAllBytes(file);
        System.arraycopy(wrong, 0, good, 0, wrong.length);
        Files.write(file, good);
        assertThat(BoltTestFiles.readAll(file)).isEqualTo(151);
        byte[] newer = new MetaPage(FilePatch.PAGE_SIZE, 2, 2, 20, 2).encode();
        System.arraycopy(newer, 0, good, 0, newer.length);
        Files.write(file, good);
        assertReported("page 2 is neither a leaf nor a branch, but has page type 16");
    }

    @Test
    void a_root_page_outside_of_the_file_is_reported() {
        new FilePatch(file).metas(1, 20).save();
        assertReported("page 1 is out of range: the file has 20 pages");
        new FilePatch(file).metas(20, 20).save();
        assertReported("page 20 is out of range: the file has 20 pages");
        new FilePatch(file).metas(-1, 20).save();
        assertReported("page 18446744073709551615 is out of range");
    }

    @Test
    void a_meta_page_with_too_many_pages_is_reported() {
        new FilePatch(file).metas(5, 1L << 40).save();
        assertReported("declares 1099511627776 pages");
        new FilePatch(file).metas(5, -1).save();
        assertReported("declares 18446744073709551615 pages");
    }

    @Test
    void a_cycle_of_branches_is_reported() {
        FilePatch patch = new FilePatch(file);
        int branch = patch.find(BRANCH, 0);
        patch.putLong(branch, FIRST_ELEMENT + 8, branch).save();
        assertReported("page " + branch + ": the page is its own ancestor");
    }

    @Test
    void a_page_with_two_parents_is_reported() {
        FilePatch patch = new FilePatch(file);
        int branch = patch.find(BRANCH, 0);
        patch.putLong(branch, FIRST_ELEMENT + 24, patch.getLong(branch, FIRST_ELEMENT + 8))
                .save();
        assertReported("is out of order");
    }

    @Test
    void a_too_deep_tree_is_reported() throws IOException {
        byte[] key = {1};
        int length = 60;
        ByteBuffer pages = ByteBuffer.allocate((length + 3) * FilePatch.PAGE_SIZE);
        Files.write(file, pages.array());
        FilePatch patch = new FilePatch(file).metas(3, length + 3);
        for (int id = 3; id < length + 3; id++) {
            patch.putLong(id, 0, id).putShort(id, FLAGS_AT, BRANCH).putShort(id, COUNT_AT, 1);
            patch.putInt(id, FIRST_ELEMENT, 16).putInt(id, FIRST_ELEMENT + 4, key.length);
            patch.putLong(id, FIRST_ELEMENT + 8, id + 1);
        }
        patch.save();
        assertReported("the tree has more than 40 levels");
    }

    @Test
    void a_page_with_too_many_overflow_pages_is_reported() {
        FilePatch patch = new FilePatch(file);
        int leaf = patch.find(LEAF, 3);
        patch.putInt(leaf, OVERFLOW_AT, -1).save();
        assertReported("page " + leaf + " spans 4294967296 pages");
    }

    @Test
    void a_page_with_too_many_elements_is_reported() {
        FilePatch patch = new FilePatch(file);
        int leaf = patch.find(LEAF, 3);
        patch.putShort(leaf, COUNT_AT, 0xFFFF).save();
        assertReported("page " + leaf + " is too small for 65535 elements");
    }

    @Test
    void an_element_outside_of_its_page_is_reported() {
        for (int at = FIRST_ELEMENT + 4; at < FIRST_ELEMENT + 16; at += 4) {
            writeFile();
            FilePatch patch = new FilePatch(file);
            int leaf = patch.find(LEAF, 3);
            patch.putInt(leaf, at, -1).save();
            assertReported("page " + leaf + ": element 0 is outside of the page");
        }
    }

    @Test
    void an_element_that_overlaps_the_element_table_is_reported() {
        FilePatch patch = new FilePatch(file);
        int leaf = patch.find(LEAF, 3);
        patch.putInt(leaf, FIRST_ELEMENT + 4, 4).save();
        assertReported("page " + leaf + ": element 0 is outside of the page");
    }

    @Test
    void a_nested_bucket_is_reported() {
        FilePatch patch = new FilePatch(file);
        int leaf = patch.find(LEAF, 3);
        patch.putInt(leaf, FIRST_ELEMENT, 1).save();
        assertReported("page " + leaf + ": element 0 has the flags 1 instead of 0");
    }

    @Test
    void a_row_in_the_root_bucket_is_reported() {
        FilePatch patch = new FilePatch(file);
        int root = patch.rootPage();
        patch.putInt(root, FIRST_ELEMENT, 0).save();
        assertReported("page " + root + ": element 0 has the flags 0 instead of 1");
    }

    @Test
    void a_page_with_a_wrong_id_is_reported() {
        FilePatch patch = new FilePatch(file);
        int leaf = patch.find(LEAF, 3);
        patch.putLong(leaf, 0, leaf + 1).save();
        assertReported("page " + leaf + " contains the id of page " + (leaf + 1));
    }

    @Test
    void an_empty_file_a_directory_and_a_missing_file_are_reported() throws IOException {
        Files.write(file, new byte[0]);
        assertReported("neither page 0 nor page 1");
        assertThatThrownBy(() -> BoltDatabase.open(folder.resolve("missing"))).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> BoltDatabase.open(folder)).isInstanceOf(UncheckedIOException.class);
    }

    private void assertReported(String message) {
        assertThatThrownBy(() -> BoltTestFiles.readAll(file))
                .isInstanceOf(BoltDatabaseException.class)
                .hasMessageContaining(message);
    }
}
