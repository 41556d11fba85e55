package dev.pharos.kvstore.bbolt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileDigestTest {
    @TempDir
    private Path folder;

    private final List<RandomBucket> buckets =
            List.of(RandomBucket.random("key", 500, new Random(1), i -> 17, i -> 300), new RandomBucket("meta"));
    private final BoltDatabaseWriter plan = BoltDatabaseWriter.of(buckets);

    @Test
    void a_snapshot_is_the_file_and_its_digest() throws IOException {
        Path snapshot = BoltTestFiles.writeSnapshot(folder.resolve("snapshot"), plan);
        assertThat(snapshot).hasSize(plan.sizeBytes() + SnapshotFileDigest.DIGEST_BYTES);
        assertThat(Files.size(snapshot) % 512).isEqualTo(32);
        SnapshotFileDigest.verify(snapshot);
        BoltTestFiles.assertHolds(snapshot, buckets);
    }

    @Test
    void the_digest_can_be_appended_to_a_received_file() {
        Path file = BoltTestFiles.write(folder.resolve("db"), plan);
        assertThat(SnapshotFileDigest.hasDigest(file)).isFalse();
        BoltTestFiles.appendDigest(file);
        assertThat(SnapshotFileDigest.hasDigest(file)).isTrue();
        assertThat(file).hasSameBinaryContentAs(BoltTestFiles.writeSnapshot(folder.resolve("snapshot"), plan));
    }

    @Test
    void a_file_without_a_digest_is_not_verified() {
        Path file = BoltTestFiles.write(folder.resolve("db"), plan);
        assertThatThrownBy(() -> SnapshotFileDigest.verify(file))
                .isInstanceOf(BoltDatabaseException.class)
                .hasMessageContaining("no digest");
    }

    @Test
    void a_single_changed_bit_is_detected() throws IOException {
        Path snapshot = BoltTestFiles.writeSnapshot(folder.resolve("snapshot"), plan);
        byte[] good = Files.readAllBytes(snapshot);
        Random chance = new Random(2);
        for (int i = 0; i < 200; i++) {
            byte[] bad = good.clone();
            int at = i < 32 ? good.length - 1 - i : chance.nextInt(good.length);
            bad[at] ^= (byte) (1 << chance.nextInt(8));
            Files.write(snapshot, bad);
            assertThatThrownBy(() -> SnapshotFileDigest.verify(snapshot)).isInstanceOf(BoltDatabaseException.class);
        }
    }

    @Test
    void missing_pages_are_detected() throws IOException {
        Path snapshot = BoltTestFiles.writeSnapshot(folder.resolve("snapshot"), plan);
        byte[] good = Files.readAllBytes(snapshot);
        byte[] bad = Arrays.copyOf(good, good.length - 512);
        System.arraycopy(good, good.length - 32, bad, bad.length - 32, 32);
        Files.write(snapshot, bad);
        assertThat(SnapshotFileDigest.hasDigest(snapshot)).isTrue();
        assertThatThrownBy(() -> SnapshotFileDigest.verify(snapshot)).isInstanceOf(BoltDatabaseException.class);
        Files.write(snapshot, good);
        assertThatCode(() -> SnapshotFileDigest.verify(snapshot)).doesNotThrowAnyException();
    }
}
