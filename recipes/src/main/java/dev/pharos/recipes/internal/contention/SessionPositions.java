package dev.pharos.recipes.internal.contention;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.ShutdownHook;
import dev.pharos.client.lease.KeepAliveLease;
import dev.pharos.client.lease.LeaseLossReason;
import dev.pharos.client.model.Subscription;
import dev.pharos.recipes.internal.contention.ContenderQueue.Kind;
import dev.pharos.recipes.internal.contention.QueuePosition.State;
import dev.pharos.recipes.session.InternalSessions;
import dev.pharos.recipes.session.Session;
import dev.pharos.recipes.session.SessionListener;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * All {@link QueuePosition}s of one session. It tells them about the loss of the lease, and hands them over in an
 * orderly shutdown (ADR 52). Thread-safe.
 */
public final class SessionPositions implements SessionListener, ShutdownHook.Participant {
    /** How long holders may take to finish when the application closes their session. */
    public static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    /** The key of a position is watched when it has been held for one or two of these intervals. */
    private static final long SWEEP_MILLIS = 500;

    private static final long POLL_MILLIS = 10;
    /** How long the shutdown hook keeps locks available to handlers and leaders that have not finished. */
    private static final long DRAIN_SECONDS = 6;

    private static final Pattern IDLE_FRAME =
            Pattern.compile("java\\.lang\\.Shutdown\\..*|.*\\.(ThreadPoolExecutor\\.getTask|ForkJoinPool\\.awaitWork)"
                    + "|org\\.eclipse\\.jetty\\..*\\.(idleJobPoll|waitForTask|nioSelect)"
                    + "|io\\.netty\\.channel\\..*\\.(select|epollWait)");
    private static final CompletableFuture<Void> DONE = CompletableFuture.completedFuture(null);

    private final Session session;
    private final Set<QueuePosition> positions = ConcurrentHashMap.newKeySet();
    /** The positions that are held but not watched, each with whether a sweep has seen it. */
    private final Map<QueuePosition, Boolean> unwatched = new ConcurrentHashMap<>();

    private final AtomicBoolean isSweepScheduled = new AtomicBoolean();
    private final Map<String, CompletableFuture<Void>> scans = new ConcurrentHashMap<>();
    private final Map<String, CompletableFuture<Void>> releases = new ConcurrentHashMap<>();
    /** During a shutdown, new contenders wait outside their queue. An exception would break other shutdown hooks. */
    private final Map<Kind, CompletableFuture<Void>> gates = new ConcurrentHashMap<>();

    /** The action that stops each worker pool or group member, and the end of its work. */
    private final Map<Supplier<CompletableFuture<?>>, CompletableFuture<?>> workers = new ConcurrentHashMap<>();

    private final Set<Claim> claims = ConcurrentHashMap.newKeySet();

    private volatile boolean isDraining;
    private volatile @Nullable Thread closingThread;

    /** Makes a waiter leave its queue, and wait at the gate instead. */
    static final class EvictedException extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    /** A queue item that a thread of the application has polled itself. */
    private record Claim(KeepAliveLease lease, CompletableFuture<?> ended, Thread thread) {}

    /** Marks a client whose sessions are closed by a framework, after the work that needs them. */
    private record Managed() {}

    /** The session of the locks that are created with only a client. */
    private record SharedSession(Session session) implements Subscription {
        @Override
        public void close() {
            // Only a framework waits for holders. If an application closes its client under a lock, the lock expires.
            if (isManaged(session.client()) || !of(session).hasHolder(any -> true)) {
                of(session).closeSession(CLOSE_TIMEOUT);
            }
        }
    }

    private SessionPositions(Session session) {
        this.session = session;
    }

    /** Returns the positions of a session, which takes part in the shutdown of the JVM from now on. */
    public static SessionPositions of(Session session) {
        return InternalSessions.attachments(session).get(SessionPositions.class, () -> {
            SessionPositions created = new SessionPositions(session);
            if (!isManaged(session.client())) {
                ShutdownHook.add(created);
            }
            Subscription unused = session.addListener(created);
            return created;
        });
    }

    public static void disableShutdownHook(Client client) {
        InternalClients.attachments(client).get(Managed.class, Managed::new);
    }

    private static boolean isManaged(Client client) {
        return InternalClients.attachments(client).find(Managed.class).isPresent();
    }

    /** Returns the session that lives as long as a client, and opens it on first use. */
    public static Session sharedSession(Client client, Duration ttl) {
        return InternalClients.attachments(client)
                .get(SharedSession.class, () -> new SharedSession(Session.openRecovering(client, ttl)))
                .session();
    }

    void add(QueuePosition position) {
        positions.add(position);
        if (!InternalSessions.hasLease(session, position.lease().id())) {
            position.onLeaseLost("the lease had already ended");
        }
    }

    void remove(QueuePosition position) {
        positions.remove(position);
        unwatched.remove(position);
    }

    void onHeld(QueuePosition position) {
        unwatched.put(position, false);
        scheduleSweep();
    }

    /** One timer serves all positions, because most are released before they need it. */
    private void scheduleSweep() {
        if (!unwatched.isEmpty() && isSweepScheduled.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(SWEEP_MILLIS, TimeUnit.MILLISECONDS, executor())
                    .execute(this::sweep);
        }
    }

    private void sweep() {
        for (QueuePosition position : List.copyOf(unwatched.keySet())) {
            if (!unwatched.replace(position, false, true)) {
                unwatched.remove(position);
                position.watchKey();
            }
        }
        if (isDraining) {
            stopLongHolders();
        }
        isSweepScheduled.set(false);
        scheduleSweep();
    }

    /** Completes when the earlier scans of a queue have ended. The caller completes {@code ended} after its own. */
    CompletableFuture<Void> enqueueScan(String queue, CompletableFuture<Void> ended) {
        return append(scans, queue, ended).copy();
    }

    /** Returns a future to complete when the first attempt of a release has ended. */
    CompletableFuture<Void> onReleasing(String queue) {
        CompletableFuture<Void> attempted = new CompletableFuture<>();
        var unused = append(releases, queue, attempted);
        return attempted;
    }

    /** A contender that will not wait must not be turned away by a key that its own session is deleting. */
    CompletableFuture<Void> whenReleased(String queue) {
        return releases.getOrDefault(queue, DONE);
    }

    /** Adds a step to those of a queue, and returns the end of the earlier ones. */
    private CompletableFuture<Void> append(
            Map<String, CompletableFuture<Void>> steps, String queue, CompletableFuture<Void> step) {
        CompletableFuture<Void> all = new CompletableFuture<>();
        CompletableFuture<Void> earlier = Objects.requireNonNullElse(steps.put(queue, all), DONE);
        // The executor keeps a long chain of finished steps from overflowing the stack.
        detach(step.thenRun(() -> detach(earlier.thenRunAsync(
                () -> {
                    steps.remove(queue, all);
                    all.complete(null);
                },
                earlier.isDone() ? Runnable::run : executor()))));
        return earlier;
    }

    private Executor executor() {
        return InternalClients.dispatcher(session.client()).serialExecutor();
    }

    @Override
    public void onLeaseGranted(KeepAliveLease lease) {}

    @Override
    public void onLeaseLost(KeepAliveLease lease, LeaseLossReason reason) {
        claims.removeIf(claim -> claim.lease() == lease);
        for (QueuePosition position : positions) {
            if (position.lease() == lease) {
                remove(position);
                position.onLeaseLost(reason.description());
            }
        }
    }

    @Override
    public void onSessionEnded() {
        ShutdownHook.remove(this);
        positions.forEach(position -> position.onLeaseLost("the session was closed"));
        positions.clear();
        gates.values().forEach(gate -> gate.complete(null));
    }

    /**
     * Completes when a contender may enter its queue, at the latest at its limit. The shutdown waits for holders, so
     * they may take further locks.
     */
    CompletableFuture<Void> gate(Kind kind, WaitLimit limit) {
        CompletableFuture<Void> gate = gates.getOrDefault(kind, DONE);
        if (gate.isDone()
                || session.isEnded()
                || limit.isReached()
                || (kind == Kind.LOCK
                        && limit.thread().isPresent()
                        && hasHolder(held -> held.owner().equals(limit.thread())))) {
            return DONE;
        }
        CompletableFuture<Void> own = gate.copy();
        limit.whenReached(() -> own.complete(null));
        return own;
    }

    private boolean hasHolder(Predicate<QueuePosition> condition) {
        return positions.stream()
                .anyMatch(position -> position.queue().kind() != Kind.INTERNAL
                        && (position.state() == State.HELD || position.state() == State.LOST)
                        && condition.test(position));
    }

    /** Registers work that should end before the session's locks are released. */
    public void addWorkers(Supplier<CompletableFuture<?>> stop, CompletableFuture<?> ended) {
        var unused = workers.put(stop, ended);
        whenDone(ended, (done, failure) -> workers.keySet().remove(stop));
    }

    /** Stops the registered work, and completes when it has ended. */
    public CompletableFuture<Void> stopWorkers() {
        return CompletableFuture.allOf(workers.entrySet().stream()
                        .map(work -> CompletableFuture.allOf(work.getKey().get(), work.getValue()))
                        .toArray(CompletableFuture<?>[]::new))
                .runAfterBoth(whenClaimsEnded(), () -> {});
    }

    /** Registers a queue item that is processed outside a worker pool. */
    public void addClaim(KeepAliveLease lease, CompletableFuture<?> ended, Thread thread) {
        Claim claim = new Claim(lease, ended, thread);
        claims.add(claim);
        whenDone(ended, (done, failure) -> claims.remove(claim));
    }

    /** Waits only for the current items of other threads, because the application may go on polling. */
    private CompletableFuture<Void> whenClaimsEnded() {
        List<Claim> current = claims.stream()
                .filter(claim -> claim.thread() != Thread.currentThread())
                .toList();
        return whenIdle(() ->
                current.stream().filter(claims::contains).map(Claim::thread).toList());
    }

    private boolean isProcessingItems() {
        return workers.values().stream().anyMatch(ended -> !ended.isDone())
                || claims.stream().anyMatch(claim -> claim.thread() != closingThread);
    }

    @Override
    public CompletableFuture<?> drain() {
        isDraining = true;
        stopLongHolders();
        return CompletableFuture.allOf(stopWorkers(), vacate(Kind.ELECTION))
                .completeOnTimeout(null, DRAIN_SECONDS, TimeUnit.SECONDS);
    }

    /** Short holders are probably the requests and handlers that the drain lets finish. */
    private void stopLongHolders() {
        positions.stream()
                .filter(position -> position.queue().kind() == Kind.LOCK && position.isLongHeld())
                .forEach(QueuePosition::requestStop);
    }

    @Override
    public CompletableFuture<?> release() {
        return CompletableFuture.allOf(stopWorkers(), vacate(Kind.ELECTION), vacate(Kind.LOCK))
                .thenCompose(stopped -> whenAllReleased());
    }

    /** A release may still be waiting for the holder's last write. */
    private CompletableFuture<Void> whenAllReleased() {
        return poll(() -> positions.stream().noneMatch(position -> position.state() == State.RELEASING))
                .completeOnTimeout(null, QueuePosition.RELEASE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    }

    /** Waiting for the holder of a lost position would only delay an application that exits because of the loss. */
    private static boolean isWorthWaitingFor(QueuePosition position) {
        // Permits may be passed between threads.
        return position.state() == State.HELD
                && (position.queue().admission().isPresent()
                        || position.isTellingHolder()
                        || position.owner().map(SessionPositions::mayBeWorking).orElse(true));
    }

    @Override
    public void resume() {
        if (closingThread == null) {
            isDraining = false;
            gates.getOrDefault(Kind.LOCK, DONE).complete(null);
        }
    }

    /**
     * Closes a session after the work of other threads. If that work may continue after the timeout, the lease is left
     * to expire. The caller answers for its own handles.
     */
    public void closeSession(Duration timeout) {
        closingThread = Thread.currentThread();
        Futures.awaitCompletion(drain().exceptionally(sessionEnded -> null).thenCompose(drained -> release()), timeout);
        if (hasHolder(position -> !isOfClosingThread(position)) || isProcessingItems()) {
            System.getLogger(Session.class.getName())
                    .log(
                            System.Logger.Level.WARNING,
                            "a lock, leadership or queue item is still in use, so the lease of {0} is left to expire",
                            session);
            detach(session.leaseAsync().thenAccept(KeepAliveLease::stopRenewal));
        }
        session.close();
    }

    private boolean isOfClosingThread(QueuePosition position) {
        return position.owner().filter(owner -> owner == closingThread).isPresent();
    }

    /** Tells the holders to stop, makes the waiters leave, and completes when no holder is at work. */
    private CompletableFuture<Void> vacate(Kind kind) {
        CompletableFuture<Void> closed =
                gates.compute(kind, (same, gate) -> gate == null || gate.isDone() ? new CompletableFuture<>() : gate);
        return poll(() -> {
            if (closed.isDone()) {
                return true;
            }
            for (QueuePosition position : positions) {
                if (position.queue().kind() == kind) {
                    if (position.state().compareTo(State.HELD) < 0
                            && !gate(kind, position.limit()).isDone()) {
                        position.abort(new EvictedException());
                    }
                    position.requestStop();
                }
            }
            return !hasHolder(position ->
                    position.queue().kind() == kind && !isOfClosingThread(position) && isWorthWaitingFor(position));
        });
    }

    /**
     * Completes when none of the threads can still be working. The caller may remove threads from the set meanwhile.
     */
    public CompletableFuture<Void> whenIdle(Supplier<List<Thread>> threads) {
        return poll(() -> threads.get().stream().allMatch(thread -> thread == closingThread || !mayBeWorking(thread)));
    }

    /** No event says that a thread has ended or become idle. */
    private CompletableFuture<Void> poll(BooleanSupplier condition) {
        CompletableFuture<Void> met = new CompletableFuture<>();
        poll(condition, met);
        return met;
    }

    private void poll(BooleanSupplier condition, CompletableFuture<Void> met) {
        if (met.isDone() || session.isEnded() || condition.getAsBoolean()) {
            met.complete(null);
        } else {
            CompletableFuture.delayedExecutor(POLL_MILLIS, TimeUnit.MILLISECONDS, executor())
                    .execute(() -> poll(condition, met));
        }
    }

    /** Returns false for a thread that has ended, has called {@code System.exit}, or is idle in a thread pool. */
    private static boolean mayBeWorking(Thread thread) {
        return thread.isAlive()
                && Stream.of(thread.getStackTrace())
                        .noneMatch(frame -> IDLE_FRAME
                                .matcher(frame.getClassName() + "." + frame.getMethodName())
                                .matches());
    }
}
