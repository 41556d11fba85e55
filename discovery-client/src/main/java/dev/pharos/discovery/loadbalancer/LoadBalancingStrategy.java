package dev.pharos.discovery.loadbalancer;

import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

/** Chooses the instance for a call. Must be thread-safe and must not block. */
@FunctionalInterface
public interface LoadBalancingStrategy {
    WeightedInstance choose(InstancePool pool);

    /**
     * Draws two instances by weight and picks the less loaded one (power of two choices). A good default, especially if
     * calls differ in length.
     */
    static LoadBalancingStrategy minLoaded() {
        return pool -> {
            WeightedInstance one = pool.pickRandom();
            WeightedInstance other = pool.pickRandom();
            // The first draw alone chooses the site, so that each one gets its share.
            return other.load() < one.load()
                            && other.instance().site().equals(one.instance().site())
                    ? other
                    : one;
        };
    }

    /** Picks a random instance, in proportion to the weights. */
    static LoadBalancingStrategy weightedRandom() {
        return InstancePool::pickRandom;
    }

    /** Picks the instances in turn, whatever their weight. Reuse the strategy: it remembers the position. */
    static LoadBalancingStrategy roundRobin() {
        AtomicInteger next = new AtomicInteger(ThreadLocalRandom.current().nextInt());
        return pool -> pool.get(Math.floorMod(next.getAndIncrement(), pool.size()));
    }

    /** Picks the same instance for the same key, in every process. The loss of an instance moves only its own keys. */
    static LoadBalancingStrategy consistentHash(Object key) {
        return pool -> pool.pickByHash(key);
    }

    /**
     * Picks the same instance as long as it is available. Reuse the strategy: it remembers the instance. If several
     * threads make the first choice at once, the last one's remains.
     */
    static LoadBalancingStrategy sticky() {
        AtomicReference<String> lastId = new AtomicReference<>("");
        return pool -> pool.find(Objects.requireNonNull(lastId.get())).orElseGet(() -> {
            WeightedInstance next = pool.pickRandom();
            lastId.set(next.instance().id());
            return next;
        });
    }
}
