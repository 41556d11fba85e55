package dev.pharos.discovery.loadbalancer;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;

/**
 * The latest calls to one endpoint of a service, such as a URL or a gRPC method, at all instances. It tells how unusual
 * a failed or slow call is.
 *
 * <p>Guarded by the {@link OutlierDetector}, except for {@link #slowNanos()}.
 */
final class EndpointHistory {
    /** A call is rare if at most this fraction of the comparable calls were as bad. */
    static final double RARE = 0.05;

    private static final double HOPELESS = 0.8;
    private static final int CAPACITY = 128;
    private static final int ENOUGH_SAMPLES = CAPACITY / 2;
    private static final int SAMPLES_PER_UPDATE = 32;
    /** Differences below this are caused by scheduling and garbage collection as often as by a sick instance. */
    static final long TOLERANCE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /** The assumed fraction of bad calls while nothing is known. It has the weight of one call. */
    private static final double PRIOR = 0.2;

    private final List<Sample> samples = new ArrayList<>();
    private long added;
    private volatile long slowNanos = Long.MAX_VALUE;

    /** One call. An overdue call is added before it ends, and is updated when it does. */
    static final class Sample {
        final CallStats instance;
        final long startedAt;
        long nanos;
        boolean isFailed;
        boolean isSucceeded;
        boolean isAdded;

        Sample(CallStats instance, long startedAt) {
            this.instance = instance;
            this.startedAt = startedAt;
        }

        long endedAt() {
            return startedAt + nanos;
        }
    }

    /** Returns the duration from which a call is slow. */
    long slowNanos() {
        return slowNanos;
    }

    void add(Sample sample) {
        sample.isAdded = true;
        if (added < CAPACITY) {
            samples.add(sample);
        } else {
            samples.set((int) (added % CAPACITY), sample);
        }
        added++;
        if (added < SAMPLES_PER_UPDATE || added % SAMPLES_PER_UPDATE == 0) {
            updateSlowNanos();
        }
    }

    /** Uses the lower quartile, because the median may belong to the slow one of two instances. */
    private void updateSlowNanos() {
        long[] durations = new long[samples.size()];
        int count = 0;
        for (Sample sample : samples) {
            if (!sample.isFailed) {
                durations[count++] = sample.nanos;
            }
        }
        if (count > 0) {
            Arrays.sort(durations, 0, count);
            slowNanos = 2 * durations[count / 4] + TOLERANCE_NANOS;
        }
    }

    boolean isBad(Sample call) {
        return call.isFailed || call.nanos > slowNanos;
    }

    /** Estimates the probability that a call to a healthy instance is as bad as this failed or slow call. */
    double probabilityOf(Sample call) {
        if (call.isFailed) {
            return fraction(call.instance, other -> other.isFailed);
        }
        double similar = fraction(call.instance, other -> other.nanos >= call.nanos / 2);
        // Within a long tail, every call would look somewhat unusual if it set its own standard.
        return similar <= RARE ? similar : Math.max(similar, fraction(call.instance, other -> other.nanos > slowNanos));
    }

    /** An instance is compared with its peers. If those get few calls, it is also compared with its own past. */
    private double fraction(CallStats instance, Predicate<Sample> condition) {
        Predicate<Sample> isOfPeer = other -> other.instance != instance && other.instance.isInService();
        Predicate<Sample> isComparable = count(isOfPeer) > ENOUGH_SAMPLES
                ? isOfPeer
                : isOfPeer.or(other -> other.instance == instance && other.endedAt() < instance.doubtedSince());
        return (count(isComparable.and(condition)) + PRIOR) / (count(isComparable) + 1);
    }

    private int count(Predicate<Sample> condition) {
        int count = 0;
        for (Sample sample : samples) {
            count += condition.test(sample) ? 1 : 0;
        }
        return count;
    }

    /**
     * Returns whether other instances were called since this one fell under doubt, and all of those calls were as bad.
     */
    boolean arePeersAsBad(Sample call) {
        CallStats instance = call.instance;
        boolean wereCalled = false;
        for (Sample other : samples) {
            if (other.instance != instance && other.endedAt() > instance.doubtedSince()) {
                if (call.isFailed ? other.isSucceeded : !isBad(other)) {
                    return false;
                }
                wereCalled = true;
            }
        }
        return wereCalled;
    }

    /** Returns whether a call that has failed at this instance would almost certainly fail elsewhere too. */
    boolean isUsuallyFailing(CallStats instance) {
        return fraction(instance, other -> other.isFailed) > HOPELESS;
    }
}
