package dev.pharos.server.process;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.LeaderClient;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.server.cluster.peer.PeerClient;
import dev.pharos.server.cluster.peer.PeerRejectedException;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** Sends requests to the leader over HTTP and maps its rejections to etcd's errors. Thread-safe. */
public final class HttpLeaderClient implements LeaderClient {
    private static final int NOT_FOUND = 404;
    private static final int PRECONDITION_FAILED = 412;

    private final PeerClient client;

    public HttpLeaderClient(PeerClient client) {
        this.client = client;
    }

    /** A lease that doesn't exist has a TTL of 0, which is not an error. */
    @Override
    public CompletionStage<LeaseKeepAliveResponse> renew(ClusterMember leader, long lease) {
        return handleRejection(
                client.renew(leader, lease),
                rejection -> rejection.status() == NOT_FOUND
                        ? CompletableFuture.completedFuture(
                                LeaseKeepAliveResponse.newBuilder().setID(lease).build())
                        : CompletableFuture.failedFuture(rejection));
    }

    /** A leader of etcd doesn't know this request. */
    @Override
    public CompletionStage<List<Long>> renewAll(ClusterMember leader, List<Long> leases) {
        return handleRejection(
                client.renewAll(leader, leases),
                rejection -> rejection.status() == NOT_FOUND
                        ? CompletableFuture.completedFuture(
                                Collections.nCopies(leases.size(), LeaseOperations.RENEW_ALONE))
                        : CompletableFuture.failedFuture(rejection));
    }

    @Override
    public CompletionStage<LeaseTimeToLiveResponse> timeToLive(ClusterMember leader, LeaseTimeToLiveRequest request) {
        return handleRejection(
                client.timeToLive(leader, request),
                rejection -> rejection.status() == NOT_FOUND
                        ? CompletableFuture.completedFuture(LeaseTimeToLiveResponse.newBuilder()
                                .setID(request.getID())
                                .setTTL(-1)
                                .build())
                        : CompletableFuture.failedFuture(rejection));
    }

    @Override
    public CompletionStage<List<ClusterMember>> promote(ClusterMember leader, long learner, String token) {
        return handleRejection(
                client.promote(leader, learner, token),
                rejection -> CompletableFuture.failedFuture(toPromotionError(rejection)));
    }

    private static RuntimeException toPromotionError(PeerRejectedException rejection) {
        if (rejection.status() == NOT_FOUND) {
            return new RequestRejectedException(EtcdError.MEMBER_NOT_FOUND);
        }
        if (rejection.status() == PRECONDITION_FAILED) {
            boolean isReadiness = rejection.text().contains("in sync with leader");
            return new RequestRejectedException(
                    isReadiness ? EtcdError.LEARNER_NOT_READY : EtcdError.MEMBER_NOT_LEARNER);
        }
        return rejection;
    }

    private static <T> CompletionStage<T> handleRejection(
            CompletionStage<T> request, Function<PeerRejectedException, CompletionStage<T>> onRejection) {
        return request.exceptionallyCompose(failure -> {
            Throwable cause = CompletionCause.of(failure);
            return cause instanceof PeerRejectedException rejection
                    ? onRejection.apply(rejection)
                    : CompletableFuture.failedFuture(cause);
        });
    }
}
