package dev.pharos.server.api.grpc;

import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrantResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseLeasesResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** The gRPC service {@code etcdserverpb.Lease}. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private final LeaseOperations leases;
    private final Set<LeaseKeepAliveCall> keepAlives = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    public LeaseService(LeaseOperations leases) {
        this.leases = leases;
    }

    @Override
    public void leaseGrant(LeaseGrantRequest request, StreamObserver<LeaseGrantResponse> call) {
        GrpcResponder.send(call, () -> leases.grant(ClientCredentials.currentPrincipal(), request));
    }

    @Override
    public void leaseRevoke(LeaseRevokeRequest request, StreamObserver<LeaseRevokeResponse> call) {
        GrpcResponder.send(call, () -> leases.revoke(ClientCredentials.currentPrincipal(), request));
    }

    @Override
    public StreamObserver<LeaseKeepAliveRequest> leaseKeepAlive(StreamObserver<LeaseKeepAliveResponse> call) {
        GrpcResponder.ignoreCancellation(call);
        LeaseKeepAliveCall keepAlive = new LeaseKeepAliveCall(
                (ServerCallStreamObserver<LeaseKeepAliveResponse>) call, new StreamRenewals(), keepAlives::remove);
        keepAlives.add(keepAlive);
        if (stopping) {
            keepAlive.stop();
        }
        return keepAlive;
    }

    /** A stream has one renewal in progress at a time, so one with many leases can't wait for those of others. */
    private final class StreamRenewals implements LongFunction<CompletionStage<LeaseKeepAliveResponse>> {

        private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

        private long lastRequest = System.nanoTime() - BUSY_NANOS;

        @Override
        public CompletionStage<LeaseKeepAliveResponse> apply(long id) {
            long previous = lastRequest;
            lastRequest = System.nanoTime();
            return lastRequest - previous < BUSY_NANOS ? leases.renew(id) : leases.renewSoon(id);
        }
    }

    /** Ends all keep-alive streams, which would not end by themselves. */
    public void stop() {
        stopping = true;
        keepAlives.forEach(LeaseKeepAliveCall::stop);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        GrpcResponder.send(call, () -> leases.timeToLive(request));
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> call) {
        GrpcResponder.sendNow(call, leases::list);
    }
}
