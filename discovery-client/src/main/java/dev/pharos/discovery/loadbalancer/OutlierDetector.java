package dev.pharos.discovery.loadbalancer;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.discovery.loadbalancer.EndpointHistory.Sample;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import org.jspecify.annotations.Nullable;

/**
 * Finds the instances that fail or are slow compared with their peers.
 *
 * <p>Each call is evidence in a CUSUM test (Page, 1954) between two hypotheses: the instance is like its peers, or it
 * spoils a further {@value #SICK_FRACTION} of its calls. A bad call therefore weighs much where such calls are rare,
 * and nothing where they are usual, as they are for a URL that always fails or in a service that is overloaded.
 *
 * <p>A hung instance produces no outcomes, so a pick also looks at the call that the chosen instance has left
 * unanswered. If that call is unusually late, it counts as slow at once, and the instance is paused. No timer is
 * needed.
 *
 * <p>Thread-safe. Outcomes are judged under the monitor. A pick takes it only for an instance that is late or on trial.
 */
final class OutlierDetector {
    private static final double SICK_FRACTION = 0.4;
    private static final double GOOD_CALL_EVIDENCE = Math.log(1 - SICK_FRACTION);
    /** Calls are usual above this probability. Otherwise, one very fast instance would make all others outliers. */
    private static final double USUAL = 0.45;
    /** Endpoints share histories beyond this number, so that arbitrary URLs cannot fill the memory. */
    private static final int HISTORIES = 61;

    private static final long PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /** After this time, a trial call no longer keeps the next one away. It may be a stream, or never be reported. */
    private static final long TRIAL_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** Ejections are extended by up to this fraction, so that many callers do not return at the same moment. */
    private static final double JITTER = 0.2;

    /** Calls that are cancelled sooner are more often hedged, or part of an aborted fan-out, than timed out. */
    private static final long MIN_TIMEOUT_NANOS = TimeUnit.MILLISECONDS.toNanos(400);

    private static final int FAILURES_TO_WIDEN = 20;
    private static final long WIDENED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /** How a call ended. */
    enum Outcome {
        SUCCEEDED,
        FAILED,
        UNREACHABLE,
        CANCELLED
    }

    private final OutlierDetectionOptions options;
    private final BalancerEnvironment environment;
    private final Runnable onEjection;
    private final AtomicReferenceArray<@Nullable EndpointHistory> histories = new AtomicReferenceArray<>(HISTORIES);
    /** When the result of {@link #review} becomes outdated. */
    private volatile long nextReviewAt;

    @GuardedBy("this")
    private double spareInstances;

    @GuardedBy("this")
    private double spareWeight;

    /** The instances that were still ejected at the last review. */
    @GuardedBy("this")
    private List<WeightedInstance> ejected = List.of();

    @GuardedBy("this")
    private boolean areMostUnreachable;

    /** Connection attempts that began before this time say nothing any more. */
    @GuardedBy("this")
    private long reconnectedAt;

    /** At all instances together. */
    @GuardedBy("this")
    private long failuresInARow;

    private volatile long widenedUntil;

    OutlierDetector(OutlierDetectionOptions options, BalancerEnvironment environment, Runnable onEjection) {
        this.options = options;
        this.environment = environment;
        this.onEjection = onEjection;
    }

    EndpointHistory historyOf(int endpoint) {
        int index = Math.floorMod(endpoint, HISTORIES);
        if (histories.get(index) == null) {
            histories.compareAndSet(index, null, new EndpointHistory());
        }
        return Objects.requireNonNull(histories.get(index));
    }

    /**
     * Returns whether an instance may take a call now. If it is on trial, the caller has then claimed the trial call.
     */
    boolean admit(CallStats instance, long now) {
        PickedInstance call = instance.unanswered();
        boolean isLate =
                call != null && now - call.sample().startedAt > call.history().slowNanos();
        return !instance.isPaused(now) && (!(isLate || instance.isOnTrial()) || examine(instance, now));
    }

    private synchronized boolean examine(CallStats instance, long now) {
        PickedInstance call = instance.unanswered();
        if (call != null && isEvidence(call) && !call.sample().isAdded) {
            Sample sample = call.sample();
            sample.nanos = now - sample.startedAt;
            if (call.history().isBad(sample) && call.history().probabilityOf(sample) <= EndpointHistory.RARE) {
                instance.pauseUntil(now + PAUSE_NANOS);
                judge(call, now);
            }
        }
        if (instance.isPaused(now)) {
            return false;
        }
        if (instance.isOnTrial()) {
            instance.pauseUntil(now + TRIAL_NANOS);
        }
        return true;
    }

    /** The calls that were in progress at an ejection must not cause another one. */
    private boolean isEvidence(PickedInstance call) {
        return options.maxEjectedShare() > 0
                && call.sample().startedAt > call.sample().instance.ejectedAt();
    }

    /** Returns whether a cancellation was probably the caller's timeout, which reactive clients report this way. */
    private static boolean isTimeout(PickedInstance call) {
        Sample sample = call.sample();
        return sample.nanos > Math.max(MIN_TIMEOUT_NANOS, call.history().slowNanos())
                && !sample.instance.hasSucceededSince(sample.startedAt);
    }

    synchronized void record(PickedInstance call, Outcome reported, long now) {
        Sample sample = call.sample();
        CallStats instance = sample.instance;
        sample.nanos = now - sample.startedAt;
        Outcome outcome = reported == Outcome.CANCELLED && isTimeout(call) ? Outcome.FAILED : reported;
        sample.isFailed = outcome == Outcome.FAILED;
        sample.isSucceeded = outcome == Outcome.SUCCEEDED;
        instance.callEnded(call, outcome == Outcome.SUCCEEDED && isEvidence(call), now);
        if (!isEvidence(call) || (outcome == Outcome.UNREACHABLE && sample.startedAt < reconnectedAt)) {
            return;
        }
        if (outcome == Outcome.SUCCEEDED || outcome == Outcome.FAILED) {
            countResponse(sample, now);
        }
        if (instance.isEjected()) {
            // It was called as a last resort.
            if (outcome == Outcome.SUCCEEDED) {
                instance.startTrial();
                nextReviewAt = 0;
            }
        } else if (outcome == Outcome.UNREACHABLE) {
            if (sample.nanos < EndpointHistory.TOLERANCE_NANOS) {
                // Trying again costs no call, so there is no reason to wait longer each time.
                instance.forgetEjections();
            }
            eject(instance, true, now);
        } else if (!sample.isAdded
                && (outcome != Outcome.CANCELLED || call.history().isBad(sample))) {
            // Any other late cancellation counts as a slow call.
            judge(call, now);
        } else if (sample.isFailed && instance.hasEnoughEvidence()) {
            // The call was already counted when it was late, but only a failure can displace another ejection.
            tryEject(call, now);
        }
    }

    @GuardedBy("this")
    private void countResponse(Sample call, long now) {
        if (!call.isFailed && areMostUnreachable && call.instance.wasUnreachable()) {
            // The cause was probably near the caller, and has ended for all instances.
            ejected.stream()
                    .map(WeightedInstance::stats)
                    .filter(CallStats::isUnreachable)
                    .forEach(CallStats::startTrial);
            reconnectedAt = now;
            nextReviewAt = 0;
        }
        call.instance.countResponse(call.isFailed, now);
        failuresInARow = call.isFailed ? failuresInARow + 1 : 0;
        if (failuresInARow >= FAILURES_TO_WIDEN) {
            widenedUntil = now + WIDENED_NANOS;
        }
    }

    /**
     * Returns whether all calls fail. Only a comparison with the other zones can then show that a whole zone is sick.
     */
    boolean needsMorePeers(long now) {
        return now < widenedUntil;
    }

    /** Returns whether the other instances would probably have failed this call too. */
    synchronized boolean isUsualFailure(PickedInstance call) {
        return call.sample().isFailed && call.history().isUsuallyFailing(call.sample().instance);
    }

    @GuardedBy("this")
    private void judge(PickedInstance call, long now) {
        EndpointHistory history = call.history();
        CallStats instance = call.sample().instance;
        double evidence = evidenceOf(call.sample(), history, now);
        history.add(call.sample());
        if (!instance.addEvidence(evidence, now) || !tryEject(call, now)) {
            instance.passTrial();
        }
    }

    @GuardedBy("this")
    private boolean tryEject(PickedInstance call, long now) {
        CallStats instance = call.sample().instance;
        boolean isAllowed = !instance.isEjected()
                && !call.history().arePeersAsBad(call.sample())
                && (trySpare(call.instance(), instance) || (call.sample().isFailed && tryReplace(call)));
        if (isAllowed) {
            eject(instance, false, now);
        }
        return isAllowed;
    }

    private static double evidenceOf(Sample call, EndpointHistory history, long now) {
        if (!history.isBad(call)) {
            return GOOD_CALL_EVIDENCE;
        }
        double probability = history.probabilityOf(call);
        if (!call.isFailed && (probability > USUAL || !call.instance.recordSlowCall(call.startedAt, now))) {
            return 0;
        }
        return Math.log(1 - SICK_FRACTION + SICK_FRACTION / probability);
    }

    @GuardedBy("this")
    private void eject(CallStats instance, boolean isUnreachable, long now) {
        double factor = 1 + JITTER * environment.random().getAsDouble();
        instance.eject(isUnreachable, (long) (options.baseEjectionTime().toNanos() * factor), now);
        nextReviewAt = 0;
        onEjection.run();
    }

    /** Counts an instance against the limit of ejections, if the other instances can take its calls. */
    @GuardedBy("this")
    private boolean trySpare(ServiceInstance instance, CallStats stats) {
        // An instance that fails every call has no capacity that could be lost.
        double weight = stats.failsEveryCall() ? 0 : instance.effectiveWeight();
        if (spareInstances < 1 || spareWeight < weight) {
            return false;
        }
        spareInstances--;
        spareWeight -= weight;
        return true;
    }

    /** Makes room for a failing instance at the cost of one that is only slow, or that may have recovered meanwhile. */
    @GuardedBy("this")
    private boolean tryReplace(PickedInstance failed) {
        CallStats failing = failed.sample().instance;
        for (WeightedInstance one : ejected) {
            CallStats other = one.stats();
            if (other.isEjected() && !other.isUnreachable() && other.isLikelyBetterThan(failing)) {
                other.startTrial();
                nextReviewAt = 0;
                spareInstances++;
                spareWeight += one.instance().effectiveWeight();
                return trySpare(failed.instance(), failing);
            }
        }
        return false;
    }

    boolean needsReview(long now) {
        return now >= nextReviewAt;
    }

    /** Ends the ejections whose time is over, and those that exceed the limit because other instances have gone. */
    synchronized void review(List<WeightedInstance> available, long now) {
        List<WeightedInstance> reachable =
                available.stream().filter(one -> !one.stats().isUnreachable()).toList();
        areMostUnreachable = 2
                        * available.stream()
                                .filter(one -> one.stats().wasUnreachable())
                                .count()
                > available.size();
        spareInstances = options.maxEjectedShare() * reachable.size();
        // The limit for weights is looser. It only prevents a small canary from inheriting all calls.
        spareWeight = (1 + options.maxEjectedShare())
                / 2
                * reachable.stream()
                        .mapToDouble(one -> one.instance().effectiveWeight())
                        .sum();
        long next = Long.MAX_VALUE;
        for (WeightedInstance one : available) {
            CallStats instance = one.stats();
            if (!instance.isEjected()) {
                continue;
            }
            if (now < instance.ejectedUntil() && (instance.isUnreachable() || trySpare(one.instance(), instance))) {
                next = Math.min(next, instance.ejectedUntil());
            } else {
                // The limit grows with an instance that may be reachable again.
                next = instance.isUnreachable() ? 0 : next;
                instance.startTrial();
            }
        }
        ejected = available.stream().filter(one -> one.stats().isEjected()).toList();
        nextReviewAt = next;
    }
}
