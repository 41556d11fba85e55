package dev.pharos.discovery;

import dev.pharos.client.Client;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.wire.Internal;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalDiscovery {
    private InternalDiscovery() {}

    public static DiscoveryClient newClient(Client client, DiscoveryOptions options, Optional<Path> defaultCache) {
        return DiscoveryClient.of(client, options, defaultCache);
    }

    public static ServiceCatalog catalog(DiscoveryClient discovery) {
        return discovery.catalog();
    }
}
