package dev.pharos.kvstore.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.backend.ColumnFamily;
import dev.pharos.kvstore.backup.FilledStore;
import dev.pharos.kvstore.backup.RealEtcd;
import dev.pharos.kvstore.bbolt.BoltTestFiles;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.datadir.DataDirContent.EtcdMember;
import dev.pharos.kvstore.datadir.DataDirContent.PharosMember;
import dev.pharos.kvstore.datadir.DataDirContent.RestoredFromBackup;
import dev.pharos.kvstore.model.EncodedKeyValue;
import dev.pharos.raft.model.EntryId;
import dev.pharos.raft.model.Membership;
import dev.pharos.wire.proto.leasepb.Lease;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Scanner;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Backups of a real etcd that were restored with its own tool. */
@Timeout(300)
@Tag("long")
@Tag("etcd")
class RealRestoreTest {
    @TempDir
    private Path folder;

    private final String peerUrl = RealEtcd.freeUrl();
    private Path snapshot;
    private Path data;

    @BeforeEach
    void needEtcd() {
        RealEtcd.requireInstalled();
        snapshot = folder.resolve("snapshot");
        data = folder.resolve("data");
    }

    private DataDir dir() {
        return DataDir.at(data, Optional.empty());
    }

    /** Saves a snapshot of a real etcd after some writes, and returns the revision. */
    private long save() {
        try (RealEtcd etcd = RealEtcd.start(folder.resolve("old"), peerUrl)) {
            String lease = new Scanner(etcd.ctl("lease", "grant", "5000"))
                    .skip("lease")
                    .next();
            for (int i = 0; i < 12; i++) {
                etcd.ctl("put", "key-" + i % 5, "value " + i, i % 3 == 0 ? "--lease=" + lease : "--lease=0");
            }
            etcd.ctl("del", "key-1");
            etcd.ctl("del", "key-2");
            etcd.ctl("put", "key-2", "again");
            etcd.ctl("compact", "--physical", "9");
            etcd.ctl("del", "key-3", "key-9");
            etcd.ctl("put", "key-7", "x".repeat(100_000));
            etcd.ctl("user", "add", "root:secret");
            etcd.ctl("role", "add", "reader");
            etcd.ctl("snapshot", "save", snapshot.toString());
            return 18;
        }
    }

    @Test
    void a_backup_of_etcd_has_the_same_content_as_in_a_restored_etcd() throws Exception {
        long revision = save();
        RealEtcd.restore(snapshot, data, peerUrl);
        RealEtcd.restore(snapshot, folder.resolve("twin"), peerUrl);
        try (FilledStore store = ImportedMember.start(dir());
                RealEtcd twin = RealEtcd.start(folder.resolve("twin"), peerUrl)) {
            assertThat(store.store().revision()).isEqualTo(revision);
            assertThat(store.store().compactRevision()).isEqualTo(9);
            for (long at = 9; at <= revision; at++) {
                assertThat(store.at(at).stream().map(EncodedKeyValue::encoded).toList())
                        .as("revision %d", at)
                        .isEqualTo(twin.at(at));
            }
            store.hashes()
                    .forEach((at, hash) -> assertThat(hash).as("hash at %d", at).isEqualTo(twin.hash(at)));
            assertThat(ImportedMember.rows(store.backend(), ColumnFamily.AUTH_USERS))
                    .hasSize(1);
            assertThat(ImportedMember.rows(store.backend(), ColumnFamily.AUTH_ROLES))
                    .hasSize(1);
            List<byte[]> leases = ImportedMember.rows(store.backend(), ColumnFamily.LEASE);
            assertThat(leases).hasSize(1);
            assertThat(Lease.parseFrom(leases.get(0)).getTTL()).isEqualTo(5000);
        }
    }

    @Test
    void a_restore_for_several_members_contains_all_of_them() {
        save();
        String other = RealEtcd.freeUrl();
        RealEtcd.restore(snapshot, data, peerUrl, "m=" + peerUrl + ",n=" + other);
        RestoredFromBackup restored = (RestoredFromBackup) dir().inspect();
        assertThat(restored.members())
                .extracting(ClusterMember::name, ClusterMember::peerUrls)
                .containsExactlyInAnyOrder(
                        org.assertj.core.groups.Tuple.tuple("m", List.of(peerUrl)),
                        org.assertj.core.groups.Tuple.tuple("n", List.of(other)));
        ImportedMember.start(dir()).close();
        assertThat(dir().inspect()).isInstanceOf(PharosMember.class);
    }

    @Test
    void a_member_continues_the_restored_log() {
        save();
        RealEtcd.restore(snapshot, data, peerUrl);
        RestoredFromBackup restored = (RestoredFromBackup) dir().inspect();
        ImportedMember.start(dir()).close();
        assertThat(SingleRaftNode.commitOn(dir(), restored)).isEqualTo(new EntryId(2, 3));
        assertThat(dir().inspect()).isInstanceOf(PharosMember.class);
        ImportedMember.start(dir()).close();
    }

    @Test
    void our_backup_restored_by_etcdctl_can_be_imported() {
        try (FilledStore source = FilledStore.open(folder.resolve("source"))
                .applied(500, 3, Membership.ofVoters(7))
                .cluster("3.6.0", ClusterMember.voter(7, List.of("http://127.0.0.1:7")))
                .grant(4)
                .change(new Random(21), 150)) {
            BoltTestFiles.appendDigest(source.backup(snapshot));
            RealEtcd.restore(snapshot, data, peerUrl);
            try (FilledStore imported = ImportedMember.start(dir())) {
                assertThat(imported.everything()).isEqualTo(source.everything());
                assertThat(imported.hashes()).isEqualTo(source.hashes());
                assertThat(ImportedMember.rows(imported.backend(), ColumnFamily.LEASE))
                        .containsExactlyElementsOf(ImportedMember.rows(source.backend(), ColumnFamily.LEASE));
            }
        }
    }

    @Test
    void directories_used_by_etcd_are_rejected_and_unchanged() {
        save();
        assertRejected(DataDir.at(folder.resolve("old"), Optional.empty()));
        RealEtcd.restore(snapshot, data, peerUrl);
        RealEtcd.start(data, peerUrl).close();
        assertRejected(dir());
    }

    private static void assertRejected(DataDir dir) {
        Map<String, Integer> before = DirectoryContentHash.of(dir.root());
        assertThat(dir.inspect()).isInstanceOf(EtcdMember.class);
        assertThatThrownBy(() -> dir.lock(Duration.ZERO, FilledStore.LITTLE_MEMORY))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("belongs to an etcd");
        assertThat(DirectoryContentHash.of(dir.root())).isEqualTo(before);
    }
}
