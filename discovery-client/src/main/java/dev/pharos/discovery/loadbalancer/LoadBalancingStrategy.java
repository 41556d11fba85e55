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
     * Returns whether calls should stay with their instance while it stalls briefly or is on trial. They then move only
     * while the instance is ejected or unavailable.
     */
    default boolean hasAffinity() {
        return false;
    }

    /**
     * Returns the default strategy. It picks the instances in proportion to their weights. If an instance has clearly
     * more than its share of the calls in progress, it draws a second instance and picks the less loaded one.
     */
    static LoadBalancingStrategy minLoaded() {
        return InstancePool::pickLightlyLoaded;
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
     * every process, as it is for a string, all processes that use the same instances pick the same one. The loss of an
     * instance moves only the keys of that instance.
     */
    static LoadBalancingStrategy consistentHash(Object key) {
        return withAffinity(pool -> pool.pickByHash(key));
    }

    /**
     * Returns a strategy that picks the same instance as long as that instance is available. Reuse the strategy,
     * because it remembers the instance. If several threads make the first choice concurrently, the last choice is
     * kept.
     */
    static LoadBalancingStrategy sticky() {
        AtomicReference<String> lastId = new AtomicReference<>("");
        return withAffinity(
                pool -> pool.find(Objects.requireNonNull(lastId.get())).orElseGet(() -> {
                    WeightedInstance next = pool.pickRandom();
                    lastId.set(next.instance().id());
                    return next;
                }));
    }

    private static LoadBalancingStrategy withAffinity(LoadBalancingStrategy strategy) {
        return new LoadBalancingStrategy() {
            @Override
            public WeightedInstance choose(InstancePool pool) {
                return strategy.choose(pool);
            }

            @Override
            public boolean hasAffinity() {
                return true;
            }
        };
    }
}
