package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.bbolt.BoltDatabase;
import dev.pharos.kvstore.bbolt.BoltDatabaseWriter;
import dev.pharos.kvstore.bbolt.BucketRows;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DataDir.RestoredBackupImport;
import dev.pharos.kvstore.datadir.DataDir.RestoredBackupImport.Step;
import dev.pharos.kvstore.datadir.DataDirContent.PharosMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.model.Membership;
import dev.pharos.wire.value.Bytes;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(120)
@Tag("long")
class RestoredBackupImportTest {
    /** Simulates the end of the process. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1L;
    }

    @TempDir
    private Path folder;

    private DataDir restoredFrom(FilledStore source) throws IOException {
        return restoredFrom(source.backup(folder.resolve("db")));
    }

    private DataDir restoredFrom(Path database) throws IOException {
        DataDir dir = new RestoredDataDir(folder.resolve("data")).make().dir();
        Files.move(database, dir.database());
        return dir;
    }

    private FilledStore source() {
        return FilledStore.open(folder.resolve("source"))
                .applied(900, 8, Membership.ofVoters(0xbb))
                .cluster("3.5.0", ClusterMember.voter(0xbb, List.of("http://127.0.0.1:3")));
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4})
    void an_imported_backup_has_all_revisions_and_accepts_changes(long seed) throws IOException {
        try (FilledStore source = source().grant(5).change(new Random(seed), 120)) {
            DataDir dir = restoredFrom(source);
            try (FilledStore imported = ImportedMember.start(dir)) {
                assertSame(imported, source);
                source.change(new Random(-seed), 60);
                imported.change(new Random(-seed), 60);
                assertSame(imported, source);
                source.compactAt(source.store().revision());
                imported.compactAt(imported.store().revision());
                assertSame(imported, source);
            }
        }
    }

    private static void assertSame(FilledStore imported, FilledStore source) {
        assertThat(imported.store().revision()).isEqualTo(source.store().revision());
        assertThat(imported.store().compactRevision()).isEqualTo(source.store().compactRevision());
        assertThat(imported.everything()).isEqualTo(source.everything());
        assertThat(imported.hashes()).isEqualTo(source.hashes());
        assertThat(imported.store().logicalBytes()).isEqualTo(source.store().logicalBytes());
        assertThat(ImportedMember.rows(imported.backend(), ColumnFamily.LEASE))
                .containsExactlyElementsOf(ImportedMember.rows(source.backend(), ColumnFamily.LEASE));
    }

    @Test
    void data_other_than_the_old_membership_are_kept() throws IOException {
        try (FilledStore source = source()) {
            source.row(ColumnFamily.AUTH, "authEnabled", new byte[] {1});
            source.row(ColumnFamily.AUTH_USERS, "root", new byte[] {10, 4});
            source.row(ColumnFamily.AUTH_ROLES, "reader", new byte[] {10, 6});
            source.row(ColumnFamily.ALARM, new byte[] {8, 1, 16, 1}, new byte[0]);
            source.store().publish();
            DataDir dir = restoredFrom(source);
            try (FilledStore imported = ImportedMember.start(dir)) {
                assertThat(row(imported, ColumnFamily.AUTH, "authEnabled")).containsExactly(1);
                assertThat(row(imported, ColumnFamily.AUTH_USERS, "root")).containsExactly(10, 4);
                assertThat(row(imported, ColumnFamily.AUTH_ROLES, "reader")).containsExactly(10, 6);
                assertThat(ImportedMember.rows(imported.backend(), ColumnFamily.ALARM))
                        .hasSize(1);
                assertThat(row(imported, ColumnFamily.CLUSTER, "clusterVersion"))
                        .isEqualTo("3.5.0".getBytes(UTF_8));
            }
        }
    }

    @Test
    void a_later_cluster_version_is_lowered() throws IOException {
        try (FilledStore source = source().cluster("3.10.0")) {
            try (FilledStore imported = ImportedMember.start(restoredFrom(source))) {
                assertThat(row(imported, ColumnFamily.CLUSTER, "clusterVersion"))
                        .isEqualTo("3.6.0".getBytes(UTF_8));
            }
        }
    }

    private static byte[] row(FilledStore store, ColumnFamily family, String key) {
        return store.backend().get(family, key.getBytes(UTF_8));
    }

    @Test
    void an_empty_backup_becomes_an_empty_store() throws IOException {
        try (FilledStore source = FilledStore.open(folder.resolve("source"))) {
            try (FilledStore imported = ImportedMember.start(restoredFrom(source))) {
                assertSame(imported, source);
                imported.put("first", "one");
                assertThat(imported.store().revision()).isEqualTo(2);
            }
        }
    }

    @Test
    void raised_revisions_are_compacted() throws IOException {
        List<Bytes> newest;
        long raised;
        Path plain;
        try (FilledStore source = source().change(new Random(5), 30)) {
            newest = source.everything().get(source.store().revision());
            raised = source.store().revision() + 1000;
            plain = source.backup(folder.resolve("plain"));
        }
        byte[] mark = ByteBuffer.allocate(17).putLong(raised).put((byte) '_').array();
        Path database = folder.resolve("db");
        try (BoltDatabase db = BoltDatabase.open(plain);
                OutputStream out = Files.newOutputStream(database)) {
            BucketRows key = MutableBucket.of(db.bucket("key").orElseThrow()).with(mark, new byte[0]);
            BucketRows meta =
                    MutableBucket.of(db.bucket("meta").orElseThrow()).with("scheduledCompactRev".getBytes(UTF_8), mark);
            BoltDatabaseWriter.of(List.of(key, meta)).writeTo(out);
        }
        try (FilledStore imported = ImportedMember.start(restoredFrom(database))) {
            assertThat(imported.store().revision()).isEqualTo(raised);
            assertThat(imported.store().compactRevision()).isEqualTo(raised);
            assertThat(imported.everything()).isEqualTo(Map.of(raised, newest));
        }
    }

    @ParameterizedTest
    @EnumSource(Step.class)
    void an_interrupted_import_continues_at_the_next_start(Step last) throws IOException {
        try (FilledStore source = source().grant(2).change(new Random(9), 80)) {
            DataDir dir = restoredFrom(source);
            RestoredFromBackup restored = (RestoredFromBackup) dir.inspect();
            RestoredBackupImport dying = new RestoredBackupImport(dir, restored, FilledStore.LITTLE_MEMORY, step -> {
                if (step == last) {
                    throw new Killed();
                }
            });
            assertThatThrownBy(dying::run).isInstanceOf(Killed.class);
            assertThat(dir.inspect())
                    .isInstanceOf(last == Step.DATABASE_ASIDE ? PharosMember.class : RestoredFromBackup.class);
            try (FilledStore imported = ImportedMember.start(dir)) {
                assertSame(imported, source);
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Step.class)
    void an_import_continues_after_a_crash(Step last) throws Exception {
        try (FilledStore source = source().grant(2).change(new Random(10), 80)) {
            DataDir dir = restoredFrom(source);
            Process process = new ProcessBuilder(
                            Path.of(System.getProperty("java.home"), "bin", "java")
                                    .toString(),
                            "-cp",
                            System.getProperty("java.class.path"),
                            CrashingImportProcess.class.getName(),
                            dir.root().toString(),
                            last.name())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .start();
            assertThat(process.waitFor(60, TimeUnit.SECONDS)).isTrue();
            assertThat(process.exitValue()).isEqualTo(CrashingImportProcess.STATUS);
            try (FilledStore imported = ImportedMember.start(dir)) {
                assertSame(imported, source);
            }
        }
    }

    @Test
    void leftovers_of_an_interrupted_import_are_not_used() throws IOException {
        try (FilledStore source = source().change(new Random(12), 40)) {
            DataDir dir = restoredFrom(source);
            Files.createDirectories(dir.unfinishedStore().resolve("deep"));
            Files.writeString(dir.unfinishedStore().resolve("CURRENT"), "garbage");
            try (FilledStore imported = ImportedMember.start(dir)) {
                assertSame(imported, source);
            }
        }
    }

    /** Some damage is in bytes that are never read, for example after the last row of a page. */
    @Test
    void a_damaged_backup_is_rejected_or_the_damage_is_irrelevant() throws IOException {
        Path good;
        try (FilledStore source = source().grant(300).change(new Random(13), 200)) {
            good = source.backup(folder.resolve("good"));
        }
        byte[] bytes = Files.readAllBytes(good);
        Random chance = new Random(14);
        int rejected = 0;
        for (int i = 0; i < 16; i++) {
            byte[] damaged = bytes.clone();
            int page = chance.nextInt(bytes.length / BoltDatabaseWriter.PAGE_BYTES);
            // The header of a page and its first element.
            damaged[page * BoltDatabaseWriter.PAGE_BYTES + 8 + chance.nextInt(24)] ^= (byte) (1 << chance.nextInt(8));
            RestoredDataDir restored = new RestoredDataDir(folder.resolve("data-" + i)).make();
            Files.write(restored.dir().database(), damaged);
            rejected += rejects(restored.dir()) ? 1 : 0;
        }
        assertThat(rejected).isGreaterThan(2);
    }

    private static boolean rejects(DataDir dir) {
        Map<String, Integer> before = DirectoryContentHash.of(dir.root());
        try (FilledStore imported = ImportedMember.start(dir)) {
            assertThat(imported.store().revision()).isPositive();
            return false;
        } catch (UnusableDataDirException rejected) {
            assertThat(rejected).hasMessageContaining(dir.root().toString());
            Map<String, Integer> after = DirectoryContentHash.of(dir.root());
            after.remove("member/lock");
            assertThat(after).isEqualTo(before);
            return true;
        }
    }

    @Test
    void a_database_without_records_is_rejected() throws IOException {
        Path file = folder.resolve("db");
        try (OutputStream out = Files.newOutputStream(file)) {
            BoltDatabaseWriter.of(List.of(MutableBucket.named("meta"))).writeTo(out);
        }
        DataDir dir = restoredFrom(file);
        assertThatThrownBy(() -> ImportedMember.start(dir))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("the file has no bucket \"key\"");
        assertThat(dir.database()).exists();
        assertThat(dir.store()).doesNotExist();
        assertThat(dir.unfinishedStore()).doesNotExist();
    }
}
