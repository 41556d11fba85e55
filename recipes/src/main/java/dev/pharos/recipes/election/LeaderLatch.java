package dev.pharos.recipes.election;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.contention.QueuePosition;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionLostException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Campaigns in the background and, once elected, keeps the leadership until the latch is closed. If the leadership is
 * lost, the latch campaigns again. It works like Apache Curator's recipe of the same name. If the leadership should end
 * when a task returns, use a {@link LeaderSelector}.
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
 * <p><b>Guarantee.</b> While {@link #hasLeadership} returns true, no other candidate is elected, unless the lease is
 * revoked or the key is deleted manually. After a loss, listeners are called before another candidate can become the
 * leader. They have 1/100 of the TTL, plus the safety margin of the election, to stop their work.
 *
 * <p><b>Limits.</b> A paused process learns of the loss late, and may continue for a moment while another process is
 * the leader. Therefore, protect writes with {@link Leadership#guard}. With a session from {@link Session#open}, the
 * latch ends when the first lease is lost.
 *
 * <p>This class is thread-safe.
 */
public final class LeaderLatch implements AutoCloseable {
    /** Determines whether listeners are notified when a latch is closed while it has the leadership. */
    public enum CloseMode {
        /** Listeners are not notified. The application stops its work before it closes the latch. */
        SILENT,
        /** {@link LeaderLatchListener#notLeader} is called. The next candidate can lead after the listeners return. */
        NOTIFY_LEADER
    }

    /** A way to end a leadership. */
    private interface Resignation extends Function<Leadership, CompletableFuture<Void>> {}

    private final BackgroundCampaign campaign;
    private final CloseMode closeMode;
    private final Executor callbacks;
    private final List<LeaderLatchListener> listeners = new CopyOnWriteArrayList<>();

    /** The current leadership, or the next one; fails when none follows. */
    @GuardedBy("this")
    private CompletableFuture<Leadership> current = new CompletableFuture<>();

    /** How to end the current leadership; completes when the application requests the end. */
    @GuardedBy("this")
    private CompletableFuture<Resignation> resignation = new CompletableFuture<>();

    /** The threads that were last told that this latch leads. A shutdown assumes that they act on it. */
    @GuardedBy("this")
    private final Set<Thread> leadingThreads = Collections.newSetFromMap(new WeakHashMap<>());

    /** Whether the application asks for the leadership, so that it notices a shutdown. */
    @GuardedBy("this")
    private boolean isPolled;

    @GuardedBy("this")
    private @Nullable Thread awaitingThread;

    @GuardedBy("this")
    private boolean closed;

    @GuardedBy("this")
    private boolean silent;

    /** The thread that is calling a listener, if any. */
    private volatile @Nullable Thread callingThread;

    private LeaderLatch(Election election, String id, CloseMode closeMode) {
        this.campaign = new BackgroundCampaign(election, id, this::lead, () -> true);
        this.closeMode = closeMode;
        this.callbacks = campaign.dispatcher().serialExecutor();
        whenDone(campaign.whenEnded(), (end, lost) -> {
            if (lost != null) {
                failWith(InternalSessions.causeOf(lost));
            }
        });
    }

    /**
     * Creates a latch that does not notify its listeners when it is closed. Call {@link #start} to begin campaigning.
     *
     * @param id the value that this candidate publishes, such as its address
     */
    public static LeaderLatch of(Election election, String id) {
        return of(election, id, CloseMode.SILENT);
    }

    /**
     * Creates a latch. Call {@link #start} to begin campaigning.
     *
     * @param id the value that this candidate publishes, such as its address
     * @param closeMode whether {@link #close()} notifies the listeners. With {@link CloseMode#NOTIFY_LEADER}, they can
     *     stop their work before another candidate becomes the leader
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
            throw new IllegalStateException("the latch is already started: " + this);
        }
    }

    /** Calls the listener whenever this latch gains or loses the leadership, and immediately if it is the leader. */
    public synchronized Subscription addListener(LeaderLatchListener listener) {
        listeners.add(listener);
        if (held().isPresent()) {
            callbacks.execute(() -> call(listener, LeaderLatchListener::isLeader));
        }
        return () -> listeners.remove(listener);
    }

    /** Returns the value that this candidate publishes. */
    public String getId() {
        return campaign.id();
    }

    /** Reads the current leader from the cluster. The result is empty if there is no candidate. */
    public Optional<Candidate> getLeader() {
        return campaign.election().leader();
    }

    /** Asks the cluster for all candidates, the leader first. */
    public List<Candidate> getParticipants() {
        return campaign.election().candidates();
    }

    /** Returns whether this latch is known to be the leader. Sends no request. */
    public boolean hasLeadership() {
        return leadership().isPresent();
    }

    /** Returns the current leadership, whose guard protects writes, or empty if this latch is not the leader. */
    public synchronized Optional<Leadership> leadership() {
        isPolled = true;
        Optional<Leadership> held = held();
        if (held.isEmpty()) {
            leadingThreads.remove(Thread.currentThread());
        } else if (callingThread != Thread.currentThread()) {
            leadingThreads.add(Thread.currentThread());
        }
        return held;
    }

    private synchronized void onAwaited() {
        awaitingThread = Thread.currentThread();
        leadingThreads.add(Thread.currentThread());
    }

    private synchronized List<Thread> leadingThreads() {
        return closed ? List.of() : List.copyOf(leadingThreads);
    }

    private Optional<Leadership> held() {
        CompletableFuture<Leadership> future = currentFuture();
        return future.isDone() && !future.isCompletedExceptionally()
                ? Optional.of(future.join()).filter(Leadership::isHeld)
                : Optional.empty();
    }

    private synchronized CompletableFuture<Leadership> currentFuture() {
        return current;
    }

    /**
     * Waits until this latch is the leader. The leadership may already be lost again when this method returns.
     *
     * @throws IllegalStateException if the latch is closed before or during the call
     * @throws SessionLostException if the session has ended
     */
    public void await() throws InterruptedException {
        Futures.awaitInterruptibly(currentFuture().copy());
        onAwaited();
    }

    /**
     * Waits until this latch is the leader or the timeout elapses.
     *
     * @return false if other candidates led until the timeout
     * @throws CallFailedException if no server responds within the timeout
     */
    public boolean await(Duration time) throws InterruptedException {
        boolean leads = Timeouts.await(time, () -> currentFuture().copy());
        if (leads) {
            onAwaited();
        } else {
            campaign.election().requireReachable(time);
        }
        return leads;
    }

    /**
     * Gives up the leadership, if this latch has it, and campaigns again behind all other candidates. Does not block.
     */
    public void resign() {
        endLeadership(Leadership::resignAsync);
    }

    /**
     * Gives up the leadership and, if {@link Leadership#transferTo} succeeds, passes it to the given candidate. Does
     * not block.
     */
    public void transferTo(Candidate successor) {
        endLeadership(leadership -> leadership.transferToAsync(successor).thenAccept(done -> {}));
    }

    private void endLeadership(Resignation action) {
        CompletableFuture<Resignation> requested;
        synchronized (this) {
            requested = resignation;
        }
        if (held().isPresent()) {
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
            leadingThreads.clear();
            current.complete(leadership);
            detach(notifyListeners(LeaderLatchListener::isLeader));
        }
        return CompletableFuture.anyOf(leadership.whenEnded(), requested)
                .thenCompose(ended -> stopLeading())
                .thenCompose(notified -> requested.isDone()
                                || leadership.position().whenHoldEnded().isDone()
                        ? CompletableFuture.completedFuture(null)
                        : whenWorkEnded(leadership.position(), requested))
                .thenCompose(
                        notified -> requested.getNow(Leadership::resignAsync).apply(leadership));
    }

    /**
     * In a shutdown, completes when the latch may resign. An application that has only awaited the leadership cannot
     * notice the shutdown, and may have passed the work to other threads, so it has to close the latch itself.
     */
    private synchronized CompletableFuture<Void> whenWorkEnded(QueuePosition position, CompletableFuture<?> requested) {
        if (isPolled || !listeners.isEmpty() || awaitingThread == null) {
            return SessionPositions.of(position.session()).whenIdle(this::leadingThreads);
        }
        position.setOwner(awaitingThread);
        return CompletableFuture.anyOf(requested, position.whenHoldEnded()).thenRun(() -> {});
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
     * Leaves the election, and gives up the leadership if this latch has it. Waits up to 5 seconds until the next
     * candidate can lead. A call from a listener does not wait. This method is idempotent.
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
        failWith(new IllegalStateException("the latch is closed: " + this));
        campaign.close();
        requested.complete(Leadership::resignAsync);
        if (callingThread != Thread.currentThread()) {
            campaign.awaitEnd();
        }
    }

    @Override
    public String toString() {
        return "LeaderLatch[" + campaign + ", " + (held().isPresent() ? "leader" : "not leader") + "]";
    }
}
