package dev.pharos.server.api.grpc;

import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.LongFunction;

/**
 * One keep-alive stream: a response for each request, in order. The next request is read once the previous one is
 * answered and the client has room for more, so a stream never holds more than one request.
 *
 * <p>gRPC delivers requests one at a time; a response may come from another thread.
 */
final class LeaseKeepAliveCall implements StreamObserver<LeaseKeepAliveRequest> {
    private final ServerCallStreamObserver<LeaseKeepAliveResponse> call;
    private final LongFunction<CompletionStage<LeaseKeepAliveResponse>> renewal;
    private final Consumer<LeaseKeepAliveCall> onEnd;
    private boolean renewing;
    private boolean halfClosed;
    private boolean ended;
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
