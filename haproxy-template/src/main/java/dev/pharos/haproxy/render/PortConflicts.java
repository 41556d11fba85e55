package dev.pharos.haproxy.render;

import dev.pharos.haproxy.config.Bind;
import dev.pharos.haproxy.config.HaproxyConfig;
import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.HostResolver;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Finds services whose port is already in use. HAProxy accepts a configuration that binds an address twice, and the
 * kernel then distributes the connections among both sections.
 */
final class PortConflicts {
    private final Map<Bind, String> unavailable;
    private final List<Bind> taken = new ArrayList<>();
    private final Map<String, List<Bind>> wanted = new TreeMap<>();
    private final SortedMap<String, String> rejected = new TreeMap<>();
    private Optional<String> ambiguity = Optional.empty();

    private PortConflicts(Map<Bind, String> unavailable) {
        this.unavailable = unavailable;
    }

    /**
     * Finds the conflicts in a configuration.
     *
     * @param unavailable the addresses that HAProxy couldn't bind, with the reasons
     */
    static PortConflicts find(String config, RegistrySnapshot snapshot, Map<Bind, String> unavailable) {
        PortConflicts conflicts = new PortConflicts(unavailable);
        conflicts.collect(config, snapshot);
        Set<String> inOrder = new LinkedHashSet<>();
        snapshot.claims().stream()
                .filter(claim -> claim.kind() == Kind.PORT)
                .forEach(claim -> inOrder.add(claim.service()));
        inOrder.retainAll(conflicts.wanted.keySet());
        inOrder.addAll(conflicts.wanted.keySet());
        inOrder.forEach(conflicts::checkBinds);
        return conflicts;
    }

    /**
     * Returns the services that don't get their port, with the reasons. The first service that asked for a port keeps
     * it. Addresses of the configuration itself have priority over all services.
     */
    SortedMap<String, String> rejected() {
        return rejected;
    }

    /** Describes two sections that bind the same address if neither belongs to a service that could go without it. */
    Optional<String> ambiguity() {
        return ambiguity;
    }

    private void collect(String config, RegistrySnapshot snapshot) {
        Map<String, Claim> claims = new HashMap<>();
        snapshot.services()
                .forEach((name, serviceSnapshot) -> Claim.of(name, serviceSnapshot.settings()).stream()
                        .filter(claim -> claim.kind() == Kind.PORT)
                        .forEach(claim -> claims.put(SafeNames.of(name), claim)));
        List<Bind> binds = HaproxyConfig.of(config).binds();
        Set<String> sections = new HashSet<>();
        binds.forEach(bind -> sections.add(bind.section().name()));
        for (Bind bind : binds) {
            Optional<Claim> claim = Optional.ofNullable(
                            claims.get(bind.section().name()))
                    .or(() -> bind.section()
                            .setting("default_backend")
                            .filter(backend -> !sections.contains(backend))
                            .map(claims::get)
                            .filter(candidate -> isMadeFrom(candidate, bind)));
            claim.ifPresentOrElse(
                    of -> wanted.computeIfAbsent(of.service(), first -> new ArrayList<>())
                            .add(bind),
                    () -> reserveStaticBind(bind));
        }
    }

    /** A frontend may forward to a service without having its port from the settings of that service. */
    private static boolean isMadeFrom(Claim port, Bind bind) {
        return (":" + bind.address()).endsWith(":" + port.value());
    }

    private void reserveStaticBind(Bind bind) {
        for (Bind other : taken) {
            if (ambiguity.isEmpty() && bind.isSameAs(other) && isAmbiguous(bind, other)) {
                ambiguity = Optional.of(bind.section().label() + " binds " + bind.address() + ", and so does "
                        + other.section().label()
                        + "; connections would be split between them, so change one of the addresses");
            }
        }
        taken.add(bind);
    }

    /** A section may bind an address several times, for several threads. */
    private static boolean isAmbiguous(Bind one, Bind other) {
        return one.section() != other.section()
                || one.options().contains("ssl") != other.options().contains("ssl");
    }

    private void checkBinds(String service) {
        for (Bind bind : wanted.getOrDefault(service, List.of())) {
            obstacle(bind)
                    .ifPresent(reason ->
                            rejected.putIfAbsent(service, "cannot use port %s: %s".formatted(bind.address(), reason)));
        }
        // Reserve the port even if it is unavailable now, or a later service would get it and then lose it again.
        taken.addAll(wanted.getOrDefault(service, List.of()));
    }

    private Optional<String> obstacle(Bind bind) {
        Optional<String> outside = unavailable.entrySet().stream()
                .filter(other -> other.getKey().isSameAs(bind))
                .map(Map.Entry::getValue)
                .findFirst();
        return outside.or(() -> taken.stream()
                .filter(other -> other.firstPort() <= bind.lastPort() && bind.firstPort() <= other.lastPort())
                .filter(other -> !areApart(bind, other))
                .map(other -> other.section().label() + " claimed " + other.address() + " first")
                .findFirst());
    }

    /**
     * Two owners only share a port number with different IP addresses of one family. A client may take either family
     * for a name, and a host name may stand for any address.
     */
    private static boolean areApart(Bind one, Bind other) {
        List<InetAddress> specific = Stream.of(one, other)
                .flatMap(bind -> HostResolver.parseAddress(bind.host()).stream())
                .filter(address -> !address.isAnyLocalAddress())
                .distinct()
                .toList();
        return specific.size() == 2
                && specific.get(0).getAddress().length == specific.get(1).getAddress().length;
    }
}
