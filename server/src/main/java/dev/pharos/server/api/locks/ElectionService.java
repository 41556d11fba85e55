package dev.pharos.server.api.locks;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.api.locks.AcquisitionAttempt.Acquired;
import dev.pharos.server.api.locks.AcquisitionAttempt.ExistingValue;
import dev.pharos.server.api.locks.AcquisitionAttempt.QueueEntry;
import dev.pharos.server.api.locks.LeaderObservation.LeaderObserver;
import dev.pharos.server.api.locks.LockQueueKeys.QueuedKey;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3electionpb.LeaderKey;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ProclaimResponse;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3electionpb.ResignResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The service {@code v3electionpb.Election}: elections whose candidates are leases. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final Supplier<LocalKvClient> clientFactory;

    /** @param clientFactory called on the thread of each call, so that the client acts for that caller */
    public ElectionService(Supplier<LocalKvClient> clientFactory) {
        this.clientFactory = clientFactory;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        campaign(clientFactory.get(), request).respondTo(call);
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        CancellableResult.of(proclaim(clientFactory.get(), request)).respondTo(call);
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        CancellableResult.of(leader(clientFactory.get(), request)).respondTo(call);
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        CancellableResult.of(resign(clientFactory.get(), request)).respondTo(call);
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        ServerCallStreamObserver<LeaderResponse> stream = (ServerCallStreamObserver<LeaderResponse>) call;
        LeaderObservation observation = new LeaderObservation(
                clientFactory.get(), new LockQueueKeys(request.getName()), new StreamLeaderObserver(stream));
        stream.setOnCancelHandler(observation::close);
        stream.setOnReadyHandler(observation::resume);
        CompletionStage<?> firstRead = observation.start();
        ChargedCall.current().ifPresent(charges -> charges.retainUntil(firstRead));
    }

    /** Completes when the caller is elected. */
    static CancellableResult<CampaignResponse> campaign(LocalKvClient client, CampaignRequest request) {
        QueueEntry entry = new QueueEntry(
                new LockQueueKeys(request.getName()), request.getLease(), request.getValue(), ExistingValue.REPLACE);
        return AcquisitionAttempt.start(client, entry).map(acquired -> toResponse(request, acquired));
    }

    private static CampaignResponse toResponse(CampaignRequest request, Acquired acquired) {
        LeaderKey leader = LeaderKey.newBuilder()
                .setName(request.getName())
                .setKey(acquired.key().key())
                .setRev(acquired.key().createRevision())
                .setLease(acquired.lease())
                .build();
        return CampaignResponse.newBuilder()
                .setHeader(acquired.enqueueHeader())
                .setLeader(leader)
                .build();
    }

    /** Changes the leader's value. Fails if the caller no longer leads. */
    static CompletionStage<ProclaimResponse> proclaim(LocalKvClient client, ProclaimRequest request) {
        if (!request.hasLeader()) {
            return failed(EtcdError.LEADER_FIELD_MISSING);
        }
        LeaderKey leader = request.getLeader();
        return leaseFor(client, leader)
                .thenCompose(lease -> client.txn(keyOf(leader).updateRequest(request.getValue(), lease)))
                .thenCompose(response -> response.getSucceeded()
                        ? CompletableFuture.completedFuture(ProclaimResponse.newBuilder()
                                .setHeader(response.getHeader())
                                .build())
                        : failed(EtcdError.ELECTION_NOT_LEADER));
    }

    private static CompletionStage<Long> leaseFor(LocalKvClient client, LeaderKey leader) {
        return leader.getLease() != 0
                ? CompletableFuture.completedFuture(leader.getLease())
                : client.grantLease(AcquisitionAttempt.TTL_SECONDS).thenApply(LeaseGrantResponse::getID);
    }

    /** Gives up leadership. Does nothing if the caller no longer leads. */
    static CompletionStage<ResignResponse> resign(LocalKvClient client, ResignRequest request) {
        if (!request.hasLeader()) {
            return failed(EtcdError.LEADER_FIELD_MISSING);
        }
        return client.txn(keyOf(request.getLeader()).deleteRequest())
                .thenApply(response -> ResignResponse.newBuilder()
                        .setHeader(response.getHeader())
                        .build());
    }

    static CompletionStage<LeaderResponse> leader(LocalKvClient client, LeaderRequest request) {
        return client.range(new LockQueueKeys(request.getName()).oldestKeyRequest())
                .thenCompose(response -> response.getKvsCount() == 0
                        ? failed(EtcdError.ELECTION_NO_LEADER)
                        : CompletableFuture.completedFuture(LeaderResponse.newBuilder()
                                .setHeader(response.getHeader())
                                .setKv(response.getKvs(0))
                                .build()));
    }

    private static QueuedKey keyOf(LeaderKey leader) {
        return new QueuedKey(leader.getKey(), leader.getRev());
    }

    private static <T> CompletionStage<T> failed(EtcdError error) {
        return CompletableFuture.failedFuture(new RequestRejectedException(error));
    }

    private record StreamLeaderObserver(ServerCallStreamObserver<LeaderResponse> stream) implements LeaderObserver {
        @Override
        public boolean isReady() {
            return stream.isReady();
        }

        @Override
        public void onLeader(LeaderResponse leader) {
            stream.onNext(leader);
        }

        @Override
        public void onError(Throwable failure) {
            stream.onError(CoordinationErrorMapper.toGrpcException(failure));
        }
    }
}
