package dev.pharos.cli.etcd.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.datadir.DataDirContent;
import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.disk.DirectoryTrees;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Restores snapshots of Pharos and etcd, with this tool and the original one, and starts both servers on them. */
@Timeout(300)
@Tag("long")
@Tag("etcd")
class SnapshotRestoreTest {
    @TempDir
    private Path directory;

    private final TestMember member = TestMember.named("m");

    /** The key-value history and the leases that clients see. */
    private record VisibleState(Map<Long, List<KeyValue>> pairs, Map<Long, List<Object>> leases) {
        static VisibleState of(MemberClient client, long from) {
            return new VisibleState(client.historySince(from), client.leases());
        }
    }

    private record Saved(Path snapshot, long compacted, VisibleState state) {}

    private Saved saveFromPharos() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.start(directory.resolve("pharos"));
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            return save(client);
        }
    }

    private Saved saveFromEtcd() throws IOException, InterruptedException {
        EtcdProcess.requireInstalled();
        TestMember old = TestMember.named("old");
        try (RunningEtcd running = RunningEtcd.start(old, directory.resolve("old"));
                MemberClient client = old.endpoint()) {
            assertThat(running).isNotNull();
            return save(client);
        }
    }

    private Saved save(MemberClient client) throws IOException {
        long compacted = client.fill();
        return new Saved(client.save(directory.resolve("backup.db")), compacted, VisibleState.of(client, compacted));
    }

    private void restore(Saved saved, Path data, String... more) {
        EtcdutlRun run = member.restore(saved.snapshot(), data, member.initialCluster(), more);
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).isEmpty();
        assertThat(run.err().lines().filter(line -> line.contains("\tinfo\t"))).hasSize(4);
        assertThat(run.err()).contains("fencing tokens repeat");
        assertThat(data).isDirectoryContaining("glob:**/member");
    }

    private void assertServedByPharos(Saved saved, Path data) {
        try (RunningPharos running = RunningPharos.start(member, data);
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertServed(saved, client);
        }
    }

    private void assertServedByEtcd(Saved saved, Path data) throws IOException, InterruptedException {
        try (RunningEtcd running = RunningEtcd.start(member, data);
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertServed(saved, client);
        }
    }

    private void assertServed(Saved saved, MemberClient client) {
        assertThat(VisibleState.of(client, saved.compacted())).isEqualTo(saved.state());
        assertThat(client.members())
                .extracting(dev.pharos.wire.proto.etcdserverpb.Member::getName)
                .containsExactly("m");
        assertThat(client.put("new", "one", 0)).isEqualTo(lastRevision(saved) + 1);
    }

    private static long lastRevision(Saved saved) {
        return saved.state().pairs().keySet().stream().reduce(0L, Math::max);
    }

    @Test
    void a_pharos_snapshot_is_restored_for_pharos() throws Exception {
        Saved saved = saveFromPharos();
        Path data = directory.resolve("data");
        restore(saved, data);
        assertServedByPharos(saved, data);
    }

    @Test
    void an_etcd_snapshot_is_restored_for_pharos() throws Exception {
        Saved saved = saveFromEtcd();
        Path data = directory.resolve("data");
        restore(saved, data);
        assertServedByPharos(saved, data);
    }

    @Test
    void a_pharos_snapshot_is_restored_for_etcd() throws Exception {
        EtcdProcess.requireInstalled();
        Saved saved = saveFromPharos();
        Path data = directory.resolve("data");
        restore(saved, data);
        assertServedByEtcd(saved, data);
    }

    @Test
    void an_etcd_snapshot_is_restored_for_etcd() throws Exception {
        Saved saved = saveFromEtcd();
        Path data = directory.resolve("data");
        restore(saved, data, "--wal-dir=" + directory.resolve("log"));
        try (RunningEtcd running = RunningEtcd.start(member, data, "--wal-dir=" + directory.resolve("log"));
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertServed(saved, client);
        }
    }

    @Test
    void the_original_tool_restores_a_pharos_snapshot_for_etcd() throws Exception {
        EtcdProcess.requireInstalled();
        Saved saved = saveFromPharos();
        Path data = directory.resolve("data");
        restoreByRealTool(saved, data, member.initialCluster());
        assertServedByEtcd(saved, data);
    }

    private void restoreByRealTool(Saved saved, Path data, String cluster) throws IOException, InterruptedException {
        RunningEtcd.restore(
                saved.snapshot().toString(),
                "--data-dir=" + data,
                "--name=" + member.name(),
                "--initial-cluster=" + cluster,
                "--initial-advertise-peer-urls=" + member.peerUrl());
    }

    @Test
    void restored_members_have_the_same_ids_as_with_the_original_tool() throws Exception {
        Saved saved = saveFromPharos();
        String cluster = member.initialCluster() + "," + TestMember.named("n").initialCluster() + ","
                + TestMember.named("a").initialCluster();
        Path restored = directory.resolve("ours");
        Path original = directory.resolve("theirs");
        assertThat(member.restore(saved.snapshot(), restored, cluster).status()).isZero();
        restoreByRealTool(saved, original, cluster);
        assertThat(content(restored))
                .isInstanceOf(DataDirContent.RestoredFromBackup.class)
                .isEqualTo(content(original));
    }

    private static DataDirContent content(Path data) {
        return DataDir.at(data, Optional.empty()).inspect();
    }

    @Test
    void the_status_of_a_pharos_snapshot_equals_that_of_the_original_tool() throws Exception {
        assertSameStatus(saveFromPharos().snapshot());
    }

    @Test
    void the_status_of_an_etcd_snapshot_equals_that_of_the_original_tool() throws Exception {
        assertSameStatus(saveFromEtcd().snapshot());
    }

    /** Only compares some columns: older releases count rows instead of keys, and don't print the version. */
    private static void assertSameStatus(Path snapshot) throws IOException, InterruptedException {
        List<String> original = columns(RunningEtcd.ctl("snapshot", "status", snapshot.toString()));
        List<String> restored =
                columns(EtcdutlRun.of("snapshot", "status", snapshot.toString()).out());
        assertThat(restored).hasSize(5);
        for (int column : new int[] {0, 1, 3}) {
            assertThat(restored.get(column)).isEqualTo(original.get(column));
        }
    }

    private static List<String> columns(String line) {
        return List.of(line.replace("\n", "").split(", ", -1));
    }

    @Test
    void users_and_roles_survive_restores_from_etcd_to_pharos_and_back() throws Exception {
        EtcdProcess.requireInstalled();
        Path first = directory.resolve("first.db");
        Path second = directory.resolve("second.db");
        TestMember old = TestMember.named("old");
        try (RunningEtcd running = RunningEtcd.start(old, directory.resolve("old"));
                MemberClient client = old.endpoint()) {
            assertThat(running).isNotNull();
            String at = "--endpoints=" + old.address();
            RunningEtcd.ctl(at, "user", "add", "root:secret");
            RunningEtcd.ctl(at, "role", "add", "reader");
            RunningEtcd.ctl(at, "role", "grant-permission", "reader", "read", "some-key");
            RunningEtcd.ctl(at, "user", "grant-role", "root", "reader");
            client.save(first);
        }
        assertThat(member.restore(first, directory.resolve("ours"), member.initialCluster())
                        .status())
                .isZero();
        try (RunningPharos running = RunningPharos.start(member, directory.resolve("ours"));
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            client.save(second);
        }
        TestMember last = TestMember.named("last");
        assertThat(last.restore(second, directory.resolve("last"), last.initialCluster())
                        .status())
                .isZero();
        try (RunningEtcd running = RunningEtcd.start(last, directory.resolve("last"))) {
            assertThat(running).isNotNull();
            String at = "--endpoints=" + last.address();
            assertThat(RunningEtcd.ctl(at, "user", "get", "root")).contains("reader");
            assertThat(RunningEtcd.ctl(at, "role", "get", "reader")).contains("some-key");
        }
    }

    @Test
    void three_members_restored_from_one_snapshot_form_a_cluster() throws Exception {
        Saved saved = saveFromPharos();
        List<TestMember> members = List.of(TestMember.named("m1"), TestMember.named("m2"), TestMember.named("m3"));
        String cluster = members.stream().map(TestMember::initialCluster).collect(Collectors.joining(","));
        for (TestMember each : members) {
            assertThat(each.restore(saved.snapshot(), directory.resolve(each.name()), cluster)
                            .status())
                    .isZero();
        }
        try (RunningPharos running = RunningPharos.startAll(members, directory)) {
            assertThat(running).isNotNull();
            for (TestMember each : members) {
                try (MemberClient client = each.endpoint()) {
                    assertThat(VisibleState.of(client, saved.compacted()).leases())
                            .isEqualTo(saved.state().leases());
                    assertThat(client.members()).hasSize(members.size());
                    assertThat(client.rangeAt(lastRevision(saved)).getKvsList())
                            .isEqualTo(saved.state().pairs().get(lastRevision(saved)));
                    assertThat(client.put("from", each.name(), 0)).isGreaterThan(lastRevision(saved));
                }
            }
        }
    }

    @Test
    void a_bumped_revision_works_with_pharos_and_etcd() throws Exception {
        Saved saved = saveFromPharos();
        Path data = directory.resolve("data");
        EtcdutlRun run = member.restore(
                saved.snapshot(), data, member.initialCluster(), "--bump-revision=1000", "--mark-compacted");
        assertThat(run.err())
                .contains("bumping latest revision\t{\"latest-revision\": " + lastRevision(saved))
                .contains("marking revision compacted\t{\"revision\": " + (lastRevision(saved) + 1000));
        Path twin = directory.resolve("twin");
        DirectoryTrees.copy(data, twin);
        try (RunningPharos running = RunningPharos.start(member, data);
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertRaised(saved, client);
        }
        EtcdProcess.requireInstalled();
        try (RunningEtcd running = RunningEtcd.start(member, twin);
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertRaised(saved, client);
        }
    }

    private static void assertRaised(Saved saved, MemberClient client) {
        assertThat(client.revision()).isEqualTo(lastRevision(saved) + 1000);
        assertThat(client.rangeAt(0).getKvsList())
                .isEqualTo(saved.state().pairs().get(lastRevision(saved)));
        org.assertj.core.api.Assertions.assertThatThrownBy(() -> client.rangeAt(lastRevision(saved)))
                .hasMessageContaining("required revision has been compacted");
    }

    @Test
    void a_failed_restore_leaves_nothing_and_an_interrupted_one_can_be_repeated() throws Exception {
        Saved saved = saveFromPharos();
        byte[] bytes = Files.readAllBytes(saved.snapshot());
        // The first page after the meta and freelist pages.
        java.util.Arrays.fill(bytes, 3 * 4096, 4 * 4096, (byte) 0x55);
        Path damaged = Files.write(directory.resolve("damaged.db"), bytes);
        Path data = directory.resolve("data");
        EtcdutlRun run = member.restore(damaged, data, member.initialCluster(), "--skip-hash-check");
        assertThat(run.status()).isEqualTo(1);
        assertThat(run.lastErrorLine()).startsWith("Error: snapshot file integrity check failed.");
        assertThat(data).doesNotExist();

        Files.createDirectories(data.resolve("member.etcdutl-unfinished/snap"));
        Files.writeString(data.resolve("member.etcdutl-unfinished/snap/db"), "half");
        restore(saved, data);
        assertThat(data.resolve("member.etcdutl-unfinished")).doesNotExist();
        assertServedByPharos(saved, data);
    }
}
