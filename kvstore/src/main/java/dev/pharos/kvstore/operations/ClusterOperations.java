package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.apply.MembershipChangeFactory;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterMember.Kind;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.LeaderForwarder.LeaderCall;
import dev.pharos.raft.core.RaftStatus;
import dev.pharos.raft.model.RoleName;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.LongStream;

/**
 * Lists and changes the members of the cluster. Invalid changes are rejected immediately if this member can tell, and
 * otherwise when the entry is applied.
 */
public final class ClusterOperations {
    /** The share of the leader's log that a learner must have before it can be promoted. */
    private static final double MIN_LEARNER_PROGRESS = 0.9;

    private final MemberContext member;
    private final WriteGate gate;
    private final Optional<ReconfigurationCheck> check;
    private final LeaderForwarder leader;
    private final Clock clock;

    /** Whether changes are checked before they are proposed (etcd: {@code --strict-reconfig-check}). */
    public enum ReconfigurationMode {
        /** Rejects changes that would cost the cluster its working quorum. */
        STRICT,
        RELAXED
    }

    public ClusterOperations(
            MemberContext member,
            WriteGate gate,
            ReconfigurationMode mode,
            PeerReachability reach,
            LeaderForwarder leader,
            Clock clock) {
        this.member = member;
        this.gate = gate;
        this.check = mode == ReconfigurationMode.STRICT
                ? Optional.of(new ReconfigurationCheck(member.memberId(), reach))
                : Optional.empty();
        this.leader = leader;
        this.clock = clock;
    }

    public CompletionStage<MemberListResponse> list(KvOperations.Freshness freshness) {
        return freshness == KvOperations.Freshness.SERIALIZABLE
                ? CompletableFuture.completedFuture(list())
                : member.reads().confirm().thenApply(confirmed -> list());
    }

    private MemberListResponse list() {
        return MemberListResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members())
                .build();
    }

    /** Adds a member. It has no name and no client URLs until it has started. */
    public CompletionStage<MemberAddResponse> add(Principal principal, List<String> peerUrls, Kind kind) {
        requireFreeUrls(peerUrls, 0);
        check.ifPresent(rules -> rules.requireMayAdd(state(), kind));
        // The ID depends on the second, so a member with these URLs that was removed a moment ago would have the same.
        long id = LongStream.iterate(clock.instant().getEpochSecond(), second -> second + 1)
                .map(second -> ClusterIds.forAddedMember(peerUrls, second))
                .filter(candidate -> !state().removed().contains(candidate))
                .findFirst()
                .orElseThrow();
        var added = new ClusterMember(id, "", peerUrls, List.of(), kind);
        MemberAddRequest request =
                MemberAddRequest.newBuilder().addAllPeerURLs(peerUrls).build();
        return gate.changeMembership(principal, request, requestId -> MembershipChangeFactory.add(added, requestId))
                .thenApply(changed -> MemberAddResponse.newBuilder()
                        .setHeader(header())
                        .setMember(message(added))
                        .addAllMembers(members())
                        .build());
    }

    public CompletionStage<MemberRemoveResponse> remove(Principal principal, long id) {
        var leaving = requireMember(id);
        check.ifPresent(rules -> rules.requireMayRemove(state(), leaving));
        if (state().members().size() == 1) {
            throw new RequestRejectedException(EtcdError.NOT_ENOUGH_STARTED_MEMBERS);
        }
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        return gate.changeMembership(principal, request, requestId -> MembershipChangeFactory.remove(id, requestId))
                .thenApply(changed -> MemberRemoveResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members())
                        .build());
    }

    /** Promotes a learner. Only the leader knows how much of the log the learner has, so the leader decides. */
    public CompletionStage<MemberPromoteResponse> promote(Principal principal, long id, String token) {
        requireMember(id);
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id).build();
        return gate.forward(
                        principal,
                        request,
                        () -> leader.call(new LeaderCall<>(
                                () -> promoteAsLeader(id),
                                there -> leader.client().promote(there, id, token))))
                .thenApply(done -> MemberPromoteResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members())
                        .build());
    }

    /**
     * Promotes a learner if this member is the leader. Otherwise fails with a {@link RequestRejectedException}
     * NOT_LEADER.
     *
     * @return the members after the promotion
     */
    public CompletionStage<List<ClusterMember>> promoteAsLeader(long id) {
        return attempt(() -> promoteReady(id)).whenComplete((members, failure) -> {
            if (failure == null) {
                member.listener().learnerPromoted();
            } else {
                KvOperations.errorOf(failure)
                        .filter(why -> why != EtcdError.NOT_LEADER)
                        .ifPresent(why -> member.listener().promotionRejected(PromotionErrorText.of(why)));
            }
        });
    }

    private static <T> CompletionStage<T> attempt(Supplier<CompletionStage<T>> step) {
        try {
            return step.get();
        } catch (RequestRejectedException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    private CompletionStage<List<ClusterMember>> promoteReady(long id) {
        var learner = requireMember(id);
        return requireCaughtUp(id).thenCompose(ready -> {
            if (!learner.isLearner()) {
                throw new RequestRejectedException(EtcdError.MEMBER_NOT_LEARNER);
            }
            check.ifPresent(rules -> rules.requireMayPromote(state()));
            return member.ownWrites().promote(learner).thenApply(done -> state().sorted());
        });
    }

    private CompletionStage<Void> requireCaughtUp(long id) {
        return member.node().peers().thenAccept(peers -> {
            RaftStatus status = member.status();
            if (status.role() != RoleName.LEADER) {
                throw new RequestRejectedException(EtcdError.NOT_LEADER);
            }
            if (id == member.memberId()) {
                return;
            }
            long match = peers.peers().stream()
                    .filter(peer -> peer.member() == id)
                    .mapToLong(RaftStatus.Peer::match)
                    .findAny()
                    .orElseThrow(() -> new RequestRejectedException(EtcdError.MEMBER_NOT_FOUND));
            if (match < MIN_LEARNER_PROGRESS * status.committed()) {
                throw new RequestRejectedException(EtcdError.LEARNER_NOT_READY);
            }
        });
    }

    /** Changes the peer URLs of a member. */
    public CompletionStage<MemberUpdateResponse> update(Principal principal, long id, List<String> peerUrls) {
        requireMember(id);
        requireFreeUrls(peerUrls, id);
        var changed = ClusterMember.voter(id, peerUrls);
        MemberUpdateRequest request = MemberUpdateRequest.newBuilder()
                .setID(id)
                .addAllPeerURLs(peerUrls)
                .build();
        return gate.changeMembership(
                        principal, request, requestId -> MembershipChangeFactory.update(changed, requestId))
                .thenApply(done -> MemberUpdateResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members())
                        .build());
    }

    private ClusterMember requireMember(long id) {
        return state().member(id).orElseThrow(() -> new RequestRejectedException(EtcdError.MEMBER_NOT_FOUND));
    }

    /** Rejects malformed URLs, and URLs that another member has. */
    private void requireFreeUrls(List<String> peerUrls, long ownId) {
        if (peerUrls.isEmpty() || !peerUrls.stream().allMatch(PeerUrl::isWellFormed)) {
            throw new RequestRejectedException(EtcdError.BAD_MEMBER_URLS);
        }
        boolean taken = state().sorted().stream()
                .filter(other -> other.id() != ownId)
                .anyMatch(other -> other.peerUrls().stream().anyMatch(peerUrls::contains));
        if (taken) {
            throw new RequestRejectedException(EtcdError.PEER_URL_EXISTS);
        }
    }

    private ClusterState state() {
        return member.applied().cluster().state();
    }

    /** As in etcd, responses about the cluster have no revision. */
    private ResponseHeader header() {
        return member.header(0);
    }

    private List<Member> members() {
        return state().sorted().stream().map(ClusterOperations::message).toList();
    }

    private static Member message(ClusterMember member) {
        return Member.newBuilder()
                .setID(member.id())
                .setName(member.name())
                .addAllPeerURLs(member.peerUrls())
                .addAllClientURLs(member.clientUrls())
                .setIsLearner(member.isLearner())
                .build();
    }
}
