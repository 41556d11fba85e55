package dev.pharos.recipes.session;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Attachments;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.lease.InternalLeases;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A lease that is renewed automatically while this process is running and can reach the cluster. Locks, leaderships and
 * keys that are bound to the session exist as long as the lease does. After a crash or a long disconnection, they
 * disappear about one TTL after the last renewal.
 *
 * <p>In a long-running process, use {@link #openRecovering} for locks, elections, queues and all other recipes. Such a
 * session obtains a new lease after a loss. A session from {@link #open} ends when its first lease is lost.
 *
 * <p><b>Guarantee.</b> The application learns that the lease is lost before the cluster expires the lease, unless the
 * process itself was paused. Even after a pause, {@link KeepAliveLease#remaining()} is correct as soon as the process
 * resumes.
 *
 * <p><b>Limit.</b> The session does not stop work that continues after the loss. Guard the writes of such work with the
 * condition that the recipe provides.
 *
 * <p><b>Design.</b> The client renews the lease, and the session decides what happens after a loss. A session holds at
 * most one lease, and has at most one lease request in flight, which it retries with a backoff.
 *
 * <pre>
 *   open:            lease --lost--&gt; ended
 *   openRecovering:  no lease --granted--&gt; lease --lost--&gt; no lease
 * </pre>
 *
 * <p>The state changes under the session's monitor. Listener calls are queued under the same monitor, so they run on
 * callback threads in the order of the changes, one at a time. Futures are completed outside the monitor, because they
 * run the code of their callers. The recipes of a session also share its write fences, so a write that finds that the
 * lease is gone reports the loss without waiting for the next renewal.
 *
 * <p>This class is thread-safe.
 */
public final class Session implements AutoCloseable {

    private static final System.Logger LOG = System.getLogger(Session.class.getName());

    private final Client client;
    private final Attachments attachments = new Attachments();
    private final Duration ttl;
    private final OnLoss onLoss;
    private final Executor callbacks;
    private final WriteFence.Context fences;

    @GuardedBy("this")
    private final List<SessionListener> listeners = new ArrayList<>();

    private final BackgroundTasks.Task task;

    @GuardedBy("this")
    private CompletableFuture<KeepAliveLease> lease = new CompletableFuture<>();

    /** Set when the listeners are notified. The future completes a moment later, outside the monitor. */
    @GuardedBy("this")
    private @Nullable KeepAliveLease held;

    /** The lease request in flight, or the last one. */
    @GuardedBy("this")
    private CompletableFuture<KeepAliveLease> request = new CompletableFuture<>();

    /** Why the last lease request failed; null once there is a lease again. */
    @GuardedBy("this")
    private @Nullable SessionLostException requestFailure;

    @GuardedBy("this")
    private boolean closed;

    /** A lost lease that may still exist and is to be renewed again; 0 for none. Used only by the current request. */
    private long resumable;

    private Duration resumableTtl = Duration.ZERO;

    /**
     * Whether the lease may have a key that nothing would delete: a closed key that a restored cluster could contain
     * again, or a key from a write that could not be fenced.
     */
    private volatile boolean isUnsafeToResume;

    private enum OnLoss {
        END,
        REPLACE,
        RESUME
    }

    private Session(Client client, Duration ttl, OnLoss onLoss) {
        this.client = client;
        this.ttl = ttl;
        this.onLoss = onLoss;
        this.task = InternalClients.background(client).newTask(() -> "the lease of a session");
        this.callbacks = InternalClients.dispatcher(client).serialExecutor();
        this.fences = new WriteFence.Context(client, 0, this::reportLoss);
    }

    /**
     * Opens a session that ends when its lease is lost. Use this method for a single job that must not continue after
     * such a loss. Blocks until the lease is granted.
     *
     * @param ttl how long the lease lasts after the last renewal, in whole seconds
     * @throws CallFailedException if no server grants a lease
     */
    public static Session open(Client client, Duration ttl) {
        Session session = new Session(client, ttl, OnLoss.END);
        session.onGranted(client.leases().keepAlive(ttl));
        return session;
    }

    /**
     * Opens a session that obtains a new lease after each loss, until the session is closed. Everything that was bound
     * to the old lease is lost, and can be acquired again. This method does not block. If no server is reachable yet,
     * or the servers reject the request, the session keeps retrying in the background.
     *
     * @param ttl how long a lease lasts after the last renewal, in whole seconds
     */
    public static Session openRecovering(Client client, Duration ttl) {
        return openWithoutWaiting(client, ttl, OnLoss.REPLACE);
    }

    /**
     * Like {@link #openRecovering}, but resumes a lost lease if the cluster still has it, for example after a restart
     * of all members. The clients then do not need to write all their keys again. Use this method only for
     * {@link PersistentKey}, because a lock that its holder has given up would stay locked indefinitely.
     */
    static Session openResuming(Client client, Duration ttl) {
        return openWithoutWaiting(client, ttl, OnLoss.RESUME);
    }

    private static Session openWithoutWaiting(Client client, Duration ttl, OnLoss onLoss) {
        Session session = new Session(client, ttl, onLoss);
        session.requestLease();
        return session;
    }

    public Client client() {
        return client;
    }

    /** Returns how long a lease lasts after the last renewal. */
    public Duration ttl() {
        return ttl;
    }

    /**
     * Returns the current lease.
     *
     * @throws SessionLostException if the session has no lease. The message gives the reason
     */
    public KeepAliveLease lease() {
        KeepAliveLease current = current();
        if (current == null) {
            throw noLeaseException();
        }
        return current;
    }

    /** Returns an exception that says why there is no lease now. */
    synchronized SessionLostException noLeaseException() {
        if (lease.isCompletedExceptionally()) {
            return ((SessionLostException)
                            lease.handle((none, reason) -> reason).join())
                    .rethrown();
        }
        return requestFailure != null
                ? requestFailure.rethrown()
                : new SessionLostException(
                        "the session has no lease yet; waiting for a response from " + client.endpoints());
    }

    /** Returns the failure of the last lease request, if that failure is why the session currently has no lease. */
    public synchronized Optional<SessionLostException> requestFailure() {
        return Optional.ofNullable(requestFailure);
    }

    /** Returns whether this is the id of the current lease. */
    boolean hasLease(long id) {
        KeepAliveLease current = current();
        return current != null && current.id() == id;
    }

    /** Creates a fence for writes that bind keys to this session's leases. */
    WriteFence newFence(String prefix) {
        return new WriteFence(fences, prefix);
    }

    /** Returns the state that the recipes keep for this session. */
    Attachments attachments() {
        return attachments;
    }

    /** A write may learn of a loss seconds before the next renewal would. */
    private void reportLoss(long id, LeaseLossReason reason) {
        if (reason == LeaseLossReason.ABANDONED) {
            isUnsafeToResume = true;
        }
        KeepAliveLease current = current();
        if (current != null && current.id() == id) {
            InternalLeases.reportLoss(current, reason);
            onLost(current, reason);
        }
    }

    private synchronized @Nullable KeepAliveLease current() {
        return held;
    }

    /**
     * Returns a future that completes with the current lease or, if there is none, with the next lease. The future
     * fails with {@link SessionLostException} if the session ends without another lease.
     */
    public synchronized CompletableFuture<KeepAliveLease> leaseAsync() {
        return lease.copy();
    }

    /**
     * Like {@link #leaseAsync}, but waits only for the lease request in flight. The future fails if that request fails,
     * or if the last request has failed and has not been retried yet.
     */
    public synchronized CompletableFuture<KeepAliveLease> tryLeaseAsync() {
        return (lease.isDone() ? lease : request).copy();
    }

    public LeaseState state() {
        KeepAliveLease current = current();
        return current == null ? LeaseState.LOST : current.state();
    }

    /**
     * Calls the listener for the current lease, for each later lease, and for the end of the session. The end is
     * reported even if the session ended before this call.
     */
    public synchronized Subscription addListener(SessionListener listener) {
        listeners.add(listener);
        KeepAliveLease current = current();
        if (current != null) {
            callbacks.execute(() -> listener.onLeaseGranted(current));
        } else if (isEnded()) {
            callbacks.execute(listener::onSessionEnded);
        }
        return () -> removeListener(listener);
    }

    private synchronized void removeListener(SessionListener listener) {
        listeners.remove(listener);
    }

    private void requestLease() {
        resetRequest();
        if (isUnsafeToResume) {
            isUnsafeToResume = false;
            resumable = 0;
        }
        CompletableFuture<KeepAliveLease> next = resumable == 0
                ? client.leases().keepAliveAsync(ttl)
                : client.leases().async().keepAlive(resumable);
        whenDone(next, (granted, failure) -> {
            if (failure == null && resumable != 0 && !granted.ttl().equals(resumableTtl)) {
                // Another client has granted the ID again.
                granted.stopRenewal();
                resumable = 0;
                requestLease();
            } else if (failure == null) {
                task.succeeded();
                onGranted(granted);
            } else if (CompletionCause.of(failure) instanceof CallFailedException call && call.isClientClosed()) {
                close();
            } else if (resumable != 0
                    && CompletionCause.of(failure) instanceof CallFailedException call
                    && !call.isTransient()) {
                resumable = 0;
                requestLease();
            } else if (!isClosed()) {
                onRequestFailed(CompletionCause.of(failure));
                detach(task.retryAfter(failure).thenRun(this::requestLease));
            }
        });
    }

    void onKeyClosed() {
        isUnsafeToResume = true;
    }

    private synchronized void resetRequest() {
        if (request.isDone()) {
            request = new CompletableFuture<>();
        }
    }

    private void onRequestFailed(Throwable cause) {
        SessionLostException reason =
                new SessionLostException("the session has no lease: " + cause.getMessage(), cause);

        CompletableFuture<KeepAliveLease> failed;
        synchronized (this) {
            requestFailure = reason;
            failed = request;
            notifyListeners(SessionListener::onRequestFailed);
        }
        failed.completeExceptionally(reason);
    }

    private static boolean isRejection(SessionLostException failure) {
        return failure.getCause() instanceof CallFailedException call && call.isRejection();
    }

    /** Returns the servers' reason if they rejected the last lease request. */
    Optional<String> rejection() {
        return requestFailure()
                .filter(Session::isRejection)
                .map(Throwable::getCause)
                .map(Throwable::getMessage);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Returns whether the session has ended, which means that it has no lease and will not obtain another. */
    public synchronized boolean isEnded() {
        return lease.isCompletedExceptionally();
    }

    /**
     * Whether an operation that failed under this session may succeed when it is retried. If it failed because the
     * lease was lost, a recovering session gets another one.
     */
    boolean isTransient(Throwable failure) {
        Throwable cause = SessionLostException.causeOf(failure);
        return cause instanceof CallFailedException call
                ? call.isTransient()
                : cause instanceof SessionLostException && !isEnded();
    }

    private void onGranted(KeepAliveLease granted) {
        CompletableFuture<KeepAliveLease> waitingForLease;
        CompletableFuture<KeepAliveLease> waitingForRequest;
        synchronized (this) {
            if (closed) {
                granted.close();
                return;
            }
            held = granted;
            waitingForLease = lease;
            waitingForRequest = request;
            requestFailure = null;
            notifyListeners(listener -> listener.onLeaseGranted(granted));
        }
        waitingForLease.complete(granted);
        waitingForRequest.complete(granted);
        whenDone(granted.lost(), (reason, released) -> {
            if (released == null) {
                onLost(granted, reason);
            } else {
                // The client or this session was closed, so the lease isn't renewed any more.
                close();
            }
        });
    }

    private void onLost(KeepAliveLease lostLease, LeaseLossReason reason) {
        boolean recovering = onLoss != OnLoss.END;
        synchronized (this) {
            if (closed || held != lostLease) {
                return;
            }
            held = null;
            lease = recovering
                    ? new CompletableFuture<>()
                    : endedWith("its lease was lost: " + reason.description()
                            + "; open a new session, or use Session.openRecovering, which replaces a lost lease");
            request = new CompletableFuture<>();
            notifyListeners(listener -> listener.onLeaseLost(lostLease, reason));
            if (!recovering) {
                notifyListeners(SessionListener::onSessionEnded);
            }
        }
        LOG.log(
                System.Logger.Level.WARNING,
                "a session has lost its lease {0}, with its locks and keys: {1}",
                Long.toHexString(lostLease.id()),
                reason.description());
        if (recovering) {
            resumable = onLoss == OnLoss.RESUME && reason == LeaseLossReason.NOT_RENEWED_IN_TIME ? lostLease.id() : 0;
            resumableTtl = lostLease.ttl();
            requestLease();
        }
    }

    @GuardedBy("this")
    private void notifyListeners(Consumer<SessionListener> event) {
        listeners.forEach(listener -> callbacks.execute(() -> event.accept(listener)));
    }

    private static CompletableFuture<KeepAliveLease> endedWith(String reason) {
        return CompletableFuture.failedFuture(new SessionLostException("the session has ended: " + reason));
    }

    /** Revokes the lease, which deletes everything that is bound to it. This method is idempotent. */
    @Override
    public void close() {
        KeepAliveLease toRevoke;
        CompletableFuture<KeepAliveLease> last;
        CompletableFuture<KeepAliveLease> waitingForRequest;
        synchronized (this) {
            if (closed) {
                return;
            }
            closed = true;
            task.close();
            toRevoke = held;
            held = null;
            last = lease;
            if (!last.isCompletedExceptionally()) {
                notifyListeners(SessionListener::onSessionEnded);
            }
            lease = endedWith("it was closed");
            waitingForRequest = request;
        }
        waitingForRequest.completeExceptionally(new SessionLostException("the session was closed"));
        last.completeExceptionally(new SessionLostException("the session was closed"));
        if (toRevoke != null) {
            toRevoke.close();
        }
    }

    @Override
    public String toString() {
        KeepAliveLease current = current();
        String state = isEnded() ? "ended" : "no lease";
        return "Session[" + (current == null ? state : current) + ", " + client + "]";
    }
}
