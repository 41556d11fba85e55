package dev.pharos.discovery.catalog;

import dev.pharos.discovery.catalog.ServiceCatalog.SiteOverlay;
import dev.pharos.discovery.model.InternalSnapshots;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.internal.SiteDivision;
import dev.pharos.formats.internal.SiteDivision.Site;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.PrefixCache;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Adds the instances of other sites to the services that have failover enabled, with weights that give each site the
 * share of {@link SiteDivision#divide}. Every reader of a catalog therefore fails over in the same way, by following
 * the weights.
 *
 * <p>It watches nothing until a service has such a setting, and then only the sites that have a link.
 */
final class SiteFailover implements SiteOverlay {
    /** The largest weight while several sites get calls. It is high enough for small shares to survive rounding. */
    private static final int MAX_WEIGHT = 1000;

    private final ServiceCatalog catalog;
    private final String registryPrefix;

    /** The copies that were needed so far, by site. */
    private final Map<String, ServiceCatalog> copies = new HashMap<>();

    /** For each service that fails over, by site. */
    private final Map<String, Map<String, Recovery>> recoveries = new HashMap<>();

    private @Nullable PrefixCache links;

    /** A site loses capacity at once, and regains it at a steady rate. */
    private record Recovery(double regained, double capacity, long atNanos) {
        Recovery next(double newCapacity, long nowNanos, Duration returnTime) {
            double reached = Math.min(capacity, regained + (double) (nowNanos - atNanos) / returnTime.toNanos());
            return new Recovery(
                    returnTime.isZero() ? newCapacity : Math.min(newCapacity, reached), newCapacity, nowNanos);
        }
    }

    SiteFailover(ServiceCatalog catalog, String registryPrefix) {
        this.catalog = catalog;
        this.registryPrefix = registryPrefix;
    }

    @Override
    public ServiceSnapshot apply(String service, ServiceSnapshot local) {
        FailoverPolicy policy = FailoverPolicy.of(local.settings());
        if (!policy.usesOtherSites()) {
            recoveries.remove(service);
            return local;
        }
        Map<String, Recovery> before = recoveries.getOrDefault(service, Map.of());
        // Checked first, because a site that finishes loading after it was read would seem to have no capacity.
        List<String> newlyLoaded = policy.order().stream()
                .filter(name -> !before.containsKey(name) && isLoaded(name))
                .toList();
        List<Site> sites = policy.order().stream()
                .map(name ->
                        name.equals(SiteShare.LOCAL) ? siteOf(name, Optional.empty(), local) : remote(name, service))
                .toList();
        Map<String, Recovery> now = recover(before, sites, newlyLoaded, policy.returnTime());
        recoveries.put(service, now);
        if (now.values().stream().anyMatch(recovery -> recovery.regained() < recovery.capacity())) {
            catalog.evaluateLater(service);
        }
        SiteDivision division = SiteDivision.divide(
                sites,
                site -> now.containsKey(site.name()) ? now.get(site.name()).regained() : site.preferredCapacity());
        return InternalSnapshots.withSites(
                merge(local, sites, division), division.shares(), local, standbyOf(sites, division));
    }

    /** A drained site, or one whose link is broken, comes last. */
    private static Collection<ServiceInstance> standbyOf(List<Site> sites, SiteDivision division) {
        return IntStream.range(0, sites.size())
                .filter(i -> division.shares().get(i).share() == 0
                        && division.shares().get(i).available() > 0)
                .mapToObj(sites::get)
                .filter(site -> !site.name().equals(SiteShare.LOCAL))
                .min(Comparator.comparing(site -> site.preferredCapacity() == 0))
                .map(Site::instances)
                .orElse(List.of());
    }

    static Site siteOf(String name, Optional<SiteLink> link, ServiceSnapshot service) {
        return new Site(name, link, FailoverPolicy.of(service.settings()), service.instances(), service.preserved());
    }

    private Site remote(String name, String service) {
        Optional<SiteLink> link = linkOf(name);
        return siteOf(
                name,
                link,
                copyOf(name, link).map(copy -> copy.snapshot(service)).orElse(ServiceSnapshot.EMPTY));
    }

    private PrefixCache links() {
        if (links == null) {
            links = catalog.openLinks(SiteKeys.LINKS);
        }
        return links;
    }

    private Optional<SiteLink> linkOf(String site) {
        return ImportedSite.linkOf(links(), new SiteKeys(site), registryPrefix);
    }

    private Optional<ServiceCatalog> copyOf(String site, Optional<SiteLink> link) {
        return link.filter(SiteLink::isUsable).map(usable -> copies.computeIfAbsent(site, catalog::openCopy));
    }

    /** A site that is still loading has no recovery state, so a starting application does not ramp it up slowly. */
    private static Map<String, Recovery> recover(
            Map<String, Recovery> before, List<Site> sites, List<String> newlyLoaded, Duration returnTime) {
        Map<String, Recovery> after = new HashMap<>();
        long now = System.nanoTime();
        for (Site site : sites) {
            Recovery previous = before.get(site.name());
            double capacity = site.preferredCapacity();
            if (previous != null) {
                after.put(site.name(), previous.next(capacity, now, returnTime));
            } else if (newlyLoaded.contains(site.name())) {
                after.put(site.name(), new Recovery(capacity, capacity, now));
            }
        }
        return after;
    }

    private boolean isLoaded(String site) {
        return site.equals(SiteShare.LOCAL)
                ? catalog.hasRegistryResponded()
                : links().isReady()
                        && copyOf(site, linkOf(site))
                                .map(ServiceCatalog::isReady)
                                .orElse(true);
    }

    /** Sites without a share are left out, except that local instances stay listed, with the weight 0. */
    private static ServiceSnapshot merge(ServiceSnapshot local, List<Site> sites, SiteDivision division) {
        double[] factors = weightFactors(sites, division);
        ServiceSnapshot merged = local;
        for (int i = 0; i < factors.length; i++) {
            Site site = sites.get(i);
            boolean isLocal = site.name().equals(SiteShare.LOCAL);
            if (isLocal ? factors[i] == 1 && site.preserved().isEmpty() : factors[i] == 0) {
                continue;
            }
            for (ServiceInstance stored : site.instances()) {
                double weight = stored.weight() * factors[i];
                ServiceInstance instance = stored.withId(isLocal ? stored.id() : stored.id() + "@" + site.name())
                        .withWeight((int) Math.ceil(Math.min(weight, Math.max(MAX_WEIGHT, stored.weight()))));
                if (!site.preserved().contains(stored.id())) {
                    merged = merged.with(instance);
                } else {
                    merged = division.isCovered() ? merged.without(instance.id()) : merged.withPreserved(instance);
                }
            }
        }
        return merged;
    }

    /** Returns by how much the weights of each site are multiplied: by 1 if it gets all calls. */
    private static double[] weightFactors(List<Site> sites, SiteDivision division) {
        double[] factors =
                division.shares().stream().mapToDouble(SiteShare::share).toArray();
        if (Arrays.stream(factors).filter(share -> share > 0).count() < 2) {
            return factors;
        }
        double heaviest = 0;
        for (int i = 0; i < factors.length; i++) {
            Site site = sites.get(i);
            List<ServiceInstance> called = site.instances().stream()
                    .filter(one -> one.isAvailable()
                            && !(division.isCovered() && site.preserved().contains(one.id())))
                    .toList();
            if (factors[i] > 0) {
                factors[i] /= called.stream()
                        .mapToDouble(ServiceInstance::effectiveWeight)
                        .sum();
                int maxWeight =
                        called.stream().mapToInt(ServiceInstance::weight).max().orElse(0);
                heaviest = Math.max(heaviest, factors[i] * maxWeight);
            }
        }
        double scale = MAX_WEIGHT / heaviest;
        return Arrays.stream(factors).map(factor -> factor * scale).toArray();
    }

    @Override
    public Optional<CompletableFuture<?>> whenLoaded() {
        return Optional.ofNullable(links)
                .map(known -> known.ready().thenCompose(loaded -> allCopies(ServiceCatalog::ready)));
    }

    @Override
    public Optional<CompletableFuture<?>> syncAsync() {
        return Optional.ofNullable(links)
                .map(known -> known.syncAsync().thenCompose(synced -> allCopies(ServiceCatalog::syncAsync)));
    }

    @Override
    public Optional<String> rejection() {
        return Optional.ofNullable(links)
                .flatMap(PrefixCache::rejection)
                .or(() -> copies.values().stream()
                        .flatMap(copy -> copy.rejection().stream())
                        .findFirst());
    }

    private CompletableFuture<Void> allCopies(Function<ServiceCatalog, CompletableFuture<?>> action) {
        synchronized (catalog) {
            catalog.evaluateSites();
            return CompletableFuture.allOf(copies.values().stream().map(action).toArray(CompletableFuture<?>[]::new));
        }
    }

    @Override
    public void close() {
        Optional.ofNullable(links).ifPresent(PrefixCache::close);
        copies.values().forEach(ServiceCatalog::close);
    }
}
