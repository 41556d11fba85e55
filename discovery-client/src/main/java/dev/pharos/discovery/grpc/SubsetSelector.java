package dev.pharos.discovery.grpc;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/**
 * Deterministic subsetting: limits a channel to 100 instances if a service has more. Each channel gets another subset,
 * so that all instances get their share of calls. When instances come or go, a subset hardly changes.
 *
 * @param seed random, one per channel
 */
record SubsetSelector(long seed) {
    static final int MAX_INSTANCES = 100;

    /**
     * Selects up to 100 callable instances, and the same proportion of the others, so that the proportions of the zones
     * stay the same.
     */
    ServiceSnapshot select(ServiceSnapshot all, Set<String> callable) {
        if (callable.size() <= MAX_INSTANCES) {
            return all;
        }
        List<ServiceInstance> ranked = all.instances().stream()
                .sorted(Comparator.comparingLong(this::rank))
                .toList();
        ServiceSnapshot subset = all;
        int selected = 0;
        for (ServiceInstance instance : ranked) {
            if (selected == MAX_INSTANCES) {
                subset = subset.without(instance.id());
            } else if (callable.contains(instance.id())) {
                selected++;
            }
        }
        return subset;
    }

    private long rank(ServiceInstance instance) {
        return new SplittableRandom(seed ^ instance.id().hashCode()).nextLong();
    }
}
