package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
class AutoJoinTest {
    private static final String AUTO_JOIN = "--auto-join";

    private final ExecutorService starts = Executors.newCachedThreadPool();

    @TempDir
    private Path home;

    @AfterEach
    void stopWaiting() {
        starts.shutdownNow();
    }

    private Future<?> startJoining(LocalServer member, LocalServer contact, String state) {
        return starts.submit(() -> {
            member.start(
                    AUTO_JOIN,
                    "--initial-cluster-state=" + state,
                    "--initial-cluster=" + entry(contact) + "," + entry(member));
            return null;
        });
    }

    private static String entry(LocalServer member) {
        return member.address().name() + "=" + member.peerUrl();
    }

    private static void awaitVoters(LocalClusterClient client, int count) {
        Await.until(count + " members vote", () -> {
            List<Member> members = ClusterGrpc.newBlockingStub(client.channel())
                    .memberList(MemberListRequest.getDefaultInstance())
                    .getMembersList();
            return members.size() == count && members.stream().noneMatch(Member::getIsLearner);
        });
    }

    @Test
    @Tag("long")
    void members_join_at_once_and_one_without_its_data_returns_under_a_new_id() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"), AUTO_JOIN);
                LocalClusterClient client = new LocalClusterClient(cluster.member(0))) {
            client.kv().put(put("a", "1"));
            LocalServer second = cluster.newMember(home.resolve("second"));
            LocalServer third = cluster.newMember(home.resolve("third"));

            // With "new", a member must still not found a second cluster beside the one that answers.
            for (Future<?> start : List.of(
                    startJoining(second, cluster.member(0), "new"),
                    startJoining(third, cluster.member(0), "existing"))) {
                start.get();
            }
            awaitVoters(client, 3);

            long formerId = third.server().memberId();
            third.stop();
            Files.move(third.dataDir(), home.resolve("lost"));
            startJoining(third, second, "existing").get();
            awaitVoters(client, 3);

            assertThat(third.server().memberId()).isNotEqualTo(formerId);
            for (LocalServer joined : List.of(second, third)) {
                try (LocalClusterClient reader = new LocalClusterClient(joined)) {
                    Await.until(
                            "the member serves",
                            () -> LocalClusterClient.errorOf(() -> reader.value("a"))
                                    .equals("no error"));
                    assertThat(reader.value("a")).isEqualTo("1");
                }
            }
        }
    }

    @Test
    void founders_found_a_cluster_as_without_the_flag() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home, 3, AUTO_JOIN);
                LocalClusterClient client = new LocalClusterClient(cluster.member(0))) {
            awaitVoters(client, 3);
        }
    }
}
