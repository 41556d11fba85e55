package dev.pharos.haproxy.sync;

import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Isolates services that make the configuration invalid, so that one service can't block the updates of all others.
 * Such a service keeps its last accepted settings, or its whole last accepted state, until the rejected part changes.
 * Not thread-safe.
 */
final class ServiceQuarantine {
    private RegistrySnapshot accepted = RegistrySnapshot.EMPTY;
    private boolean isBlank = true;
    private final Map<String, Hold> holds = new TreeMap<>();

    /** The part of a service that is held back. */
    enum Scope {
        SETTINGS,
        /** Settings and instances. A service that has never been accepted is left out. */
        STATE;

        String text() {
            return name().toLowerCase(Locale.ROOT);
        }

        private boolean isSame(ServiceSnapshot one, ServiceSnapshot other) {
            return one.settings().equals(other.settings())
                    && (this == SETTINGS || List.copyOf(one.instances()).equals(List.copyOf(other.instances())));
        }
    }

    private record Hold(Scope scope, ServiceSnapshot rejected, String reason) {}

    /** Returns a copy of the snapshot in which accepted parts replace the quarantined ones. */
    RegistrySnapshot apply(RegistrySnapshot snapshot) {
        holds.entrySet()
                .removeIf(hold ->
                        !hold.getValue().scope().isSame(hold.getValue().rejected(), snapshot.members(hold.getKey())));
        SortedMap<String, ServiceSnapshot> services = new TreeMap<>(snapshot.services());
        holds.forEach((service, hold) -> {
            ServiceSnapshot last = accepted.members(service);
            if (hold.scope() == Scope.SETTINGS) {
                services.put(service, snapshot.members(service).with(last.settings()));
            } else if (accepted.services().containsKey(service)) {
                services.put(service, last);
            } else {
                services.remove(service);
            }
        });
        return new RegistrySnapshot(snapshot.revision(), services, snapshot.prefixes(), snapshot.claims());
    }

    /**
     * Returns the services in which this part has changed since it was accepted, and isn't held yet. Those with the
     * newest claim for a port or host come last.
     */
    List<String> suspects(RegistrySnapshot snapshot, Scope scope) {
        Map<String, Integer> order = new HashMap<>();
        snapshot.claims().stream()
                .filter(claim -> claim.kind() != Kind.NAME)
                .forEach(claim -> order.putIfAbsent(claim.service(), order.size()));
        Set<String> services = new TreeSet<>(snapshot.services().keySet());
        if (scope == Scope.STATE) {
            // A template may need a service that has disappeared.
            services.addAll(accepted.services().keySet());
        }
        RegistrySnapshot shielded = apply(snapshot);
        return services.stream()
                .filter(service -> !scope.isSame(shielded.members(service), accepted.members(service)))
                .sorted(Comparator.comparingInt(service -> order.getOrDefault(service, -1)))
                .toList();
    }

    /** Puts this part of these services into quarantine. */
    void hold(RegistrySnapshot snapshot, List<String> services, Scope scope, String reason) {
        services.forEach(service -> holds.put(service, new Hold(scope, snapshot.members(service), reason)));
    }

    /** Ends the quarantine of these services. */
    void release(List<String> services) {
        services.forEach(holds::remove);
    }

    /** Records the snapshot of an accepted configuration. */
    void accept(RegistrySnapshot shielded) {
        accepted = shielded;
        isBlank = false;
    }

    /** Returns whether no configuration has been accepted since the start. */
    boolean isBlank() {
        return isBlank;
    }

    /** Returns the services in quarantine, with the reasons. */
    SortedMap<String, String> held() {
        SortedMap<String, String> reasons = new TreeMap<>();
        holds.forEach((service, hold) ->
                reasons.put(service, "cannot apply the new " + hold.scope().text() + ": " + hold.reason()));
        return reasons;
    }
}
