package dev.pharos.discovery.loadbalancer;

import dev.pharos.formats.registry.ServiceInstance;

/**
 * An instance that is a candidate for the next call.
 *
 * @param share the instance's share of the calls, relative to the other instances
 * @param stats the statistics of this process's calls to the instance
 */
public record WeightedInstance(ServiceInstance instance, double share, CallStats stats) {
    /** Returns this process's load on the instance, relative to its share. */
    double load() {
        return stats.activeCalls() / share;
    }

    WeightedInstance scaled(double factor) {
        return new WeightedInstance(instance, share * factor, stats);
    }
}
