package dev.pharos.discovery.catalog;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.wire.Internal;
import java.util.Map;
import java.util.Set;

/**
 * A change of a {@link ServiceCatalog}: all services before and after it, by name.
 *
 * @param changed the names of the services that differ
 * @param revision the revision of the registry that {@code after} reflects
 * @hidden
 */
@Internal
public record CatalogUpdate(
        Map<String, ServiceSnapshot> before, Map<String, ServiceSnapshot> after, Set<String> changed, long revision) {}
