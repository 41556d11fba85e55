package dev.pharos.discovery.model;

import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.ServiceSettings;
import dev.pharos.formats.registry.SiteShare;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.MapPSet;
import org.pcollections.TreePMap;

/**
 * The instances and settings of a service at one revision. Immutable; successive snapshots share what didn't change.
 */
public final class ServiceSnapshot {
    /** The snapshot of an unknown service. */
    public static final ServiceSnapshot EMPTY = new ServiceSnapshot(
            0, TreePMap.empty(), HashTreePSet.empty(), HashTreePSet.empty(), ServiceSettings.EMPTY, null, false, 0);

    private final long revision;
    private final TreePMap<String, ServiceInstance> byId;
    private final MapPSet<String> preserved;
    private final MapPSet<String> draining;
    private final ServiceSettings settings;
    private final @Nullable Sites sites;
    private final boolean isTruncated;
    private final long absentOverrideRevision;

    private record Sites(List<SiteShare> shares, ServiceSnapshot stored, Collection<ServiceInstance> standby) {}

    /** Computed on first use. */
    private volatile @Nullable List<ServiceInstance> available;

    private ServiceSnapshot(
            long revision,
            TreePMap<String, ServiceInstance> byId,
            MapPSet<String> preserved,
            MapPSet<String> draining,
            ServiceSettings settings,
            @Nullable Sites sites,
            boolean isTruncated,
            long absentOverrideRevision) {
        this.isTruncated = isTruncated;
        this.absentOverrideRevision = absentOverrideRevision;
        this.revision = revision;
        this.byId = byId;
        this.preserved = preserved;
        this.draining = draining;
        this.settings = settings;
        this.sites = sites;
    }

    /** Returns this snapshot with another revision. */
    public ServiceSnapshot withRevision(long newRevision) {
        return new ServiceSnapshot(
                newRevision, byId, preserved, draining, settings, sites, isTruncated, absentOverrideRevision);
    }

    /** Returns a copy of this snapshot in which the instance is added or replaced. */
    public ServiceSnapshot with(ServiceInstance instance) {
        String id = instance.id();
        MapPSet<String> nowDraining =
                instance.status() == InstanceStatus.DRAINING ? draining.plus(id) : draining.minus(id);
        return new ServiceSnapshot(
                revision,
                byId.plus(id, instance),
                preserved.minus(id),
                nowDraining,
                settings,
                sites,
                isTruncated,
                absentOverrideRevision);
    }

    public ServiceSnapshot with(ServiceSettings others) {
        return new ServiceSnapshot(
                revision, byId, preserved, draining, others, sites, isTruncated, absentOverrideRevision);
    }

    public ServiceSnapshot without(String id) {
        return new ServiceSnapshot(
                revision,
                byId.minus(id),
                preserved.minus(id),
                draining.minus(id),
                settings,
                sites,
                isTruncated,
                absentOverrideRevision);
    }

    /**
     * Returns a copy of this snapshot with an instance that the registry has lost, but that self-preservation keeps.
     */
    public ServiceSnapshot withPreserved(ServiceInstance lost) {
        return new ServiceSnapshot(
                revision,
                byId.plus(lost.id(), lost),
                preserved.plus(lost.id()),
                draining,
                settings,
                sites,
                isTruncated,
                absentOverrideRevision);
    }

    /** Returns this snapshot as the result of dividing the calls among sites. */
    ServiceSnapshot withSites(List<SiteShare> shares, ServiceSnapshot stored, Collection<ServiceInstance> standby) {
        return new ServiceSnapshot(
                revision,
                byId,
                preserved,
                draining,
                settings,
                new Sites(shares, stored, standby),
                isTruncated,
                absentOverrideRevision);
    }

    /** Returns this snapshot with another result of {@link #isTruncated}. */
    ServiceSnapshot withTruncated(boolean lacksRecords) {
        return new ServiceSnapshot(
                revision, byId, preserved, draining, settings, sites, lacksRecords, absentOverrideRevision);
    }

    ServiceSnapshot withAbsentOverride(long overrideRevision) {
        return new ServiceSnapshot(revision, byId, preserved, draining, settings, sites, isTruncated, overrideRevision);
    }

    /**
     * Returns the revision of the latest override of an instance that is not registered, or 0. Such an override need
     * not change the instances here, but its writer waits for all consumers, because some may preserve the instance.
     */
    long absentOverrideRevision() {
        return absentOverrideRevision;
    }

    /**
     * Returns whether records of the service were omitted because they exceed this process's memory limit for one
     * service. The instances in this snapshot can still be called.
     */
    public boolean isTruncated() {
        return isTruncated;
    }

    /**
     * Returns how calls are distributed among sites, and how up to date the data of each site is. The list is empty if
     * the service uses only the local site. The weights of the instances already reflect these shares.
     */
    public List<SiteShare> sites() {
        return sites == null ? List.of() : sites.shares();
    }

    /** Returns the instances of the other site that gets the calls next, if the current sites fail. */
    Collection<ServiceInstance> standby() {
        return sites == null ? List.of() : sites.standby();
    }

    /**
     * Returns this snapshot if an available instance matches the filter. Otherwise, it returns
     * {@link #withoutFailover}, in which matching instances that were avoided on suspicion alone are available again.
     */
    public ServiceSnapshot forFilter(Predicate<ServiceInstance> filter) {
        if (available().stream().anyMatch(filter)) {
            return this;
        }
        if (sites != null) {
            return sites.stored().forFilter(filter);
        }
        ServiceSnapshot result = this;
        for (ServiceInstance instance : instances()) {
            if (Presence.of(instance) == Presence.AVOIDED && filter.test(instance)) {
                result = result.with(Presence.asLastResort(instance));
            }
        }
        return result;
    }

    /** Returns the service as it would be without failover to other sites. */
    public ServiceSnapshot withoutFailover() {
        return sites == null ? this : sites.stored();
    }

    /** Returns the registry's revision of the last change. */
    public long revision() {
        return revision;
    }

    /** Returns all instances, whatever their status, ordered by id. */
    public Collection<ServiceInstance> instances() {
        return byId.values();
    }

    /** Returns the instances that get calls. */
    public List<ServiceInstance> available() {
        List<ServiceInstance> result = available;
        if (result == null) {
            result = byId.values().stream().filter(ServiceInstance::isAvailable).toList();
            available = result;
        }
        return result;
    }

    public Optional<ServiceInstance> find(String id) {
        return Optional.ofNullable(byId.get(id));
    }

    /**
     * Returns the ids of the instances that the registry has lost, but that self-preservation keeps because too many
     * instances were lost at once.
     */
    public Set<String> preserved() {
        return preserved;
    }

    /** Returns the ids of the instances that are finishing their calls and are about to stop. */
    public Set<String> draining() {
        return draining;
    }

    public ServiceSettings settings() {
        return settings;
    }

    public int size() {
        return byId.size();
    }

    /** Returns whether the service has neither instances nor settings. A truncated snapshot is never empty. */
    public boolean isEmpty() {
        return byId.isEmpty() && settings.values().isEmpty() && !isTruncated;
    }

    @Override
    public String toString() {
        String preservedText = preserved.isEmpty() ? "" : ", lost by the registry but preserved: " + preserved.size();
        return "instances: " + size() + ", available: " + available().size() + preservedText
                + (isTruncated ? ", truncated" : "") + ", revision: " + revision;
    }
}
