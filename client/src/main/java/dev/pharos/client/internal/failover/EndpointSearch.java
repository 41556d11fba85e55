package dev.pharos.client.internal.failover;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.wire.internal.ExponentialBackoff;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Searches for a member that serves, until one is found or the search is stopped.
 *
 * <pre>
 *   first --failed, or no result yet--&gt; second --...--&gt; last
 *
 *   each:  connect --&gt; health check --&gt; found
 *             ^  backoff   |
 *             +------------+
 * </pre>
 *
 * Owner: the scheduler's thread.
 */
final class EndpointSearch<M extends MemberConnection> {
    /** What a member must fulfil to be found. */
    enum Requirement {
        CONNECTED,
        SERVING
    }

    /** Time until the next candidate is tried in parallel. */
    private static final long HEAD_START_MILLIS = 250;

    private final List<M> candidates;
    private final Requirement requirement;
    private final Consumer<M> onReachable;
    private final Consumer<M> onFound;
    private final ScheduledExecutorService scheduler;
    private final RandomGenerator random;
    private final List<MemberAttempts> allAttempts = new ArrayList<>();
    private volatile boolean isEnded;

    /**
     * @param onReachable gets each member that has a connection, whether it serves or not
     * @param onFound gets the member with which the search has ended
     */
    EndpointSearch(
            List<M> candidates,
            Requirement requirement,
            FailoverContext context,
            Consumer<M> onReachable,
            Consumer<M> onFound) {
        this.candidates = candidates;
        this.requirement = requirement;
        this.onReachable = onReachable;
        this.onFound = onFound;
        this.scheduler = context.scheduler();
        this.random = context.random();
    }

    void start() {
        tryMember(0);
    }

    void end() {
        isEnded = true;
        allAttempts.forEach(MemberAttempts::cancelRetry);
    }

    private void tryMember(int index) {
        if (isEnded || index != allAttempts.size() || index == candidates.size()) {
            return;
        }
        MemberAttempts attempts = new MemberAttempts(candidates.get(index), index);
        allAttempts.add(attempts);
        detach(scheduler.schedule(() -> tryMember(index + 1), HEAD_START_MILLIS, TimeUnit.MILLISECONDS));
        attempts.member.connect(attempts);
    }

    /** The repeated attempts to reach one member. */
    private final class MemberAttempts implements MemberConnection.ConnectListener {
        private final M member;
        private final int index;
        private final ExponentialBackoff backoff = FailoverContext.newBackoff();
        private @Nullable Future<?> scheduledRetry;
        private boolean isChecking;

        MemberAttempts(M member, int index) {
            this.member = member;
            this.index = index;
        }

        @Override
        public boolean isCancelled() {
            return isEnded;
        }

        @Override
        public void onConnected() {
            scheduler.execute(() -> {
                if (!isEnded) {
                    allAttempts.stream().filter(other -> other != this).forEach(MemberAttempts::resetBackoff);
                    checkMember();
                }
            });
        }

        @Override
        public void onFailed() {
            scheduler.execute(this::handleFailure);
        }

        /** If one member is back, others probably are too. */
        private void resetBackoff() {
            backoff.reset();
            if (scheduledRetry != null && !isChecking) {
                scheduleRetry();
            }
        }

        private void checkMember() {
            if (isEnded || isChecking) {
                return;
            }
            onReachable.accept(member);
            if (requirement == Requirement.CONNECTED) {
                succeed();
            } else if (!isEnded) {
                isChecking = true;
                detach(member.checkHealth().thenAcceptAsync(this::onHealthChecked, scheduler));
            }
        }

        private void onHealthChecked(boolean serves) {
            isChecking = false;
            if (serves) {
                succeed();
            } else {
                handleFailure();
            }
        }

        private void succeed() {
            if (!isEnded) {
                end();
                onFound.accept(member);
            }
        }

        private void handleFailure() {
            if (!isEnded && !isChecking) {
                tryMember(index + 1);
                scheduleRetry();
            }
        }

        private void scheduleRetry() {
            cancelRetry();
            scheduledRetry =
                    scheduler.schedule(this::retry, backoff.nextMillisWithJitter(random), TimeUnit.MILLISECONDS);
        }

        private void retry() {
            if (isEnded || isChecking) {
                return;
            }
            member.retryNow();
            if (member.isConnected()) {
                checkMember();
            } else {
                scheduleRetry();
            }
        }

        void cancelRetry() {
            if (scheduledRetry != null) {
                scheduledRetry.cancel(false);
            }
        }
    }
}
