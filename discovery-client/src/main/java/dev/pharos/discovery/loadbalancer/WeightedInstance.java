package dev.pharos.discovery.loadbalancer;

import dev.pharos.formats.registry.ServiceInstance;

/** An instance that is a candidate for the next call. */
public final class WeightedInstance {
    private final ServiceInstance instance;
    private final double share;
    private final CallStats stats;

    WeightedInstance(ServiceInstance instance, double share, CallStats stats) {
        this.instance = instance;
        this.share = share;
        this.stats = stats;
    }

    public ServiceInstance instance() {
        return instance;
    }

    /** Returns the instance's share of the calls, relative to the other instances. */
    public double share() {
        return share;
    }

    /** Returns the statistics of this process's calls to the instance. */
    CallStats stats() {
        return stats;
    }

    /** Returns this process's load on the instance, relative to its share. */
    double load() {
        return stats.activeCalls() / share;
    }

    WeightedInstance scaled(double factor) {
        return new WeightedInstance(instance, share * factor, stats);
    }

    @Override
    public String toString() {
        return "WeightedInstance[" + instance.address() + ", share " + share + "]";
    }
}
