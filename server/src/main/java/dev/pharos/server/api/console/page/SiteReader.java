package dev.pharos.server.api.console.page;

import dev.pharos.formats.internal.SiteDivision;
import dev.pharos.formats.internal.SiteDivision.Site;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.FailoverPolicy;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Reads the links from other sites, and divides the calls of a service among the sites as its callers do. */
final class SiteReader {
    private static final int MAX_LINK_KEYS = 1000;
    private static final int MAX_LINK_BYTES = 1 << 20;

    private final KeyReader keys;
    private final RegistryReader local;
    private final List<SiteLink> links;
    private Map.@Nullable Entry<String, FailoverPolicy> lastPolicy;

    SiteReader(KeyReader keys, RegistryReader local) {
        this.keys = keys;
        this.local = local;
        this.links = readLinks(keys);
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

    List<SiteLink> links() {
        return links;
    }

    FailoverPolicy policyOf(String service) {
        // Callers make several queries about one service before they move to the next.
        if (lastPolicy == null || !lastPolicy.getKey().equals(service)) {
            lastPolicy = Map.entry(service, FailoverPolicy.of(new ServiceSettings(local.settingsOf(service))));
        }
        return lastPolicy.getValue();
    }

    /** Returns the steady-state distribution of a service's calls among the sites. */
    List<SiteShare> sharesOf(String service) {
        List<Site> sites = policyOf(service).order().stream()
                .map(site -> read(site, service))
                .toList();
        return SiteDivision.divide(sites, Site::preferredCapacity).shares();
    }

    private Site read(String site, String service) {
        DiscoveryKeys registry = local.layout();
        Optional<SiteLink> link = links.stream()
                .filter(one -> one.site().equals(site) && one.prefix().equals(registry.rootPrefix()))
                .findFirst();
        boolean isLocal = site.equals(SiteShare.LOCAL);
        RegistryReader reader = isLocal
                ? local
                : new RegistryReader(keys, new SiteKeys(site).copyOf(registry).root());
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
