package dev.pharos.formats.registry;

import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * The settings of a service for failover between sites. This class also contains the function that divides the
 * service's calls among the sites. Invalid settings are treated as missing. Instances are immutable.
 *
 * @param isExported whether other sites may copy the service
 * @param order the sites that receive calls, in order of preference, including {@link SiteShare#LOCAL}
 * @param minInstances how many available instances this site needs to keep all its calls, or 0 if not set
 * @param isDrained whether this site receives calls only if no other site can take them
 * @param returnTime how long a site takes to get all its calls back
 */
public record FailoverPolicy(
        boolean isExported, List<String> order, int minInstances, boolean isDrained, Duration returnTime) {
    /** The setting that {@code pharos sites drain} writes. */
    public static final String DRAINED = "site-drained";

    /** The maximum load of preferred instances, as a multiple of their usual number of calls, as in Envoy. */
    public static final double MAX_LOAD_FACTOR = 1.4;

    private static final Duration DEFAULT_RETURN_TIME = Duration.ofSeconds(30);
    private static final int MAX_SITES = 8;

    private record Rule(String description, Predicate<String> test) {}

    private static final Rule SWITCH = new Rule("true or false", Set.of("true", "false")::contains);
    private static final Map<String, Rule> RULES = Map.of(
            "export",
            SWITCH,
            DRAINED,
            SWITCH,
            "home",
            new Rule("a site name, such as eu-1", SiteKeys::isName),
            "failover",
            new Rule("a list of up to " + MAX_SITES + " site names, such as eu-1,us-1", FailoverPolicy::isSiteList),
            "min-instances",
            new Rule("an integer between 1 and 9999999", text -> text.matches("[1-9]\\d{0,6}")),
            "return-time",
            new Rule("a duration, such as 0s, 30s or 5m", text -> text.matches("\\d{1,4}[smh]")));

    private static boolean isSiteList(String text) {
        List<String> names = List.of(text.split(",", MAX_SITES + 1));
        return names.size() <= MAX_SITES && names.stream().allMatch(SiteKeys::isName);
    }

    /**
     * Returns the reason why a setting is invalid. The result is empty if the setting is valid or does not concern
     * sites.
     */
    public static Optional<String> findError(String name, String value) {
        return Optional.ofNullable(RULES.get(name))
                .filter(rule -> !rule.test().test(value))
                .map(rule -> name + " must be " + rule.description() + ": " + value);
    }

    public static FailoverPolicy of(ServiceSettings settings) {
        Function<String, Optional<String>> valid = name ->
                settings.get(name).filter(value -> findError(name, value).isEmpty());
        Set<String> order = new LinkedHashSet<>();
        valid.apply("home").ifPresent(order::add);
        order.add(SiteShare.LOCAL);
        valid.apply("failover").ifPresent(names -> order.addAll(List.of(names.split(",", -1))));
        return new FailoverPolicy(
                valid.apply("export").map(Boolean::parseBoolean).orElse(false),
                List.copyOf(order),
                valid.apply("min-instances").map(Integer::parseInt).orElse(0),
                valid.apply(DRAINED).map(Boolean::parseBoolean).orElse(false),
                valid.apply("return-time").map(GoDuration::parse).orElse(DEFAULT_RETURN_TIME));
    }

    /** Returns whether calls may go to other sites. */
    public boolean usesOtherSites() {
        return order.size() > 1;
    }

    /**
     * A service in one site.
     *
     * @param policy from the service's settings in that site
     * @param held the ids of the instances that the registry has lost, and that a caller still keeps
     * @hidden
     */
    @Internal
    public record Site(
            String name,
            Optional<SiteLink> link,
            FailoverPolicy policy,
            Collection<ServiceInstance> instances,
            Set<String> held) {
        private Stream<ServiceInstance> available() {
            return instances.stream().filter(one -> one.isAvailable() && !held.contains(one.id()));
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
                            / MAX_LOAD_FACTOR;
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
     * The distribution of the calls among the sites.
     *
     * @param shares in the order of the sites. They add up to 1, unless no site has an instance that takes calls
     * @param isCovered whether the registered instances can take all calls, so that held instances are not needed
     * @hidden
     */
    @Internal
    public record Division(List<SiteShare> shares, boolean isCovered) {}

    /**
     * Divides the calls. Each site in turn takes as many of the remaining calls as it has capacity for. If the total
     * capacity is too small, all sites are overloaded equally. If the total capacity is 0, the last resorts are, in
     * this order: drained sites, sites with a broken link, which may be gone, and held instances.
     *
     * @param regained for each site, how much of its {@link Site#preferredCapacity} may be used so far
     * @hidden
     */
    @Internal
    public static Division divide(List<Site> sites, ToDoubleFunction<Site> regained) {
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
        return new Division(List.copyOf(result), isCovered);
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
