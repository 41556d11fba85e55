package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Leads from its election until it is closed or the leadership is lost; then it campaigns again. It works like Apache
 * Curator's recipe of the same name. For work that ends the leadership by returning, use a {@link LeaderSelector}.
 *
 * <pre>{@code
 * try (LeaderLatch latch = LeaderLatch.of(Election.of(session, "app/leader"), "10.0.0.7:80")) {
 *     latch.start();
 *     latch.await();
 *     while (latch.hasLeadership()) {
 *         planNextStep();
 *     }
 * }
 * }</pre>
 *
 * <p><b>Guarantee.</b> While {@link #hasLeadership} is true, no other candidate is elected, unless the lease is revoked
 * or the key deleted by hand. Listeners are called after a loss before another candidate can lead; they have a
 * hundredth of the TTL, plus the safety margin of the election, to stop.
 *
 * <p><b>Limits.</b> A program that is paused learns of the loss late, and may continue for a moment while another one
 * leads. So guard its writes ({@link Leadership#guard}). With a session of {@link Session#open}, the latch ends when
 * the first lease is lost.
 *
 * <p>Thread-safe.
 */
public final class LeaderLatch implements AutoCloseable {
    /** What listeners are told when a leading latch is closed. */
    public enum CloseMode {
        /** Nothing: the program closes the latch itself, and has stopped the work before. */
        SILENT,
        /** {@link LeaderLatchListener#notLeader}. The next candidate can lead when the listeners have returned. */
        NOTIFY_LEADER
    }

    /** A way to end a leadership. */
    private interface Resignation extends Function<Leadership, CompletableFuture<Void>> {}

    private final BackgroundCampaign campaign;
    private final CloseMode closeMode;
    private final Executor callbacks;
    private final List<LeaderLatchListener> listeners = new CopyOnWriteArrayList<>();

    /** The current leadership, or the next one; fails when none follows. */
    private CompletableFuture<Leadership> current = new CompletableFuture<>();

    /** How to end the current leadership; completes when somebody requests it. */
    private CompletableFuture<Resignation> resignation = new CompletableFuture<>();

    private boolean closed;
    private boolean silent;

    /** The thread that is calling a listener, if any. */
    private volatile @Nullable Thread callingThread;

    private LeaderLatch(Election election, String id, CloseMode closeMode) {
        this.campaign = new BackgroundCampaign(election, id, this::lead, () -> true);
        this.closeMode = closeMode;
        this.callbacks = campaign.dispatcher().serialExecutor();
        whenDone(campaign.whenEnded(), (end, lost) -> {
            if (lost != null) {
                failWith(SessionLostException.causeOf(lost));
            }
        });
    }

    /**
     * Creates a latch. It does nothing before {@link #start}, and tells listeners nothing when it is closed.
     *
     * @param id what others see of this candidate, such as its address
     */
    public static LeaderLatch of(Election election, String id) {
        return of(election, id, CloseMode.SILENT);
    }

    /**
     * Creates a latch. It does nothing before {@link #start}.
     *
     * @param id what others see of this candidate, such as its address
     * @param closeMode what {@link #close()} tells listeners: with {@link CloseMode#NOTIFY_LEADER}, their work ends
     *     before another candidate leads
     */
    public static LeaderLatch of(Election election, String id, CloseMode closeMode) {
        return new LeaderLatch(election, id, closeMode);
    }

    /**
     * Starts to campaign, without waiting.
     *
     * @throws IllegalStateException if the latch was started or closed before
     */
    public void start() {
        if (!campaign.start()) {
            throw new IllegalStateException("already started: " + this);
        }
    }

    /** Calls the listener at each change from now on, and at once if this program leads. */
    public synchronized Subscription addListener(LeaderLatchListener listener) {
        listeners.add(listener);
        if (hasLeadership()) {
            callbacks.execute(() -> call(listener, LeaderLatchListener::isLeader));
        }
        return () -> listeners.remove(listener);
    }

    /** What others see of this candidate. */
    public String getId() {
        return campaign.id();
    }

    /** Asks the cluster for the current leader; empty if there is no candidate. */
    public Optional<Candidate> getLeader() {
        return campaign.election().leader();
    }

    /** Asks the cluster for all candidates, the leader first. */
    public List<Candidate> getParticipants() {
        return campaign.election().candidates();
    }

    /** Whether this program certainly leads. Makes no request. */
    public boolean hasLeadership() {
        return leadership().isPresent();
    }

    /** The current leadership, whose guard protects writes; empty if this program doesn't lead. */
    public Optional<Leadership> leadership() {
        CompletableFuture<Leadership> future = currentFuture();
        return future.isDone() && !future.isCompletedExceptionally()
                ? Optional.of(future.join()).filter(Leadership::isHeld)
                : Optional.empty();
    }

    private synchronized CompletableFuture<Leadership> currentFuture() {
        return current;
    }

    /**
     * Waits until this program leads. The leadership may be lost again when this returns.
     *
     * @throws IllegalStateException if the latch is closed, before or meanwhile
     * @throws SessionLostException if the session has ended
     */
    public void await() throws InterruptedException {
        Futures.awaitInterruptibly(currentFuture().copy());
    }

    /**
     * Waits until this program leads, at most until the timeout.
     *
     * @return false if others led until the timeout
     * @throws CallFailedException if no server answers within the timeout
     */
    public boolean await(Duration time) throws InterruptedException {
        boolean leads = Timeouts.await(time, () -> currentFuture().copy());
        if (!leads) {
            campaign.election().requireReachable(time);
        }
        return leads;
    }

    /** Ends the leadership, if this program leads, and campaigns again behind all other candidates. Doesn't wait. */
    public void resign() {
        endLeadership(Leadership::resignAsync);
    }

    /** Ends the leadership in favour of this candidate, if {@link Leadership#transferTo} can do that. Doesn't wait. */
    public void transferTo(Candidate successor) {
        endLeadership(leadership -> leadership.transferToAsync(successor).thenAccept(done -> {}));
    }

    private void endLeadership(Resignation action) {
        CompletableFuture<Resignation> requested;
        synchronized (this) {
            requested = resignation;
        }
        if (hasLeadership()) {
            requested.complete(action);
        }
    }

    private CompletableFuture<Void> lead(Leadership leadership) {
        CompletableFuture<Resignation> requested = new CompletableFuture<>();
        synchronized (this) {
            if (closed) {
                return CompletableFuture.completedFuture(null);
            }
            resignation = requested;
            current.complete(leadership);
            detach(notifyListeners(LeaderLatchListener::isLeader));
        }
        return CompletableFuture.anyOf(leadership.whenEnded(), requested)
                .thenCompose(ended -> stopLeading())
                .thenCompose(
                        notified -> requested.getNow(Leadership::resignAsync).apply(leadership));
    }

    private synchronized CompletableFuture<Void> stopLeading() {
        if (!closed) {
            current = new CompletableFuture<>();
        }
        return silent ? CompletableFuture.completedFuture(null) : notifyListeners(LeaderLatchListener::notLeader);
    }

    /** Completes when all listeners have returned. */
    private CompletableFuture<Void> notifyListeners(Consumer<LeaderLatchListener> event) {
        listeners.forEach(listener -> callbacks.execute(() -> call(listener, event)));
        return CompletableFuture.runAsync(() -> {}, callbacks);
    }

    private void call(LeaderLatchListener listener, Consumer<LeaderLatchListener> event) {
        callingThread = Thread.currentThread();
        try {
            event.accept(listener);
        } finally {
            callingThread = null;
        }
    }

    /** Current and later callers of {@link #await()} get this failure. */
    private void failWith(Throwable reason) {
        CompletableFuture<Leadership> last;
        synchronized (this) {
            last = current;
            current = CompletableFuture.failedFuture(reason);
        }
        last.completeExceptionally(reason);
    }

    /** Closes the latch in the mode that it was created with; see {@link #close(CloseMode)}. */
    @Override
    public void close() {
        close(closeMode);
    }

    /**
     * Ends the campaign or the leadership. Waits until the next candidate can lead, but at most 5 seconds, and not at
     * all on a thread that calls a listener. Idempotent.
     */
    public void close(CloseMode mode) {
        CompletableFuture<Resignation> requested;
        synchronized (this) {
            if (!closed) {
                silent = mode == CloseMode.SILENT;
            }
            closed = true;
            requested = resignation;
        }
        failWith(new IllegalStateException("closed: " + this));
        campaign.close();
        requested.complete(Leadership::resignAsync);
        if (callingThread != Thread.currentThread()) {
            campaign.awaitEnd();
        }
    }

    @Override
    public String toString() {
        return "LeaderLatch[" + campaign + ", " + (hasLeadership() ? "leader" : "not leader") + "]";
    }
}
