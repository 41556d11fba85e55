package dev.pharos.kvstore.operations;

import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.DowngradeTarget;
import dev.pharos.kvstore.cluster.EtcdVersions;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.DowngradeRequest;
import dev.pharos.wire.proto.etcdserverpb.DowngradeResponse;
import dev.pharos.wire.proto.etcdserverpb.EmptyResponse;
import dev.pharos.wire.proto.etcdserverpb.InternalRaftRequest;
import dev.pharos.wire.proto.membershippb.DowngradeInfoSetRequest;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Starts and cancels the downgrade of a cluster to the previous minor version. The cluster version is lowered
 * immediately, so that members of that version can join. Thread-safe.
 */
public final class DowngradeOperations {
    /** Members of earlier versions don't know the command and would stop. */
    private static final String FIRST_WITH_DOWNGRADES = "3.5.0";

    private final MemberContext member;
    private final WriteGate gate;

    public DowngradeOperations(MemberContext member, WriteGate gate) {
        this.gate = gate;
        this.member = member;
    }

    /** Returns whether a downgrade is active, after all requests that were acknowledged before the call. */
    public CompletionStage<Boolean> isActive() {
        return member.reads()
                .confirm()
                .thenApply(confirmed -> member.cluster().downgrade().isActive());
    }

    /** Executes a downgrade request. The response contains the current cluster version. */
    public CompletionStage<DowngradeResponse> run(Principal principal, DowngradeRequest request) {
        return switch (request.getAction()) {
            case VALIDATE -> validate(request.getVersion()).thenApply(target -> response());
            case ENABLE ->
                validate(request.getVersion())
                        .thenCompose(target -> enable(principal, target))
                        .thenApply(enabled -> response());
            case CANCEL -> cancel(principal).thenApply(cancelled -> response());
            case UNRECOGNIZED -> throw new RequestRejectedException(EtcdError.UNKNOWN_DOWNGRADE_ACTION);
        };
    }

    /** Returns the normalized target version, if the cluster can be downgraded to it. */
    private CompletionStage<String> validate(String version) {
        String target = EtcdVersions.minor(version) + ".0";
        return member.reads().confirm().thenApply(confirmed -> {
            ClusterState cluster = member.cluster();
            requireVersion(cluster);
            if (!EtcdVersions.isOneBelow(target, cluster.version())) {
                throw new RequestRejectedException(EtcdError.INVALID_DOWNGRADE_TARGET);
            }
            if (cluster.downgrade().isActive()) {
                throw new RequestRejectedException(EtcdError.DOWNGRADE_IN_PROGRESS);
            }
            return target;
        });
    }

    private CompletionStage<EmptyResponse> enable(Principal principal, String target) {
        if (EtcdVersions.isBelow(member.cluster().version(), FIRST_WITH_DOWNGRADES)) {
            throw new RequestRejectedException(EtcdError.NOT_CAPABLE);
        }
        return propose(
                principal, DowngradeInfoSetRequest.newBuilder().setEnabled(true).setVer(target));
    }

    /** Cancelling succeeds even if no downgrade is active. */
    private CompletionStage<EmptyResponse> cancel(Principal principal) {
        return member.reads().confirm().thenCompose(confirmed -> {
            DowngradeTarget downgrade = member.cluster().downgrade();
            return downgrade.isActive()
                    ? propose(principal, DowngradeInfoSetRequest.newBuilder())
                    : CompletableFuture.completedFuture(EmptyResponse.getDefaultInstance());
        });
    }

    private CompletionStage<EmptyResponse> propose(Principal principal, DowngradeInfoSetRequest.Builder request) {
        return gate.propose(
                principal, InternalRaftRequest.newBuilder().setDowngradeInfoSet(request), EmptyResponse.class);
    }

    private DowngradeResponse response() {
        ClusterState cluster = member.cluster();
        requireVersion(cluster);
        return DowngradeResponse.newBuilder()
                .setHeader(member.header())
                .setVersion(EtcdVersions.minor(cluster.version()))
                .build();
    }

    private static void requireVersion(ClusterState cluster) {
        if (cluster.version().isEmpty()) {
            throw new RequestRejectedException(EtcdError.CLUSTER_VERSION_UNAVAILABLE);
        }
    }
}
