package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.apply.MembershipRules;
import dev.pharos.kvstore.backend.Backend.BackendOptions;
import dev.pharos.kvstore.datadir.DataDir;
import dev.pharos.kvstore.offline.EtcdTakeover;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.etcdserverpb.RangeResponse;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Pharos starts on the data directories of a real etcd. */
@Timeout(240)
@Tag("long")
@Tag("etcd")
class SwapBinaryTest {
    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    private ProcessCluster cluster;

    @BeforeEach
    void open() {
        EtcdProcess.requireInstalled();
        cluster = new ProcessCluster(folder);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private static Map<Path, Integer> checksums(Path directory) throws IOException {
        Map<Path, Integer> checksums = new HashMap<>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                checksums.put(directory.relativize(file), Arrays.hashCode(Files.readAllBytes(file)));
            }
        }
        return checksums;
    }

    /** Kills it at once, so that its database lacks the last writes. Returns what it had. */
    private RangeResponse fillAndKill(ClusterProcessMember etcd) {
        cluster.found(List.of(etcd));
        LeasedKeys.put(etcd, "leased", 600);
        IntStream.range(0, 55).forEach(number -> etcd.put("key" + number % 20, "value" + number));
        RangeResponse before = etcd.everything();
        etcd.process().kill9();
        return before;
    }

    private static void assertHas(ClusterProcessMember member, RangeResponse before) {
        RangeResponse after = member.everything();
        assertThat(after.getKvsList()).isEqualTo(before.getKvsList());
        assertThat(after.getHeader().getRevision()).isEqualTo(before.getHeader().getRevision());
        assertThat(after.getHeader().getMemberId()).isEqualTo(before.getHeader().getMemberId());
        assertThat(after.getHeader().getClusterId())
                .isEqualTo(before.getHeader().getClusterId());
    }

    @Test
    void a_killed_etcd_is_taken_over_and_can_go_back_to_its_files() throws IOException {
        ClusterProcessMember member = cluster.make(Program.ETCD, "--snapshot-count=20");
        RangeResponse before = fillAndKill(member);
        Path data = member.dataDir();
        Map<Path, Integer> files = checksums(data.resolve("member"));
        member.swapTo(Program.PHAROS);
        assertHas(member, before);
        long lease = before.getKvs(before.getKvsCount() - 1).getLease();
        assertThat(member.renew(lease)).isEqualTo(600);
        member.put("key0", "lost on the way back");
        member.process().kill9();
        assertThat(checksums(data.resolve("member.etcd"))).isEqualTo(files);

        Files.move(data.resolve("member"), data.resolve("member.pharos"));
        Files.move(data.resolve("member.etcd"), data.resolve("member"));
        member.swapTo(Program.ETCD);
        assertHas(member, before);
    }

    @Test
    void a_separate_log_without_a_snapshot_is_taken_over_and_an_interruption_is_completed() throws IOException {
        Path log = folder.resolve("log");
        ClusterProcessMember member = cluster.make(Program.ETCD, "--wal-dir=" + log);
        RangeResponse before = fillAndKill(member);
        DataDir dir = DataDir.at(member.dataDir(), Optional.of(log));
        Files.createDirectories(dir.member().resolve("wal"));
        EtcdTakeover.runIfNeeded(dir, BackendOptions.defaults(), MembershipRules.defaults());
        assertThat(dir.root().resolve("member.etcd/wal.moved")).isNotEmptyDirectory();
        Files.move(
                dir.member(),
                Files.createDirectory(dir.root().resolve("member.draft")).resolve("member"));
        Files.writeString(dir.draft().root().resolve("replaces"), "member.etcd");
        member.swapTo(Program.PHAROS);
        assertHas(member, before);
        assertThat(dir.root().resolve("member.draft")).doesNotExist();
    }

    @Test
    void a_database_that_is_older_than_the_log_is_rejected() throws IOException {
        ClusterProcessMember member = cluster.make(Program.ETCD, "--snapshot-count=20");
        fillAndKill(member);
        Path database = member.dataDir().resolve("member/snap/db");
        byte[] old = Files.readAllBytes(database);
        member.restart();
        IntStream.range(0, 55).forEach(number -> member.put("later", "value" + number));
        member.process().terminate();
        Files.write(database, old);
        assertThatThrownBy(() -> takeOver(member)).hasMessageContaining("so writes are missing");
    }

    @Test
    void a_cluster_is_swapped_member_by_member_while_a_client_writes() {
        List<ClusterProcessMember> members = Stream.generate(() -> cluster.make(Program.ETCD, "--snapshot-count=100"))
                .limit(3)
                .toList();
        cluster.found(members.subList(0, 2));
        cluster.join(members.get(0), members.get(2));
        ClusterProcessMember first = members.get(0);
        assertThatThrownBy(() -> takeOver(first)).hasMessageContaining("etcd is still running");
        if (EtcdProcess.version().startsWith("3.7.")) {
            downgradeAfterRejection(first);
        }
        try (Writer writer = new Writer(cluster)) {
            for (ClusterProcessMember member : members) {
                writer.awaitMore(130);
                member.process().kill9();
                member.swapTo(Program.PHAROS);
                cluster.moveLeader(member);
                cluster.assertEqual();
            }
            writer.awaitMore(50);
            writer.assertNothingIsLost(first);
        }
        members.forEach(member -> assertThat(member.members()).hasSize(3).isEqualTo(first.members()));
    }

    private static void takeOver(ClusterProcessMember member) {
        EtcdTakeover.runIfNeeded(
                DataDir.at(member.dataDir(), Optional.empty()), BackendOptions.defaults(), MembershipRules.defaults());
    }

    private void downgradeAfterRejection(ClusterProcessMember member) {
        Await.until(
                "the cluster speaks 3.7",
                () -> PeerPage.version(member.peerUrl()).equals("3.7.0"));
        member.process().terminate();
        assertThatThrownBy(() -> takeOver(member)).hasMessageContaining("etcdctl downgrade enable 3.6");
        assertThat(member.dataDir().toFile().list()).containsExactly("member");
        member.restart();
        EtcdProcess.downgradeForPharos(
                cluster.members().stream().map(ClusterProcessMember::clientUrl).toList());
    }
}
