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
     * Returns a strategy that draws two instances by weight and picks the less loaded instance (power of two choices).
     * This strategy is a good default, especially if calls differ in duration.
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

    /** Returns a strategy that picks a random instance, in proportion to the weights. */
    static LoadBalancingStrategy weightedRandom() {
        return InstancePool::pickRandom;
    }

    /**
     * Returns a strategy that picks the instances in turn, regardless of their weights. Reuse the strategy, because it
     * remembers its position.
     */
    static LoadBalancingStrategy roundRobin() {
        AtomicInteger next = new AtomicInteger(ThreadLocalRandom.current().nextInt());
        return pool -> pool.get(Math.floorMod(next.getAndIncrement(), pool.size()));
    }

    /**
     * Returns a strategy that picks the same instance for the same key. If the key's {@code hashCode()} is the same in
     * every process, as it is for a string, all processes pick the same instance. The loss of an instance moves only
     * the keys of that instance.
     */
    static LoadBalancingStrategy consistentHash(Object key) {
        return pool -> pool.pickByHash(key);
    }

    /**
     * Returns a strategy that picks the same instance as long as that instance is available. Reuse the strategy,
     * because it remembers the instance. If several threads make the first choice concurrently, the last choice is
     * kept.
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
