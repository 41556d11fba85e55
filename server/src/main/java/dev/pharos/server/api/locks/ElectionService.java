package dev.pharos.server.api.locks;

import dev.pharos.wire.proto.v3electionpb.CampaignRequest;
import dev.pharos.wire.proto.v3electionpb.CampaignResponse;
import dev.pharos.wire.proto.v3electionpb.ElectionGrpc;
import dev.pharos.wire.proto.v3electionpb.LeaderRequest;
import dev.pharos.wire.proto.v3electionpb.LeaderResponse;
import dev.pharos.wire.proto.v3electionpb.ProclaimRequest;
import dev.pharos.wire.proto.v3electionpb.ProclaimResponse;
import dev.pharos.wire.proto.v3electionpb.ResignRequest;
import dev.pharos.wire.proto.v3electionpb.ResignResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.function.Supplier;

/** The service {@code v3electionpb.Election}. */
public final class ElectionService extends ElectionGrpc.ElectionImplBase {
    private final Supplier<LocalKvClient> clientFactory;

    /**
     * Creates the service.
     *
     * @param clientFactory called on the thread of each call, so that the client acts for that caller
     */
    public ElectionService(Supplier<LocalKvClient> clientFactory) {
        this.clientFactory = clientFactory;
    }

    @Override
    public void campaign(CampaignRequest request, StreamObserver<CampaignResponse> call) {
        StageResponder.respondCancellable(elections().campaign(request), call);
    }

    @Override
    public void proclaim(ProclaimRequest request, StreamObserver<ProclaimResponse> call) {
        StageResponder.respond(elections().proclaim(request), call);
    }

    @Override
    public void leader(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        StageResponder.respond(elections().leader(request), call);
    }

    @Override
    public void resign(ResignRequest request, StreamObserver<ResignResponse> call) {
        StageResponder.respond(elections().resign(request), call);
    }

    @Override
    public void observe(LeaderRequest request, StreamObserver<LeaderResponse> call) {
        ServerCallStreamObserver<LeaderResponse> stream = (ServerCallStreamObserver<LeaderResponse>) call;
        LeaderObservation observation = elections().observe(request, new StreamLeaderObserver(stream));
        stream.setOnCancelHandler(observation::close);
        stream.setOnReadyHandler(observation::resume);
        observation.start();
    }

    private Elections elections() {
        return new Elections(clientFactory.get());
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
