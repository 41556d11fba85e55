package dev.pharos.discovery.catalog;

import dev.pharos.client.model.KeyValue;
import dev.pharos.discovery.catalog.ServiceCatalog.SiteOverlay;
import dev.pharos.discovery.model.InternalSnapshots;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.internal.SiteDivision;
import dev.pharos.formats.internal.SiteDivision.Site;
import dev.pharos.formats.registry.InternalRegistryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Shows the copy of another site's services while its link allows that. */
final class ImportedSite implements SiteOverlay {
    private final SiteKeys site;
    private final String registryPrefix;
    private final PrefixCache links;

    ImportedSite(ServiceCatalog catalog, SiteKeys site, String registryPrefix) {
        this.site = site;
        this.registryPrefix = registryPrefix;
        this.links = catalog.openLinks(site.linkPrefix());
    }

    @Override
    public ServiceSnapshot apply(String service, ServiceSnapshot stored) {
        Optional<SiteLink> link = linkOf(links, site, registryPrefix).filter(SiteLink::isUsable);
        if (link.isEmpty() || stored.isEmpty()) {
            return ServiceSnapshot.EMPTY;
        }
        List<Site> alone = List.of(SiteFailover.siteOf(site.site(), link, stored));
        return InternalSnapshots.withSites(
                stored, SiteDivision.divide(alone, Site::preferredCapacity).shares(), stored, List.of());
    }

    @Override
    public Optional<String> rejection() {
        return links.rejection();
    }

    static Optional<SiteLink> linkOf(PrefixCache links, SiteKeys site, String registryPrefix) {
        PrefixSnapshot keys = links.snapshot();
        return InternalRegistryKeys.readLink(
                site, registryPrefix, key -> keys.get(key).map(KeyValue::value));
    }

    @Override
    public Optional<CompletableFuture<?>> whenLoaded() {
        return Optional.of(links.ready());
    }

    @Override
    public Optional<CompletableFuture<?>> syncAsync() {
        return Optional.of(links.syncAsync());
    }

    @Override
    public Optional<SiteShare> source() {
        return Optional.of(new SiteShare(site.site(), 0, 0, 0, false, false, linkOf(links, site, registryPrefix)));
    }

    @Override
    public void close() {
        links.close();
    }
}
