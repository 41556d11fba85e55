package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.datadir.DataDirContent.Broken;
import dev.pharos.kvstore.datadir.DataDirContent.Empty;
import dev.pharos.kvstore.datadir.DataDirContent.EtcdMember;
import dev.pharos.kvstore.datadir.DataDirContent.PharosMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.model.Membership;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataDirInspectorTest {
    @TempDir
    private Path folder;

    private Path root;
    private RestoredDataDir restored;
    private DataDir dir;

    @BeforeEach
    void nameFolder() {
        root = folder.resolve("data");
        restored = new RestoredDataDir(root);
        dir = restored.dir();
    }

    private void putDatabase() throws IOException {
        try (FilledStore store = FilledStore.open(folder.resolve("elsewhere"))) {
            store.change(new Random(1), 20).backup(folder.resolve("db"));
        }
        Files.createDirectories(dir.snapshots());
        Files.move(folder.resolve("db"), dir.database(), StandardCopyOption.REPLACE_EXISTING);
    }

    private void putStore() {
        try (FilledStore store = FilledStore.open(dir.store())) {
            store.applied(1, 1, Membership.ofVoters(1));
        }
    }

    /**
     * Inspects the directory and checks that nothing has changed, and that a rejected start changes nothing either.
     */
    private String broken() {
        Map<String, Integer> before = DirectoryContentHash.of(root);
        DataDirContent found = dir.inspect();
        assertThat(found).isInstanceOf(Broken.class);
        String reason = ((Broken) found).reason();
        assertThatThrownBy(() -> dir.lock(Duration.ZERO, FilledStore.LITTLE_MEMORY))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessage(reason);
        assertThat(DirectoryContentHash.of(root)).isEqualTo(before);
        return reason;
    }

    @Test
    void a_missing_directory_or_one_without_member_files_is_empty() throws IOException {
        assertThat(dir.inspect()).isInstanceOf(Empty.class);
        assertThat(root).doesNotExist();
        Files.createDirectories(root.resolve("lost+found"));
        assertThat(dir.inspect()).isInstanceOf(Empty.class);
        Files.createDirectories(dir.log());
        Files.createDirectories(dir.snapshots());
        Files.createDirectories(dir.store());
        Files.createFile(dir.log().resolve("0.tmp"));
        assertThat(dir.inspect()).isInstanceOf(Empty.class);
    }

    @Test
    void a_file_instead_of_a_directory_is_reported() throws IOException {
        Files.createFile(root);
        assertThat(broken()).isEqualTo(root + " is not a directory");
    }

    @Test
    void a_log_and_a_store_belong_to_a_pharos_member() {
        restored.make().run();
        putStore();
        assertThat(dir.inspect()).isInstanceOf(PharosMember.class);
    }

    @Test
    void a_first_start_can_be_interrupted_at_any_point() {
        try (FilledStore store = FilledStore.open(dir.store())) {
            store.put("nothing", "applied");
        }
        assertThat(dir.inspect()).isInstanceOf(Empty.class);
        restored.makeFounders();
        assertThat(dir.inspect()).isInstanceOf(PharosMember.class);
        DurableDirectories.remove(dir.store());
        assertThat(dir.inspect()).isInstanceOf(PharosMember.class);
    }

    @Test
    void a_store_without_a_log_is_rejected() throws IOException {
        restored.makeFounders();
        putStore();
        DataDir wrong = DataDir.at(root, Optional.of(folder.resolve("wal")));
        DataDirContent content = wrong.inspect();
        assertThat(content).isInstanceOf(Broken.class);
        assertThat(((Broken) content).reason()).contains("is missing in " + wrong.log(), "start without --wal-dir");

        Files.move(dir.log(), folder.resolve("wal"));
        assertThat(wrong.inspect()).isInstanceOf(PharosMember.class);
        assertThat(broken()).contains("is missing in " + dir.log(), "pass it with --wal-dir");
    }

    @Test
    void a_log_without_a_store_is_rejected() {
        restored.make();
        assertThat(broken()).contains("the store " + dir.store() + " is missing");
    }

    @Test
    void a_log_with_commands_needs_its_store() {
        restored.makeFounders().run();
        assertThat(broken()).contains("the store " + dir.store() + " is missing");
    }

    @Test
    void a_restored_backup_contains_its_member() throws IOException {
        restored.make();
        putDatabase();
        assertThat(dir.inspect())
                .isEqualTo(new RestoredFromBackup(
                        RestoredDataDir.IDENTITY,
                        RestoredDataDir.AT,
                        RestoredDataDir.MEMBERSHIP,
                        RestoredDataDir.MEMBERS));
    }

    @Test
    void a_restored_directory_is_recognized_until_its_member_is_elected() throws IOException {
        restored.make().campaign();
        putDatabase();
        assertThat(dir.restored()).isPresent();
    }

    @Test
    void a_directory_of_etcd_is_not_opened_before_it_is_converted() throws IOException {
        restored.make().run();
        putDatabase();
        Map<String, Integer> before = DirectoryContentHash.of(root);
        assertThat(dir.inspect()).isInstanceOf(EtcdMember.class);
        assertThatThrownBy(() -> dir.lock(Duration.ZERO, FilledStore.LITTLE_MEMORY))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining(root.toString())
                .hasMessageContaining("must be converted first");
        assertThat(DirectoryContentHash.of(root)).isEqualTo(before);
    }

    @Test
    void a_pharos_directory_used_by_etcd_is_rejected() throws IOException {
        restored.make().run();
        putStore();
        putDatabase();
        assertThat(broken()).contains("etcd was started on the data directory of a Pharos member");
    }

    @Test
    void an_incomplete_restore_is_rejected() throws IOException {
        putDatabase();
        assertThat(broken()).contains("its Raft log is missing", "restore the backup again");
        restored.makeFounders();
        assertThat(broken()).contains("a restore was interrupted");
    }

    @Test
    void a_missing_snapshot_is_reported() throws IOException {
        restored.make();
        putDatabase();
        Files.delete(dir.snapshots().resolve("0000000000000001-0000000000000002.snap"));
        assertThat(broken()).contains("the snapshot at 1/2, which is missing in " + dir.snapshots());
    }

    @Test
    void a_damaged_snapshot_is_reported_and_unchanged() throws IOException {
        restored.make();
        putDatabase();
        Path snapshot = dir.snapshots().resolve("0000000000000001-0000000000000002.snap");
        Files.write(snapshot, "garbage".getBytes(UTF_8));
        assertThat(broken()).contains(snapshot + " is damaged");
    }

    @Test
    void a_damaged_log_is_reported_and_unchanged() throws IOException {
        restored.make();
        putDatabase();
        damage(onlyFile(dir.log(), ".wal"), 100);
        assertThat(broken()).contains(root + " is damaged", ".wal, byte");
        Files.write(onlyFile(dir.log(), ".wal"), "garbage of some length".getBytes(UTF_8));
        assertThat(broken()).contains(root + " is damaged");
        Files.write(onlyFile(dir.log(), ".wal"), new byte[0]);
        assertThat(broken()).contains("the metadata record is missing");
    }

    @Test
    void a_truncated_database_is_reported_and_unchanged() throws IOException {
        restored.make();
        putDatabase();
        try (FileChannel channel = FileChannel.open(dir.database(), StandardOpenOption.WRITE)) {
            channel.truncate(5000);
        }
        assertThat(broken()).contains(root + " is damaged");
    }

    private static Path onlyFile(Path folder, String suffix) throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> file.toString().endsWith(suffix))
                    .findFirst()
                    .orElseThrow();
        }
    }

    private static void damage(Path file, int at) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        bytes[at] ^= 0x10;
        Files.write(file, bytes);
    }
}
