package dev.pharos.server.several;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.testkit.etcd.EtcdProcess;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.proto.pharospb.AddRequest;
import dev.pharos.wire.proto.pharospb.AddResponse;
import dev.pharos.wire.proto.pharospb.CountersGrpc;
import dev.pharos.wire.proto.pharospb.ReleaseRequest;
import dev.pharos.wire.proto.pharospb.TurnsGrpc;
import io.grpc.ManagedChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests clusters with Pharos members and real etcd members. {@code -Dpharos.etcd=PROGRAM} selects another etcd than the
 * installed one.
 */
@Timeout(240)
@Tag("long")
@Tag("etcd")
class MixedClusterTest {
    private static final String UNCHECKED = "--strict-reconfig-check=false";

    /** More entries than etcd keeps for its followers; not all releases can configure that number. */
    private static final int MORE_THAN_ETCD_KEEPS = 6_000;

    private ProcessCluster cluster;

    @BeforeEach
    void open(@TempDir(factory = MemoryFolder.class) Path folder) {
        EtcdProcess.requireInstalled();
        cluster = new ProcessCluster(folder);
    }

    @AfterEach
    void close() {
        if (cluster != null) {
            cluster.close();
        }
    }

    private ClusterProcessMember ours() {
        return member(Program.PHAROS);
    }

    private ClusterProcessMember etcd(String... more) {
        return member(Program.ETCD, more);
    }

    private ClusterProcessMember member(Program program, String... more) {
        String[] flags = new String[more.length + 1];
        flags[0] = UNCHECKED;
        System.arraycopy(more, 0, flags, 1, more.length);
        return cluster.make(program, flags);
    }

    private void assertSharedWork() {
        for (ClusterProcessMember writer : cluster.members()) {
            String key = "shared/" + writer;
            long unused = Await.answer("a put through " + writer, () -> writer.put(key, "value"));
            for (ClusterProcessMember reader : cluster.members()) {
                assertThat(reader.get(key)).isEqualTo("value");
            }
            assertThat(writer.renew(LeasedKeys.put(writer, "leased", 600))).isEqualTo(600);
        }
        var first = cluster.members().get(0).members();
        cluster.members().forEach(member -> assertThat(member.members()).isEqualTo(first));
        cluster.assertEqual();
    }

    /** The log entries of these calls have fields that etcd does not know. */
    private void assertEtcdAppliesOwnCalls(ClusterProcessMember ours, ClusterProcessMember etcd) {
        ManagedChannel channel = ours.connection().channel();
        AddRequest addition = AddRequest.newBuilder()
                .setKey(ByteString.copyFromUtf8("counter"))
                .setAddend(7)
                .setReceiptKey(ByteString.copyFromUtf8("receipt"))
                .setFenceKey(ByteString.copyFromUtf8("fence"))
                .setTurnPrefix(ByteString.copyFromUtf8("turn/"))
                .build();
        long sum = Await.until(
                        "an addition",
                        () -> CountersGrpc.newBlockingStub(channel).add(addition),
                        AddResponse::getApplied)
                .getSum();
        assertThat(Await.answer("the sum", () -> etcd.get("counter"))).isEqualTo(Long.toString(sum));

        Await.until("a release", () -> {
            String key = "lock/" + UUID.randomUUID();
            ReleaseRequest release = ReleaseRequest.newBuilder()
                    .addKeys(ByteString.copyFromUtf8(key))
                    .setCreateRevision(ours.put(key, ""))
                    .build();
            return TurnsGrpc.newBlockingStub(channel).release(release).getDeleted();
        });
        cluster.assertEqual();
    }

    @Test
    void ours_joins_an_etcd_takes_the_lead_and_goes_on_alone_while_a_client_writes() {
        ClusterProcessMember etcd = etcd();
        cluster.foundForPharos(List.of(etcd));
        try (Writer writer = new Writer(cluster)) {
            writer.awaitMore(50);
            ClusterProcessMember ours = cluster.join(etcd, ours());
            assertSharedWork();
            cluster.moveLeader(ours);
            writer.awaitMore(50);
            assertSharedWork();
            cluster.moveLeader(etcd);
            writer.awaitMore(50);
            cluster.moveLeader(ours);
            cluster.remove(ours, etcd);
            writer.awaitMore(50);
            writer.assertNothingIsLost(ours);
            assertThat(ours.members()).hasSize(1);
        }
    }

    @Test
    void two_of_ours_and_an_etcd_found_a_cluster_and_another_etcd_takes_their_place_in_it() {
        ClusterProcessMember first = ours();
        ClusterProcessMember second = ours();
        ClusterProcessMember third = etcd();
        cluster.found(List.of(first, second, third));
        try (Writer writer = new Writer(cluster)) {
            writer.awaitMore(50);
            assertSharedWork();
            for (ClusterProcessMember next : cluster.members()) {
                cluster.moveLeader(next);
                assertEtcdAppliesOwnCalls(first, third);
                writer.awaitMore(20);
            }
            ClusterProcessMember other = cluster.join(first, etcd());
            assertSharedWork();
            cluster.remove(third, first);
            cluster.remove(third, second);
            writer.awaitMore(50);
            assertSharedWork();
            writer.assertNothingIsLost(other);
        }
    }

    @Test
    void etcd_learns_the_client_urls_of_a_member_that_starts_while_a_founder_is_missing() {
        ClusterProcessMember etcd = etcd();
        ClusterProcessMember late = ours();
        List<ClusterProcessMember> founders = List.of(etcd, ours(), ours(), late, ours());
        List<ClusterProcessMember> majority = founders.subList(0, 3);
        majority.forEach(founder -> founder.launch(founders, "new"));
        majority.forEach(ClusterProcessMember::awaitReady);

        late.launch(founders, "new");
        late.awaitReady();

        // The member list of etcd 3.4 is not linearizable.
        long unused = Await.answer("a put through etcd", () -> etcd.put("key", "value"));
        assertThat(etcd.members()).anyMatch(member -> member.getClientURLsList().contains(late.clientUrl()));
    }

    @Test
    void an_etcd_that_leads_sends_a_snapshot_to_ours() {
        ClusterProcessMember etcd = etcd("--snapshot-count=100");
        cluster.foundForPharos(List.of(etcd));
        long unused = PutBurst.through(etcd, MORE_THAN_ETCD_KEEPS, 100);
        ClusterProcessMember ours = cluster.join(etcd, ours());
        ours.process().awaitOutput("applied snapshot");
        assertSharedWork();
    }

    @Test
    void ours_leads_and_sends_a_snapshot_to_an_etcd_that_joins_and_to_one_that_was_away() {
        ClusterProcessMember first =
                cluster.make(Program.PHAROS, plain -> plain.forgetful().withFlags(UNCHECKED));
        ClusterProcessMember away = etcd();
        cluster.found(List.of(first, away));
        cluster.moveLeader(first);
        long unused = PutBurst.through(first, 300, 100);
        ClusterProcessMember late = cluster.join(first, etcd());
        assertSharedWork();
        first.process().awaitOutput("sent database snapshot");
        late.process().awaitOutput("received and saved database snapshot");

        away.process().kill9();
        long more = PutBurst.through(first, 300, 100);
        away.restart();
        assertThat(more).isPositive();
        assertSharedWork();
        Await.until(
                "a second snapshot is sent",
                () -> first.process().tail().stream()
                                .filter(line -> line.contains("sent database snapshot"))
                                .count()
                        >= 2);
    }

    @Test
    @Tag("nightly")
    void three_etcds_are_exchanged_one_by_one_while_a_client_writes() {
        List<ClusterProcessMember> former = List.of(etcd(), etcd(), etcd());
        cluster.foundForPharos(former);
        try (Writer writer = new Writer(cluster)) {
            writer.awaitMore(50);
            for (ClusterProcessMember etcd : former) {
                ClusterProcessMember ours = cluster.join(etcd, ours());
                assertSharedWork();
                cluster.remove(ours, etcd);
                writer.awaitMore(20);
            }
            assertSharedWork();
            for (ClusterProcessMember member : cluster.members()) {
                writer.assertNothingIsLost(member);
            }
        }
    }

    @Test
    void a_new_member_does_not_apply_an_entry_that_pharos_rejected_for_its_cost() throws Exception {
        ClusterProcessMember first =
                cluster.make(Program.PHAROS, plain -> plain.withFlags(UNCHECKED).withJvm("-Xmx100m"));
        cluster.found(List.of(first));
        TxnRequest.Builder rewrite = TxnRequest.newBuilder();
        for (int i = 0; i <= 12; i++) {
            first.put("k" + i, "v".repeat(i == 0 ? 1 : 1_000_000));
            rewrite.addSuccessBuilder()
                    .getRequestPutBuilder()
                    .setKey(ByteString.copyFromUtf8("k" + i))
                    .setIgnoreValue(true);
        }
        first.process().terminate();
        first.process().awaitEnd();
        first.launchWith("beforeCommit", "sleep(\"700ms\")");
        first.awaitReady();

        // The put is committed but not yet visible, so the transaction still passes the check before its proposal.
        long index = first.status().getRaftIndex();
        CompletableFuture<Long> growth = CompletableFuture.supplyAsync(() -> first.put("k0", "v".repeat(1_400_000)));
        Await.until("the put is committed", () -> first.status().getRaftIndex() > index);
        assertThatThrownBy(() -> first.connection().kv().txn(rewrite.build()))
                .hasMessageContaining("request is too large");
        first.process().kill9();
        first.restart();
        // Older versions of etcd cannot join a cluster that has had only Pharos members.
        ClusterProcessMember added = cluster.join(first, EtcdProcess.isAtLeast36() ? etcd() : ours());

        assertThat(added.everything().getHeader().getRevision()).isEqualTo(growth.get());
        cluster.assertEqual();
    }
}
