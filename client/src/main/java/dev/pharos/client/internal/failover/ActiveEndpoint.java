package dev.pharos.client.internal.failover;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.failover.EndpointSearch.Requirement;
import dev.pharos.client.model.Endpoint;
import java.lang.System.Logger.Level;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The cluster member that calls currently go to. The client stays with it while it serves, and fails over only to a
 * member that has just passed a health check, which requires a leader. So calls don't move during a leader election,
 * and they don't hang on a member that is suspended, unreachable or partitioned from the others.
 *
 * <pre>
 *   none --first connection--&gt; active --late, rejected, broken--&gt; search --first healthy member--&gt; active
 *                                ^                                                                   |
 *                                +----- after the failback interval, if another one is preferred ----+
 * </pre>
 *
 * <p>Such a member may keep its connection open, so failures alone don't reveal it. While any call waits, the
 * {@link ResponseTimer}s of all calls are therefore checked several times a second. An overdue response only starts an
 * {@link EndpointSearch}, which tries the active member first: if that member is healthy, the call gets more time. The
 * search ends when it finds a member, or when no caller waits and no stall is suspected.
 *
 * <p>Any thread may ask for a member, and add or remove calls. Other state belongs to the scheduler's thread.
 */
public final class ActiveEndpoint<M extends MemberConnection> implements AutoCloseable {
    private static final long STALL_CHECK_MILLIS = 250;
    private static final long FAILBACK_TIMEOUT_SECONDS = 2;

    private static final long OUTAGE_SECONDS = 5;
    private static final long OUTAGE_REPORT_INTERVAL_SECONDS = 60;

    /** A caller that waits for a member. Its future gives the record a unique identity. */
    private record PendingRequest<M>(CompletableFuture<M> member, Requirement requirement) {}

    private final RankedEndpoints<M> endpoints;
    private final FailoverContext context;
    private final Runnable onOutage;
    private final Set<TrackedCall<M>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isStallCheckScheduled = new AtomicBoolean();
    private final AtomicReference<@Nullable M> activeMember = new AtomicReference<>();

    /** An entry is removed when its future completes or is cancelled. */
    private final Set<PendingRequest<M>> pendingRequests = new LinkedHashSet<>();

    /** The active member, or the previous one while there is none. */
    private @Nullable M lastActive;

    private @Nullable EndpointSearch<M> search;

    /** A response from the active member is overdue, or an overdue call has no member to move to. */
    private boolean isStallSuspected;

    private boolean isFailbackScheduled;

    /** A check is scheduled, or an outage was reported recently. */
    private boolean isOutageCheckScheduled;

    private boolean isClosed;

    /** @param onOutage called when no member has been found for some seconds, at most about once a minute */
    public ActiveEndpoint(RankedEndpoints<M> endpoints, FailoverContext context, Runnable onOutage) {
        this.endpoints = endpoints;
        this.context = context;
        this.onOutage = onOutage;
    }

    /** Returns the member that calls go to; empty while a search is in progress. */
    public Optional<M> active() {
        return Optional.ofNullable(activeMember.get());
    }

    /** Finds a member that serves, as far as is known. Searches until the future is cancelled. */
    public CompletableFuture<M> findServing() {
        return find(Requirement.SERVING);
    }

    /** Finds a member that is reachable, even if it has no leader. Searches until the future is cancelled. */
    public CompletableFuture<M> findConnected() {
        return find(Requirement.CONNECTED);
    }

    private CompletableFuture<M> find(Requirement requirement) {
        M current = activeMember.get();
        if (current != null && current.isConnected()) {
            return CompletableFuture.completedFuture(current);
        }
        PendingRequest<M> request = new PendingRequest<>(new CompletableFuture<>(), requirement);
        context.scheduler().execute(() -> enqueue(request));
        return request.member;
    }

    private void enqueue(PendingRequest<M> request) {
        Optional<M> connected = request.requirement == Requirement.SERVING
                ? Optional.empty()
                : endpoints.members().stream()
                        .filter(MemberConnection::isConnected)
                        .findFirst();
        if (connected.isPresent()) {
            request.member.complete(connected.get());
            return;
        }
        pendingRequests.add(request);
        whenDone(
                request.member,
                (found, failure) -> context.scheduler().execute(() -> {
                    pendingRequests.remove(request);
                    endSearchIfIdle();
                }));
        search();
    }

    /**
     * Called when calls to the member fail or it has no leader. The next calls wait for a member that passes a health
     * check.
     */
    public void markFailed(M member) {
        activeMember.compareAndSet(member, null);
    }

    /** Registers a call, which is then notified of failovers. */
    public void track(TrackedCall<M> call) {
        calls.add(call);
        scheduleStallCheck();
    }

    public void untrack(TrackedCall<M> call) {
        calls.remove(call);
    }

    /** Called when a call has sent a request on this connection and waits for the response. */
    public void onRequestSent(TrackedCall<M> call, Object connectionId) {
        call.timer().start(connectionId, now());
        scheduleStallCheck();
    }

    private long now() {
        return context.nanoClock().getAsLong();
    }

    private void scheduleStallCheck() {
        if (!isStallCheckScheduled.get() && isStallCheckScheduled.compareAndSet(false, true)) {
            detach(context.scheduler().schedule(this::checkStalls, STALL_CHECK_MILLIS, TimeUnit.MILLISECONDS));
        }
    }

    private void checkStalls() {
        isStallCheckScheduled.set(false);
        M active = activeMember.get();
        boolean isStalled = false;
        boolean isAnyWaiting = false;
        for (TrackedCall<M> call : calls) {
            call.onStillOpen();
            isAnyWaiting |= !call.timer().isStopped();
            Object overdueConnection = call.timer().overdueOn(now());
            if (overdueConnection == null) {
                continue;
            }
            if (active == null) {
                isStalled = true;
            } else if (active.connectionId() == overdueConnection) {
                // A member that serves other calls is only overloaded. Retrying the calls would double the load.
                isStalled |= now() - active.lastServedAt() > ResponseTimer.DEFAULT_NANOS;
            } else {
                call.moveTo(active);
            }
        }
        if (isAnyWaiting) {
            scheduleStallCheck();
        }
        isStallSuspected = isStalled;
        if (isStalled) {
            search();
        } else {
            endSearchIfIdle();
        }
    }

    private void search() {
        if (search == null) {
            // On the first connection the waiting call itself serves as the health check.
            Requirement requirement = lastActive == null ? Requirement.CONNECTED : Requirement.SERVING;
            search = new EndpointSearch<>(
                    endpoints.startingWith(lastActive),
                    requirement,
                    context,
                    connected -> completeRequests(connected, Requirement.CONNECTED),
                    found -> {
                        search = null;
                        activate(found);
                    });
            search.start();
            scheduleOutageCheck();
        }
    }

    private void scheduleOutageCheck() {
        if (!isOutageCheckScheduled) {
            isOutageCheckScheduled = true;
            detach(context.scheduler().schedule(this::checkOutage, OUTAGE_SECONDS, TimeUnit.SECONDS));
        }
    }

    private void checkOutage() {
        M current = activeMember.get();
        if (current != null && current.isConnected()) {
            isOutageCheckScheduled = false;
        } else {
            onOutage.run();
            detach(context.scheduler()
                    .schedule(() -> isOutageCheckScheduled = false, OUTAGE_REPORT_INTERVAL_SECONDS, TimeUnit.SECONDS));
        }
    }

    private void endSearchIfIdle() {
        EndpointSearch<M> current = search;
        if (current != null && pendingRequests.isEmpty() && !isStallSuspected) {
            search = null;
            current.end();
        }
    }

    private void completeRequests(M member, Requirement met) {
        List<PendingRequest<M>> granted = pendingRequests.stream()
                .filter(request -> met == Requirement.SERVING || request.requirement == met)
                .toList();
        granted.forEach(request -> request.member.complete(member));
    }

    private void activate(M found) {
        M previous = lastActive;
        lastActive = found;
        activeMember.set(found);
        if (previous != null && previous != found) {
            System.getLogger(ActiveEndpoint.class.getName())
                    .log(Level.DEBUG, "failed over from {0} to {1}", previous.endpoint(), found.endpoint());
        }
        for (TrackedCall<M> call : calls) {
            Object overdueConnection = call.timer().overdueOn(now());
            if (overdueConnection == found.connectionId()) {
                call.timer().extend();
            } else if (overdueConnection != null) {
                call.moveTo(found);
            }
        }
        calls.forEach(call -> call.onActiveEndpointChanged(found));
        completeRequests(found, Requirement.SERVING);
        scheduleFailback();
    }

    private void scheduleFailback() {
        if (!isFailbackScheduled && !endpoints.preferredOver(lastActive).isEmpty()) {
            isFailbackScheduled = true;
            long intervalMillis = context.failbackInterval().toMillis();
            long delayMillis = intervalMillis / 2 + context.random().nextLong(intervalMillis + 1);
            detach(context.scheduler().schedule(this::tryFailback, delayMillis, TimeUnit.MILLISECONDS));
        }
    }

    /**
     * Checks whether a preferred member is back. If the active member is already the most preferred, streams that are
     * still on other members move to it.
     */
    private void tryFailback() {
        isFailbackScheduled = false;
        List<M> preferred = endpoints.preferredOver(lastActive);
        M current = activeMember.get();
        if (preferred.isEmpty() && current != null) {
            calls.forEach(call -> call.onActiveEndpointChanged(current));
        }
        // Being reachable isn't enough to return to a member.
        EndpointSearch<M> failbackSearch =
                new EndpointSearch<>(preferred, Requirement.SERVING, context, connected -> {}, this::activate);
        failbackSearch.start();
        detach(context.scheduler()
                .schedule(
                        () -> {
                            failbackSearch.end();
                            scheduleFailback();
                        },
                        FAILBACK_TIMEOUT_SECONDS,
                        TimeUnit.SECONDS));
    }

    public List<M> members() {
        return endpoints.members();
    }

    /** Replaces the endpoints. Calls move at the next failback. Call it on the scheduler. */
    public void update(List<Endpoint> configured, List<Endpoint> members) {
        if (isClosed) {
            return;
        }
        endpoints.update(configured, members);
        M current = lastActive;
        if (current != null && !endpoints.members().contains(current)) {
            markFailed(current);
            lastActive = null;
        }
        if (search != null) {
            search.end();
            search = null;
            search();
        }
        scheduleFailback();
    }

    /** Closes all connections; calls in progress fail. */
    @Override
    public void close() {
        calls.forEach(TrackedCall::abort);
        context.scheduler().execute(() -> {
            isClosed = true;
            pendingRequests.clear();
            isStallSuspected = false;
            endSearchIfIdle();
            // An update that was in progress may have added connections.
            endpoints.members().forEach(MemberConnection::close);
        });
        endpoints.members().forEach(MemberConnection::close);
    }

    /** A call or stream in progress that can be moved to another member. Called on the scheduler's thread. */
    public interface TrackedCall<M extends MemberConnection> {
        /** Measures the time until the next response. */
        ResponseTimer timer();

        /**
         * Called when the response is overdue and another member has passed a health check. Continues there if
         * possible.
         */
        void moveTo(M member);

        /**
         * Called when the active member has changed. Moves there if an interruption does no harm, unless it runs on
         * that connection already.
         */
        void onActiveEndpointChanged(M active);

        /** Called at each check while the call is open: at least once, unless it ends within a quarter of a second. */
        default void onStillOpen() {}

        /** Fails the call because the client was closed. */
        void abort();
    }
}
