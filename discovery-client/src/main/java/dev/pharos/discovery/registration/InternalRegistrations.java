package dev.pharos.discovery.registration;

import dev.pharos.client.Client;
import dev.pharos.client.model.Endpoint;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.wire.Internal;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalRegistrations {
    private InternalRegistrations() {}

    public static Registration start(
            Client client,
            SharedSessions sessions,
            DiscoveryKeys keys,
            RegistrationRequest request,
            DiscoveryMetrics metrics) {
        return Registration.start(client, sessions, keys, request, metrics);
    }

    public static CompletableFuture<Void> whenClosed(Registration registration) {
        return registration.whenClosed();
    }

    public static boolean isUnusableFor(AdvertisedAddress address, List<Endpoint> registry) {
        return address.isUnusableFor(registry);
    }
}
