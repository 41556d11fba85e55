package dev.pharos.kvstore.bbolt;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.List;

/** Writes database files for tests and compares their content. */
public final class BoltTestFiles {
    private BoltTestFiles() {}

    static Path write(Path file, BoltDatabaseWriter plan) {
        try (OutputStream out = Files.newOutputStream(file)) {
            plan.writeTo(out);
            assertThat(Files.size(file)).isEqualTo(plan.sizeBytes());
            return file;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    static Path writeSnapshot(Path file, BoltDatabaseWriter plan) {
        try (OutputStream out = Files.newOutputStream(file)) {
            SnapshotFileDigest.write(plan, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return file;
    }

    static void assertSameRows(BucketRows actual, BucketRows expected) {
        assertThat(actual.name()).isEqualTo(expected.name());
        try (BucketCursor found = actual.rows();
                BucketCursor wanted = expected.rows()) {
            while (wanted.next()) {
                assertThat(found.next()).isTrue();
                assertThat(found.valueBytes()).isEqualTo(wanted.valueBytes());
                assertThat(found.key()).isEqualTo(wanted.key());
                assertThat(found.value()).isEqualTo(wanted.value());
            }
            assertThat(found.next()).isFalse();
        }
    }

    static void assertHolds(Path file, List<? extends BucketRows> expected) {
        try (BoltDatabase db = BoltDatabase.open(file)) {
            assertThat(db.buckets())
                    .extracting(BucketRows::name)
                    .containsExactlyElementsOf(
                            expected.stream().map(BucketRows::name).sorted().toList());
            for (BucketRows bucket : expected) {
                assertSameRows(db.bucket(bucket.name()).orElseThrow(), bucket);
            }
        }
    }

    /** Reads all rows. */
    static int readAll(Path file) {
        int rows = 0;
        try (BoltDatabase db = BoltDatabase.open(file)) {
            for (StoredBucket bucket : db.buckets()) {
                try (BucketCursor cursor = bucket.rows()) {
                    while (cursor.next()) {
                        assertThat(cursor.value()).hasSize(cursor.valueBytes());
                        rows++;
                    }
                }
            }
        }
        return rows;
    }

    /** Appends the digest to a database file that has none. */
    public static void appendDigest(Path file) {
        try {
            Files.write(
                    file,
                    MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)),
                    StandardOpenOption.APPEND);
        } catch (IOException | NoSuchAlgorithmException failed) {
            throw new IllegalStateException(failed);
        }
    }
}
