package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.failover.ActiveEndpoint.TrackedCall;
import dev.pharos.client.internal.failover.FailoverContext;
import dev.pharos.client.internal.failover.ResponseTimer;
import dev.pharos.wire.error.ErrorExplanation;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.ExponentialBackoff;
import dev.pharos.wire.internal.RetryPolicy;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientStreamTracer;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A call or stream that a proxy makes for one of its callers. It has the caller's headers and never the permissions of
 * this client: no token is added, and the client's certificate doesn't count as a user.
 *
 * <p>The call goes to the active member. Until a member responds, the call is retried on another member if it cannot
 * have been applied or is {@link RetryPolicy#REPEATABLE}. If no member accepts the call in time, it fails with a status
 * that clients recognize as not applied. All other statuses and trailers are the member's own.
 *
 * <p>Owned by the {@linkplain ClusterChannel#eventLoop event loop}, which also calls the listener, but never from
 * within a method of this class.
 */
public final class ForwardedCall<Q, A> {
    /**
     * How a call is forwarded.
     *
     * @param headers of the caller
     * @param retryPolicy {@link RetryPolicy#STREAM} if the owner opens the stream again when it fails. Such a stream is
     *     ended when the client fails over
     * @param maxWait how long to look for a member that accepts the call
     * @param deadline of the whole call
     */
    public record Options(
            Metadata headers,
            LeaderRequirement leaderRequirement,
            RetryPolicy retryPolicy,
            Duration maxWait,
            Optional<Deadline> deadline) {}

    private final ClusterChannel channel;
    private final ScheduledExecutorService loop;
    private final MethodDescriptor<Q, A> method;
    private final Options options;
    private final ClientCall.Listener<A> listener;
    private final Deadline waitLimit;
    private final Tracker tracker = new Tracker();
    private final ExponentialBackoff backoff = FailoverContext.newBackoff();

    /** The requests so far, while the call may be retried. */
    private final List<Q> requests = new ArrayList<>(1);

    private @Nullable Future<?> search;
    private @Nullable Attempt attempt;
    private LongConsumer onPartialResponse = bytes -> {};
    private int requestedResponses;
    private boolean isRepeatable = true;
    private boolean isHalfClosed;
    private boolean isEnded;

    ForwardedCall(
            ClusterChannel channel, MethodDescriptor<Q, A> method, Options options, ClientCall.Listener<A> listener) {
        this.channel = channel;
        this.loop = channel.eventLoop();
        this.method = method;
        this.options = options;
        this.listener = listener;
        Deadline limit = Deadline.after(options.maxWait().toNanos(), TimeUnit.NANOSECONDS);
        this.waitLimit = options.deadline().map(limit::minimum).orElse(limit);
    }

    void start() {
        channel.activeEndpoint().track(tracker);
        findMember();
    }

    /**
     * Whether a request would be sent at once. Otherwise it is buffered without a limit, so wait for {@code onReady}.
     */
    public boolean isReady() {
        return attempt != null && attempt.call.isReady();
    }

    public void send(Q request) {
        if (attempt != null && !requests.isEmpty()) {
            commit();
        }
        if (isRepeatable) {
            requests.add(request);
        }
        if (attempt != null) {
            attempt.send(request);
        }
    }

    /** Requests this many more responses. Without it, none are delivered. */
    public void request(int responses) {
        if (isRepeatable) {
            requestedResponses += responses;
        }
        if (attempt != null) {
            attempt.call.request(responses);
        }
    }

    /** Reports how many bytes of an incomplete response have arrived, which gRPC keeps in native memory. */
    public void onPartialResponse(LongConsumer listener) {
        onPartialResponse = listener;
    }

    /** Tells the server that no more requests follow. */
    public void halfClose() {
        isHalfClosed = true;
        if (attempt != null) {
            attempt.call.halfClose();
        }
    }

    /** Ends the call. The listener isn't called again. Idempotent. */
    public void cancel() {
        isEnded = true;
        commit();
        dropAttempt();
        if (search != null) {
            search.cancel(false);
        }
        channel.activeEndpoint().untrack(tracker);
    }

    private void commit() {
        isRepeatable = false;
        requests.clear();
    }

    private void dropAttempt() {
        tracker.timer.stop();
        if (attempt != null) {
            attempt.call.cancel("the call has ended", null);
            attempt = null;
        }
    }

    private void end(Status status, Metadata trailers) {
        if (!isEnded) {
            cancel();
            listener.onClose(status, trailers);
        }
    }

    private boolean needsLeader() {
        return options.leaderRequirement() == LeaderRequirement.REQUIRED;
    }

    private void findMember() {
        if (isEnded) {
            return;
        }
        CompletableFuture<GrpcConnection> member = channel.findMember(options.leaderRequirement());
        if (member.isDone()) {
            connect(member.join());
            return;
        }
        search = member;
        Future<?> timeout = waitLimit.runOnExpiration(
                () -> {
                    if (member.cancel(false)) {
                        failWithoutMember();
                    }
                },
                loop);
        whenDone(member, (found, cancelled) -> timeout.cancel(false));
        detach(member.thenAcceptAsync(this::connect, loop));
    }

    private void failWithoutMember() {
        boolean isAnyConnected = channel.activeEndpoint().members().stream().anyMatch(GrpcConnection::isConnected);
        Status status = isAnyConnected ? EtcdError.NO_LEADER.toStatus() : RetryPolicy.NO_CONNECTION;
        detach(channel.describeEndpointFailures()
                .thenAcceptAsync(
                        failures -> end(
                                status,
                                Objects.requireNonNullElseGet(
                                        ErrorExplanation.attach(status, "the proxy found no usable member: " + failures)
                                                .getTrailers(),
                                        Metadata::new)),
                        loop));
    }

    private void connect(GrpcConnection connection) {
        if (isEnded) {
            return;
        }
        // A shared call must not inherit the context of its first caller, whose cancellation would cancel it.
        Context previous = Context.ROOT.attach();
        try {
            attempt = new Attempt(connection);
            attempt.start();
        } finally {
            Context.ROOT.detach(previous);
        }
    }

    private void onAttemptFailed(Attempt failed, Status status, Metadata trailers) {
        FailureKind kind = FailureKind.of(status, failed.tracer.mayHaveArrived(status));
        if (kind == FailureKind.RETRYABLE
                || (kind == FailureKind.UNKNOWN_OUTCOME && status.getCode() == Status.Code.UNAVAILABLE)) {
            channel.failOver(failed.connection, status);
        }
        boolean isSafe = kind == FailureKind.RETRYABLE
                || (options.retryPolicy() == RetryPolicy.REPEATABLE && RetryPolicy.REPEATABLE.retries(status));
        if (isRepeatable && isSafe && !waitLimit.isExpired()) {
            dropAttempt();
            detach(loop.schedule(
                    this::findMember, backoff.nextMillisWithJitter(ClusterChannel.RANDOM), TimeUnit.MILLISECONDS));
        } else {
            end(status, trailers);
        }
    }

    /** The call on one member. */
    private final class Attempt extends ClientCall.Listener<A> {
        private final GrpcConnection connection;
        private final Object connectionId;
        private final SendTracer tracer = new SendTracer();
        private final ClientCall<Q, A> call;

        Attempt(GrpcConnection connection) {
            this.connection = connection;
            this.connectionId = connection.connectionId();
            this.call = connection
                    .channel()
                    .newCall(
                            method,
                            CallOptions.DEFAULT
                                    .withDeadline(options.deadline().orElse(null))
                                    .withExecutor(loop)
                                    .withStreamTracerFactory(tracer)
                                    .withStreamTracerFactory(new PartialResponseTracer()));
        }

        void start() {
            Metadata headers = new Metadata();
            headers.merge(options.headers());
            headers.put(CallHeaders.PROXIED, "*/*");
            if (needsLeader()) {
                headers.discardAll(CallHeaders.HAS_LEADER);
                headers.put(CallHeaders.HAS_LEADER, "true");
            }
            call.start(this, headers);
            if (requestedResponses > 0) {
                call.request(requestedResponses);
            }
            requests.forEach(this::send);
            if (isHalfClosed) {
                call.halfClose();
            }
        }

        void send(Q request) {
            call.sendMessage(request);
            if (tracker.timer.isStopped()) {
                channel.activeEndpoint().onRequestSent(tracker, connectionId);
            }
        }

        @Override
        public void onHeaders(Metadata headers) {
            if (attempt == this) {
                commit();
                listener.onHeaders(headers);
            }
        }

        @Override
        public void onMessage(A response) {
            if (attempt == this) {
                tracker.timer.stop();
                listener.onMessage(response);
            }
        }

        @Override
        public void onReady() {
            if (attempt == this) {
                listener.onReady();
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            if (attempt != this) {
                return;
            }
            if (!status.isOk()) {
                onAttemptFailed(this, status, trailers);
                return;
            }
            if (needsLeader()) {
                connection.markServed();
            }
            if (isHalfClosed) {
                // gRPC would send a reset even for a closed stream.
                attempt = null;
            }
            end(status, trailers);
        }

        /** Counts the bytes of the response that is arriving. gRPC calls it on the event loop. */
        private final class PartialResponseTracer extends ClientStreamTracer.Factory {
            private long receivedBytes;

            @Override
            public ClientStreamTracer newClientStreamTracer(ClientStreamTracer.StreamInfo info, Metadata headers) {
                return new ClientStreamTracer() {
                    @Override
                    public void inboundWireSize(long bytes) {
                        receivedBytes += bytes;
                        loop.execute(PartialResponseTracer.this::report);
                    }

                    @Override
                    public void inboundMessageRead(int number, long wireBytes, long uncompressedBytes) {
                        receivedBytes = 0;
                    }
                };
            }

            private void report() {
                if (attempt == Attempt.this && receivedBytes > 0) {
                    onPartialResponse.accept(receivedBytes);
                }
            }
        }
    }

    /** Moves the call away from a member that has stopped responding. */
    private final class Tracker implements TrackedCall<GrpcConnection> {
        private final ResponseTimer timer = new ResponseTimer();

        @Override
        public ResponseTimer timer() {
            return timer;
        }

        @Override
        public void moveTo(GrpcConnection member) {
            timer.stop();
            if (attempt == null) {
                return;
            }
            if (isRepeatable && options.retryPolicy() == RetryPolicy.REPEATABLE) {
                dropAttempt();
                connect(member);
            } else if (options.retryPolicy() == RetryPolicy.STREAM) {
                endLater("the member is unresponsive; failing over to " + member.endpoint());
            }
        }

        @Override
        public void onActiveEndpointChanged(GrpcConnection active) {
            if (options.retryPolicy() == RetryPolicy.STREAM
                    && attempt != null
                    && attempt.connectionId != active.connectionId()) {
                endLater("the active member is now " + active.endpoint());
            }
        }

        /** Closing the channel stops its event loop, so the listener can no longer be notified. */
        @Override
        public void abort() {}

        private void endLater(String reason) {
            loop.execute(() -> end(Status.UNAVAILABLE.withDescription(reason), new Metadata()));
        }
    }
}
