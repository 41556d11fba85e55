package dev.pharos.server.api.console.page;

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
    private static final int MAX_SERVICES = 500;

    private final PageRequest request;
    private final DiscoveryKeys registry;
    private final List<SiteLink> links;

    private SitesPage(PageRequest request) {
        this.request = request;
        this.registry = new RegistryReader(request).layout();
        Map<String, Bytes> values = new HashMap<>();
        request.keys().scan(KeyRange.prefix(Bytes.fromUtf8(SiteKeys.LINKS)), pair -> {
            values.put(
                    request.counted(pair.key().toUtf8()),
                    Bytes.fromUtf8(request.counted(pair.value().toUtf8())));
            return values.size() < MAX_LINK_KEYS && !request.isFull();
        });
        this.links = SiteLink.readAll(values);
    }

    static JsonObjectBuilder render(PageRequest request) {
        return new SitesPage(request).render();
    }

    private JsonObjectBuilder render() {
        Instant now = Instant.ofEpochMilli(request.moment().orElseGet(System::currentTimeMillis));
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
