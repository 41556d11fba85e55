package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;
import dev.pharos.client.internal.channel.ClusterChannel.AuthenticatedConnection;
import dev.pharos.client.internal.failover.ActiveEndpoint.TrackedCall;
import dev.pharos.client.internal.failover.FailoverContext;
import dev.pharos.client.internal.failover.ResponseTimer;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.metrics.ClientMetrics.CallOutcome;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.ClusterGrpc;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A unary call, which may take several attempts.
 *
 * <pre>
 *   acquire connection --&gt; attempt --response, rejection, unknown outcome--&gt; done
 *       ^                    |
 *       +--------------------+  retry after a failure; or a read is late and another member serves:
 *                               then the earlier attempt may still deliver the response
 * </pre>
 *
 * Only one attempt at a time changes the fields.
 */
final class UnaryCall<Q, A> implements TrackedCall<GrpcConnection> {
    /** Each change of users or roles invalidates all JWTs, and administrators often make several in a row. */
    private static final int MAX_TOKEN_RENEWALS = 5;

    /** A longer timeout gets its timer only when the call turns out to be slow, which is rare. */
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(1);

    private final ClusterChannel channel;
    private final RpcRequest<Q, A> request;
    private final LeaderRequirement leaderRequirement;
    private final Deadline deadline;
    private final ExponentialBackoff backoff = FailoverContext.newBackoff();
    private final ResponseTimer timer = new ResponseTimer();
    private final CompletableFuture<A> result = new CompletableFuture<>();

    /** The attempt whose failure counts; null while the next one is being prepared. */
    private volatile @Nullable Attempt latest;

    /** Whether an earlier attempt may have been applied. */
    private volatile boolean mayBeApplied;

    private volatile @Nullable Future<?> deadlineTimer;
    private volatile boolean isStopped;
    private int tokenRenewals;

    UnaryCall(ClusterChannel channel, RpcRequest<Q, A> request) {
        this.channel = channel;
        this.request = request;
        this.leaderRequirement =
                request.rpc().isLocal(request.request()) ? LeaderRequirement.NOT_REQUIRED : LeaderRequirement.REQUIRED;
        this.deadline = Deadline.after(request.timeout().toNanos(), TimeUnit.NANOSECONDS);
    }

    CompletableFuture<A> result() {
        return result;
    }

    /** Measures the call, and lets the active endpoint move and abort it, until it has ended. */
    void track() {
        if (channel.metrics() != ClientMetrics.NONE) {
            long startNanos = System.nanoTime();
            whenDone(result, (done, failure) -> recordMetrics(failure, System.nanoTime() - startNanos));
        }
        whenDone(result, (done, failure) -> onEnded());
        channel.activeEndpoint().track(this);
    }

    private void recordMetrics(@Nullable Throwable failure, long nanos) {
        CallOutcome outcome = failure == null ? CallOutcome.DONE : CallOutcome.CANCELLED;
        if (failure instanceof CallFailedException known) {
            outcome = known.outcome() == Outcome.NOT_APPLIED ? CallOutcome.NOT_APPLIED : CallOutcome.UNKNOWN;
        }
        String name = request.method().getFullMethodName();
        channel.metrics().recordCall(name.substring(name.lastIndexOf('.') + 1), outcome, nanos);
    }

    private void onEnded() {
        channel.activeEndpoint().untrack(this);
        timer.stop();
        Future<?> armed = deadlineTimer;
        if (armed != null) {
            armed.cancel(false);
        }
    }

    void start() {
        int bytes = request.request() instanceof MessageLite message ? message.getSerializedSize() : 0;
        if (bytes > channel.maxSendBytes()) {
            String text = "trying to send message larger than max (" + bytes + " vs. " + channel.maxSendBytes() + ")";
            fail(CallFailedException.of(Status.RESOURCE_EXHAUSTED.withDescription(text), Outcome.NOT_APPLIED));
            return;
        }
        startAttempt();
        if (request.timeout().compareTo(SHORT_TIMEOUT) < 0) {
            channel.eventLoop().execute(this::onStillOpen);
        }
    }

    @Override
    public void onStillOpen() {
        if (deadlineTimer == null && !result.isDone()) {
            Future<?> armed = deadline.runOnExpiration(this::onDeadline, channel.eventLoop());
            deadlineTimer = armed;
            if (result.isDone()) {
                armed.cancel(false);
            }
        }
    }

    private void startAttempt() {
        CompletableFuture<AuthenticatedConnection> acquisition =
                channel.acquireConnection(request.method(), leaderRequirement);
        if (!acquisition.isDone()) {
            whenDone(result, (done, failure) -> acquisition.cancel(false));
        }
        whenDone(acquisition, (acquired, failure) -> {
            if (acquired != null) {
                send(acquired);
            } else if (failure != null) {
                onLoginFailed(CompletionCause.of(failure));
            }
        });
    }

    /** The outcome of the login says nothing about the earlier attempts of this call. */
    private void onLoginFailed(Throwable failure) {
        if (failure instanceof CallFailedException login && outcome(false) == Outcome.UNKNOWN) {
            fail(CallFailedException.of(login.status().withCause(login), Outcome.UNKNOWN, login.explanation()));
        } else {
            fail(failure);
        }
    }

    private void send(AuthenticatedConnection target) {
        Attempt next = new Attempt(target);
        if (!result.isDone() && registerAttempt(next)) {
            if (!request.rpc().isWaitingRead()) {
                channel.activeEndpoint().onRequestSent(this, next.connectionId);
            }
            next.start();
        }
    }

    private void onAttemptFailed(Attempt failed, Status status) {
        if (failed != latest || isStopped || result.isDone()) {
            return;
        }
        if (status.getCode() == Status.Code.UNIMPLEMENTED) {
            failed.target.connection().onUnimplemented(request.rpc());
        }
        FailureKind kind = FailureKind.of(status, failed.mayHaveArrived(status));
        boolean needsNewToken = EtcdError.withMessage(status.getDescription())
                .filter(EtcdError::requiresNewToken)
                .isPresent();
        int maxRenewals =
                EtcdError.AUTH_OLD_REVISION.message().equals(status.getDescription()) ? MAX_TOKEN_RENEWALS : 1;
        if (needsNewToken && tokenRenewals < maxRenewals && channel.authTokens().invalidate(failed.target.token())) {
            tokenRenewals++;
            latest = null;
            startAttempt();
        } else if (canRetry(status, kind)) {
            mayBeApplied = mayBeApplied || kind == FailureKind.UNKNOWN_OUTCOME;
            channel.failOver(failed.target.connection(), status);
            channel.metrics().add(ClientMeter.RETRIES, 1);
            latest = null;
            long delayMillis = backoff.nextMillisWithJitter(ClusterChannel.RANDOM);
            detach(channel.eventLoop().schedule(this::startAttempt, delayMillis, TimeUnit.MILLISECONDS));
        } else {
            end(failed, status, kind);
        }
    }

    private boolean canRetry(Status status, FailureKind kind) {
        boolean isSafe = kind == FailureKind.RETRYABLE
                || (request.retryPolicy() == RetryPolicy.REPEATABLE && RetryPolicy.REPEATABLE.retries(status));
        // With a single endpoint there is no other member to ask, and a learner stays a learner.
        boolean isOnlyLearner = status.getCode() == Status.Code.FAILED_PRECONDITION
                && channel.endpoints().size() == 1;
        return isSafe && !isOnlyLearner && !deadline.isExpired();
    }

    private void end(Attempt failed, Status status, FailureKind kind) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED && deadline.isExpired()) {
            onDeadline();
            return;
        }
        if (kind == FailureKind.UNKNOWN_OUTCOME && status.getCode() != Status.Code.RESOURCE_EXHAUSTED) {
            channel.failOver(failed.target.connection(), status);
        }
        fail(CallFailedException.of(status, outcome(kind == FailureKind.UNKNOWN_OUTCOME), failed.explanation));
    }

    private Outcome outcome(boolean lastMayBeApplied) {
        return (mayBeApplied || lastMayBeApplied) && request.rpc().effect() != Rpc.Effect.READ
                ? Outcome.UNKNOWN
                : Outcome.NOT_APPLIED;
    }

    /**
     * Prevents further attempts and returns the final outcome. The timer, gRPC's deadline and the closing of the client
     * may all call this at the same time.
     */
    private Outcome stop() {
        Attempt running;
        synchronized (this) {
            isStopped = true;
            running = latest;
        }
        if (running != null) {
            // Cancel first, then look: otherwise the request could be sent in between.
            running.cancel();
            if (running.mayHaveArrived(Status.CANCELLED)) {
                mayBeApplied = true;
            }
        }
        return outcome(false);
    }

    private synchronized boolean registerAttempt(Attempt next) {
        if (isStopped) {
            return false;
        }
        latest = next;
        return true;
    }

    private void onDeadline() {
        if (!result.isDone()) {
            Outcome outcome = stop();
            detach(channel.describeEndpointFailures()
                    .thenAccept(endpointFailures ->
                            fail(CallFailedException.timeout(outcome, request.timeout(), endpointFailures))));
        }
    }

    private void fail(Throwable failure) {
        if (failure instanceof CallFailedException call && call.is(EtcdError.PERMISSION_DENIED)) {
            channel.onDenied(request);
        }
        result.completeExceptionally(
                failure instanceof CallFailedException known ? known.withContext(channel.describe(request)) : failure);
    }

    @Override
    public ResponseTimer timer() {
        return timer;
    }

    @Override
    public void moveTo(GrpcConnection member) {
        timer.stop();
        if (request.retryPolicy() == RetryPolicy.REPEATABLE && !result.isDone()) {
            mayBeApplied = true;
            channel.metrics().add(ClientMeter.RETRIES, 1);
            latest = null;
            startAttempt();
        } else if (leaderRequirement == LeaderRequirement.REQUIRED
                && !request.rpc().has(Rpc.Trait.WAITS)) {
            failAfterElection(member);
        }
    }

    /**
     * Fails a write to an unresponsive member if the other members have elected a new leader in the meantime. The
     * member was then probably the old leader, and will not respond. Without an election, the member may only be slow,
     * so the write keeps waiting.
     */
    private void failAfterElection(GrpcConnection serving) {
        Attempt running = latest;
        if (running == null || result.isDone()) {
            return;
        }
        GrpcConnection silent = running.target.connection();
        long term = silent.recentTerm();
        if (term == 0 || !silent.isInDoubt()) {
            return;
        }
        if (serving.isInDoubt()) {
            // Only the connection to the silent member was replaced, so the search for a healthy member continues.
            channel.activeEndpoint().onRequestSent(this, serving.connectionId());
            return;
        }
        // Every user may list the members. The health check has no token, so its response may lack the term.
        detach(channel.call(RpcRequest.of(
                        ClusterGrpc.getMemberListMethod(), MemberListRequest.getDefaultInstance(), request.timeout()))
                .thenAccept(members -> {
                    if (members.getHeader().getRaftTerm() > term && running == latest) {
                        fail(CallFailedException.of(EtcdError.TIMEOUT_AFTER_LEADER_FAILURE.toStatus(), stop()));
                    }
                }));
    }

    @Override
    public void onActiveEndpointChanged(GrpcConnection active) {
        // Other calls end soon, or are moved when they are overdue.
        Attempt running = latest;
        if (request.rpc().isWaitingRead() && running != null && running.connectionId != active.connectionId()) {
            latest = null;
            running.cancel();
            moveTo(active);
        }
    }

    @Override
    public void abort() {
        if (!result.isDone()) {
            fail(CallFailedException.clientClosed(stop()));
        }
    }

    /** Receives the response of one attempt. */
    private final class Attempt extends ClientCall.Listener<A> implements Multiplexer.Receiver {
        private final AuthenticatedConnection target;
        private final Object connectionId;
        private final SendTracer tracer = new SendTracer();

        @GuardedBy("this")
        private Multiplexer.@Nullable MultiplexedCall multiplexed;

        @GuardedBy("this")
        private @Nullable ClientCall<Q, A> separateRpc;

        private volatile boolean isEnded;
        private @Nullable A received;
        private String explanation = "";

        Attempt(AuthenticatedConnection target) {
            this.target = target;
            this.connectionId = target.connection().connectionId();
        }

        /** Synchronized, so that the call can't be cancelled while it is being started. */
        synchronized void start() {
            if (isEnded) {
                return;
            }
            Multiplexer stream = channel.multiplexerFor(request, target);
            multiplexed = stream == null ? null : stream.tryStart(request, target.token(), leaderRequirement, this);
            if (multiplexed == null) {
                startSeparateRpc();
            }
            whenDone(result, (done, failure) -> cancel());
        }

        @GuardedBy("this")
        private void startSeparateRpc() {
            CallOptions options = CallOptions.DEFAULT
                    .withDeadline(deadline)
                    .withStreamTracerFactory(tracer)
                    .withMaxInboundMessageSize(channel.maxResponseBytes(request));
            ClientCall<Q, A> call = target.connection().channel().newCall(request.method(), options);
            separateRpc = call;
            call.start(this, ClusterChannel.headers(target.token(), leaderRequirement));
            call.request(2);
            call.sendMessage(request.request());
            call.halfClose();
        }

        synchronized void cancel() {
            if (isEnded) {
                return;
            }
            isEnded = true;
            if (separateRpc != null) {
                separateRpc.cancel("the call has ended", null);
            } else if (multiplexed != null) {
                multiplexed.cancel();
            }
        }

        synchronized boolean mayHaveArrived(Status status) {
            return tracer.mayHaveArrived(status) || (multiplexed != null && multiplexed.mayHaveArrived());
        }

        @Override
        public synchronized void onDeclined() {
            if (!isEnded) {
                startSeparateRpc();
            }
        }

        @Override
        public void onResponse(ByteString response) {
            try {
                received = request.method().parseResponse(Multiplexing.streamOf(response));
            } catch (StatusRuntimeException malformed) {
                onFailure(malformed.getStatus(), "");
                return;
            }
            onSuccess();
        }

        @Override
        public void onFailure(Status status, String statusExplanation) {
            isEnded = true;
            explanation = statusExplanation;
            onAttemptFailed(this, status);
        }

        @Override
        public void onMessage(A message) {
            received = message;
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (status.isOk()) {
                onSuccess();
            } else {
                onFailure(status, ErrorExplanation.find(status, trailers));
            }
        }

        private void onSuccess() {
            isEnded = true;
            A message = received;
            if (message == null) {
                String text = "the server sent no response message";
                fail(CallFailedException.of(Status.INTERNAL.withDescription(text), outcome(true)));
            } else {
                target.token().markAccepted();
                if (leaderRequirement == LeaderRequirement.REQUIRED) {
                    target.connection().markServed();
                    target.connection().recordTerm(message);
                }
                result.complete(message);
            }
        }
    }
}
