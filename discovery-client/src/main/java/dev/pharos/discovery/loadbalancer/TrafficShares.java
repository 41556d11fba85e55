package dev.pharos.discovery.loadbalancer;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Divides the calls among the instances of one snapshot, by weight, status, age and zone. */
record TrafficShares(ServiceSnapshot snapshot, LoadBalancerOptions options) {
    private static final double MIN_SLOW_START_FACTOR = 0.1;

    /**
     * Returns the available and the avoided instances that match the filter, with their shares before any preference is
     * applied.
     */
    List<WeightedInstance> available(Function<ServiceInstance, CallStats> stats, long nowMillis) {
        List<ServiceInstance> instances = snapshot.instances().stream()
                .map(Presence::asLastResort)
                .filter(ServiceInstance::isAvailable)
                .filter(options.filter())
                .toList();
        // If all instances are new, none needs to be spared, and their zone has its full capacity.
        double oldest = instances.stream()
                .mapToDouble(instance -> slowStartFactor(instance, nowMillis))
                .max()
                .orElse(1);
        return instances.stream()
                .map(instance -> new WeightedInstance(
                        instance,
                        instance.effectiveWeight() * slowStartFactor(instance, nowMillis) / oldest,
                        stats.apply(instance)))
                .toList();
    }

    /** Returns whether the shares still change with time. */
    boolean hasSlowStart(long nowMillis) {
        return snapshot.available().stream().anyMatch(instance -> slowStartFactor(instance, nowMillis) < 1);
    }

    private double slowStartFactor(ServiceInstance instance, long nowMillis) {
        double slowStartMillis = options.slowStart().toMillis();
        double ageMillis = nowMillis - instance.registeredAt().toEpochMilli();
        return slowStartMillis == 0 ? 1 : Math.max(MIN_SLOW_START_FACTOR, Math.min(1, ageMillis / slowStartMillis));
    }

    /** Leaves out the instances that are avoided on suspicion, unless there are no others. */
    static List<WeightedInstance> trusted(List<WeightedInstance> candidates) {
        List<WeightedInstance> trusted = candidates.stream()
                .filter(one -> Presence.of(one.instance()) != Presence.AVOIDED)
                .toList();
        return trusted.isEmpty() ? candidates : trusted;
    }

    /** Prefers registered instances to lost ones, and the caller's zone to other zones. */
    List<WeightedInstance> preferred(List<WeightedInstance> candidates) {
        return preferZone(prefer(
                one -> !snapshot.preserved().contains(one.instance().id()),
                share(candidates, any -> true),
                candidates));
    }

    private List<WeightedInstance> preferZone(List<WeightedInstance> candidates) {
        if (options.zone().isEmpty()) {
            return candidates;
        }
        double usualShare = snapshot.instances().stream()
                .filter(options.filter())
                .filter(instance -> instance.site().equals(SiteShare.LOCAL) && isInPreferredZone(instance))
                .mapToDouble(ServiceInstance::weight)
                .sum();
        if (snapshot.sites().isEmpty()) {
            return prefer(one -> isInPreferredZone(one.instance()), usualShare, candidates);
        }
        // Zones divide the calls that stay in this site, and leave the shares of the others as they are.
        Predicate<WeightedInstance> isLocal = one -> one.instance().site().equals(SiteShare.LOCAL);
        List<WeightedInstance> local = prefer(
                one -> isInPreferredZone(one.instance()),
                usualShare,
                candidates.stream().filter(isLocal).toList());
        double factor = share(candidates, isLocal) / share(local, isLocal);
        return Stream.concat(
                        local.stream().map(one -> one.scaled(factor)),
                        candidates.stream().filter(isLocal.negate()))
                .toList();
    }

    /**
     * Prefers some instances. The other instances receive only the calls that exceed the preferred capacity.
     *
     * @param usualShare the total weight of the preferred instances when all are available
     */
    private static List<WeightedInstance> prefer(
            Predicate<WeightedInstance> isPreferred, double usualShare, List<WeightedInstance> candidates) {
        double own = share(candidates, isPreferred);
        double others = share(candidates, isPreferred.negate());
        double keptShare = usualShare == 0 ? 0 : Math.min(1, FailoverPolicy.MAX_LOAD_FACTOR * own / usualShare);
        if (keptShare == 0 || others == 0) {
            return candidates;
        }
        double factor = (1 - keptShare) / keptShare * own / others;
        return candidates.stream()
                .map(one -> isPreferred.test(one) ? one : one.scaled(factor))
                .filter(one -> one.share() > 0)
                .toList();
    }

    private static double share(List<WeightedInstance> candidates, Predicate<WeightedInstance> filter) {
        return candidates.stream()
                .filter(filter)
                .mapToDouble(WeightedInstance::share)
                .sum();
    }

    private boolean isInPreferredZone(ServiceInstance instance) {
        return instance.attributes().zone().equals(options.zone());
    }
}
