package dev.pharos.kvstore.apply;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.ClusterStateStore;
import dev.pharos.raft.codec.MembershipChangeCodec;
import dev.pharos.raft.model.Entry;
import dev.pharos.raft.model.Membership;
import dev.pharos.raft.model.MembershipChange;
import dev.pharos.raft.model.MembershipChange.Step;
import dev.pharos.wire.error.EtcdError;
import java.util.Optional;

/** Applies membership changes to the cluster state that members and clients see. */
final class MembershipApplier {

    private final ClusterStateStore cluster;
    private final MembershipRules rules;

    MembershipApplier(ClusterStateStore cluster, MembershipRules rules) {
        this.cluster = cluster;
        this.rules = rules;
    }

    ClusterState cluster() {
        return cluster.state();
    }

    /** Returns why the change must be rejected; empty if it is valid. */
    Optional<EtcdError> rejectionReason(MembershipChange change) {
        return rules.rejectionReason(cluster.state(), change);
    }

    /**
     * Applies the change to the cluster state.
     *
     * @param membership the Raft membership after the entry
     * @return the result for the caller; empty if the entry has no request id
     */
    Optional<KvStateMachine.PendingResult> apply(Entry entry, Membership membership) {
        MembershipChange change = MembershipChangeCodec.decode(entry);
        MembershipChangeContext context = MembershipChangeContext.of(change);
        Optional<EtcdError> reason = rejectionReason(change);
        if (reason.isEmpty()) {
            change.steps().forEach(step -> apply(step, context, membership));
        }
        AppliedResult appliedResult = reason.map(AppliedResult::rejected).orElse(AppliedResult.EMPTY);
        return context.requestId().map(id -> new KvStateMachine.PendingResult(id, appliedResult));
    }

    private void apply(Step step, MembershipChangeContext context, Membership membership) {
        long id = step.member();
        Optional<ClusterMember> known = cluster.state().member(id);
        switch (step.kind()) {
            case ADD_VOTER, ADD_LEARNER -> {
                if (known.isPresent()) {
                    known.filter(member -> membership.isVoter(id) && member.isLearner())
                            .ifPresent(learner -> cluster.put(learner.asVoter()));
                } else if (membership.contains(id)) {
                    context.member().ifPresent(cluster::put);
                }
            }
            case UPDATE ->
                known.ifPresent(member -> context.member()
                        .map(ClusterMember::peerUrls)
                        .ifPresent(urls -> cluster.put(member.withPeerUrls(urls))));
            case REMOVE -> {
                if (!membership.contains(id)) {
                    cluster.remove(id);
                }
            }
        }
    }
}
