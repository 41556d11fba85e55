package dev.pharos.haproxy.registry;

import dev.pharos.discovery.model.InternalSnapshots;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;

/**
 * The instances of the site that a service would fail over to next. HAProxy has them as backup servers, so it can use
 * them as soon as its own checks fail, while the registry still lists the dead instances.
 *
 * <p>Their IDs differ from those that they have after the failover. HAProxy can add and remove a server while it runs,
 * but it needs a reload to turn a backup server into an ordinary one.
 */
public final class StandbyInstances {
    /** The name of a site has no dot, so no other imported instance has such an ID. */
    private static final String SUFFIX = ".standby";

    /** Each proxy checks them across the link between the sites, and needs them only for one TTL. */
    private static final int MAX_COUNT = 64;

    private StandbyInstances() {}

    static ServiceSnapshot addTo(ServiceSnapshot service) {
        ServiceSnapshot all = service;
        for (ServiceInstance instance : InternalSnapshots.standby(service).stream()
                .filter(ServiceInstance::isAvailable)
                .limit(MAX_COUNT)
                .toList()) {
            all = all.with(instance.withId(instance.id() + "@" + instance.site() + SUFFIX));
        }
        return all;
    }

    public static boolean isStandby(ServiceInstance instance) {
        return instance.id().endsWith(SUFFIX) && !instance.site().equals(SiteShare.LOCAL);
    }
}
