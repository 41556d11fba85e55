package dev.pharos.client.lease;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.internal.channel.RequestStream;
import dev.pharos.client.internal.channel.StreamListener;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.RetryPolicy;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import io.grpc.Status;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends renewals over one stream, which is opened for the first renewal and again whenever it breaks.
 *
 * <pre>
 *   waiting --less than 128 in flight--&gt; in flight --response--&gt; done
 *      ^                                    |
 *      +----------- stream broke -----------+
 * </pre>
 *
 * A server handles renewals one after the other. So only a few are sent at a time; the others wait here, where the most
 * urgent ones come first. Owner: the event loop.
 */
final class RenewalQueue {
    /** The urgency of a renewal that a caller waits for. */
    static final long NOW = 0;

    private static final int MAX_IN_FLIGHT = 128;
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(25);
    private static final int MAX_DOUBLINGS = 4;

    private final SerialScheduler scheduler;
    private final StreamFactory streamFactory;

    /** The most urgent first, then the oldest. */
    private final NavigableSet<RenewalRequest> waiting =
            new TreeSet<>(Comparator.<RenewalRequest>comparingLong(renewal -> renewal.neededBy)
                    .thenComparingLong(renewal -> renewal.sequence));

    /** In the order in which they were sent. */
    private final Queue<RenewalRequest> inFlight = new ArrayDeque<>();

    private @Nullable RenewalStream stream;
    private boolean isBackingOff;
    private boolean closed;
    private long lastSequence;

    /** Broken streams since the last response. */
    private int failures;

    /** This many renewals are sent one at a time, because one of them was rejected and it is unknown which. */
    private int suspectCount;

    RenewalQueue(SerialScheduler scheduler, StreamFactory streamFactory) {
        this.scheduler = scheduler;
        this.streamFactory = streamFactory;
    }

    /**
     * Queues the renewal of a lease.
     *
     * @param neededBy when the renewal is needed at the latest; {@link #NOW} if a caller waits for it
     * @param response completes on the event loop
     */
    RenewalRequest enqueue(long lease, long neededBy, CompletableFuture<RenewalResult> response) {
        RenewalRequest renewal = new RenewalRequest(lease, neededBy, ++lastSequence, response);
        if (closed) {
            renewal.response.completeExceptionally(CallFailedException.clientClosed(Outcome.UNKNOWN));
        } else {
            waiting.add(renewal);
            sendNext();
        }
        return renewal;
    }

    /** Cancels a renewal whose result is no longer needed. */
    void cancel(RenewalRequest renewal) {
        waiting.remove(renewal);
        renewal.response.cancel(false);
    }

    /** Fails over if the server has not responded for the timeout since the renewal was sent. */
    void checkOverdue(RenewalRequest renewal, long timeout) {
        RenewalStream current = stream;
        if (current != null
                && inFlight.contains(renewal)
                && scheduler.now() - Math.max(renewal.sentAt, current.lastResponseAt) >= timeout) {
            current.isEnded = true;
            current.requests.failOver();
            onClosed(Optional.empty());
        }
    }

    private void sendNext() {
        if (waiting.isEmpty() || isBackingOff || closed) {
            return;
        }
        RenewalStream current = stream;
        if (current == null) {
            stream = new RenewalStream();
        } else if (current.isReady) {
            int limit = suspectCount > 0 ? 1 : MAX_IN_FLIGHT;
            while (!waiting.isEmpty() && inFlight.size() < limit) {
                RenewalRequest next = waiting.pollFirst();
                inFlight.add(next);
                next.sentAt = scheduler.now();
                current.requests.send(
                        LeaseKeepAliveRequest.newBuilder().setID(next.lease).build());
                current.requests.request(1);
            }
        }
    }

    /**
     * If two renewals of a lease are in flight, the response counts for the older renewal. Its send time is earlier, so
     * the lease's validity is never overestimated.
     */
    private void onResponse(LeaseKeepAliveResponse response) {
        failures = 0;
        suspectCount = Math.max(0, suspectCount - 1);
        Optional<RenewalRequest> matching = inFlight.stream()
                .filter(renewal -> renewal.lease == response.getID())
                .findFirst();
        matching.ifPresent(renewal -> {
            inFlight.remove(renewal);
            renewal.response.complete(new RenewalResult(renewal.sentAt, response));
        });
        sendNext();
    }

    private void onClosed(Optional<CallFailedException> failure) {
        stream = null;
        List<RenewalRequest> unanswered = List.copyOf(inFlight);
        inFlight.clear();
        unanswered.stream().filter(renewal -> !renewal.response.isDone()).forEach(waiting::add);
        failure.filter(this::isPermanent).ifPresent(rejection -> onRejected(rejection, unanswered));
        isBackingOff = true;
        detach(scheduler.schedule(scheduler.now() + (RETRY_NANOS << Math.min(failures, MAX_DOUBLINGS)), () -> {
            isBackingOff = false;
            sendNext();
        }));
        failures++;
    }

    /** An expired auth token is not permanent, unless it happens twice in a row. */
    private boolean isPermanent(CallFailedException failure) {
        boolean requiresNewToken =
                failure.error().filter(EtcdError::requiresNewToken).isPresent();
        return !RetryPolicy.STREAM.retries(failure.status()) && !(requiresNewToken && failures == 0);
    }

    /**
     * A missing permission concerns one lease, but closes the stream of all leases. Any other rejection may be resolved
     * before a renewed lease expires, so only callers that wait for a renewal are notified.
     */
    private void onRejected(CallFailedException rejection, List<RenewalRequest> unanswered) {
        if (rejection.code() != Status.Code.PERMISSION_DENIED) {
            fail(waiting.stream().filter(renewal -> renewal.neededBy == NOW).toList(), rejection);
        } else if (unanswered.size() == 1) {
            fail(unanswered, rejection);
        } else {
            suspectCount = unanswered.size();
        }
    }

    private void fail(Collection<RenewalRequest> requests, CallFailedException failure) {
        requests.forEach(waiting::remove);
        requests.forEach(renewal -> renewal.response.completeExceptionally(failure));
    }

    /** Fails all queued renewals. */
    void close() {
        closed = true;
        RenewalStream current = stream;
        if (current != null) {
            current.isEnded = true;
            current.requests.close();
        }
        waiting.addAll(inFlight);
        inFlight.clear();
        fail(List.copyOf(waiting), CallFailedException.clientClosed(Outcome.UNKNOWN));
    }

    /** Opens a stream to a serving member. */
    interface StreamFactory
            extends Function<StreamListener<LeaseKeepAliveResponse>, RequestStream<LeaseKeepAliveRequest>> {}

    /** One renewal of one lease, from the request to the response. */
    static final class RenewalRequest {
        private final long lease;
        private final long neededBy;
        private final long sequence;
        private final CompletableFuture<RenewalResult> response;
        private long sentAt;

        private RenewalRequest(long lease, long neededBy, long sequence, CompletableFuture<RenewalResult> response) {
            this.lease = lease;
            this.neededBy = neededBy;
            this.sequence = sequence;
            this.response = response;
        }
    }

    /**
     * A server's response to a renewal.
     *
     * @param sentAt when the renewal was sent, by the clock of the {@code SerialScheduler}
     */
    record RenewalResult(long sentAt, LeaseKeepAliveResponse message) {
        /** False if the lease doesn't exist. */
        boolean isAlive() {
            return message.getTTL() > 0;
        }

        LeaseValidity validity() {
            return LeaseValidity.ofSeconds(sentAt, message.getTTL());
        }
    }

    /** One gRPC stream. It passes its events to the queue on the event loop, and none after it has ended. */
    private final class RenewalStream implements StreamListener<LeaseKeepAliveResponse> {
        private final RequestStream<LeaseKeepAliveRequest> requests = streamFactory.apply(this);
        private boolean isReady;
        private boolean isEnded;
        private long lastResponseAt;

        @Override
        public void onStart() {
            runOnScheduler(() -> {
                isReady = true;
                sendNext();
            });
        }

        @Override
        public void onMessage(LeaseKeepAliveResponse message) {
            runOnScheduler(() -> {
                lastResponseAt = scheduler.now();
                onResponse(message);
            });
        }

        @Override
        public void onEnd(Optional<CallFailedException> failure) {
            runOnScheduler(() -> {
                isEnded = true;
                onClosed(failure);
            });
        }

        private void runOnScheduler(Runnable task) {
            scheduler.execute(() -> {
                if (!isEnded) {
                    task.run();
                }
            });
        }
    }
}
