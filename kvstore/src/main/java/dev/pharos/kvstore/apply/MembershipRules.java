package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.wire.error.EtcdError;
import java.util.List;
import java.util.Optional;

/**
 * The checks of membership changes. They run when the entry is applied: all members then have the same cluster state
 * and come to the same result, etcd's members included.
 *
 * @param maxLearners the maximum number of learners; must be the same on all members
 */
public record MembershipRules(int maxLearners) {
    /** Returns etcd's default: one learner. */
    public static MembershipRules defaults() {
        return new MembershipRules(1);
    }

    Optional<EtcdError> rejectionReason(ClusterState cluster, MembershipChange change) {
        if (change.steps().size() != 1) {
            return Optional.empty();
        }
        Step step = change.steps().get(0);
        if (cluster.removed().contains(step.member())) {
            return Optional.of(EtcdError.MEMBER_NOT_FOUND);
        }
        MembershipChangeContext context = MembershipChangeContext.of(change);
        Optional<ClusterMember> known = cluster.member(step.member());
        return switch (step.kind()) {
            case ADD_VOTER, ADD_LEARNER ->
                context.isPromotion() ? promotion(known) : addition(cluster, known, context.member());
            case REMOVE -> known.isPresent() ? Optional.empty() : Optional.of(EtcdError.MEMBER_NOT_FOUND);
            case UPDATE ->
                known.isPresent()
                        ? urlConflict(cluster, step.member(), peerUrls(context.member()))
                        : Optional.of(EtcdError.MEMBER_NOT_FOUND);
        };
    }

    private static Optional<EtcdError> promotion(Optional<ClusterMember> known) {
        if (known.isEmpty()) {
            return Optional.of(EtcdError.MEMBER_NOT_FOUND);
        }
        return known.get().isLearner() ? Optional.empty() : Optional.of(EtcdError.MEMBER_NOT_LEARNER);
    }

    private Optional<EtcdError> addition(
            ClusterState cluster, Optional<ClusterMember> known, Optional<ClusterMember> added) {
        if (known.isPresent()) {
            return Optional.of(EtcdError.MEMBER_EXISTS);
        }
        Optional<EtcdError> conflict = urlConflict(cluster, 0, peerUrls(added));
        boolean tooMany = added.filter(ClusterMember::isLearner).isPresent() && cluster.learners() >= maxLearners;
        return conflict.or(() -> tooMany ? Optional.of(EtcdError.TOO_MANY_LEARNERS) : Optional.empty());
    }

    private static List<String> peerUrls(Optional<ClusterMember> member) {
        return member.map(ClusterMember::peerUrls).orElse(List.of());
    }

    private static Optional<EtcdError> urlConflict(ClusterState cluster, long own, List<String> peerUrls) {
        return cluster.isPeerUrlTaken(peerUrls, own) ? Optional.of(EtcdError.PEER_URL_EXISTS) : Optional.empty();
    }
}
