package dev.pharos.discovery.loadbalancer;

import dev.pharos.formats.registry.ServiceInstance;

/**
 * An instance that may get the next call.
 *
 * @param share its share of the calls, relative to the others
 * @param stats this process's calls to it
 */
public record WeightedInstance(ServiceInstance instance, double share, CallStats stats) {
    /** Returns this process's load on the instance, relative to its share. */
    double load() {
        return (stats.load() + 1) / share;
    }
}
