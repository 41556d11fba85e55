package dev.pharos.kvstore.lease;

import static dev.pharos.wire.internal.DetachedFutures.repeat;

import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Revokes expired leases and checkpoints long ones while this member is the leader (etcd: lessor).
 *
 * <p>The number of revokes in flight is limited. When one is applied, the next is proposed at once. When one fails, it
 * is retried at the next check at the earliest and keeps its place until then. While an alarm rejects revokes, a single
 * one is retried with exponential backoff.
 *
 * <p>Owned by the thread of its executor, which must be single-threaded and must not run tasks in the caller's thread.
 * Proposals may complete on any thread.
 */
public final class LeaseReaper {
    private final LeaseStore leases;
    private final LeaseProposals proposals;
    private final Limits limits;
    private final Executor executor;
    private final LeaseCheckpointer checkpoints;
    private final RevokeBackoff backoff = new RevokeBackoff();
    private final LongSupplier nanoClock;

    /** Results that haven't been processed yet; never more than the revokes in flight. */
    private final ConcurrentLinkedQueue<RevokeResult> results = new ConcurrentLinkedQueue<>();

    private final AtomicBoolean isScheduled = new AtomicBoolean();

    private long term;
    private int inFlight;
    private final List<Long> failed = new ArrayList<>();

    /**
     * Check interval and limits.
     *
     * @param maxInFlight the maximum number of revokes that are proposed and not applied, including those that wait for
     *     a retry
     */
    public record Limits(Duration checkInterval, int maxInFlight, int checkpointsPerEntry) {
        public static Limits defaults() {
            return new Limits(Duration.ofMillis(500), 512, 1000);
        }
    }

    private enum RevokeOutcome {
        APPLIED,
        FAILED,
        REJECTED_BY_ALARM;

        static RevokeOutcome of(@Nullable Throwable failure) {
            if (failure == null) {
                return APPLIED;
            }
            Throwable cause = CompletionCause.of(failure);
            if (!(cause instanceof RequestRejectedException rejectedException)) {
                return FAILED;
            }
            return switch (rejectedException.error()) {
                case CORRUPT, NO_SPACE -> REJECTED_BY_ALARM;
                case LEASE_NOT_FOUND -> APPLIED;
                default -> FAILED;
            };
        }
    }

    private record RevokeResult(long id, long term, RevokeOutcome outcome) {}

    public LeaseReaper(
            LeaseStore leases, LeaseProposals proposals, Limits limits, Executor executor, LongSupplier nanoClock) {
        this.leases = leases;
        this.proposals = proposals;
        this.limits = limits;
        this.executor = executor;
        this.nanoClock = nanoClock;
        this.checkpoints = new LeaseCheckpointer();
    }

    /** Checks the leases periodically until the returned future is cancelled. */
    public static ScheduledFuture<?> start(
            LeaseStore leases, LeaseProposals proposals, ScheduledExecutorService thread, LongSupplier nanoClock) {
        LeaseReaper reaper = new LeaseReaper(leases, proposals, Limits.defaults(), thread, nanoClock);
        long millis = Limits.defaults().checkInterval().toMillis();
        return repeat(thread, reaper::check, millis, millis, TimeUnit.MILLISECONDS);
    }

    /** Runs one check. */
    public void check() {
        processResults();
        if (backoff.mayRetry(nanoClock.getAsLong())) {
            retry();
            revokeExpired();
        }
        checkpoints.check();
    }

    private void retry() {
        // Each lease is put at the front of the queue, so the last one goes first.
        for (int i = failed.size() - 1; i >= 0; i--) {
            leases.putBack(failed.get(i), term);
        }
        inFlight -= failed.size();
        failed.clear();
    }

    private void revokeExpired() {
        OptionalLong leading = leases.leadingTerm();
        if (leading.isEmpty()) {
            return;
        }
        if (leading.getAsLong() != term) {
            term = leading.getAsLong();
            inFlight = 0;
            failed.clear();
        }
        int max = backoff.isActive() ? 1 : limits.maxInFlight();
        List<Long> expired = leases.pollExpired(term, Math.max(0, max - inFlight));
        inFlight += expired.size();
        expired.forEach(this::revoke);
    }

    private void revoke(long id) {
        long proposedTerm = term;
        if (!leases.leadingTerm().equals(OptionalLong.of(proposedTerm))) {
            addResult(new RevokeResult(id, proposedTerm, RevokeOutcome.FAILED));
            return;
        }
        CompletionStage<?> proposed;
        try {
            proposed = proposals.revoke(id, proposedTerm);
        } catch (RuntimeException rejected) {
            addResult(new RevokeResult(id, proposedTerm, RevokeOutcome.FAILED));
            return;
        }
        proposed.whenComplete(
                (done, failure) -> addResult(new RevokeResult(id, proposedTerm, RevokeOutcome.of(failure))));
    }

    /** Called on any thread. */
    private void addResult(RevokeResult result) {
        results.add(result);
        if (isScheduled.compareAndSet(false, true)) {
            try {
                executor.execute(() -> {
                    isScheduled.set(false);
                    processAndRevoke();
                });
            } catch (RejectedExecutionException closing) {
                // The server is shutting down, so the result is no longer needed.
                isScheduled.set(false);
            }
        }
    }

    private void processAndRevoke() {
        processResults();
        if (backoff.mayRetry(nanoClock.getAsLong())) {
            revokeExpired();
        }
    }

    private void processResults() {
        for (RevokeResult result = results.poll(); result != null; result = results.poll()) {
            if (result.term() == term) {
                process(result);
            }
        }
    }

    /** An applied revoke doesn't mean that the lease is gone: a client may have granted the same id again. */
    private void process(RevokeResult result) {
        if (result.outcome() == RevokeOutcome.REJECTED_BY_ALARM) {
            backoff.rejected(nanoClock.getAsLong());
        } else if (result.outcome() == RevokeOutcome.APPLIED) {
            backoff.applied();
        }
        if (result.outcome() == RevokeOutcome.APPLIED && !leases.exists(result.id())) {
            inFlight--;
        } else {
            failed.add(result.id());
        }
    }

    /**
     * Periodically checks all leases and proposes checkpoints for those that are due. It proposes one entry at a time
     * and continues when that entry is applied. After a failure, the leases are due again in the next round.
     *
     * <p>Owned by the reaper's thread.
     */
    private final class LeaseCheckpointer {
        /** A tenth of the default checkpoint interval, so a checkpoint is late by at most that much. */
        private static final long ROUND_INTERVAL_NANOS = 30_000_000_000L;

        /** How many slots are checked while the lock is held. */
        private static final int SLOTS_PER_LOCK = 1000;

        private long lastRoundNanos = nanoClock.getAsLong();
        private boolean isRunning;

        void check() {
            long now = nanoClock.getAsLong();
            if (!isRunning && now - lastRoundNanos >= ROUND_INTERVAL_NANOS) {
                lastRoundNanos = now;
                isRunning = true;
                checkFrom(0);
            }
        }

        private void checkFrom(int from) {
            int position = from;
            while (position != LeaseStore.DueCheckpoints.END) {
                LeaseStore.DueCheckpoints part =
                        leases.dueCheckpoints(position, Math.min(SLOTS_PER_LOCK, limits.checkpointsPerEntry()));
                position = part.nextPosition();
                if (!part.due().isEmpty()) {
                    propose(part);
                    return;
                }
            }
            isRunning = false;
        }

        private void propose(LeaseStore.DueCheckpoints part) {
            CompletionStage<?> proposed;
            try {
                proposed = proposals.checkpoint(part.due(), part.term());
            } catch (RuntimeException rejected) {
                proposed = CompletableFuture.failedFuture(rejected);
            }
            proposed.whenComplete((done, failure) ->
                    continueFrom(failure == null ? part.nextPosition() : LeaseStore.DueCheckpoints.END));
        }

        /** Called on any thread. */
        private void continueFrom(int position) {
            try {
                executor.execute(() -> checkFrom(position));
            } catch (RejectedExecutionException closing) {
                // The server is shutting down, so no further checkpoints are needed.
            }
        }
    }

    /**
     * Exponential backoff for revokes while an alarm rejects them, so that the log doesn't fill up with entries that
     * have no effect. Owned by the reaper's thread.
     */
    static final class RevokeBackoff {
        static final Duration INITIAL_DELAY = Duration.ofMillis(500);
        static final Duration MAX_DELAY = Duration.ofSeconds(8);

        private static final System.Logger LOG = System.getLogger(RevokeBackoff.class.getName());

        private final ExponentialBackoff backoff = new ExponentialBackoff(INITIAL_DELAY, MAX_DELAY);
        private boolean isActive;

        private long nextAttemptNanos;

        /** Many revokes may be in flight and rejected together; only the first rejection extends the delay. */
        void rejected(long nowNanos) {
            if (!isActive()) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "cannot revoke expired leases while an alarm is active; retrying until the alarm is cleared"
                                + " (see 'etcdctl alarm list')");
            }
            if (mayRetry(nowNanos)) {
                isActive = true;
                nextAttemptNanos = nowNanos + backoff.nextDelay().toNanos();
            }
        }

        void applied() {
            isActive = false;
            backoff.reset();
        }

        /**
         * Returns whether the last revokes were rejected. One revoke is then enough to test whether the alarm is
         * cleared.
         */
        boolean isActive() {
            return isActive;
        }

        boolean mayRetry(long nowNanos) {
            return !isActive() || nowNanos - nextAttemptNanos >= 0;
        }
    }
}
