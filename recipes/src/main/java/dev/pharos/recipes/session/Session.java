package dev.pharos.recipes.session;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.lease.LeaseState;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.retry.RetryBackoff;
import dev.pharos.recipes.internal.retry.WriteFence;
import dev.pharos.wire.Internal;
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
 * A lease that is renewed while this program runs and reaches the cluster. Locks, leaderships and keys that are bound
 * to the session exist as long. After a crash or a long interruption they disappear, about one TTL after the last
 * renewal.
 *
 * <p>Use {@link #openRecovering} for locks, elections, queues and everything else in a program that keeps running: it
 * gets a new lease after a loss. A session of {@link #open} ends with its first lease.
 *
 * <p><b>Guarantee.</b> This program learns that the lease is lost before the cluster expires it, unless the program
 * itself was paused. {@link KeepAliveLease#remaining()} is right even then, as soon as the program runs again.
 *
 * <p><b>Limit.</b> Work that continues after the loss isn't stopped. Guard its writes with the condition that the
 * recipe offers.
 *
 * <p><b>Design.</b> The client renews the lease; the session decides what follows a loss. It holds at most one lease,
 * and has at most one request for a lease in flight, which it repeats with a backoff.
 *
 * <pre>
 *   open:            lease --lost--&gt; ended
 *   openRecovering:  no lease --granted--&gt; lease --lost--&gt; no lease
 * </pre>
 *
 * <p>The state changes under the session's monitor. Calls of the listeners are queued there too, so they arrive on
 * callback threads in the order of the changes, one at a time. Futures are completed outside the monitor, because they
 * run the code of their callers. The recipes of a session also share its write fences, so a write that finds the lease
 * gone reports the loss without waiting for the next renewal.
 *
 * <p>Thread-safe.
 */
public final class Session implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(Session.class.getName());
    private static final Duration MAX_DELAY = Duration.ofSeconds(5);

    private final Client client;
    private final Duration ttl;
    private final OnLoss onLoss;
    private final Executor callbacks;
    private final WriteFence.Context fences;
    private final List<SessionListener> listeners = new ArrayList<>();

    /** For lease requests that fail; each request hands it over to the next. */
    private final RetryBackoff backoff = new RetryBackoff(MAX_DELAY);

    private CompletableFuture<KeepAliveLease> lease = new CompletableFuture<>();

    /** Set when the listeners are told. The future completes a moment later, outside the monitor. */
    private @Nullable KeepAliveLease held;

    /** The lease request in flight, or the last one. */
    private CompletableFuture<KeepAliveLease> request = new CompletableFuture<>();

    /** Why the last lease request failed; null once there is a lease again. */
    private @Nullable SessionLostException requestFailure;

    private boolean closed;

    /** A lost lease that may still exist and is to be renewed again; 0 for none. Handed over like the backoff. */
    private long resumable;

    /**
     * Whether the lease may have a key that nothing would delete: a closed one, which a restored cluster could have
     * again, or one from a write that could not be fenced.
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
        this.callbacks = client.dispatcher().serialExecutor();
        this.fences = new WriteFence.Context(client, 0, this::reportLoss);
    }

    /**
     * Opens a session that ends when its lease is lost, for a single job that must not continue after that. Waits until
     * the lease is granted.
     *
     * @param ttl how long the lease lives after the last renewal; whole seconds
     * @throws CallFailedException if no server grants a lease
     */
    public static Session open(Client client, Duration ttl) {
        Session session = new Session(client, ttl, OnLoss.END);
        session.onGranted(client.leases().keepAlive(ttl));
        return session;
    }

    /**
     * Opens a session that gets a new lease after each loss, until it is closed. Whatever was bound to the old lease is
     * lost, and can be acquired again. Doesn't wait: if no server can be reached yet, or they refuse, the first lease
     * comes later.
     *
     * @param ttl how long a lease lives after the last renewal; whole seconds
     */
    public static Session openRecovering(Client client, Duration ttl) {
        return openWithoutWaiting(client, ttl, OnLoss.REPLACE);
    }

    /**
     * Like {@link #openRecovering}, but goes on with a lost lease if the cluster still has it, as after a restart of
     * all members. A fleet then needn't write all its keys again. Only for {@link PersistentKey}: a lock whose holder
     * has given it up would stay for ever.
     *
     * @hidden
     */
    @Internal
    public static Session openResuming(Client client, Duration ttl) {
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

    /** How long a lease lives after the last renewal. */
    public Duration ttl() {
        return ttl;
    }

    /**
     * The current lease.
     *
     * @throws SessionLostException if there is none; the message has the reason
     */
    public KeepAliveLease lease() {
        KeepAliveLease current = current();
        if (current == null) {
            throw noLeaseException();
        }
        return current;
    }

    /**
     * Returns an exception that says why there is no lease now.
     *
     * @hidden
     */
    @Internal
    public synchronized SessionLostException noLeaseException() {
        if (lease.isCompletedExceptionally()) {
            return ((SessionLostException)
                            lease.handle((none, reason) -> reason).join())
                    .rethrown();
        }
        return requestFailure != null
                ? requestFailure.rethrown()
                : new SessionLostException("the session has no lease yet; it was requested from " + client.endpoints());
    }

    /** Why the last lease request failed, if there is no lease now for that reason. */
    public synchronized Optional<SessionLostException> requestFailure() {
        return Optional.ofNullable(requestFailure);
    }

    /**
     * Returns whether this is the id of the current lease.
     *
     * @hidden
     */
    @Internal
    public boolean hasLease(long id) {
        KeepAliveLease current = current();
        return current != null && current.id() == id;
    }

    /**
     * Creates a fence for writes that bind keys to this session's leases.
     *
     * @hidden
     */
    @Internal
    public WriteFence newFence(List<String> prefixes) {
        return new WriteFence(fences, prefixes);
    }

    /** A write may learn of a loss seconds before the next renewal would. */
    private void reportLoss(long id, LeaseLossReason reason) {
        if (reason == LeaseLossReason.ABANDONED) {
            isUnsafeToResume = true;
        }
        KeepAliveLease current = current();
        if (current != null && current.id() == id) {
            current.reportLoss(reason);
            onLost(current, reason);
        }
    }

    private synchronized @Nullable KeepAliveLease current() {
        return held;
    }

    /**
     * Completes with the current lease, or with the next one. Fails with {@link SessionLostException} if none follows.
     */
    public synchronized CompletableFuture<KeepAliveLease> leaseAsync() {
        return lease.copy();
    }

    /**
     * Like {@link #leaseAsync}, but waits only for the lease request in flight. Fails if that request fails, or if the
     * last one has just failed.
     */
    public synchronized CompletableFuture<KeepAliveLease> tryLeaseAsync() {
        return (lease.isDone() ? lease : request).copy();
    }

    public LeaseState state() {
        KeepAliveLease current = current();
        return current == null ? LeaseState.LOST : current.state();
    }

    /**
     * Calls the listener for the current lease, for each later one, and for the end of the session, even if that was
     * earlier.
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

    /**
     * Like {@link #addListener(SessionListener)}, but doesn't call the listener for a lease that it knows.
     *
     * @hidden
     */
    @Internal
    public synchronized Subscription addListener(SessionListener listener, KeepAliveLease known) {
        if (current() != known) {
            return addListener(listener);
        }
        listeners.add(listener);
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
            if (failure == null) {
                backoff.reset();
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
                detach(backoff.after(failure)
                        .thenRunAsync(this::requestLease, client.dispatcher().serialExecutor()));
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
        if (isRefusal(reason) && refusal().isEmpty()) {
            LOG.log(System.Logger.Level.WARNING, "the cluster refuses a lease; still trying: {0}", cause.getMessage());
        }
        CompletableFuture<KeepAliveLease> failed;
        synchronized (this) {
            requestFailure = reason;
            failed = request;
            notifyListeners(SessionListener::onRequestFailed);
        }
        failed.completeExceptionally(reason);
    }

    private static boolean isRefusal(SessionLostException failure) {
        return failure.getCause() instanceof CallFailedException call && call.isRefusal();
    }

    /** Returns the servers' reason if they have refused the last request for a lease. */
    Optional<String> refusal() {
        return requestFailure()
                .filter(Session::isRefusal)
                .map(Throwable::getCause)
                .map(Throwable::getMessage);
    }

    private synchronized boolean isClosed() {
        return closed;
    }

    /** Whether the session has no lease and gets none any more. */
    public synchronized boolean isEnded() {
        return lease.isCompletedExceptionally();
    }

    /**
     * Whether an operation that failed under this session may succeed when it is retried. If it failed because the
     * lease was lost, a recovering session gets another one.
     *
     * @hidden
     */
    @Internal
    public boolean isTransient(Throwable failure) {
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
                            + "; open another session, or use Session.openRecovering, which gets a new lease");
            request = new CompletableFuture<>();
            notifyListeners(listener -> listener.onLeaseLost(lostLease, reason));
            if (!recovering) {
                notifyListeners(SessionListener::onSessionEnded);
            }
        }
        if (recovering) {
            resumable = onLoss == OnLoss.RESUME && reason == LeaseLossReason.NOT_RENEWED_IN_TIME ? lostLease.id() : 0;
            requestLease();
        }
    }

    private void notifyListeners(Consumer<SessionListener> event) {
        listeners.forEach(listener -> callbacks.execute(() -> event.accept(listener)));
    }

    private static CompletableFuture<KeepAliveLease> endedWith(String reason) {
        return CompletableFuture.failedFuture(new SessionLostException("the session has ended: " + reason));
    }

    /** Revokes the lease, and so deletes everything that is bound to it. Idempotent. */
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
