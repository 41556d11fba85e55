package dev.pharos.client.lease;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.LeaderRequirement;
import dev.pharos.client.internal.channel.RpcRequest;
import dev.pharos.client.lease.RenewalQueue.RenewalRequest;
import dev.pharos.client.lease.RenewalQueue.RenewalResult;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.CallFailedException.Outcome;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.wire.Internal;
import dev.pharos.wire.proto.etcdserverpb.LeaseGrpc;
import dev.pharos.wire.proto.etcdserverpb.LeaseRevokeRequest;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/**
 * Renews all leases of a client over one stream. Thread-safe; the work is done on the event loop.
 *
 * @hidden
 */
@Internal
public final class LeaseRenewalService implements AutoCloseable {
    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    private final SerialScheduler scheduler;
    private final LongFunction<CompletableFuture<?>> revocation;
    private final CallbackDispatcher dispatcher;
    private final ClientMetrics metrics;

    /** Owner of this and the next two fields: the event loop. */
    private final RenewalQueue renewalQueue;

    private final RenewalScheduler renewalScheduler;
    private boolean closed;

    /** Revocations in progress, by lease id. */
    private final Map<Long, CompletableFuture<?>> revocations = new ConcurrentHashMap<>();

    /** @param revokeTimeout the timeout of revocations in the background */
    public LeaseRenewalService(ClusterChannel channel, Duration revokeTimeout, CallbackDispatcher dispatcher) {
        this(
                new EventLoopScheduler(channel.eventLoop()),
                listener -> channel.open(LeaseGrpc.getLeaseKeepAliveMethod(), listener, LeaderRequirement.REQUIRED),
                lease -> channel.call(RpcRequest.of(
                        LeaseGrpc.getLeaseRevokeMethod(),
                        LeaseRevokeRequest.newBuilder().setID(lease).build(),
                        revokeTimeout)),
                dispatcher,
                channel.metrics());
    }

    LeaseRenewalService(
            SerialScheduler scheduler,
            RenewalQueue.StreamFactory streamFactory,
            LongFunction<CompletableFuture<?>> revocation,
            CallbackDispatcher dispatcher,
            ClientMetrics metrics) {
        this.scheduler = scheduler;
        this.revocation = revocation;
        this.dispatcher = dispatcher;
        this.metrics = metrics;
        this.renewalQueue = new RenewalQueue(scheduler, streamFactory);
        this.renewalScheduler = new RenewalScheduler(scheduler, renewalQueue, metrics);
    }

    long now() {
        return scheduler.now();
    }

    /** Starts to renew a lease that was just granted or renewed. */
    KeepAliveLease add(long id, LeaseValidity validity) {
        KeepAliveLease lease = new KeepAliveLease(id, validity, this, dispatcher);
        metrics.add(ClientMeter.LEASES, 1);
        boolean isAccepted = scheduler.execute(() -> {
            if (closed) {
                lease.stopRenewal();
            } else {
                renewalScheduler.add(lease);
            }
        });
        if (!isAccepted) {
            lease.stopRenewal();
        }
        return lease;
    }

    ClientMetrics metrics() {
        return metrics;
    }

    /** Notifies the listeners of a lease whose state has changed between two scheduled checks. */
    void refresh(KeepAliveLease lease) {
        scheduler.execute(() -> lease.refresh(now()));
    }

    void remove(KeepAliveLease lease) {
        scheduler.execute(() -> renewalScheduler.remove(lease));
    }

    /** Renews a lease once. The future completes on the event loop. */
    CompletableFuture<RenewalResult> renew(long lease, Duration timeout) {
        CompletableFuture<RenewalResult> response = new CompletableFuture<>();
        boolean isAccepted = scheduler.execute(() -> {
            RenewalRequest renewal = renewalQueue.enqueue(lease, RenewalQueue.NOW, response);
            Future<?> timeoutTask = scheduler.schedule(scheduler.now() + timeout.toNanos(), () -> {
                renewalQueue.checkOverdue(renewal, timeout.toNanos() / 2);
                response.completeExceptionally(
                        CallFailedException.timeout(Outcome.UNKNOWN, timeout, EndpointFailures.NONE));
            });
            whenDone(response, (renewalResult, failure) -> {
                timeoutTask.cancel(false);
                scheduler.execute(() -> renewalQueue.cancel(renewal));
            });
        });
        if (!isAccepted) {
            response.completeExceptionally(CallFailedException.clientClosed(Outcome.UNKNOWN));
        }
        return response;
    }

    /** Revokes a lease in the background. Does nothing else if that fails, since the lease then expires. */
    void revoke(long lease) {
        CompletableFuture<?> revoked = revocation.apply(lease);
        var unused = revocations.put(lease, revoked);
        whenDone(revoked, (done, failure) -> revocations.remove(lease));
    }

    /** Stops all renewals. Waits a moment for pending revocations. */
    @Override
    public void close() {
        scheduler.execute(() -> {
            closed = true;
            for (KeepAliveLease lease : renewalScheduler.leases()) {
                renewalScheduler.remove(lease);
                lease.stopRenewal();
            }
            renewalQueue.close();
        });
        CompletableFuture.allOf(revocations.values().toArray(new CompletableFuture<?>[0]))
                .exceptionally(failure -> null)
                .completeOnTimeout(null, CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)
                .join();
    }

    /** A {@link SerialScheduler} on the client's event loop, which ends with the client. */
    private static final class EventLoopScheduler implements SerialScheduler {
        private final ScheduledExecutorService eventLoop;
        private final long origin = System.nanoTime();

        EventLoopScheduler(ScheduledExecutorService eventLoop) {
            this.eventLoop = eventLoop;
        }

        @Override
        public long now() {
            return System.nanoTime() - origin;
        }

        @Override
        public boolean execute(Runnable task) {
            try {
                eventLoop.execute(task);
                return true;
            } catch (RejectedExecutionException closed) {
                return false;
            }
        }

        @Override
        public Future<?> schedule(long when, Runnable task) {
            try {
                return eventLoop.schedule(task, when - now(), TimeUnit.NANOSECONDS);
            } catch (RejectedExecutionException closed) {
                return CompletableFuture.completedFuture(null);
            }
        }
    }
}
