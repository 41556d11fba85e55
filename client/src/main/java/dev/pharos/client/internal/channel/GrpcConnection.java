package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import com.google.protobuf.ByteString;
import dev.pharos.client.internal.channel.ClusterChannel.AuthToken;
import dev.pharos.client.internal.failover.MemberConnection;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.client.model.EndpointFailures.Cause;
import dev.pharos.client.model.ErrorHints;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.KVGrpc;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.lang.reflect.Method;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A {@link MemberConnection} over a gRPC channel to one endpoint. Thread-safe. */
final class GrpcConnection implements MemberConnection {
    /** A process that makes at most this many calls, such as for one lock, avoids the cost of opening the stream. */
    private static final int CALLS_WITHOUT_STREAM = 4;

    private static final long DIAGNOSIS_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(200);
    private static final long LONG_AGO_NANOS = TimeUnit.HOURS.toNanos(1);
    private static final EndpointFailures NO_RESPONSE = EndpointFailures.of("no response", Cause.NO_RESPONSE);
    private static final RangeRequest HEALTH_READ = RangeRequest.newBuilder()
            .setKey(ByteString.copyFromUtf8("health"))
            .setCountOnly(true)
            .build();

    /** Longer than the intervals of a watch's confirmations, and of the renewals of a lease with the usual TTL. */
    private static final long TERM_VALIDITY_NANOS = TimeUnit.SECONDS.toNanos(15);

    /**
     * The responses have no common interface. Protobuf's own reflection would slow down the start of the application.
     */
    private static final ClassValue<Optional<Method>> HEADER_GETTERS = new ClassValue<>() {
        @Override
        protected Optional<Method> computeValue(Class<?> type) {
            try {
                return Optional.of(type.getMethod("getHeader"));
            } catch (NoSuchMethodException withoutHeader) {
                return Optional.empty();
            }
        }
    };

    private static final Set<Rpc> RECIPE_CALLS = Set.of(Rpc.AWAIT_TURN, Rpc.RELEASE, Rpc.ADD, Rpc.CLAIM);

    private final Endpoint endpoint;
    private final AtomicBoolean lacksExtensions = new AtomicBoolean();
    private final ManagedChannel channel;
    private final long timeoutNanos;
    private final Verifier verifier;
    private final AtomicBoolean isWatchingState = new AtomicBoolean();

    /** Whether the current connection may carry calls. Null before the check has begun, and after it has failed. */
    private final AtomicReference<@Nullable CompletableFuture<Boolean>> verification = new AtomicReference<>();

    private volatile Object connectionId = new Object();
    private volatile long connectStartedAt = System.nanoTime();
    private volatile long lastServedAt = System.nanoTime() - LONG_AGO_NANOS;
    private volatile boolean isUnresponsive;

    /** A health check has started, and neither it nor another call has succeeded since. */
    private volatile boolean isInDoubt;

    /** The Raft term of the member's last response; 0 before the first one. */
    private volatile long term;

    private volatile long termSeenAt;

    private volatile EndpointFailures lastFailure = NO_RESPONSE;

    @GuardedBy("this")
    private @Nullable Multiplexer multiplexer;

    @GuardedBy("this")
    private int calls;

    /** Decides whether a new connection leads to the right cluster. */
    @FunctionalInterface
    interface Verifier {
        /** Returns OK, or the reason why the connection must not be used. The future never fails. */
        CompletableFuture<Status> verify(GrpcConnection connection);
    }

    /** @param timeoutNanos for a connection attempt and for a health check */
    GrpcConnection(Endpoint endpoint, ManagedChannel channel, long timeoutNanos, Verifier verifier) {
        this.verifier = verifier;
        this.endpoint = endpoint;
        this.channel = channel;
        this.timeoutNanos = timeoutNanos;
    }

    @Override
    public Endpoint endpoint() {
        return endpoint;
    }

    ManagedChannel channel() {
        return channel;
    }

    /** Returns the stream for calls with this token, if there is one. */
    synchronized @Nullable Multiplexer multiplexer(AuthToken token, Supplier<Multiplexer> factory) {
        if (multiplexer == null ? ++calls > CALLS_WITHOUT_STREAM : multiplexer.needsReplacement(token)) {
            retireMultiplexer();
            multiplexer = factory.get();
            multiplexer.start();
        }
        return multiplexer;
    }

    /** Support is assumed until the member has said otherwise, so the protocol never depends on timing. */
    boolean supportsExtensions() {
        return !lacksExtensions.get();
    }

    /**
     * Remembers that the member lacks the calls for recipes, until the connection ends. It may have been upgraded then.
     */
    void onUnimplemented(Rpc rpc) {
        if (RECIPE_CALLS.contains(rpc) && lacksExtensions.compareAndSet(false, true)) {
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> lacksExtensions.set(false));
        }
    }

    synchronized boolean isMultiplexing() {
        return multiplexer != null && multiplexer.acceptsCalls();
    }

    private synchronized void retireMultiplexer() {
        if (multiplexer != null) {
            multiplexer.retire();
        }
    }

    @Override
    public boolean isConnected() {
        CompletableFuture<Boolean> verdict = verification.get();
        return verdict != null && verdict.getNow(false) && channel.getState(false) == ConnectivityState.READY;
    }

    /** Verifies the current connection, unless that has already begun. */
    private CompletableFuture<Boolean> verify() {
        CompletableFuture<Boolean> started = new CompletableFuture<>();
        CompletableFuture<Boolean> earlier = verification.compareAndExchange(null, started);
        if (earlier != null) {
            return earlier;
        }
        // gRPC keeps each callback until the state changes, and a rejected connection is verified again and again.
        if (isWatchingState.compareAndSet(false, true)) {
            channel.notifyWhenStateChanged(ConnectivityState.READY, () -> {
                isWatchingState.set(false);
                forgetVerification();
            });
        }
        detach(verifier.verify(this).thenAccept(verdict -> {
            if (!verdict.isOk()) {
                isUnresponsive = verdict.getCode() == Status.Code.DEADLINE_EXCEEDED;
                recordFailure(verdict);
                verification.compareAndSet(started, null);
            }
            started.complete(verdict.isOk() && verification.get() == started);
        }));
        return started;
    }

    /** Requires another verification before the next call. Calls in progress continue. */
    void forgetVerification() {
        verification.set(null);
    }

    /** Closes a connection that only {@link #probe} has used. */
    void disconnectIfUnused() {
        if (verification.get() == null && channel.getState(false) == ConnectivityState.READY) {
            channel.enterIdle();
        }
    }

    /** Sends a request without a token, even if the connection has not been verified. */
    <Q, A> CompletableFuture<A> probe(MethodDescriptor<Q, A> method, Q request) {
        return probe(method, request, LeaderRequirement.NOT_REQUIRED, timeoutNanos);
    }

    @Override
    public Object connectionId() {
        return connectionId;
    }

    @Override
    public long lastServedAt() {
        return lastServedAt;
    }

    /** Called when the member responded to a request that requires a leader. */
    void markServed() {
        lastServedAt = System.nanoTime();
        isInDoubt = false;
    }

    /** Returns the member's Raft term; 0 if it is unknown, or so old that there may have been elections since. */
    long recentTerm() {
        return System.nanoTime() - termSeenAt < TERM_VALIDITY_NANOS ? term : 0;
    }

    /** Remembers the Raft term in the header of a response, if it has one. */
    void recordTerm(Object response) {
        try {
            Method getter = HEADER_GETTERS.get(response.getClass()).orElse(null);
            if (getter != null
                    && getter.invoke(response) instanceof ResponseHeader header
                    && header.getRaftTerm() != 0) {
                term = header.getRaftTerm();
                termSeenAt = System.nanoTime();
            }
        } catch (ReflectiveOperationException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    boolean isInDoubt() {
        return isInDoubt;
    }

    @Override
    public void connect(ConnectListener connectListener) {
        if (connectListener.isCancelled()) {
            return;
        }
        ConnectivityState state = channel.getState(true);
        switch (state) {
            case IDLE -> connectStartedAt = System.nanoTime();
            case CONNECTING, SHUTDOWN -> {}
            case READY ->
                detach(verify().thenAccept(isVerified -> {
                    if (isVerified) {
                        connectListener.onConnected();
                    } else {
                        connectListener.onFailed();
                    }
                }));
            case TRANSIENT_FAILURE -> connectListener.onFailed();
        }
        if (state != ConnectivityState.SHUTDOWN) {
            channel.notifyWhenStateChanged(state, () -> connect(connectListener));
        }
    }

    @Override
    public CompletableFuture<Boolean> checkHealth() {
        isInDoubt = true;
        return readHealthKey(timeoutNanos).thenApply(this::recordHealthCheck);
    }

    private boolean recordHealthCheck(Status status) {
        isUnresponsive = status.getCode() == Status.Code.DEADLINE_EXCEEDED;
        boolean serves = isHealthy(status);
        isInDoubt = !serves;
        if (!serves) {
            recordFailure(status);
        } else {
            lastFailure = EndpointFailures.of("passed its last health check");
        }
        return serves;
    }

    /** Remembers why the member doesn't serve. */
    void recordFailure(Status failure) {
        lastFailure = failure.getCode() == Status.Code.DEADLINE_EXCEEDED
                ? NO_RESPONSE
                : ErrorHints.describeConnectionFailure(failure);
    }

    @Override
    public void retryNow() {
        switch (channel.getState(false)) {
            case TRANSIENT_FAILURE -> channel.resetConnectBackoff();
            case CONNECTING -> {
                if (System.nanoTime() - connectStartedAt > timeoutNanos) {
                    reconnect();
                }
            }
            case READY -> {
                CompletableFuture<Boolean> verdict = verification.get();
                boolean isVerifying = verdict != null && !verdict.isDone();
                // A name can stand for several members, and a new connection may reach another one.
                if (!isVerifying && (isUnresponsive || !ConnectionFactory.isSingleAddress(endpoint))) {
                    reconnect();
                } else {
                    detach(verify());
                }
            }
            case IDLE, SHUTDOWN -> {}
        }
    }

    /**
     * Replaces a connection that no longer delivers anything, unless that has happened already. The new connection may
     * lead to the same member.
     */
    void replaceIfCurrent(Object unresponsiveId) {
        if (connectionId == unresponsiveId) {
            reconnect();
        }
    }

    /**
     * Opens a new TCP connection. After a network outage an old connection can stay silent for minutes, because TCP
     * backs off exponentially.
     */
    private void reconnect() {
        connectStartedAt = System.nanoTime();
        connectionId = new Object();
        retireMultiplexer();
        channel.enterIdle();
    }

    /** Describes why the endpoint doesn't serve. While the channel backs off, only a new call can reveal the reason. */
    CompletableFuture<EndpointFailures> describeFailure() {
        if (!hasFailedToConnect()) {
            return CompletableFuture.completedFuture(lastFailure);
        }
        return readHealthKey(DIAGNOSIS_TIMEOUT_NANOS).thenApply(ErrorHints::describeConnectionFailure);
    }

    boolean hasFailedToConnect() {
        return channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE;
    }

    @Override
    public void shutdown() {
        retireMultiplexer();
        channel.shutdown();
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }

    /**
     * Sends a linearizable read, which only a member with a leader and a quorum can serve. The key need not exist. The
     * future completes with the status of the call and never fails.
     */
    private CompletableFuture<Status> readHealthKey(long deadlineNanos) {
        return probe(KVGrpc.getRangeMethod(), HEALTH_READ, LeaderRequirement.REQUIRED, deadlineNanos)
                .handle((response, failure) -> failure == null ? Status.OK : Status.fromThrowable(failure));
    }

    private <Q, A> CompletableFuture<A> probe(
            MethodDescriptor<Q, A> method, Q request, LeaderRequirement leader, long deadlineNanos) {
        CompletableFuture<A> result = new CompletableFuture<>();
        ClientCall<Q, A> call =
                channel.newCall(method, CallOptions.DEFAULT.withDeadlineAfter(deadlineNanos, TimeUnit.NANOSECONDS));
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(A response) {
                        result.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        result.completeExceptionally((status.isOk() ? Status.UNIMPLEMENTED : status).asException());
                    }
                },
                ClusterChannel.headers(ClusterChannel.NO_TOKEN, leader));
        call.request(2);
        call.sendMessage(request);
        call.halfClose();
        return result;
    }

    /** A missing permission counts as healthy. */
    private static boolean isHealthy(Status result) {
        return switch (result.getCode()) {
            case UNAVAILABLE, DEADLINE_EXCEEDED, CANCELLED, UNIMPLEMENTED -> false;
            default -> !EtcdError.NOT_SUPPORTED_FOR_LEARNER.message().equals(result.getDescription());
        };
    }
}
