package dev.pharos.agent.dns;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.agent.drain.DelegatedAcks;
import dev.pharos.client.Client;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.runtime.process.ToolMetrics;
import dev.pharos.runtime.process.ToolMetrics.Sample;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The services of this site, and those of each site that a link imports, whichever agent runs it. Thread-safe. */
public final class SiteIndexes implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(SiteIndexes.class.getName());

    /** Consul's name for a datacenter that has none. */
    private static final String DEFAULT_NAME = "dc1";

    private final Client client;
    private final String name;
    private final DiscoveryKeys keys;
    private final Path directory;
    private final int maxCopiedKeys;
    private final CatalogBudget budget;
    private final DelegatedAcks acks;
    private final ServiceIndex local;
    private final Optional<PrefixCache> linkKeys;
    private final Map<String, ServiceIndex> imported = new ConcurrentHashMap<>();
    private volatile List<SiteLink> links = List.of();

    @GuardedBy("this")
    private boolean isClosed;

    /**
     * Starts to follow the registry.
     *
     * @param site the name of this site. Without a name, no other sites are followed, and the user needs no grants
     *     for them
     * @param directory holds the copies on disk
     */
    public SiteIndexes(
            Client client,
            Optional<String> site,
            DiscoveryKeys keys,
            Path directory,
            int maxCopiedKeys,
            CatalogBudget budget,
            DelegatedAcks acks)
            throws IOException {
        this.acks = acks;
        this.budget = budget;
        this.client = client;
        this.name = new SiteKeys(site.orElse(DEFAULT_NAME)).site();
        this.keys = keys;
        this.directory = directory;
        this.maxCopiedKeys = maxCopiedKeys;
        this.local = open(SiteShare.LOCAL, name + ".services");
        this.linkKeys = site.map(named -> PrefixCache.open(client, SiteKeys.LINKS, directory.resolve("sites.links")));
        linkKeys.ifPresent(cache -> {
            onLinks(cache.snapshot());
            Subscription unused = cache.addListener(update -> onLinks(update.after()));
        });
    }

    private ServiceIndex open(String site, String file) throws IOException {
        return new ServiceIndex(
                client,
                new FollowedServices.Options(site, keys, directory.resolve(file), maxCopiedKeys, budget),
                site.equals(SiteShare.LOCAL) ? acks::onChange : (service, changed) -> {});
    }

    /** Returns the acknowledgements for the services of this site. */
    public DelegatedAcks acks() {
        return acks;
    }

    /** The index of a site whose link was removed stays, and is empty. */
    private synchronized void onLinks(PrefixSnapshot snapshot) {
        links = SiteLink.readAll(snapshot.keyValues().stream()
                .collect(Collectors.toMap(pair -> pair.key().toUtf8(), KeyValue::value, (one, other) -> one)));
        for (SiteLink link : links) {
            if (!isClosed && link.prefix().equals(keys.rootPrefix()) && !imported.containsKey(link.site())) {
                try {
                    imported.put(link.site(), open(link.site(), link.site() + ".imported"));
                } catch (IOException failure) {
                    LOG.log(System.Logger.Level.WARNING, "cannot follow the site {0}: {1}", link.site(), failure);
                }
            }
        }
    }

    public String name() {
        return name;
    }

    public ServiceIndex local() {
        return local;
    }

    Optional<ServiceIndex> imported(String site) {
        return Optional.ofNullable(imported.get(site));
    }

    /** Returns all services of a site, if its whole registry is copied. */
    public Optional<ServiceCatalog> catalog(String site) {
        return (site.equals(name) ? Optional.of(local) : imported(site))
                .flatMap(index -> index.followed().catalog());
    }

    public Stream<SiteLink> links() {
        return linkKeys.stream().flatMap(cache -> links.stream().map(link -> link.seenAfter(cache.age())));
    }

    /** Returns the link for the services of a site. */
    Optional<SiteLink> link(String site) {
        return links().filter(link -> link.site().equals(site) && link.prefix().equals(keys.rootPrefix()))
                .findFirst();
    }

    /** Declares the metrics of all links of this site, and of where calls go. */
    public void addMetrics(ToolMetrics metrics) {
        metrics.addTruncatedServices(budget::truncatedServices);
        metrics.add(
                "preserved_instances",
                "Instances that DNS still returns after a mass loss in the registry.",
                () -> (double) local.services().values().stream()
                        .flatMap(service -> service.own().stream())
                        .filter(ServiceIndex.Instance::isPreserved)
                        .count());
        metrics.addSamples(
                "link_state",
                "1 for the present state of each link: waiting, current, stale or dropped.",
                () -> links().map(link -> new Sample(
                                Map.of(
                                        "site", link.site(),
                                        "prefix", link.prefix(),
                                        "state", link.state().text()),
                                1))
                        .toList());
        metrics.addSamples(
                "link_age_seconds",
                "Upper bound on the seconds since the source site last confirmed the copy.",
                () -> links().map(link -> new Sample(
                                Map.of("site", link.site(), "prefix", link.prefix()),
                                link.age(Instant.now())
                                        .map(age -> (double) age.toSeconds())
                                        .orElse(Double.POSITIVE_INFINITY)))
                        .toList());
        metrics.addSamples("site_share", "Fraction of a service's calls that goes to a site.", () -> {
            List<Sample> samples = new ArrayList<>();
            local.services().forEach((service, known) -> {
                for (SiteShare share : known.sites()) {
                    String site = share.site().equals(SiteShare.LOCAL) ? name : share.site();
                    samples.add(new Sample(Map.of("service", service, "site", site), share.share()));
                }
            });
            return samples;
        });
    }

    @Override
    public void close() {
        synchronized (this) {
            isClosed = true;
        }
        linkKeys.ifPresent(PrefixCache::close);
        imported.values().forEach(ServiceIndex::close);
        local.close();
    }
}
