package dev.pharos.client.lease;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.metrics.ClientMeter;
import dev.pharos.client.model.Subscription;
import dev.pharos.wire.internal.DurationText;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that the client renews until it is closed or lost.
 *
 * <p><b>Guarantee.</b> {@link #state} and {@link #remaining} check the clock on each call. They never report a lease as
 * alive when the servers may have expired it, even immediately after a pause of this process.
 *
 * <p><b>Limit.</b> The result is valid only at the moment of the call. The lease can expire while you act on the
 * result, and the clock stops while the machine is suspended. To protect a write, use a transaction that compares a key
 * bound to the lease.
 *
 * <p>This class is thread-safe.
 */
public final class KeepAliveLease implements AutoCloseable {
    private final long id;
    private final Duration ttl;
    private final LeaseRenewalService renewalService;
    private final CallbackDispatcher dispatcher;
    private final CompletableFuture<LeaseLossReason> lost = new CompletableFuture<>();
    private final List<StateNotifier> notifiers = new CopyOnWriteArrayList<>();

    @GuardedBy("this")
    private LeaseValidity validity;

    @GuardedBy("this")
    private @Nullable LeaseLossReason lossReason;

    private final AtomicBoolean isReleased = new AtomicBoolean();

    /** Whether the lease is still included in the gauge of renewed leases. */
    private final AtomicBoolean isCounted = new AtomicBoolean(true);

    /** The state at the last check. Owner: the event loop. */
    private LeaseState lastState = LeaseState.HELD;

    KeepAliveLease(long id, LeaseValidity validity, LeaseRenewalService renewalService, CallbackDispatcher dispatcher) {
        this.id = id;
        this.ttl = Duration.ofNanos(validity.ttlNanos());
        this.validity = validity;
        this.renewalService = renewalService;
        this.dispatcher = dispatcher;
    }

    public long id() {
        return id;
    }

    /** Returns the TTL that the server granted. */
    public Duration ttl() {
        return ttl;
    }

    public LeaseState state() {
        long now = renewalService.now();
        return validityAt(now).stateAt(now);
    }

    /**
     * Returns how long the lease is guaranteed to remain valid. The validity is the TTL, counted from when the last
     * successful renewal was sent, minus a margin for clock drift. The result is zero once the lease is lost or closed.
     */
    public Duration remaining() {
        long now = renewalService.now();
        return Duration.ofNanos(validityAt(now).remainingAt(now));
    }

    /** A lease that was once seen as expired stays lost, even if a late response says that it is alive. */
    private synchronized LeaseValidity validityAt(long now) {
        if (validity.remainingAt(now) == 0) {
            markLost(LeaseLossReason.NOT_RENEWED_IN_TIME);
        }
        return validity;
    }

    synchronized void markLost(LeaseLossReason reason) {
        validity = LeaseValidity.EXPIRED;
        if (lossReason == null) {
            lossReason = reason;
        }
    }

    synchronized void extend(LeaseValidity newValidity) {
        if (!validity.isExpired() && newValidity.expiresAt() > validity.expiresAt()) {
            validity = newValidity;
        }
    }

    /** Checks the state, notifies listeners if it has changed, and returns the validity. Called on the event loop. */
    LeaseValidity refresh(long now) {
        LeaseValidity current = validityAt(now);
        LeaseState state = current.stateAt(now);
        if (state != lastState) {
            lastState = state;
            notifiers.forEach(StateNotifier::schedule);
            if (state == LeaseState.LOST) {
                if (stopCounting()) {
                    renewalService.metrics().add(ClientMeter.LEASE_LOSSES, 1);
                }
                lost.complete(lossReason());
            }
        }
        return current;
    }

    private boolean stopCounting() {
        if (!isCounted.getAndSet(false)) {
            return false;
        }
        renewalService.metrics().add(ClientMeter.LEASES, -1);
        return true;
    }

    private synchronized @Nullable LeaseLossReason lossReason() {
        return lossReason;
    }

    /**
     * Returns a future that completes on a callback thread when the lease is lost. The future is cancelled if the lease
     * is closed, the client is closed or the renewal is stopped before the lease is lost.
     *
     * <p>Each call creates a future that is retained as long as the lease lives. To observe the lease for a shorter
     * time, use {@link #addListener}.
     */
    public CompletableFuture<LeaseLossReason> lost() {
        CompletableFuture<LeaseLossReason> result = new CompletableFuture<>();
        whenDone(
                lost,
                (reason, cancellation) -> {
                    if (cancellation == null) {
                        result.complete(reason);
                    } else {
                        result.cancel(false);
                    }
                },
                dispatcher.serialExecutor());
        return result;
    }

    /**
     * Adds a listener that receives the current state and every later state. The listener is called on callback
     * threads, one call at a time. A slow listener receives only the latest state. Notifications stop when the lease is
     * closed or its renewal is stopped.
     */
    public Subscription addListener(Consumer<LeaseState> listener) {
        StateNotifier notifier = new StateNotifier(listener);
        notifiers.add(notifier);
        notifier.schedule();
        return () -> notifiers.remove(notifier);
    }

    /**
     * Reports the lease as lost now, and leaves it to expire. Unlike a revocation, that gives holders of locks their
     * usual time to stop.
     */
    void reportLoss(LeaseLossReason reason) {
        markLost(reason);
        renewalService.refresh(this);
    }

    /**
     * Stops renewing the lease without revoking it. The lease expires unless another client renews it. After this call,
     * {@link #close} has no effect.
     */
    public void stopRenewal() {
        release();
    }

    /**
     * Revokes the lease in the background, which deletes the keys bound to it. If no server can be reached soon, the
     * lease expires by itself.
     */
    @Override
    public void close() {
        if (release()) {
            synchronized (this) {
                validity = LeaseValidity.EXPIRED;
            }
            renewalService.revoke(id);
        }
    }

    @Override
    public String toString() {
        String remaining = DurationText.of(remaining().truncatedTo(ChronoUnit.SECONDS));
        return "KeepAliveLease[" + Long.toHexString(id) + ", " + state() + ", " + remaining + " left]";
    }

    private boolean release() {
        if (isReleased.getAndSet(true)) {
            return false;
        }
        stopCounting();
        renewalService.remove(this);
        notifiers.clear();
        lost.cancel(false);
        return true;
    }

    /** Notifies one listener; at most one task for it is queued. */
    private final class StateNotifier {
        private final Consumer<LeaseState> listener;
        private final Executor executor = dispatcher.serialExecutor();
        private final AtomicBoolean isScheduled = new AtomicBoolean();
        private @Nullable LeaseState notifiedState;

        StateNotifier(Consumer<LeaseState> listener) {
            this.listener = listener;
        }

        void schedule() {
            if (!isScheduled.getAndSet(true)) {
                executor.execute(this::notifyListener);
            }
        }

        private void notifyListener() {
            isScheduled.set(false);
            LeaseState state = state();
            if (state != notifiedState && notifiers.contains(this)) {
                notifiedState = state;
                listener.accept(state);
            }
        }
    }
}
