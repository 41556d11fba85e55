package dev.pharos.cli.etcd.etcdutl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.testkit.selection.Prerequisites;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.mvccpb.KeyValue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests {@code defrag}, {@code backup} and {@code hashkv} with data directories of Pharos and etcd. */
@Timeout(300)
@Tag("long")
class DataDirCommandsTest {
    private static final int LARGE = 200_000;

    @TempDir
    private Path directory;

    private Path data() {
        return directory.resolve("data");
    }

    private static void fillAndCompact(MemberClient client) {
        client.fill();
        for (int i = 0; i < 20; i++) {
            client.put("often", Integer.toString(i).repeat(LARGE), 0);
        }
        client.compact(client.revision());
    }

    private static long bytes(Path directory) throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            return files.filter(Files::isRegularFile)
                    .mapToLong(file -> file.toFile().length())
                    .sum();
        }
    }

    @Test
    void defragmentation_of_a_stopped_member_keeps_its_data() throws Exception {
        Map<Long, List<KeyValue>> before;
        try (LocalCluster cluster = LocalCluster.start(data());
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            fillAndCompact(client);
            before = client.historySince(client.revision());
        }
        EtcdutlRun run = EtcdutlRun.of("defrag", "--data-dir", data().toString());
        assertThat(run.status()).as(run.err()).isZero();
        assertThat(run.out()).isEmpty();
        assertThat(run.err()).contains("defragmenting").contains("finished defragmenting directory");
        assertThat(bytes(data().resolve("member/kv"))).isLessThan(10L * LARGE);
        try (LocalCluster cluster = LocalCluster.start(data());
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            assertThat(client.historySince(client.revision())).isEqualTo(before);
        }
    }

    @Test
    void a_running_member_is_rejected() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(data())) {
            assertThat(cluster.members()).hasSize(1);
            EtcdutlRun run = EtcdutlRun.of("defrag", "--data-dir", data().toString());
            assertThat(run.status()).isEqualTo(1);
            assertThat(run.lastErrorLine())
                    .startsWith("Error: Failed to defragment etcd data[" + data() + "] (")
                    .contains("in use by")
                    .contains("stop the member first");
            EtcdutlRun copy = EtcdutlRun.of(
                    "backup", "--data-dir", data().toString(), "--backup-dir", directory.resolve("copy") + "");
            assertThat(copy.status()).isEqualTo(1);
            assertThat(directory.resolve("copy")).doesNotExist();
        }
    }

    @Test
    @Tag("etcd")
    void a_running_etcd_is_rejected_and_a_stopped_one_defragmented() throws Exception {
        EtcdProcess.requireInstalled();
        TestMember member = TestMember.named("m");
        Map<Long, List<KeyValue>> before;
        try (RunningEtcd running = RunningEtcd.start(member, data());
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            fillAndCompact(client);
            before = client.historySince(client.revision());
            EtcdutlRun run = EtcdutlRun.of("defrag", "--data-dir", data().toString());
            assertThat(run.status()).isEqualTo(1);
            assertThat(run.lastErrorLine()).contains("in use by another process");
        }
        Path database = data().resolve("member/snap/db");
        long size = Files.size(database);
        assertThat(EtcdutlRun.of("defrag", "--data-dir", data().toString()).status())
                .isZero();
        assertThat(Files.size(database)).isLessThan(size / 2);
        try (RunningEtcd running = RunningEtcd.start(member, data());
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertThat(client.historySince(client.revision())).isEqualTo(before);
        }
    }

    @Test
    void a_copied_data_directory_works_as_a_member() throws Exception {
        Map<Long, List<KeyValue>> before;
        Path log = directory.resolve("log");
        try (LocalCluster cluster = LocalCluster.start(data(), "--wal-dir=" + log);
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            before = client.historySince(client.fill());
        }
        Path copy = directory.resolve("copy");
        EtcdutlRun run = EtcdutlRun.of("backup", "--data-dir=" + data(), "--wal-dir=" + log, "--backup-dir=" + copy);
        assertThat(run.status()).as(run.err()).isZero();
        try (LocalCluster cluster = LocalCluster.start(copy, "--force-new-cluster");
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            assertThat(client.historySince(before.keySet().iterator().next())).isEqualTo(before);
        }
        assertThat(EtcdutlRun.of("backup", "--data-dir=" + data(), "--wal-dir=" + log, "--backup-dir=" + copy)
                        .lastErrorLine())
                .isEqualTo("Error: \"" + copy + "\" not empty or could not be read");
    }

    @Test
    void an_error_quotes_an_argument_that_is_not_ascii() {
        assertThat(EtcdutlRun.of("migrate", "--data-dir=" + data(), "--target-version=é日本")
                        .err())
                .contains("\"é日本\"");
    }

    @Test
    void a_snapshot_has_the_same_hash_as_its_member() throws Exception {
        Path snapshot = directory.resolve("backup.db");
        try (LocalCluster cluster = LocalCluster.start(data());
                MemberClient client = MemberClient.at(cluster.endpoint())) {
            assertHashes(client, snapshot);
        }
    }

    @Test
    @Tag("etcd")
    void a_snapshot_of_etcd_has_the_same_hash_as_its_member() throws Exception {
        EtcdProcess.requireInstalled();
        Prerequisites.appliesOnlyIf(EtcdProcess.isAtLeast36(), "etcd before 3.6 counts other records.");
        TestMember member = TestMember.named("m");
        try (RunningEtcd running = RunningEtcd.start(member, data());
                MemberClient client = member.endpoint()) {
            assertThat(running).isNotNull();
            assertHashes(client, directory.resolve("backup.db"));
        }
    }

    private static void assertHashes(MemberClient client, Path snapshot) throws IOException {
        long compacted = client.fill();
        client.save(snapshot);
        long last = client.revision();
        // Starts after the compact revision, for which a server keeps the hash from before the compaction.
        for (long revision = compacted + 1; revision <= last; revision++) {
            HashKVResponse expected = client.hash(revision);
            EtcdutlRun run = EtcdutlRun.of("hashkv", snapshot.toString(), "--rev", Long.toString(revision));
            assertThat(run.out())
                    .isEqualTo(Integer.toUnsignedString(expected.getHash()) + ", " + revision + ", "
                            + expected.getCompactRevision() + "\n");
        }
        assertThat(EtcdutlRun.of("hashkv", snapshot.toString()).out()).contains(", " + last + ", " + compacted);
    }
}
