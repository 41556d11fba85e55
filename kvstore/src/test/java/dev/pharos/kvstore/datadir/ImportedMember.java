package dev.pharos.kvstore.datadir;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.backend.Backend;
import dev.pharos.kvstore.backend.BackendCursor;
import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.datadir.DataDirContent.PharosMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.raft.codec.MembershipCodec;
import dev.pharos.raft.codec.ProtoReader;
import dev.pharos.raft.model.HardState;
import dev.pharos.raft.model.Payload;
import dev.pharos.raft.storage.MemberStorage;
import dev.pharos.raft.storage.RecoveredLog;
import dev.pharos.raft.storage.WalOptions;
import dev.pharos.raft.storage.disk.DiskLock;
import dev.pharos.raft.storage.disk.FileSystemDisk;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Imports a restored directory like a server at startup, and checks the result. */
final class ImportedMember {
    private ImportedMember() {}

    /** The open store; the log has been recovered and closed again. */
    static FilledStore start(DataDir dir) {
        DataDirContent before = dir.inspect();
        try (DiskLock lock = dir.lock(Duration.ZERO, FilledStore.LITTLE_MEMORY)) {
            assertThat(lock).isNotNull();
            assertThat(dir.inspect()).isInstanceOf(PharosMember.class);
            assertThat(dir.database()).doesNotExist();
            assertThat(dir.unfinishedStore()).doesNotExist();
            if (before instanceof RestoredFromBackup restored) {
                assertThat(dir.importedDatabase()).exists();
                assertLog(dir, restored);
                FilledStore store = FilledStore.open(dir.store());
                assertRows(store.backend(), restored);
                return store;
            }
            return FilledStore.open(dir.store());
        }
    }

    private static void assertLog(DataDir dir, RestoredFromBackup restored) {
        WalOptions options = WalOptions.ofSegmentBytes(1 << 20);
        try (MemberStorage storage = MemberStorage.on(
                FileSystemDisk.at(dir.log()), FileSystemDisk.at(dir.snapshots()), options, Runnable::run)) {
            RecoveredLog log = storage.recover();
            assertThat(log.identity()).isEqualTo(restored.identity());
            assertThat(log.snapshot().at()).isEqualTo(restored.at());
            assertThat(log.snapshot().membership()).isEqualTo(restored.membership());
            assertThat(log.entries()).isEmpty();
            assertThat(log.hardState())
                    .extracting(HardState::term, HardState::commit)
                    .containsExactly(restored.at().term(), restored.at().index());
        }
    }

    private static void assertRows(Backend rows, RestoredFromBackup restored) {
        assertThat(rows.get(ColumnFamily.META, name("consistent_index")))
                .isEqualTo(FilledStore.bigEndian(restored.at().index()));
        assertThat(rows.get(ColumnFamily.META, name("term")))
                .isEqualTo(FilledStore.bigEndian(restored.at().term()));
        byte[] membership = rows.get(ColumnFamily.META, name("membership"));
        assertThat(membership).isNotNull();
        assertThat(MembershipCodec.read(new ProtoReader(Payload.wrap(membership))))
                .isEqualTo(restored.membership());
        assertThat(members(rows)).containsExactlyInAnyOrderElementsOf(restored.members());
        assertThat(rows(rows, ColumnFamily.MEMBERS_REMOVED)).isEmpty();
    }

    private static byte[] name(String text) {
        return text.getBytes(UTF_8);
    }

    private static List<ClusterMember> members(Backend rows) {
        return rows(rows, ColumnFamily.MEMBERS).stream()
                .map(row -> MemberJson.read(new String(row, UTF_8)))
                .toList();
    }

    static List<byte[]> rows(Backend backend, ColumnFamily family) {
        List<byte[]> values = new ArrayList<>();
        try (BackendCursor rows = backend.scan(family)) {
            while (rows.next()) {
                values.add(rows.value());
            }
        }
        return values;
    }
}
