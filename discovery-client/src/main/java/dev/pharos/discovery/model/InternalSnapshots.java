package dev.pharos.discovery.model;

import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.wire.Internal;
import java.util.Collection;
import java.util.List;

/**
 * Gives other Pharos packages access to the internals of this package.
 *
 * @hidden
 */
@Internal
public final class InternalSnapshots {
    private InternalSnapshots() {}

    public static ServiceSnapshot withSites(
            ServiceSnapshot snapshot,
            List<SiteShare> shares,
            ServiceSnapshot stored,
            Collection<ServiceInstance> standby) {
        return snapshot.withSites(shares, stored, standby);
    }

    public static ServiceSnapshot withTruncated(ServiceSnapshot snapshot, boolean lacksRecords) {
        return snapshot.withTruncated(lacksRecords);
    }

    public static ServiceSnapshot withAbsentOverride(ServiceSnapshot snapshot, long revision) {
        return snapshot.withAbsentOverride(revision);
    }

    public static long absentOverrideRevision(ServiceSnapshot snapshot) {
        return snapshot.absentOverrideRevision();
    }

    public static Collection<ServiceInstance> standby(ServiceSnapshot snapshot) {
        return snapshot.standby();
    }
}
