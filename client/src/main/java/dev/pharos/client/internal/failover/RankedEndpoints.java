package dev.pharos.client.internal.failover;

import dev.pharos.client.model.Endpoint;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The known members in this client's order of preference. The order comes from rendezvous hashing with a random seed
 * per client: clients spread evenly over the members, and a member that is added or removed doesn't change the order of
 * the others. Configured endpoints are never removed; they come after those from the member list. A client that
 * is configured with a single member, such as the one on its own machine, prefers that member.
 *
 * <p>Any thread may read. Changes are made on the scheduler's thread.
 */
public final class RankedEndpoints<M extends MemberConnection> {

    private final Function<Endpoint, M> connector;
    private final long seed;
    private volatile List<M> members = List.of();

    public RankedEndpoints(List<Endpoint> configured, Function<Endpoint, M> connector, long seed) {
        this.connector = connector;
        this.seed = seed;
        update(configured, List.of());
    }

    /** Returns all members, the preferred one first. */
    List<M> members() {
        return members;
    }

    /** Replaces the configured endpoints, and the members from the member list. */
    void update(List<Endpoint> configured, List<Endpoint> discovered) {
        Map<String, Endpoint> byAddress = new LinkedHashMap<>();
        if (configured.size() == 1 && discovered.containsAll(configured)) {
            byAddress.put(configured.get(0).address(), configured.get(0));
        }
        ranked(discovered).forEach(endpoint -> byAddress.putIfAbsent(endpoint.address(), endpoint));
        ranked(configured).forEach(endpoint -> byAddress.putIfAbsent(endpoint.address(), endpoint));
        Map<String, M> existing = new LinkedHashMap<>();
        members.forEach(member -> existing.put(member.endpoint().address(), member));
        List<M> updated = new ArrayList<>();
        byAddress.forEach((address, endpoint) -> {
            M connection = existing.remove(address);
            updated.add(connection == null ? connector.apply(endpoint) : connection);
        });
        members = List.copyOf(updated);
        existing.values().forEach(MemberConnection::shutdown);
    }

    private List<Endpoint> ranked(List<Endpoint> endpoints) {
        return endpoints.stream().sorted(Comparator.comparingLong(this::rank)).toList();
    }

    /** The last step of splitmix64, seeded per client: it changes all bits even if addresses differ only slightly. */
    private long rank(Endpoint endpoint) {
        long hash = seed + endpoint.address().hashCode() * 0x9e3779b97f4a7c15L;
        hash = (hash ^ (hash >>> 30)) * 0xbf58476d1ce4e5b9L;
        hash = (hash ^ (hash >>> 27)) * 0x94d049bb133111ebL;
        return hash ^ (hash >>> 31);
    }

    /** Returns the members that this client prefers to the given one. */
    List<M> preferredOver(@Nullable M member) {
        int index = member == null ? 0 : members.indexOf(member);
        return index < 0 ? members : members.subList(0, index);
    }

    /** Returns all members, beginning with the given one. */
    List<M> startingWith(@Nullable M first) {
        List<M> ordered = new ArrayList<>(members);
        if (first != null && ordered.remove(first)) {
            ordered.add(0, first);
        }
        return ordered;
    }
}
