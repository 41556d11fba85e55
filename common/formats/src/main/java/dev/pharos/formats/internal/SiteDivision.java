package dev.pharos.formats.internal;

import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The distribution of the calls among the sites.
 *
 * @param shares in the order of the sites. They add up to 1, unless no site has an instance that takes calls
 * @param isCovered whether the registered instances can take all calls, so that preserved instances are not needed
 */
public record SiteDivision(List<SiteShare> shares, boolean isCovered) {
    /**
     * A service in one site.
     *
     * @param policy from the service's settings in that site
     * @param preserved the ids of the instances that the registry has lost, and that a caller still keeps
     */
    public record Site(
            String name,
            Optional<SiteLink> link,
            FailoverPolicy policy,
            Collection<ServiceInstance> instances,
            Set<String> preserved) {
        private Stream<ServiceInstance> available() {
            return instances.stream().filter(one -> one.isAvailable() && !preserved.contains(one.id()));
        }

        /** Returns the fraction of all calls that its registered instances can take, from 0 to 1. */
        private double capacity() {
            double present =
                    available().mapToDouble(one -> one.status().weightFactor()).sum();
            double needed = policy.minInstances() > 0
                    ? policy.minInstances()
                    : instances.stream()
                                    .filter(one -> one.isAvailable() || one.status() == InstanceStatus.FAILING)
                                    .count()
                            / FailoverPolicy.MAX_LOAD_FACTOR;
            return present == 0 ? 0 : Math.min(1, present / needed);
        }

        private boolean isStale() {
            return link.filter(known -> known.state() != SiteLink.State.CURRENT).isPresent();
        }

        /** Returns the capacity of the site, or 0 if the other sites take precedence. */
        public double preferredCapacity() {
            return policy.isDrained() || isStale() ? 0 : capacity();
        }
    }

    /**
     * Divides the calls. Each site in turn takes as many of the remaining calls as it has capacity for. If the total
     * capacity is too small, all sites are overloaded equally. If the total capacity is 0, the last resorts are, in
     * this order: drained sites, sites with a broken link, which may be gone, and preserved instances.
     *
     * @param regained for each site, how much of its {@link Site#preferredCapacity} may be used so far
     */
    public static SiteDivision divide(List<Site> sites, ToDoubleFunction<Site> regained) {
        double[] shares = new double[sites.size()];
        fill(shares, sites, regained);
        double total = fill(shares, sites, Site::preferredCapacity);
        if (total == 0) {
            total = fill(shares, sites, site -> site.isStale() ? 0 : site.capacity());
        }
        if (total == 0) {
            total = fill(shares, sites, Site::capacity);
        }
        boolean isCovered = total > 0.999;
        if (total == 0) {
            total = fill(
                    shares, sites, site -> site.instances().stream().anyMatch(ServiceInstance::isAvailable) ? 1 : 0);
        }
        List<SiteShare> result = new ArrayList<>();
        for (int i = 0; i < shares.length; i++) {
            Site site = sites.get(i);
            result.add(new SiteShare(
                    site.name(),
                    total == 0 ? 0 : shares[i] / total,
                    site.preferredCapacity(),
                    (int) site.available().count(),
                    site.policy().isDrained(),
                    site.policy().isExported(),
                    site.link()));
        }
        return new SiteDivision(List.copyOf(result), isCovered);
    }

    /** Raises the shares in their order, each up to its limit, until they add up to 1. Returns their sum. */
    private static double fill(double[] shares, List<Site> sites, ToDoubleFunction<Site> limit) {
        double total = Arrays.stream(shares).sum();
        for (int i = 0; i < shares.length && total < 0.999; i++) {
            double more = Math.max(0, Math.min(1 - total, limit.applyAsDouble(sites.get(i)) - shares[i]));
            shares[i] += more;
            total += more;
        }
        return total;
    }
}
