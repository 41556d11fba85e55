package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.apply.MembershipChangeFactory;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterIds;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterMember.Kind;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.model.RequestRejectedException;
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
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.LongStream;

/**
 * Lists and changes the members of the cluster. Invalid changes are rejected immediately if this member can tell, and
 * otherwise when the entry is applied.
 */
public final class ClusterOperations {
    /** The share of the leader's log that a learner must have before it can be promoted. */
    private static final double MIN_LEARNER_PROGRESS = 0.9;

    /** A scheme, a host and a port, without a path. */
    private static final Pattern PEER_URL =
            Pattern.compile("(https?://(\\[[^\\]/]+\\]|[^:/]+):\\d{1,5}|unixs?://[^/].*)");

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

    /** Returns the members as this member knows them. */
    public MemberListResponse list() {
        return MemberListResponse.newBuilder()
                .setHeader(header())
                .addAllMembers(members())
                .build();
    }

    /** Adds a member. It has no name and no client URLs until it has started. */
    public CompletionStage<MemberAddResponse> add(Principal principal, List<String> peerUrls, Kind kind) {
        requireFreeUrls(peerUrls, 0);
        check.ifPresent(rules -> rules.requireMayAdd(member.cluster(), kind));
        // The ID depends on the time in seconds, so it could collide with a just-removed member that had these URLs.
        long id = LongStream.iterate(clock.instant().getEpochSecond(), second -> second + 1)
                .map(second -> ClusterIds.forAddedMember(peerUrls, second))
                .filter(candidate -> !member.cluster().removed().contains(candidate))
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
        check.ifPresent(rules -> rules.requireMayRemove(member.cluster(), leaving));
        if (member.cluster().members().size() == 1) {
            throw new RequestRejectedException(EtcdError.NOT_ENOUGH_STARTED_MEMBERS);
        }
        MemberRemoveRequest request = MemberRemoveRequest.newBuilder().setID(id).build();
        return gate.changeMembership(principal, request, requestId -> MembershipChangeFactory.remove(id, requestId))
                .thenApply(changed -> MemberRemoveResponse.newBuilder()
                        .setHeader(header())
                        .addAllMembers(members())
                        .build());
    }

    /**
     * Promotes a learner. Only the leader knows how much of the log the learner has, so the leader checks the request.
     */
    public CompletionStage<MemberPromoteResponse> promote(Principal principal, long id, String token) {
        requireMember(id);
        MemberPromoteRequest request =
                MemberPromoteRequest.newBuilder().setID(id).build();
        return gate.forward(
                        principal,
                        request,
                        () -> leader.call(
                                () -> promoteAsLeader(id),
                                remote -> leader.client().promote(remote, id, token)))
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
        } catch (RequestRejectedException rejected) {
            return CompletableFuture.failedFuture(rejected);
        }
    }

    private CompletionStage<List<ClusterMember>> promoteReady(long id) {
        var learner = requireMember(id);
        return requireCaughtUp(id).thenCompose(ready -> {
            if (!learner.isLearner()) {
                throw new RequestRejectedException(EtcdError.MEMBER_NOT_LEARNER);
            }
            check.ifPresent(rules -> rules.requireMayPromote(member.cluster()));
            return member.ownWrites()
                    .promote(learner)
                    .thenApply(done -> member.cluster().sorted());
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
        return member.cluster().member(id).orElseThrow(() -> new RequestRejectedException(EtcdError.MEMBER_NOT_FOUND));
    }

    /** Rejects malformed URLs, and URLs that another member has. */
    private void requireFreeUrls(List<String> peerUrls, long ownId) {
        if (peerUrls.isEmpty() || !peerUrls.stream().allMatch(PEER_URL.asMatchPredicate())) {
            throw new RequestRejectedException(EtcdError.BAD_MEMBER_URLS);
        }
        if (member.cluster().isPeerUrlTaken(peerUrls, ownId)) {
            throw new RequestRejectedException(EtcdError.PEER_URL_EXISTS);
        }
    }

    /** As in etcd, responses about the cluster have no revision. */
    private ResponseHeader header() {
        return member.header(0);
    }

    private List<Member> members() {
        return member.cluster().sorted().stream()
                .map(ClusterOperations::message)
                .toList();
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

    /**
     * Rejects membership changes that would leave the cluster without a working quorum (etcd:
     * {@code --strict-reconfig-check}). Uses the reachability that this member sees, so the result isn't part of the
     * log.
     */
    static final class ReconfigurationCheck {
        private static final Duration MIN_REACHABLE_TIME = Duration.ofSeconds(5);

        private final long memberId;
        private final PeerReachability reachability;

        ReconfigurationCheck(long memberId, PeerReachability reachability) {
            this.memberId = memberId;
            this.reachability = reachability;
        }

        /** Counts the new member as unavailable. */
        void requireMayAdd(ClusterState cluster, ClusterMember.Kind kind) {
            List<ClusterMember> voters = voters(cluster);
            if (kind == ClusterMember.Kind.VOTER && !(started(voters) == 1 && voters.size() == 1)) {
                requireStarted(started(voters), voters.size() + 1);
            }
            if (voters.size() > 1 && countReachable(voters) < quorum(voters.size() + 1)) {
                throw new RequestRejectedException(EtcdError.UNHEALTHY);
            }
        }

        /** Members that are unavailable or don't vote can be removed if enough other members have started. */
        void requireMayRemove(ClusterState cluster, ClusterMember member) {
            if (member.isLearner()) {
                return;
            }
            List<ClusterMember> voters = voters(cluster);
            List<ClusterMember> remaining =
                    voters.stream().filter(each -> each.id() != member.id()).toList();
            requireStarted(started(remaining), remaining.size());
            boolean isReachable = member.id() == memberId || reachability.isReachable(member.id());
            if (isReachable && countReachable(voters) - 1 < 1 + (voters.size() - 1) / 2) {
                throw new RequestRejectedException(EtcdError.UNHEALTHY);
            }
        }

        void requireMayPromote(ClusterState cluster) {
            List<ClusterMember> voters = voters(cluster);
            requireStarted(started(voters) + 1, voters.size() + 1);
        }

        private static void requireStarted(long started, int members) {
            if (started < quorum(members)) {
                throw new RequestRejectedException(EtcdError.NOT_ENOUGH_STARTED_MEMBERS);
            }
        }

        private static List<ClusterMember> voters(ClusterState cluster) {
            return cluster.members().values().stream()
                    .filter(member -> !member.isLearner())
                    .toList();
        }

        private static long started(List<ClusterMember> members) {
            return members.stream().filter(ClusterMember::hasStarted).count();
        }

        private long countReachable(List<ClusterMember> members) {
            return members.stream()
                    .filter(member ->
                            member.id() == memberId || reachability.isReachableFor(member.id(), MIN_REACHABLE_TIME))
                    .count();
        }

        private static int quorum(int members) {
            return members / 2 + 1;
        }
    }

    /**
     * The error messages with which members report that a learner wasn't promoted. Two of them differ from the messages
     * for clients; members of etcd parse them.
     */
    public static final class PromotionErrorText {
        private PromotionErrorText() {}

        public static String of(EtcdError why) {
            return switch (why) {
                case MEMBER_NOT_FOUND -> "membership: ID not found";
                case MEMBER_NOT_LEARNER -> "membership: can only promote a learner member";
                default -> why.message();
            };
        }
    }
}
