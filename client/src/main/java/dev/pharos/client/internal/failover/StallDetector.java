package dev.pharos.client.internal.failover;

import dev.pharos.client.internal.failover.ActiveEndpoint.FailoverContext;
import dev.pharos.client.internal.failover.ActiveEndpoint.TrackedCall;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Detects calls that get no response although their connection is open, because the member is suspended, blocked or
 * unreachable. Checks several times a second while any call waits. Any thread may add and remove calls; the checks run
 * on the scheduler's thread.
 */
final class StallDetector<M extends MemberConnection> {
    private static final long CHECK_MILLIS = 250;

    /** Receives the result of each check, on the scheduler's thread. */
    interface StallListener<M> {
        @Nullable
        M activeMember();

        /**
         * Reports the result of a check.
         *
         * @param stallSuspected whether a response from the active member is overdue, or a call can't move because
         *     there is no active member
         */
        void onChecked(boolean stallSuspected);
    }

    private final FailoverContext context;
    private final StallListener<M> listener;
    private final Set<TrackedCall<M>> calls = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isCheckScheduled = new AtomicBoolean();

    StallDetector(FailoverContext context, StallListener<M> listener) {
        this.context = context;
        this.listener = listener;
    }

    void track(TrackedCall<M> call) {
        calls.add(call);
        scheduleCheck();
    }

    void untrack(TrackedCall<M> call) {
        calls.remove(call);
    }

    void onRequestSent(TrackedCall<M> call, Object connectionId) {
        call.timer().start(connectionId, context.nanoClock().getAsLong());
        scheduleCheck();
    }

    private void scheduleCheck() {
        if (!isCheckScheduled.get() && isCheckScheduled.compareAndSet(false, true)) {
            Future<?> unused = context.scheduler().schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
        }
    }

    private void check() {
        isCheckScheduled.set(false);
        M active = listener.activeMember();
        boolean isStallSuspected = false;
        boolean isAnyWaiting = false;
        for (TrackedCall<M> call : calls) {
            call.onStillOpen();
            isAnyWaiting |= !call.timer().isStopped();
            Object overdueConnection =
                    call.timer().overdueOn(context.nanoClock().getAsLong());
            if (overdueConnection == null) {
                continue;
            }
            if (active == null) {
                isStallSuspected = true;
            } else if (active.connectionId() == overdueConnection) {
                // If the member answers others, it is only slow under load. Sending the calls again would double that
                // load.
                isStallSuspected |=
                        context.nanoClock().getAsLong() - active.lastServedAt() > ResponseTimer.DEFAULT_NANOS;
            } else {
                call.moveTo(active);
            }
        }
        if (isAnyWaiting) {
            scheduleCheck();
        }
        listener.onChecked(isStallSuspected);
    }

    /** Called when a member has passed a health check. */
    void onMemberServing(M member) {
        for (TrackedCall<M> call : calls) {
            Object overdueConnection =
                    call.timer().overdueOn(context.nanoClock().getAsLong());
            if (overdueConnection == member.connectionId()) {
                call.timer().extend();
            } else if (overdueConnection != null) {
                call.moveTo(member);
            }
        }
    }

    void onActiveEndpointChanged(M active) {
        calls.forEach(call -> call.onActiveEndpointChanged(active));
    }

    void abortAll() {
        calls.forEach(TrackedCall::abort);
    }
}
