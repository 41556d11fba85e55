package dev.pharos.server.api.grpc;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.ResponseMemoryBudget;
import dev.pharos.runtime.budget.ChargedCall;
import dev.pharos.server.security.ClientCredentials;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.FairBudget.Account;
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
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/** The gRPC service {@code etcdserverpb.Lease}. */
public final class LeaseService extends LeaseGrpc.LeaseImplBase {
    private final LeaseOperations leases;
    private final ResponseMemoryBudget responseMemory;
    private final Set<LeaseKeepAliveCall> keepAlives = ConcurrentHashMap.newKeySet();
    private volatile boolean stopping;

    public LeaseService(LeaseOperations leases, ResponseMemoryBudget responseMemory) {
        this.responseMemory = responseMemory;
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

    /** A stream has one renewal in progress at a time, so a busy stream can't wait to batch its renewals. */
    private final class StreamRenewals implements LongFunction<CompletionStage<LeaseKeepAliveResponse>> {

        private static final long BUSY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

        private final Optional<ChargedCall<?, ?>> charges = ChargedCall.current();
        private final Account account = ChargedCall.currentAccount();
        private long lastRequest = System.nanoTime() - BUSY_NANOS;

        @Override
        public CompletionStage<LeaseKeepAliveResponse> apply(long id) {
            long previous = lastRequest;
            lastRequest = System.nanoTime();
            CompletionStage<LeaseKeepAliveResponse> renewed = lastRequest - previous < BUSY_NANOS
                    ? leases.renew(id, account.tenant())
                    : leases.renewBatched(id, account.tenant());
            charges.ifPresent(call -> call.retainUntil(renewed));
            return renewed;
        }
    }

    /** Ends all keep-alive streams, which would not end by themselves. */
    public void stop() {
        stopping = true;
        keepAlives.forEach(LeaseKeepAliveCall::stop);
    }

    @Override
    public void leaseTimeToLive(LeaseTimeToLiveRequest request, StreamObserver<LeaseTimeToLiveResponse> call) {
        GrpcResponder.send(call, () -> leases.timeToLive(request, GrpcResponder.trackMemory(responseMemory, call)));
    }

    @Override
    public void leaseLeases(LeaseLeasesRequest request, StreamObserver<LeaseLeasesResponse> call) {
        GrpcResponder.send(call, () -> leases.list(GrpcResponder.trackMemory(responseMemory, call)));
    }

    /**
     * One keep-alive stream: a response for each request, in order. The next request is read once the previous one is
     * answered and the client has room for more, so a stream never holds more than one request.
     *
     * <p>gRPC delivers requests one at a time; a response may come from another thread.
     */
    static final class LeaseKeepAliveCall implements StreamObserver<LeaseKeepAliveRequest> {
        private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
        private final LongFunction<CompletionStage<LeaseKeepAliveResponse>> renewal;
        private final Consumer<LeaseKeepAliveCall> onEnd;

        @GuardedBy("this")
        private boolean renewing;

        @GuardedBy("this")
        private boolean halfClosed;

        @GuardedBy("this")
        private boolean ended;

        @GuardedBy("this")
        private boolean wantsRequest;

        /** @param onEnd called when the stream has ended, possibly more than once */
        LeaseKeepAliveCall(
                ServerCallStreamObserver<LeaseKeepAliveResponse> call,
                LongFunction<CompletionStage<LeaseKeepAliveResponse>> renewal,
                Consumer<LeaseKeepAliveCall> onEnd) {
            this.onEnd = onEnd;
            this.call = call;
            this.renewal = renewal;
            call.disableAutoRequest();
            call.setOnReadyHandler(this::requestNext);
            wantsRequest = true;
            requestNext();
        }

        @Override
        public void onNext(LeaseKeepAliveRequest request) {
            synchronized (this) {
                renewing = true;
            }
            CompletionStage<LeaseKeepAliveResponse> renewed;
            try {
                renewed = renewal.apply(request.getID());
            } catch (RuntimeException failure) {
                fail(failure);
                return;
            }
            renewed.whenComplete((response, failure) -> {
                if (failure == null) {
                    respond(response);
                } else {
                    fail(failure);
                }
            });
        }

        private synchronized void respond(LeaseKeepAliveResponse response) {
            if (ended) {
                return;
            }
            renewing = false;
            call.onNext(response);
            if (halfClosed) {
                end();
                call.onCompleted();
            } else {
                wantsRequest = true;
                requestNext();
            }
        }

        private synchronized void fail(Throwable failure) {
            if (!ended) {
                end();
                call.onError(GrpcResponder.toStatusException(failure));
            }
        }

        /** Ends the stream because the server stops. Any thread. */
        void stop() {
            fail(EtcdError.STOPPED.toException());
        }

        @GuardedBy("this")
        private void end() {
            ended = true;
            onEnd.accept(this);
        }

        private synchronized void requestNext() {
            if (wantsRequest && call.isReady()) {
                wantsRequest = false;
                call.request(1);
            }
        }

        @Override
        public synchronized void onCompleted() {
            halfClosed = true;
            if (!renewing && !ended) {
                end();
                call.onCompleted();
            }
        }

        @Override
        public synchronized void onError(Throwable gone) {
            end();
        }
    }
}
