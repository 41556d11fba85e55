package dev.pharos.haproxy.registry;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.ServiceSettings;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The data for templates at one moment: services and plain keys. Immutable.
 *
 * @param revision the revision of the last change
 * @param services the services by name
 * @param prefixes the plain keys by their prefix
 * @param claims the ports and hosts that services ask for, the oldest claim first
 */
public record RegistrySnapshot(
        long revision,
        SortedMap<String, ServiceSnapshot> services,
        SortedMap<String, NavigableMap<String, PlainKey>> prefixes,
        List<Claim> claims) {
    public static final RegistrySnapshot EMPTY = new RegistrySnapshot(0, new TreeMap<>(), new TreeMap<>(), List.of());

    public RegistrySnapshot {
        services = Collections.unmodifiableSortedMap(services);
        prefixes = Collections.unmodifiableSortedMap(prefixes);
        claims = List.copyOf(claims);
    }

    /** Returns a copy with these claims, the oldest first. */
    public RegistrySnapshot withClaims(List<Claim> inOrder) {
        return new RegistrySnapshot(revision, services, prefixes, inOrder);
    }

    /** Returns a copy in which these services don't ask for dedicated ports. */
    public RegistrySnapshot withoutPorts(Collection<String> names) {
        SortedMap<String, ServiceSnapshot> others = new TreeMap<>(services);
        for (String name : names) {
            ServiceSnapshot snapshot = members(name);
            Map<String, String> settings = new TreeMap<>(snapshot.settings().values());
            settings.remove(Claim.PORT);
            others.put(name, snapshot.with(new ServiceSettings(settings)));
        }
        return new RegistrySnapshot(revision, others, prefixes, claims);
    }

    /** Returns a copy with another state of a service. */
    public RegistrySnapshot with(String service, ServiceSnapshot snapshot) {
        SortedMap<String, ServiceSnapshot> others = new TreeMap<>(services);
        others.put(service, snapshot);
        return new RegistrySnapshot(Math.max(revision, snapshot.revision()), others, prefixes, claims);
    }

    /** Returns a copy without a service. */
    public RegistrySnapshot without(String service) {
        SortedMap<String, ServiceSnapshot> others = new TreeMap<>(services);
        others.remove(service);
        return new RegistrySnapshot(revision, others, prefixes, claims);
    }

    /** Returns a copy with the plain keys of a prefix. */
    public RegistrySnapshot with(String prefix, List<PlainKey> keys) {
        NavigableMap<String, PlainKey> byKey = new TreeMap<>();
        keys.forEach(key -> byKey.put(key.key(), key));
        SortedMap<String, NavigableMap<String, PlainKey>> others = new TreeMap<>(prefixes);
        others.put(prefix, Collections.unmodifiableNavigableMap(byKey));
        long newest = keys.stream().mapToLong(PlainKey::revision).max().orElse(0);
        return new RegistrySnapshot(Math.max(revision, newest), services, others, claims);
    }

    public ServiceSnapshot members(String service) {
        return services.getOrDefault(service, ServiceSnapshot.EMPTY);
    }

    /** Returns the keys with this prefix in their order; empty if the snapshot doesn't cover the prefix. */
    public Optional<SortedMap<String, PlainKey>> keysWithPrefix(String prefix) {
        return prefixes.entrySet().stream()
                .filter(entry -> prefix.startsWith(entry.getKey()))
                .findFirst()
                .map(Map.Entry::getValue)
                .map(keys -> keys.subMap(prefix, true, prefix + Character.MAX_VALUE, false));
    }

    /** A key-value pair of the store that doesn't belong to the services. */
    public record PlainKey(String key, String value, long revision) {}
}
