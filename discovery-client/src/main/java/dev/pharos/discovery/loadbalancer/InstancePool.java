package dev.pharos.discovery.loadbalancer;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.DoubleSupplier;
import java.util.stream.Stream;

/**
 * The instances from which a {@link LoadBalancingStrategy} chooses. A pool is never empty, and its instances do not
 * change.
 */
public final class InstancePool {
    private static final double DOUBLE_UNIT = 0x1.0p-53;
    /**
     * The fractional part of the golden ratio, whose multiples are spread more evenly than those of any other number.
     */
    private static final long GOLDEN_RATIO = 0x9e3779b97f4a7c15L;

    private final AtomicInteger activeCalls;
    private final DoubleSupplier random;
    private final AtomicLong sequence;
    private final WeightedInstance[] instances;
    /** The cumulative shares, up to and including each index. */
    private final double[] cumulativeShares;
    /**
     * Divides the total share into as many equal parts as there are instances, and has the index at which each part
     * starts. Most draws need no further search.
     */
    private final int[] startIndexes;

    /** @param activeCalls the load balancer's count of calls in progress */
    InstancePool(List<WeightedInstance> instances, AtomicInteger activeCalls, DoubleSupplier random) {
        this.activeCalls = activeCalls;
        this.random = random;
        this.sequence = new AtomicLong(mix(Double.doubleToLongBits(random.getAsDouble())));
        this.instances = instances.toArray(WeightedInstance[]::new);
        this.cumulativeShares = new double[this.instances.length];
        double sum = 0;
        for (int i = 0; i < cumulativeShares.length; i++) {
            sum += this.instances[i].share();
            cumulativeShares[i] = sum;
        }
        this.startIndexes = new int[cumulativeShares.length];
        int index = 0;
        for (int part = 0; part < startIndexes.length; part++) {
            while (index < cumulativeShares.length - 1 && cumulativeShares[index] <= sum * part / startIndexes.length) {
                index++;
            }
            startIndexes[part] = index;
        }
    }

    public int size() {
        return instances.length;
    }

    public WeightedInstance get(int index) {
        return instances[index];
    }

    Stream<WeightedInstance> stream() {
        return Arrays.stream(instances);
    }

    public Optional<WeightedInstance> find(String id) {
        return stream().filter(instance -> instance.instance().id().equals(id)).findFirst();
    }

    /** Picks a random instance, in proportion to the shares. */
    public WeightedInstance pickRandom() {
        return pickAt(random.getAsDouble());
    }

    /**
     * Picks the instances in turn, in proportion to the shares. Loads are compared only if the instance has more calls
     * in progress than chance explains, because a comparison of small counts would distort the shares.
     */
    WeightedInstance pickLightlyLoaded() {
        WeightedInstance next = pickAt((sequence.addAndGet(GOLDEN_RATIO) >>> 11) * DOUBLE_UNIT);
        double fairCalls = activeCalls.get() * next.share() / totalShare();
        if (next.stats().activeCalls() <= fairCalls + Math.sqrt(fairCalls) + 1) {
            return next;
        }
        WeightedInstance other = pickRandom();
        // The first draw alone chooses the site, so that each one gets its share.
        return other.load() < next.load()
                        && other.instance().site().equals(next.instance().site())
                ? other
                : next;
    }

    private double totalShare() {
        return cumulativeShares[cumulativeShares.length - 1];
    }

    /** @param position from 0, inclusive, to 1, exclusive */
    private WeightedInstance pickAt(double position) {
        double sum = position * totalShare();
        int index = startIndexes[(int) (position * startIndexes.length)];
        while (index < cumulativeShares.length - 1 && cumulativeShares[index] <= sum) {
            index++;
        }
        return instances[index];
    }

    /**
     * Picks an instance by rendezvous hashing. A key maps to the same instance as long as that instance is available,
     * and keys are distributed in proportion to the weights. Each instance gets a score from the key and its id, and
     * the highest score wins. The loss of an instance therefore moves only the keys of that instance.
     */
    public WeightedInstance pickByHash(Object key) {
        long hash = mix(key.hashCode());
        WeightedInstance chosen = instances[0];
        double maxScore = Double.NEGATIVE_INFINITY;
        for (WeightedInstance instance : instances) {
            long instanceHash = mix(hash ^ mix(instance.instance().id().hashCode()));
            double score = -instance.instance().weight() / Math.log(((instanceHash >>> 11) + 0.5) * DOUBLE_UNIT);
            if (score > maxScore) {
                maxScore = score;
                chosen = instance;
            }
        }
        return chosen;
    }

    /** Spreads differences over all bits (the final steps of SplitMix64). */
    private static long mix(long bits) {
        long mixed = bits + GOLDEN_RATIO;
        mixed = (mixed ^ (mixed >>> 30)) * 0xbf58476d1ce4e5b9L;
        mixed = (mixed ^ (mixed >>> 27)) * 0x94d049bb133111ebL;
        return mixed ^ (mixed >>> 31);
    }

    @Override
    public String toString() {
        return "InstancePool of " + size() + " instances";
    }
}
