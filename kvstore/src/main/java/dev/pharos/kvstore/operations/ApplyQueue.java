package dev.pharos.kvstore.operations;

import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.runtime.budget.FairQueue;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Tenant;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Limits the cost of the commands that this member has proposed but not yet applied. Each command has a bounded cost,
 * but a thousand expensive commands in the log would still delay all other writes for minutes. The tenants whose
 * commands have to wait take turns. The waiting commands are charged to their calls. Thread-safe.
 */
final class ApplyQueue {
    /**
     * The cost that may be in progress, as a fraction of the limits for one command. One more command may exceed it.
     */
    static final double WINDOW = 1.0 / 16;

    private final ScheduledExecutorService timer;
    private final Duration maxWait;

    @GuardedBy("this")
    private final FairQueue<Tenant, Turn> waiting = new FairQueue<>();

    @GuardedBy("this")
    private double inProgress;

    private record Turn(double cost, CompletableFuture<Void> start) {}

    ApplyQueue(ScheduledExecutorService timer, Duration maxWait) {
        this.timer = timer;
        this.maxWait = maxWait;
    }

    /** Proposes a command when it is its turn. Fails with TOO_MANY_REQUESTS if that takes too long. */
    <T> CompletionStage<T> submit(Tenant tenant, double cost, Supplier<CompletionStage<T>> proposal) {
        Turn turn = new Turn(cost, new CompletableFuture<>());
        if (enter(tenant, turn)) {
            turn.start().complete(null);
        } else {
            Future<?> timeout = timer.schedule(() -> expire(tenant, turn), maxWait.toNanos(), TimeUnit.NANOSECONDS);
            whenDone(turn.start(), (started, failure) -> timeout.cancel(false));
        }
        return turn.start().thenCompose(started -> proposal.get()).whenComplete((result, failure) -> {
            if (!turn.start().isCompletedExceptionally()) {
                leave(turn);
            }
        });
    }

    private synchronized boolean enter(Tenant tenant, Turn turn) {
        boolean hasRoom = inProgress < WINDOW;
        if (hasRoom) {
            inProgress += turn.cost();
        } else {
            waiting.add(tenant, turn);
        }
        return hasRoom;
    }

    /** The caller is usually the apply thread, which must not do the work of the next proposals. */
    private synchronized void leave(Turn turn) {
        inProgress -= turn.cost();
        while (inProgress < WINDOW) {
            Turn next = waiting.poll();
            if (next == null) {
                return;
            }
            inProgress += next.cost();
            timer.execute(() -> next.start().complete(null));
        }
    }

    private void expire(Tenant tenant, Turn turn) {
        synchronized (this) {
            if (!waiting.remove(tenant, turn)) {
                return;
            }
        }
        turn.start()
                .completeExceptionally(new RequestRejectedException(
                        EtcdError.TOO_MANY_REQUESTS,
                        "too many writes that read or change many keys are waiting to be applied;"
                                + " retry later, with fewer concurrent requests"));
    }
}
