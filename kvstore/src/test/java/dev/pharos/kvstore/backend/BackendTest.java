package dev.pharos.kvstore.backend;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.Backend.BackendClosedException;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.rocksdb.RocksDBException;

final class BackendTest {
    private static final byte[] KEY = {7};

    @TempDir
    private Path folder;

    private Backend open() {
        return Backend.open(folder.resolve("store"), BackendOptions.defaults());
    }

    private static void put(Backend backend, ColumnFamily family, byte[] key, int value) {
        RowBatch batch = backend.newBatch();
        batch.put(family, key, new byte[] {(byte) value});
        backend.write(batch);
    }

    @Test
    void a_batch_can_write_to_all_column_families_and_be_reused() {
        try (Backend backend = open()) {
            RowBatch batch = backend.newBatch();
            for (int round = 0; round < 3; round++) {
                for (ColumnFamily family : ColumnFamily.values()) {
                    byte[] value = (family.storedName() + round).getBytes(UTF_8);
                    batch.put(family, KEY, value);
                    batch.put(family, Bytes.fromUtf8("k"), new byte[300], Bytes.wrapUnsafe(new byte[1 << 16]));
                }
                assertThat(batch.count()).isEqualTo(2 * ColumnFamily.values().length);
                backend.write(batch);
                batch.clear();
                for (ColumnFamily family : ColumnFamily.values()) {
                    assertThat(backend.get(family, KEY)).asString(UTF_8).isEqualTo(family.storedName() + round);
                    assertThat(backend.get(family, new byte[] {'k'})).hasSize(300 + (1 << 16));
                }
            }
            batch.delete(ColumnFamily.AUTH, KEY);
            backend.write(batch);
            assertThat(backend.get(ColumnFamily.AUTH, KEY)).isNull();
            assertThat(backend.get(ColumnFamily.AUTH_USERS, KEY)).isNotNull();
        }
    }

    @Test
    void a_batch_of_any_size_is_written_completely() {
        byte[] value = new byte[1 << 16];
        int rows = 2 * RowBatch.MAX_BYTES_ON_HEAP / value.length;
        try (Backend backend = open()) {
            RowBatch batch = backend.newBatch();
            batch.put(ColumnFamily.META, KEY, new byte[] {1});
            for (int row = 0; row < rows; row++) {
                Arrays.fill(value, (byte) row);
                batch.put(ColumnFamily.CURRENT, Bytes.fromUtf8("row-" + row), new byte[] {7}, Bytes.copyOf(value));
            }
            batch.delete(ColumnFamily.CURRENT, "row-0".getBytes(UTF_8));
            assertThat(batch.count()).isEqualTo(rows + 2);
            assertThat(batch.byteCount()).isGreaterThan((long) rows * value.length);
            assertThat(backend.get(ColumnFamily.META, KEY)).isNull();
            backend.write(batch);
            batch.clear();
            assertThat(batch.isEmpty()).isTrue();

            assertThat(backend.get(ColumnFamily.META, KEY)).containsExactly(1);
            assertThat(backend.get(ColumnFamily.CURRENT, "row-0".getBytes(UTF_8)))
                    .isNull();
            for (int row = 1; row < rows; row++) {
                assertThat(backend.get(ColumnFamily.CURRENT, ("row-" + row).getBytes(UTF_8)))
                        .hasSize(1 + value.length)
                        .startsWith(7, row & 0xff)
                        .endsWith(row & 0xff);
            }
            batch.put(ColumnFamily.META, KEY, new byte[] {2});
            backend.write(batch);
            assertThat(backend.get(ColumnFamily.META, KEY)).containsExactly(2);
        }
    }

    @Test
    void the_blocks_of_deleted_files_leave_the_cache() throws RocksDBException {
        byte[] value = new byte[1 << 14];
        int rows = 256;
        long dataBytes = (long) rows * value.length;
        try (Backend backend = open()) {
            for (int round = 0; round < 10; round++) {
                RowBatch batch = backend.newBatch();
                for (int row = 0; row < rows; row++) {
                    batch.put(ColumnFamily.CURRENT, new byte[] {(byte) row}, value);
                }
                backend.write(batch);
                backend.compactFully();
                for (int row = 0; row < rows; row++) {
                    assertThat(backend.get(ColumnFamily.CURRENT, new byte[] {(byte) row}))
                            .isEqualTo(value);
                }
            }
            assertThat(backend.cachedBytes()).isBetween(dataBytes, 5 * dataBytes);
        }
    }

    @Test
    void a_scan_of_the_history_does_not_fill_the_cache() throws RocksDBException {
        byte[] value = new byte[1 << 14];
        int rows = 256;
        try (Backend backend = open()) {
            RowBatch batch = backend.newBatch();
            for (int row = 0; row < rows; row++) {
                batch.put(ColumnFamily.HISTORY, new byte[] {(byte) row}, value);
            }
            backend.write(batch);
            backend.flush();
            long before = backend.cachedBytes();

            int scanned = 0;
            try (BackendCursor cursor = backend.scan(ColumnFamily.HISTORY)) {
                for (boolean onRow = cursor.seek(new byte[0]); onRow; onRow = cursor.next()) {
                    scanned++;
                }
            }

            assertThat(scanned).isEqualTo(rows);
            assertThat(backend.cachedBytes() - before).isLessThan(value.length);
        }
    }

    @Test
    void rows_are_sorted_by_unsigned_bytes() {
        try (Backend backend = open()) {
            for (int key : new int[] {0x80, 0x00, 0xff, 0x7f}) {
                put(backend, ColumnFamily.LEASE, new byte[] {(byte) key}, key);
            }
            List<Integer> keys = new ArrayList<>();
            try (BackendCursor rows = backend.scan(ColumnFamily.LEASE)) {
                while (rows.next()) {
                    keys.add(rows.key()[0] & 0xff);
                    assertThat(rows.value()).isEqualTo(rows.key());
                }
                assertThat(rows.seek(new byte[] {(byte) 0x80, 0})).isTrue();
                assertThat(rows.key()[0]).isEqualTo((byte) 0xff);
                assertThat(rows.isBefore(new byte[] {(byte) 0xff, 0})).isTrue();
                assertThat(rows.isBefore(new byte[] {(byte) 0xff})).isFalse();
            }
            assertThat(keys).containsExactly(0x00, 0x7f, 0x80, 0xff);
        }
    }

    @Test
    void a_snapshot_does_not_change() {
        try (Backend backend = open()) {
            put(backend, ColumnFamily.META, KEY, 1);
            try (BackendSnapshot frozen = backend.snapshot()) {
                put(backend, ColumnFamily.META, KEY, 2);
                assertThat(frozen.get(ColumnFamily.META, KEY)).containsExactly(1);
                try (BackendCursor rows = frozen.scan(ColumnFamily.META)) {
                    assertThat(rows.next()).isTrue();
                    assertThat(rows.value()).containsExactly(1);
                }
            }
            assertThat(backend.get(ColumnFamily.META, KEY)).containsExactly(2);
        }
    }

    @Test
    @Timeout(60)
    void an_unclosed_snapshot_is_closed_by_the_garbage_collector() {
        try (Backend backend = open()) {
            put(backend, ColumnFamily.META, KEY, 1);
            assertThat(backend.snapshot().get(ColumnFamily.META, KEY)).containsExactly(1);
            while (backend.isInUse()) {
                System.gc();
            }
        }
    }

    @Test
    void an_unflushed_value_hides_the_flushed_one_also_after_a_rewrite() {
        try (Backend backend = open()) {
            put(backend, ColumnFamily.META, KEY, 1);
            backend.flush();
            put(backend, ColumnFamily.META, KEY, 2);
            assertThat(backend.get(ColumnFamily.META, KEY)).containsExactly(2);
            backend.compactFully();
            assertThat(backend.get(ColumnFamily.META, KEY)).containsExactly(2);
        }
    }

    @Test
    void bulk_loaded_rows_are_visible_when_added_and_survive_a_crash() {
        byte[] large = new byte[30 << 20];
        CrashCopies copies = new CrashCopies(folder);
        try (Backend backend = Backend.open(copies.first(), BackendOptions.defaults())) {
            backend.flush();
            try (SstBulkLoader files = backend.newBulkLoader(ColumnFamily.HISTORY)) {
                for (byte key = 0; key < 5; key++) {
                    files.put(new byte[] {key}, new byte[] {key, 7}, Bytes.wrapUnsafe(large));
                }
                assertThat(backend.get(ColumnFamily.HISTORY, new byte[] {0})).isNull();
                files.ingest();
            }
            assertThat(backend.get(ColumnFamily.HISTORY, new byte[] {4})).startsWith(4, 7);
            try (Backend next = Backend.open(copies.of(copies.first()), BackendOptions.defaults());
                    BackendCursor rows = next.scan(ColumnFamily.HISTORY)) {
                for (byte key = 0; key < 5; key++) {
                    assertThat(rows.next()).isTrue();
                    assertThat(rows.value()).startsWith(key, 7).hasSize(2 + large.length);
                }
                assertThat(rows.next()).isFalse();
            }
        }
    }

    @Test
    void a_closed_backend_rejects_reads() {
        Backend backend = open();
        backend.close();
        backend.close();
        assertThatThrownBy(() -> backend.get(ColumnFamily.META, KEY)).isInstanceOf(BackendClosedException.class);
        assertThatThrownBy(() -> backend.scan(ColumnFamily.META)).isInstanceOf(BackendClosedException.class);
        assertThatThrownBy(backend::snapshot).isInstanceOf(BackendClosedException.class);
    }

    @Test
    void two_backends_cannot_share_a_directory() {
        try (Backend backend = open()) {
            assertThatThrownBy(this::open)
                    .isInstanceOf(BackendException.class)
                    .hasMessageContaining(backend.directory().toString());
        }
    }

    @Test
    void a_directory_with_other_files_is_unchanged() throws IOException {
        Path store = Files.createDirectories(folder.resolve("store"));
        Files.writeString(store.resolve("notes.txt"), "mine");
        assertThatThrownBy(this::open).isInstanceOf(BackendException.class).hasMessageContaining("notes.txt");
        assertThat(store).isDirectoryContaining(file -> file.endsWith("notes.txt"));
    }

    @Test
    void a_store_with_a_later_format_is_rejected() {
        try (Backend backend = open()) {
            RowBatch batch = backend.newBatch();
            batch.put(ColumnFamily.META, "format".getBytes(UTF_8), "pharos-store 2".getBytes(UTF_8));
            backend.write(batch);
        }
        assertThatThrownBy(this::open).isInstanceOf(BackendException.class).hasMessageContaining("pharos-store 2");
    }

    @Test
    void rows_without_a_format_are_rejected() {
        try (Backend backend = open()) {
            RowBatch batch = backend.newBatch();
            batch.delete(ColumnFamily.META, "format".getBytes(UTF_8));
            batch.put(ColumnFamily.AUTH, KEY, KEY);
            backend.write(batch);
        }
        assertThatThrownBy(this::open).isInstanceOf(BackendException.class).hasMessageContaining("format");
    }
}
