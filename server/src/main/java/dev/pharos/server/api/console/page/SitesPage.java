package dev.pharos.server.api.console.page;

import dev.pharos.server.api.console.cluster.ClusterProblem;
import dev.pharos.server.api.console.cluster.ProblemKind;
import dev.pharos.wire.registry.DiscoveryJsonCodec;
import dev.pharos.wire.registry.DiscoveryKeys;
import dev.pharos.wire.registry.DiscoveryKeys.KeyType;
import dev.pharos.wire.registry.FailoverPolicy;
import dev.pharos.wire.registry.FailoverPolicy.Site;
import dev.pharos.wire.registry.InstanceAttributes;
import dev.pharos.wire.registry.ServiceInstance;
import dev.pharos.wire.registry.ServiceSettings;
import dev.pharos.wire.registry.SiteKeys;
import dev.pharos.wire.registry.SiteLink;
import dev.pharos.wire.registry.SiteShare;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** The links from other sites, and where the calls of the services with failover go once they have settled. */
final class SitesPage {
    private static final int MAX_LINK_KEYS = 1000;
    private static final int MAX_LINK_BYTES = 1 << 20;
    private static final int MAX_SERVICES = 500;

    private final PageRequest request;
    private final DiscoveryKeys registry;
    private final List<SiteLink> links;

    private SitesPage(PageRequest request) {
        this.request = request;
        this.registry = new RegistryReader(request).layout();
        this.links = readLinks(request.keys());
    }

    static List<SiteLink> readLinks(KeyReader keys) {
        Map<String, Bytes> values = new HashMap<>();
        long[] bytes = {0};
        keys.scan(KeyRange.prefix(Bytes.fromUtf8(SiteKeys.LINKS)), pair -> {
            bytes[0] += pair.encoded().length();
            values.put(pair.key().toUtf8(), pair.value());
            return values.size() < MAX_LINK_KEYS && bytes[0] < MAX_LINK_BYTES;
        });
        return SiteLink.readAll(values);
    }

    /** Returns the links that don't work. The first copy may take its time. */
    static List<ClusterProblem> problems(PageRequest request) {
        return readLinks(request.keys()).stream()
                .filter(link -> link.state() != SiteLink.State.CURRENT
                        && !link.problem().isEmpty())
                .map(link -> ClusterProblem.warning(
                        ProblemKind.LINK_STALE,
                        Map.of(
                                "site",
                                link.site(),
                                "prefix",
                                link.prefix(),
                                "state",
                                link.describe(momentOf(request)))))
                .toList();
    }

    private static Instant momentOf(PageRequest request) {
        return Instant.ofEpochMilli(request.moment().orElseGet(System::currentTimeMillis));
    }

    static JsonObjectBuilder render(PageRequest request) {
        return new SitesPage(request).render();
    }

    private JsonObjectBuilder render() {
        Instant now = momentOf(request);
        RegistryReader local = new RegistryReader(request);
        List<JsonObjectBuilder> services = new ArrayList<>();
        Optional<Bytes> stop = request.keys().walk(local.rangeOf(""), entry -> {
            local.parse(entry.key(), KeyType.SETTINGS)
                    .ifPresent(key -> describe(key.service(), local).ifPresent(services::add));
            return services.size() < MAX_SERVICES && !request.isFull();
        });
        return new JsonObjectBuilder()
                .with(
                        "links",
                        links.stream()
                                .map(link -> DiscoveryJsonCodec.toJson(link, now))
                                .toList())
                .with("services", services)
                .with("isIncomplete", stop.isPresent() || request.keys().isOutOfTime());
    }

    private Optional<JsonObjectBuilder> describe(String service, RegistryReader local) {
        FailoverPolicy policy = FailoverPolicy.of(new ServiceSettings(local.settingsOf(service)));
        if (!policy.isExported() && !policy.usesOtherSites()) {
            return Optional.empty();
        }
        List<Site> sites =
                policy.order().stream().map(site -> read(site, service)).toList();
        return Optional.of(new JsonObjectBuilder()
                .with("name", request.counted(service))
                .with("isExported", policy.isExported())
                .with(
                        "sites",
                        FailoverPolicy.divide(sites, Site::preferredCapacity).shares().stream()
                                .map(DiscoveryJsonCodec::toJson)
                                .toList()));
    }

    private Site read(String site, String service) {
        Optional<SiteLink> link = links.stream()
                .filter(one -> one.site().equals(site) && one.prefix().equals(registry.rootPrefix()))
                .findFirst();
        boolean isLocal = site.equals(SiteShare.LOCAL);
        RegistryReader reader =
                new RegistryReader(request.keys(), (isLocal ? registry : new SiteKeys(site).copyOf(registry)).folder());
        List<ServiceInstance> instances = new ArrayList<>();
        if (isLocal || link.filter(SiteLink::isUsable).isPresent()) {
            reader.forEachInstance(service, instance -> {
                // The attributes can be large, and don't matter here.
                instance.effective().ifPresent(one -> instances.add(one.withAttributes(InstanceAttributes.EMPTY)));
                return true;
            });
        }
        return new Site(
                site, link, FailoverPolicy.of(new ServiceSettings(reader.settingsOf(service))), instances, Set.of());
    }
}
