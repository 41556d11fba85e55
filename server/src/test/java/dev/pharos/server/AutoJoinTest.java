package dev.pharos.server;

import static dev.pharos.kvstore.validation.TestRequests.put;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.server.embedded.LocalCluster;
import dev.pharos.server.embedded.LocalServer;
import dev.pharos.testkit.await.Await;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(180)
@Tag("long")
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

    private static List<Long> memberIds(LocalClusterClient client) {
        return ClusterGrpc.newBlockingStub(client.channel())
                .memberList(MemberListRequest.getDefaultInstance())
                .getMembersList()
                .stream()
                .map(Member::getID)
                .toList();
    }

    @Test
    void a_member_with_the_peer_url_of_a_stopped_one_changes_nothing() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3)) {
            LocalServer stopped = cluster.followers().get(0);
            LocalServer leader = cluster.leader();
            stopped.stop();
            LocalServer mistaken = cluster.newMember(home.resolve("mistaken"));

            try (LocalClusterClient client = new LocalClusterClient(leader);
                    ServerSocket itsPort = new ServerSocket(
                            URI.create(stopped.peerUrl()).getPort(), 50, InetAddress.getLoopbackAddress())) {
                List<Long> before = memberIds(client);
                Future<?> start = starts.submit(() -> {
                    mistaken.start(
                            AUTO_JOIN,
                            "--initial-advertise-peer-urls=" + stopped.peerUrl(),
                            "--initial-cluster=" + entry(leader) + ","
                                    + mistaken.address().name() + "=" + stopped.peerUrl());
                    return null;
                });
                awaitRequests(itsPort, "/version?probe=", 2);

                assertThat(start).isNotDone();
                assertThat(memberIds(client)).isEqualTo(before);
                starts.shutdownNow();
                assertThat(starts.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            }
        }
    }

    /** Drops all connections, also those of the running members, until enough requests for the path have come. */
    private static void awaitRequests(ServerSocket port, String path, int expected) throws SocketException {
        byte[] request = ("GET " + path).getBytes(StandardCharsets.UTF_8);
        AtomicInteger count = new AtomicInteger();
        port.setSoTimeout(1000);
        Await.until(expected + " requests for " + path, () -> {
            try (Socket connection = port.accept()) {
                connection.setSoTimeout(1000);
                return Arrays.equals(connection.getInputStream().readNBytes(request.length), request)
                        && count.incrementAndGet() == expected;
            } catch (IOException none) {
                return false;
            }
        });
    }

    @Test
    void a_learner_that_was_removed_can_be_added_again_at_once() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"));
                LocalClusterClient client = new LocalClusterClient(cluster.member(0))) {
            ClusterGrpc.ClusterBlockingStub members = ClusterGrpc.newBlockingStub(client.channel());
            MemberAddRequest learner = MemberAddRequest.newBuilder()
                    .addPeerURLs("http://127.0.0.1:1")
                    .setIsLearner(true)
                    .build();
            Set<Long> ids = new HashSet<>();
            for (int round = 0; round < 3; round++) {
                long id = members.memberAdd(learner).getMember().getID();
                ids.add(id);
                members.memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
            }
            assertThat(ids).hasSize(3);
        }
    }

    @Test
    void a_learner_that_cannot_be_reached_is_not_promoted() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"));
                LocalClusterClient client = new LocalClusterClient(cluster.member(0));
                ServerSocket elsewhere = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            ClusterGrpc.ClusterBlockingStub members = ClusterGrpc.newBlockingStub(client.channel());
            String url = "http://127.0.0.1:" + elsewhere.getLocalPort();
            String advertised = "--initial-advertise-peer-urls=" + url;
            members.memberAdd(MemberAddRequest.newBuilder()
                    .addPeerURLs(url)
                    .setIsLearner(true)
                    .build());
            LocalServer learner = cluster.newMember(home.resolve("learner"));
            learner.start(
                    advertised,
                    "--initial-cluster=" + entry(cluster.member(0)) + ","
                            + learner.address().name() + "=" + url);
            learner.stop();

            learner.start(advertised, AUTO_JOIN);
            // The cluster may refuse the first attempts anyway, because the learner has only just connected.
            awaitRequests(elsewhere, "/members ", 16);

            assertThat(members.memberList(MemberListRequest.getDefaultInstance())
                            .getMembersList())
                    .filteredOn(Member::getIsLearner)
                    .hasSize(1);
        }
    }

    @Test
    void a_taken_name_and_a_url_that_only_this_machine_reaches_are_rejected() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"));
                LocalClusterClient client = new LocalClusterClient(cluster.member(0))) {
            LocalServer first = cluster.member(0);
            LocalServer second = cluster.newMember(home.resolve("second"));
            String taken = first.address().name();

            assertThatThrownBy(() -> second.start(
                            AUTO_JOIN,
                            "--name=" + taken,
                            "--initial-cluster=other=" + first.peerUrl() + "," + taken + "=" + second.peerUrl()))
                    .hasMessageContaining("choose another --name");

            ClusterGrpc.newBlockingStub(client.channel())
                    .memberUpdate(MemberUpdateRequest.newBuilder()
                            .setID(first.server().memberId())
                            .addPeerURLs("http://192.0.2.1:2380")
                            .build());
            assertThatThrownBy(startJoining(second, first, "existing")::get)
                    .hasMessageContaining("set --initial-advertise-peer-urls to an external address of this machine");
            assertThat(memberIds(client)).hasSize(1);
        }
    }

    @Test
    void a_founder_without_its_data_waits_while_the_others_are_silent() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 2, AUTO_JOIN)) {
            cluster.members().forEach(LocalServer::stop);
            LocalServer wiped = cluster.member(0);
            Files.move(wiped.dataDir(), home.resolve("lost"));

            try (ServerSocket silent = new ServerSocket(
                    URI.create(cluster.member(1).peerUrl()).getPort(), 5, InetAddress.getLoopbackAddress())) {
                Future<?> start = startJoining(wiped, cluster.member(1), "existing");
                silent.setSoTimeout((int) Await.TIMEOUT.toMillis());
                for (int questions = 0; questions < 5; questions++) {
                    silent.accept().close();
                }
                assertThat(start).isNotDone();
                assertThat(wiped.dataDir().resolve("member/wal")).isDirectoryNotContaining("glob:**.wal");
                starts.shutdownNow();
                assertThat(starts.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
            }
        }
    }

    @Test
    void a_member_that_is_told_to_use_tls_calls_no_http_url() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("first"))) {
            LocalServer second = cluster.newMember(home.resolve("second"), "--discovery-insecure-transport=false");

            assertThatThrownBy(startJoining(second, cluster.member(0), "existing")::get)
                    .hasMessageContaining(cluster.clientUrl() + " does not use TLS");
        }
    }

    @Test
    void with_the_default_state_a_majority_that_has_lost_its_data_founds_nothing() throws Exception {
        try (LocalCluster cluster = LocalCluster.start(home.resolve("cluster"), 3, AUTO_JOIN)) {
            cluster.members().forEach(LocalServer::stop);
            List<Future<?>> founders = new ArrayList<>();
            try (ServerSocket silent = new ServerSocket(
                    URI.create(cluster.member(2).peerUrl()).getPort(), 50, InetAddress.getLoopbackAddress())) {
                for (LocalServer wiped : cluster.members().subList(0, 2)) {
                    Files.move(wiped.dataDir(), home.resolve("lost-" + founders.size()));
                    founders.add(starts.submit(() -> {
                        wiped.start();
                        return null;
                    }));
                }
                awaitRequests(silent, "/members ", 24);
            }
            assertThat(founders).noneMatch(Future::isDone);
            starts.shutdownNow();
            assertThat(starts.awaitTermination(1, TimeUnit.MINUTES)).isTrue();
        }
    }
}
