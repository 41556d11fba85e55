package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ClusterChannel.AuthenticatedConnection;
import dev.pharos.client.internal.failover.ActiveEndpoint.TrackedCall;
import dev.pharos.client.internal.failover.ResponseTimer;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.WatchResponse;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Grpc;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.net.SocketAddress;
import java.util.ArrayDeque;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A gRPC stream that can be used before it is connected. Operations are buffered until the first response arrives: they
 * are applied when there is a connection, and once more if the server asks for a new auth token first. Callers must
 * keep that buffer small.
 *
 * <p>A stream is never moved to another member. It fails as if the connection had broken; its owner then opens a new
 * one, which goes to the active member. Thread-safe.
 */
final class StreamingCall<Q, A> implements RequestStream<Q>, TrackedCall<GrpcConnection> {

    private final ClusterChannel channel;
    private final MethodDescriptor<Q, A> method;
    private final StreamListener<A> listener;
    private final LeaderRequirement leaderRequirement;
    private final Metadata extraHeaders;

    private final ResponseTimer timer = new ResponseTimer();

    @GuardedBy("this")
    private final Queue<Consumer<ClientCall<Q, A>>> bufferedOperations = new ArrayDeque<>();

    @GuardedBy("this")
    private CompletableFuture<AuthenticatedConnection> acquisition = new CompletableFuture<>();

    @GuardedBy("this")
    private @Nullable ClientCall<Q, A> call;

    @GuardedBy("this")
    private @Nullable GrpcConnection connection;

    /** The connection that the stream runs on, even if the member has a newer connection by now. */
    @GuardedBy("this")
    private @Nullable Object connectionId;

    private volatile boolean hasResponse;

    @GuardedBy("this")
    private boolean tokenRenewed;

    @GuardedBy("this")
    private boolean ended;

    StreamingCall(
            ClusterChannel channel,
            MethodDescriptor<Q, A> method,
            StreamListener<A> listener,
            LeaderRequirement leaderRequirement,
            Metadata extraHeaders) {
        this.extraHeaders = extraHeaders;
        this.channel = channel;
        this.method = method;
        this.listener = listener;
        this.leaderRequirement = leaderRequirement;
    }

    void start() {
        CompletableFuture<AuthenticatedConnection> pending = channel.acquireConnection(method, leaderRequirement);
        synchronized (this) {
            acquisition = pending;
            if (ended) {
                pending.cancel(false);
            }
        }
        whenDone(pending, (acquired, failure) -> {
            if (failure != null) {
                end(Optional.of(Futures.callFailure(failure, Outcome.NOT_APPLIED)));
            } else if (start(acquired)) {
                listener.onStart();
            }
        });
    }

    /** Returns false if the stream was closed in the meantime. */
    private synchronized boolean start(AuthenticatedConnection acquired) {
        if (ended) {
            return false;
        }
        Object usedId = acquired.connection().connectionId();
        ClientCall<Q, A> started = acquired.connection().channel().newCall(method, CallOptions.DEFAULT);
        Metadata headers = ClusterChannel.headers(acquired.token(), leaderRequirement);
        headers.merge(extraHeaders);
        started.start(new ResponseListener(acquired), headers);
        call = started;
        connection = acquired.connection();
        connectionId = usedId;
        bufferedOperations.forEach(action -> action.accept(started));
        if (!bufferedOperations.isEmpty()) {
            channel.activeEndpoint().onRequestSent(this, usedId);
        }
        return true;
    }

    private void end(Optional<CallFailedException> failure) {
        ClientCall<Q, A> activeCall;
        CompletableFuture<AuthenticatedConnection> pending;
        synchronized (this) {
            if (ended) {
                return;
            }
            ended = true;
            bufferedOperations.clear();
            activeCall = call;
            pending = acquisition;
        }
        pending.cancel(false);
        timer.stop();
        if (activeCall != null) {
            activeCall.cancel("the stream was closed", null);
        }
        channel.activeEndpoint().untrack(this);
        count(-1);
        listener.onEnd(failure);
    }

    /** The gauge shows what the application has left open, and the stream of the member list is always open. */
    void count(int change) {
        if (!Rpc.WATCH_MEMBERS.is(method)) {
            channel.metrics().add(ClientMeter.STREAMS, change);
        }
    }

    private void end(Status status) {
        end(Optional.of(failure(status, "")));
    }

    /** Only lease renewals change anything; all other streams just read. */
    private CallFailedException failure(Status status, String explanation) {
        boolean mayBeApplied = Rpc.LEASE_KEEP_ALIVE.is(method);
        return CallFailedException.of(status, mayBeApplied ? Outcome.UNKNOWN : Outcome.NOT_APPLIED, explanation);
    }

    private synchronized void execute(Consumer<ClientCall<Q, A>> action) {
        if (ended) {
            return;
        }
        if (!hasResponse) {
            bufferedOperations.add(action);
        }
        if (call != null) {
            action.accept(call);
        }
    }

    @Override
    public void send(Q request) {
        execute(activeCall -> activeCall.sendMessage(request));
        Object usedConnection = currentConnectionId();
        if (usedConnection != null && timer.isStopped()) {
            channel.activeEndpoint().onRequestSent(this, usedConnection);
        }
    }

    private synchronized @Nullable Object currentConnectionId() {
        return ended ? null : connectionId;
    }

    @Override
    public synchronized Optional<SocketAddress> localAddress() {
        return Optional.ofNullable(call).map(started -> started.getAttributes().get(Grpc.TRANSPORT_ATTR_LOCAL_ADDR));
    }

    @Override
    public void halfClose() {
        execute(ClientCall::halfClose);
    }

    @Override
    public void request(int messages) {
        execute(activeCall -> activeCall.request(messages));
    }

    @Override
    public void close() {
        end(Status.CANCELLED.withDescription(EtcdError.CONTEXT_CANCELED.message()));
    }

    @Override
    public void failOver() {
        GrpcConnection usedConnection;
        synchronized (this) {
            usedConnection = connection;
        }
        Object unresponsiveId = currentConnectionId();
        if (usedConnection != null && unresponsiveId != null) {
            usedConnection.replaceIfCurrent(unresponsiveId);
            channel.failOver(usedConnection, Status.DEADLINE_EXCEEDED);
        }
        close();
    }

    @Override
    public ResponseTimer timer() {
        return timer;
    }

    /** A stream that needs no leader, such as a long snapshot, continues where it is. */
    @Override
    public void moveTo(GrpcConnection member) {
        timer.stop();
        if (leaderRequirement == LeaderRequirement.REQUIRED) {
            end(Status.UNAVAILABLE.withDescription("the member is unresponsive; failing over to " + member.endpoint()));
        }
    }

    /**
     * Moves only watches, which make up most of the load on a member. Lease renewals stay, since moving them would cost
     * time.
     */
    @Override
    public void onActiveEndpointChanged(GrpcConnection active) {
        Object usedId = currentConnectionId();
        if ((Rpc.WATCH.is(method) || Rpc.WATCH_MEMBERS.is(method) || Rpc.ATTEND.is(method))
                && usedId != null
                && usedId != active.connectionId()) {
            end(Status.UNAVAILABLE.withDescription("the active member is now " + active.endpoint()));
        }
    }

    @Override
    public void abort() {
        close();
    }

    private synchronized void markResponseReceived() {
        hasResponse = true;
        bufferedOperations.clear();
    }

    /** Whether the server rejected only the token, before any response, and a new token can be obtained. */
    private synchronized boolean mayRestartWithNewToken(CallFailedException failure, AuthenticatedConnection rejected) {
        boolean restart = !ended
                && !hasResponse
                && !tokenRenewed
                && failure.error().filter(EtcdError::requiresNewToken).isPresent()
                && channel.authTokens().invalidate(rejected.token());
        tokenRenewed |= restart;
        call = restart ? null : call;
        return restart;
    }

    /** Receives the responses of the gRPC call. */
    private final class ResponseListener extends ClientCall.Listener<A> {
        private final AuthenticatedConnection acquired;

        ResponseListener(AuthenticatedConnection acquired) {
            this.acquired = acquired;
        }

        @Override
        public void onMessage(A message) {
            timer.stop();
            if (!hasResponse) {
                markResponseReceived();
            }
            if (Rpc.WATCH.is(method) && isTokenExpired((WatchResponse) message)) {
                end(Status.UNAVAILABLE.withDescription("the auth token has expired"));
            } else {
                acquired.token().markAccepted();
                acquired.connection().recordTerm(message);
                listener.onMessage(message);
            }
        }

        /**
         * Whether a watch was cancelled because the stream's token has expired. Servers check the token for each new
         * watch, but a stream keeps its token. A token that was never accepted would be rejected again.
         */
        private boolean isTokenExpired(WatchResponse response) {
            String reason = response.getCanceled() ? response.getCancelReason() : "";
            int text = reason.indexOf("etcdserver: ");
            return text >= 0
                    && EtcdError.withMessage(reason.substring(text))
                            .filter(EtcdError::requiresNewToken)
                            .isPresent()
                    && acquired.token().wasAccepted()
                    && channel.authTokens().invalidate(acquired.token());
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                end(Optional.empty());
                return;
            }
            CallFailedException failure = failure(status, ErrorExplanation.find(status, trailers));
            if (mayRestartWithNewToken(failure, acquired)) {
                StreamingCall.this.start();
                return;
            }
            if (status.getCode() == Status.Code.UNAVAILABLE) {
                channel.failOver(acquired.connection(), status);
            }
            end(Optional.of(failure));
        }
    }
}
