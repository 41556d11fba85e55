package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.cluster.ClusterMember.Kind;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberAddResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberPromoteResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberUpdateResponse;
import io.grpc.stub.StreamObserver;

/** The gRPC service {@code etcdserverpb.Cluster}. */
public final class ClusterService extends ClusterGrpc.ClusterImplBase {
    private final ClusterOperations cluster;

    public ClusterService(ClusterOperations cluster) {
        this.cluster = cluster;
    }

    @Override
    public void memberList(MemberListRequest request, StreamObserver<MemberListResponse> call) {
        GrpcResponder.send(call, () -> cluster.list(Freshness.of(!request.getLinearizable())));
    }

    @Override
    public void memberAdd(MemberAddRequest request, StreamObserver<MemberAddResponse> call) {
        Kind kind = request.getIsLearner() ? Kind.LEARNER : Kind.VOTER;
        GrpcResponder.send(
                call, () -> cluster.add(ClientCredentials.currentPrincipal(), request.getPeerURLsList(), kind));
    }

    @Override
    public void memberRemove(MemberRemoveRequest request, StreamObserver<MemberRemoveResponse> call) {
        GrpcResponder.send(call, () -> cluster.remove(ClientCredentials.currentPrincipal(), request.getID()));
    }

    @Override
    public void memberUpdate(MemberUpdateRequest request, StreamObserver<MemberUpdateResponse> call) {
        GrpcResponder.send(
                call,
                () -> cluster.update(ClientCredentials.currentPrincipal(), request.getID(), request.getPeerURLsList()));
    }

    @Override
    public void memberPromote(MemberPromoteRequest request, StreamObserver<MemberPromoteResponse> call) {
        GrpcResponder.send(
                call,
                () -> cluster.promote(
                        ClientCredentials.currentPrincipal(),
                        request.getID(),
                        ClientCredentials.current().token()));
    }
}
