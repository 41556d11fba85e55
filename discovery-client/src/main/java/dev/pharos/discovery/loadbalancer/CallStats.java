package dev.pharos.discovery.loadbalancer;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * What one load balancer knows about one registration of an instance.
 *
 * <pre>
 *   in service --sick, or unreachable--&gt; ejected --time--&gt; on trial --three calls--&gt; in service
 *                                           ^----bad call-----+
 * </pre>
 *
 * <p>The {@link OutlierDetector} guards the state. Picks use only the volatile and atomic fields, without its lock.
 */
final class CallStats {
    private static final int TRIALS = 3;
    private static final int MANY_FAILURES = 10;
    private static final long BLIP_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** The evidence with which an instance returns, so that one more unusual call ejects it again. */
    private static final double EVIDENCE_ON_RETURN = 0.75;
    /**
     * The lengths of consecutive ejections, as multiples of the first. That one is short, since it may be a mistake.
     */
    private static final int[] EJECTION_FACTORS = {1, 4, 10};
    /** An ejection this soon after the end of the previous one continues the series. */
    private static final long RELAPSE_NANOS = TimeUnit.MINUTES.toNanos(1);

    private static final double MIN_THRESHOLD = 7;
    private static final double RECENT_NANOS = TimeUnit.SECONDS.toNanos(10);
    /** How many periods of {@link #RECENT_NANOS} should pass between two ejections of a healthy instance, at least. */
    private static final double PERIODS_PER_MISTAKE = 100;

    private enum State {
        IN_SERVICE,
        EJECTED,
        /** Ejected because no connection could be established. Such an instance has no capacity that could be lost. */
        UNREACHABLE,
        ON_TRIAL
    }

    private final AtomicInteger activeCalls = new AtomicInteger();
    private volatile State state = State.IN_SERVICE;
    /** The first call that began after the latest response. */
    private volatile @Nullable PickedInstance unanswered;

    private volatile long pausedUntil;

    /** The evidence that the instance is sick. It is ejected at 1. */
    private double evidence;

    private long doubtedSince = Long.MAX_VALUE;
    private long lastSlowAt = -1;
    private double recentCalls;
    private long lastCallAt;
    private long lastSuccessAt = -1;
    private volatile int failuresInARow;
    private long failingSince;
    private boolean wasUnreachable;
    private int relapses;
    private long ejectedAt = -1;
    private long ejectedUntil = -RELAPSE_NANOS;
    private int trialsLeft;

    int activeCalls() {
        return activeCalls.get();
    }

    void callStarted(PickedInstance call) {
        activeCalls.incrementAndGet();
        if (unanswered == null) {
            unanswered = call;
        }
    }

    void callEnded(PickedInstance call, boolean isAnswered, long now) {
        activeCalls.decrementAndGet();
        lastSuccessAt = call.sample().isSucceeded ? now : lastSuccessAt;
        if (isAnswered || unanswered == call) {
            pauseUntil(0);
        }
        recentCalls = recentCalls * Math.exp(Math.min(0, lastCallAt - now) / RECENT_NANOS) + 1;
        lastCallAt = now;
    }

    boolean hasSucceededSince(long time) {
        return lastSuccessAt > time;
    }

    @Nullable
    PickedInstance unanswered() {
        return unanswered;
    }

    /** Keeps calls away until the given time or the next response. The next call is then watched. */
    void pauseUntil(long time) {
        pausedUntil = time;
        unanswered = null;
    }

    boolean isPaused(long now) {
        return now < pausedUntil;
    }

    boolean isInService() {
        return state == State.IN_SERVICE;
    }

    boolean isOnTrial() {
        return state == State.ON_TRIAL;
    }

    boolean isEjected() {
        return state == State.EJECTED || state == State.UNREACHABLE;
    }

    boolean isUnreachable() {
        return state == State.UNREACHABLE;
    }

    /** Returns when the evidence began to build up, or {@link Long#MAX_VALUE} if there is none. */
    long doubtedSince() {
        return doubtedSince;
    }

    /** Returns whether a slow call began after the previous one was noticed. One stall delays all concurrent calls. */
    boolean recordSlowCall(long startedAt, long now) {
        if (startedAt < lastSlowAt) {
            return false;
        }
        lastSlowAt = now;
        return true;
    }

    /**
     * Adds the log-likelihood ratio of a call, and returns whether the evidence suffices. A busy instance needs more
     * evidence, because it has more opportunities for bad luck.
     */
    boolean addEvidence(double logRatio, long now) {
        if (evidence > 0 || logRatio > 0) {
            double threshold = Math.max(MIN_THRESHOLD, Math.log(PERIODS_PER_MISTAKE * recentCalls));
            evidence = Math.max(0, Math.min(1, evidence + logRatio / threshold));
            doubtedSince = evidence == 0 ? Long.MAX_VALUE : Math.min(doubtedSince, now);
        }
        return hasEnoughEvidence() && logRatio > 0;
    }

    boolean hasEnoughEvidence() {
        return evidence == 1;
    }

    void eject(boolean isUnreachable, long firstEjectionNanos, long now) {
        relapses = now - ejectedUntil < RELAPSE_NANOS ? Math.min(relapses + 1, EJECTION_FACTORS.length - 1) : 0;
        ejectedAt = now;
        wasUnreachable = isUnreachable;
        ejectedUntil = now + firstEjectionNanos * EJECTION_FACTORS[relapses];
        doubtedSince = Math.min(doubtedSince, now);
        state = isUnreachable ? State.UNREACHABLE : State.EJECTED;
    }

    void forgetEjections() {
        ejectedUntil = -RELAPSE_NANOS;
    }

    void countResponse(boolean isFailure, long now) {
        wasUnreachable = false;
        failingSince = failuresInARow == 0 ? now : failingSince;
        failuresInARow = isFailure ? Math.min(MANY_FAILURES, failuresInARow + 1) : 0;
    }

    /** Returns whether the instance has not responded since it was found unreachable. */
    boolean wasUnreachable() {
        return wasUnreachable;
    }

    boolean failsEveryCall() {
        return failuresInARow == MANY_FAILURES && lastCallAt - failingSince > BLIP_NANOS;
    }

    /** Returns whether a retry here would probably fail too. An instance that is only slow is worth a try. */
    boolean isEjectedForFailures() {
        return isEjected() && (isUnreachable() || failuresInARow > 0);
    }

    /** Returns whether this ejected instance is only slow, fails less than the other one, or may have recovered. */
    boolean isLikelyBetterThan(CallStats failing) {
        if (failsEveryCall() != failing.failsEveryCall()) {
            return failing.failsEveryCall();
        }
        return failuresInARow == 0 || ejectedAt < failing.doubtedSince;
    }

    long ejectedAt() {
        return ejectedAt;
    }

    long ejectedUntil() {
        return ejectedUntil;
    }

    void startTrial() {
        evidence = EVIDENCE_ON_RETURN;
        trialsLeft = TRIALS;
        pauseUntil(0);
        state = State.ON_TRIAL;
    }

    void passTrial() {
        if (state == State.ON_TRIAL && --trialsLeft == 0) {
            state = State.IN_SERVICE;
        }
    }
}
