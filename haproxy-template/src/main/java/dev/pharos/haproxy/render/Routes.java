package dev.pharos.haproxy.render;

import dev.pharos.haproxy.registry.Claim;
import dev.pharos.haproxy.registry.Claim.Kind;
import dev.pharos.haproxy.registry.RegistrySnapshot;
import dev.pharos.haproxy.registry.SettingTypes;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The routing table: the service for each prefix of a request's host and path, of which HAProxy takes the longest. A
 * name such as {@code shop} claims the prefixes {@code shop/} and {@code shop.}, even while it has no use for them. The
 * oldest claim gets its prefix with everything below it; a later one only gets a part if the holder shares with it.
 * But the name {@code shop.admin} needs no consent of {@code shop}, because operators grant names.
 */
final class Routes {
    private final RegistrySnapshot snapshot;

    /** The services by their prefixes, including those that they don't use. */
    private final NavigableMap<String, String> holders = new TreeMap<>();

    private final Map<String, String> routes = new HashMap<>();
    private final ServiceRejections rejected = new ServiceRejections();

    private Routes(RegistrySnapshot snapshot) {
        this.snapshot = snapshot;
    }

    static Routes of(RegistrySnapshot snapshot) {
        Set<Claim> asked = new LinkedHashSet<>();
        snapshot.services().forEach((name, service) -> asked.addAll(Claim.of(name, service.settings())));
        Set<Claim> known = new HashSet<>(snapshot.claims());
        Set<Claim> inOrder = new LinkedHashSet<>();
        Set<String> withHosts = new HashSet<>();
        for (Claim claim : asked) {
            if (claim.kind() == Kind.HOST) {
                withHosts.add(claim.service());
            } else if (!known.contains(claim)) {
                inOrder.add(claim);
            }
        }
        inOrder.addAll(snapshot.claims());
        inOrder.removeIf(claim -> claim.kind() != Kind.NAME && !asked.contains(claim));
        inOrder.addAll(asked);
        Routes routes = new Routes(snapshot);
        for (Claim claim : inOrder) {
            String service = claim.service();
            if (claim.kind() == Kind.HOST) {
                routes.take(claim.value(), claim, true);
            } else if (claim.kind() == Kind.NAME) {
                boolean isUsed = asked.contains(claim)
                        && !withHosts.contains(service)
                        && Claim.isRouted(snapshot.members(service).settings());
                routes.take(claim.value() + "/", claim, isUsed);
                routes.take(claim.value() + ".", claim, isUsed);
            }
        }
        return routes;
    }

    private void take(String prefix, Claim claim, boolean isUsed) {
        String service = claim.service();
        // Only the prefix of another name can be shorter than that of a name.
        Optional<String> holder = (claim.kind() == Kind.NAME
                        ? Optional.ofNullable(holders.get(prefix))
                        : holderOf(prefix))
                .filter(other -> !isSharing(other, service));
        if (holder.isEmpty()) {
            holders.put(prefix, service);
        }
        if (isUsed && holder.isPresent()) {
            reject(service, prefix, holder.get());
            rejected.add(service, "to allow it, give %s the setting share-with=%s".formatted(holder.get(), service));
        } else if (isUsed) {
            routes.put(prefix, service);
            holders.subMap(prefix, prefix + Character.MAX_VALUE).forEach((below, earlier) -> {
                if (routes.containsKey(below) && !isSharing(service, earlier)) {
                    reject(service, below, earlier);
                }
            });
        }
    }

    private Optional<String> holderOf(String prefix) {
        for (int length = prefix.length(); length > 0; length--) {
            String holder = holders.get(prefix.substring(0, length));
            if (holder != null) {
                return Optional.of(holder);
            }
        }
        return Optional.empty();
    }

    private boolean isSharing(String holder, String service) {
        String guests =
                snapshot.members(holder).settings().get(SettingTypes.SHARE_WITH).orElse("");
        return holder.equals(service) || SettingTypes.items(guests).contains(service);
    }

    private void reject(String service, String prefix, String holder) {
        rejected.add(service, "cannot receive requests for %s: %s claimed them first".formatted(prefix, holder));
    }

    /**
     * Returns the routes for templates, with the {@code prefix} and the {@code id} of the service. They are sorted, so
     * that the age of the claims alone never changes a file.
     */
    List<Map<String, Object>> lines() {
        List<Map.Entry<String, String>> all = new ArrayList<>(routes.entrySet());
        all.sort(Map.Entry.<String, String>comparingByValue()
                .thenComparing(Map.Entry.<String, String>comparingByKey().reversed()));
        return all.stream()
                .map(route -> Map.<String, Object>of("prefix", route.getKey(), "id", SafeNames.of(route.getValue())))
                .toList();
    }

    /** Returns the services that don't get some of their requests, with the reasons. */
    SortedMap<String, String> rejected() {
        return rejected.toMap();
    }
}
