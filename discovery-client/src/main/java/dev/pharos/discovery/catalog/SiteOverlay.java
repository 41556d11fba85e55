package dev.pharos.discovery.catalog;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.SiteShare;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/** Changes the services of a {@link ServiceCatalog} by what is known of other sites. Guarded by its monitor. */
interface SiteOverlay {
    /** Changes nothing. */
    SiteOverlay NONE = (service, stored) -> stored;

    /** Returns the service as callers see it. It is called after each change of the stored one. */
    ServiceSnapshot apply(String service, ServiceSnapshot stored);

    /** Completes when the registry has sent what the services so far need. Empty if they need nothing. */
    default Optional<CompletableFuture<?>> whenLoaded() {
        return Optional.empty();
    }

    /** Completes when the overlay knows all changes made before this call. Empty if it follows none. */
    default Optional<CompletableFuture<?>> syncAsync() {
        return Optional.empty();
    }

    /** Returns the site of all services, if the catalog is one of another site. Needs no monitor. */
    default Optional<SiteShare> source() {
        return Optional.empty();
    }

    /** Returns why the registry refuses to send the keys about other sites; empty if it doesn't. */
    default Optional<String> refusal() {
        return Optional.empty();
    }

    default void close() {}
}
