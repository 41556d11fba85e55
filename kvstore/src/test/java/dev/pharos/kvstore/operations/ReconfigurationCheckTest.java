package dev.pharos.kvstore.operations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterMember.Kind;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ClusterOperations.ReconfigurationCheck;
import dev.pharos.wire.error.EtcdError;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class ReconfigurationCheckTest {
    private final Map<Long, ClusterMember> members = new TreeMap<>();
    private final Set<Long> steady = new HashSet<>();
    private final Set<Long> fresh = new HashSet<>();
    private final ReconfigurationCheck check = new ReconfigurationCheck(
            1, (member, time) -> steady.contains(member) || (time.isZero() && fresh.contains(member)));

    @Test
    void a_second_member_can_always_be_added() {
        started(1);

        allowed(() -> check.requireMayAdd(cluster(), Kind.VOTER));
        allowed(() -> check.requireMayAdd(cluster(), Kind.LEARNER));
    }

    @Test
    void an_unstarted_member_blocks_further_voters_but_not_learners() {
        started(1);
        added(2);

        rejected(EtcdError.NOT_ENOUGH_STARTED_MEMBERS, () -> check.requireMayAdd(cluster(), Kind.VOTER));
        rejected(EtcdError.UNHEALTHY, () -> check.requireMayAdd(cluster(), Kind.LEARNER));
    }

    @Test
    void adding_a_member_requires_a_quorum_without_it() {
        started(1, 2, 3);
        steady.add(2L);
        rejected(EtcdError.UNHEALTHY, () -> check.requireMayAdd(cluster(), Kind.VOTER));

        fresh.add(3L);
        rejected(EtcdError.UNHEALTHY, () -> check.requireMayAdd(cluster(), Kind.VOTER));

        steady.add(3L);
        allowed(() -> check.requireMayAdd(cluster(), Kind.VOTER));
    }

    @Test
    void unavailable_members_can_be_removed_and_required_ones_cannot() {
        started(1, 2, 3);
        steady.add(2L);

        allowed(() -> check.requireMayRemove(cluster(), member(3)));
        rejected(EtcdError.UNHEALTHY, () -> check.requireMayRemove(cluster(), member(2)));
        rejected(EtcdError.UNHEALTHY, () -> check.requireMayRemove(cluster(), member(1)));

        steady.add(3L);
        allowed(() -> check.requireMayRemove(cluster(), member(2)));
    }

    @Test
    void removing_a_member_requires_enough_started_ones() {
        started(1, 2);
        added(3);
        steady.addAll(Set.of(2L, 3L));

        rejected(EtcdError.NOT_ENOUGH_STARTED_MEMBERS, () -> check.requireMayRemove(cluster(), member(2)));
        allowed(() -> check.requireMayRemove(cluster(), member(3)));
    }

    @Test
    void a_learner_can_always_be_removed() {
        started(1, 2);
        members.put(3L, new ClusterMember(3, "", List.of("http://3:1"), List.of(), Kind.LEARNER));

        allowed(() -> check.requireMayRemove(cluster(), member(3)));
    }

    @Test
    void a_promoted_learner_counts_as_started() {
        started(1);
        members.put(3L, new ClusterMember(3, "", List.of("http://3:1"), List.of(), Kind.LEARNER));
        allowed(() -> check.requireMayPromote(cluster()));

        added(4, 5);
        rejected(EtcdError.NOT_ENOUGH_STARTED_MEMBERS, () -> check.requireMayPromote(cluster()));
    }

    private void started(long... ids) {
        for (long id : ids) {
            members.put(
                    id,
                    new ClusterMember(id, "m" + id, List.of("http://" + id + ":1"), List.of("http://c"), Kind.VOTER));
        }
    }

    private void added(long... ids) {
        for (long id : ids) {
            members.put(id, ClusterMember.voter(id, List.of("http://" + id + ":1")));
        }
    }

    private ClusterMember member(long id) {
        ClusterMember found = members.get(id);
        assertThat(found).isNotNull();
        return found;
    }

    private ClusterState cluster() {
        return new ClusterState(members, Set.of(), "3.6.0");
    }

    private static void allowed(ThrowingCallable wish) {
        assertThatCode(wish).doesNotThrowAnyException();
    }

    private static void rejected(EtcdError why, ThrowingCallable wish) {
        assertThatThrownBy(wish)
                .isInstanceOfSatisfying(
                        RequestRejectedException.class,
                        rejectedException ->
                                assertThat(rejectedException.error()).isEqualTo(why));
    }
}
