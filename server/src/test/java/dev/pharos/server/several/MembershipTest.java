package dev.pharos.server.several;

import static dev.pharos.server.several.RejectedCalls.assertRejected;
import static dev.pharos.server.several.RejectedCalls.awaitRejection;
import static org.assertj.core.api.Assertions.assertThat;

import dev.pharos.server.blackbox.MemoryFolder;
import dev.pharos.server.blackbox.WatchRecorder;
import dev.pharos.server.several.ClusterProcessMember.Program;
import dev.pharos.server.several.ProcessCluster.Kind;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MoveLeaderRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchCreateRequest;
import dev.pharos.wire.proto.etcdserverpb.WatchRequest;
import io.grpc.StatusRuntimeException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestInstance.Lifecycle;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the rules for membership changes, section 9 of the API contract. Each test leaves three voters. */
@TestInstance(Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("long")
class MembershipTest {
    private static final String REMOVED = "the member has been permanently removed from the cluster";

    private ProcessCluster cluster;

    @BeforeAll
    void found(@TempDir(factory = MemoryFolder.class) Path folder) {
        cluster = ProcessCluster.ofThree(folder);
    }

    @AfterEach
    void agree() {
        cluster.heal();
        cluster.assertEqual();
        var first = cluster.members().get(0).members();
        assertThat(first).hasSize(3);
        cluster.members().forEach(member -> assertThat(member.members()).isEqualTo(first));
    }

    @AfterAll
    void close() {
        cluster.close();
    }

    private static MemberUpdateRequest moving(long id, String... peerUrls) {
        return MemberUpdateRequest.newBuilder()
                .setID(id)
                .addAllPeerURLs(List.of(peerUrls))
                .build();
    }

    private static void remove(ClusterProcessMember by, long id) {
        var unused = by.connection()
                .cluster()
                .memberRemove(MemberRemoveRequest.newBuilder().setID(id).build());
    }

    private static void promote(ClusterProcessMember by, long id) {
        var unused = by.connection()
                .cluster()
                .memberPromote(MemberPromoteRequest.newBuilder().setID(id).build());
    }

    private dev.pharos.wire.proto.etcdserverpb.Member listed(ClusterProcessMember by, long id) {
        return by.members().stream()
                .filter(each -> each.getID() == id)
                .findAny()
                .orElseThrow();
    }

    @Test
    void rule_9_3_a_new_voter_has_no_name_until_it_starts_and_rule_9_2_it_is_gone_for_good_when_removed() {
        ClusterProcessMember old = cluster.follower();
        ClusterProcessMember added = cluster.make(Program.PHAROS);
        var answer = cluster.announce(old, added, Kind.VOTER);
        long id = answer.getMember().getID();
        assertThat(answer.getMembersList())
                .hasSize(4)
                .isSortedAccordingTo((one, other) -> Long.compareUnsigned(one.getID(), other.getID()));
        assertThat(listed(cluster.leader(), id).getName()).isEmpty();
        assertThat(listed(cluster.leader(), id).getClientURLsList()).isEmpty();
        assertRejected(EtcdError.PEER_URL_EXISTS, () -> ProcessCluster.add(old, added.peerUrl(), Kind.VOTER));

        cluster.start(added);
        assertThat(added.id()).isEqualTo(id);
        assertThat(listed(added, id).getName()).isEqualTo(added.name());
        assertThat(listed(added, id).getClientURLsList()).containsExactly(added.clientUrl());
        cluster.assertEqual();

        ProcessCluster.takeOut(old, id);
        assertThat(added.process().awaitEnd()).as(added.process()::describe).isZero();
        assertThat(added.process().tail()).anyMatch(line -> line.contains(REMOVED));
        added.launch();
        int unused = added.process().awaitEnd();
        assertThat(added.process().tail()).anyMatch(line -> line.contains(REMOVED));
        cluster.forget(added);
        assertRejected(EtcdError.MEMBER_NOT_FOUND, () -> remove(old, id));
        assertRejected(EtcdError.MEMBER_NOT_FOUND, () -> promote(old, id));
        assertRejected(
                EtcdError.MEMBER_NOT_FOUND,
                () -> old.connection().cluster().memberUpdate(moving(id, "http://127.0.0.1:1")));
    }

    @Test
    void rule_9_4_a_learner_serves_little_until_it_is_promoted() throws Exception {
        ClusterProcessMember leader = cluster.leader();
        ClusterProcessMember follower = cluster.follower();
        ClusterProcessMember learner = cluster.make(Program.PHAROS);
        long id = cluster.announce(follower, learner, Kind.LEARNER).getMember().getID();
        // The leader may count the cluster as healthy a moment later than the follower.
        awaitRejection(
                EtcdError.TOO_MANY_LEARNERS, () -> ProcessCluster.add(leader, "http://127.0.0.1:1", Kind.LEARNER));
        assertRejected(EtcdError.MEMBER_NOT_LEARNER, () -> promote(leader, follower.id()));
        awaitRejection(EtcdError.LEARNER_NOT_READY, () -> promote(leader, id));
        awaitRejection(EtcdError.LEARNER_NOT_READY, () -> promote(follower, id));

        var unused = leader.put("learnt", "value");
        cluster.start(learner);
        assertThat(learner.status().getIsLearner()).isTrue();
        Await.until("it has learnt", () -> learner.getLocally("learnt").equals("value"));
        for (Runnable call : List.<Runnable>of(
                () -> learner.get("learnt"),
                () -> learner.put("learnt", "other"),
                () -> learner.members(),
                () -> learner.hash(0),
                () -> learner.connection().lease().leaseGrant(LeaseGrantRequest.getDefaultInstance()))) {
            assertRejected(EtcdError.NOT_SUPPORTED_FOR_LEARNER, call::run);
        }
        try (WatchRecorder watch = WatchRecorder.open(learner.connection())) {
            watch.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder().setKey(ClusterProcessMember.ALL))
                    .build());
            assertThat(watch.end().getDescription()).isEqualTo(EtcdError.NOT_SUPPORTED_FOR_LEARNER.message());
        }
        assertRejected(
                EtcdError.BAD_LEADER_TRANSFEREE,
                () -> leader.connection()
                        .maintenance()
                        .moveLeader(
                                MoveLeaderRequest.newBuilder().setTargetID(id).build()));

        Await.until("it is promoted through a follower", () -> {
            promote(follower, id);
            return true;
        });
        Await.until("it votes", () -> !learner.status().getIsLearner());
        assertThat(learner.get("learnt")).isEqualTo("value");
        assertThat(listed(learner, id).getIsLearner()).isFalse();
        cluster.moveLeader(learner);
        cluster.remove(cluster.follower(), learner);
    }

    @Test
    void rule_9_5_no_change_is_made_that_could_cost_the_majority() {
        ClusterProcessMember first = cluster.leader();
        ClusterProcessMember second = cluster.follower();
        ClusterProcessMember third = cluster.runningBut(first).get(1);
        long four = cluster.announce(first, cluster.make(Program.PHAROS), Kind.VOTER)
                .getMember()
                .getID();
        long five = cluster.announce(first, cluster.make(Program.PHAROS), Kind.VOTER)
                .getMember()
                .getID();
        assertRejected(
                EtcdError.NOT_ENOUGH_STARTED_MEMBERS,
                () -> ProcessCluster.add(first, "http://127.0.0.1:1", Kind.VOTER));
        assertRejected(EtcdError.NOT_ENOUGH_STARTED_MEMBERS, () -> remove(first, third.id()));
        remove(first, five);
        remove(first, four);

        long thirdId = third.id();
        long secondId = second.id();
        third.process().kill9();
        // The member accepts the learner until it has noticed the crash.
        Await.until("a learner is refused", () -> {
            try {
                remove(
                        first,
                        ProcessCluster.add(first, "http://127.0.0.1:1", Kind.LEARNER)
                                .getMember()
                                .getID());
                return false;
            } catch (StatusRuntimeException rejection) {
                return EtcdError.UNHEALTHY
                        .message()
                        .equals(rejection.getStatus().getDescription());
            }
        });
        assertRejected(EtcdError.UNHEALTHY, () -> ProcessCluster.add(first, "http://127.0.0.1:1", Kind.VOTER));
        assertRejected(EtcdError.UNHEALTHY, () -> remove(first, secondId));

        remove(first, thirdId);
        cluster.forget(third);
        ClusterProcessMember unused = cluster.join(first, cluster.make(Program.PHAROS));
    }

    @Test
    void rule_9_6_a_member_moves_to_another_address_and_nothing_else_of_it_changes() {
        ClusterProcessMember moving = cluster.follower();
        ClusterProcessMember other = cluster.runningBut(moving).get(0);
        long id = moving.id();
        var before = listed(other, id);
        assertRejected(
                EtcdError.PEER_URL_EXISTS,
                () -> other.connection().cluster().memberUpdate(moving(id, other.peerUrl())));
        assertRejected(
                EtcdError.BAD_MEMBER_URLS, () -> other.connection().cluster().memberUpdate(moving(id, "nowhere")));

        int exit = moving.process().terminate();
        assertThat(exit).isEqualTo(143);
        moving.moveElsewhere();
        var answer = Await.answer(
                "it is moved", () -> other.connection().cluster().memberUpdate(moving(id, moving.peerUrl())));
        assertThat(answer.getMembersList())
                .contains(before.toBuilder()
                        .clearPeerURLs()
                        .addPeerURLs(moving.peerUrl())
                        .build());
        moving.restart();
        assertThat(moving.id()).isEqualTo(id);
        assertThat(listed(moving, id).getClientURLsList()).containsExactly(moving.clientUrl());
        cluster.moveLeader(moving);
    }

    @Test
    void rule_9_8_the_leader_is_removed_through_itself_and_the_others_go_on() {
        ClusterProcessMember leader = cluster.leader();
        try (Writer writer = new Writer(cluster)) {
            writer.awaitMore(20);
            cluster.remove(leader, leader);
            writer.awaitMore(50);
            ClusterProcessMember next = cluster.leader();
            assertThat(next).isNotEqualTo(leader);
            ClusterProcessMember added = cluster.join(next, cluster.make(Program.PHAROS));
            writer.assertNothingIsLost(added);
        }
    }

    @Test
    void rule_9_10_a_member_that_lost_its_disk_can_only_rejoin_as_a_new_member() {
        ClusterProcessMember lost = cluster.follower();
        ClusterProcessMember other = cluster.runningBut(lost).get(0);
        long former = lost.id();
        List<ClusterProcessMember> all = cluster.members();
        lost.process().kill9();
        lost.wipe();
        lost.launch(all, "new");
        assertThat(lost.process().awaitEnd()).isEqualTo(1);
        assertThat(lost.process().tail())
                .anyMatch(line -> line.contains(Long.toHexString(former) + " has already been bootstrapped"));

        lost.launch(List.of(other, lost), "existing");
        assertThat(lost.process().awaitEnd()).isEqualTo(1);
        assertThat(lost.process().tail()).anyMatch(line -> line.contains("member count is unequal"));

        ProcessCluster.takeOut(other, former);
        long id = cluster.announce(other, lost, Kind.VOTER).getMember().getID();
        assertThat(id).isNotEqualTo(former);
        lost.wipe();
        lost.launch(all, "existing");
        lost.awaitReady();
        assertThat(lost.id()).isEqualTo(id);
    }
}
