package dev.pharos.agent.compat.consul;

import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceStatus;
import dev.pharos.formats.registry.ServiceInstance;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The services of one site, with the indexes of blocking queries. Belongs to the event loop.
 *
 * <p>An index is the revision of a change with five more digits, so it is also valid at any other agent. The digits
 * count changes that have no revision, such as the end of a hold after a mass loss, or a shift between sites. A start
 * may bring such changes, too, so the first index ends with the second of the day.
 */
final class IndexedCatalog {
    private static final long STEPS_OF_A_REVISION = 100_000;

    /**
     * What a query waits for.
     *
     * @param name of a service in lower case; empty for all
     * @param hasHealth whether changes of checks count
     */
    record Topic(String site, String name, boolean hasHealth) {}

    record Indexes(long health, long catalog) {
        Indexes raise(boolean hasHealthChanged, boolean hasCatalogChanged, long index) {
            return new Indexes(hasHealthChanged ? index : health, hasCatalogChanged ? index : catalog);
        }
    }

    /** @param unit the divisor of the weights in {@code shown} */
    record Entry(ServiceInstance source, int unit, ConsulInstance shown, long createIndex, long modifyIndex) {}

    /**
     * The instances of all services that have a name in some spelling, without those that drain.
     *
     * @param all with those of the other sites that get calls
     * @param own as they are without failover
     */
    record Service(List<Entry> all, List<Entry> own, Indexes indexes, boolean isTruncated) {}

    /**
     * An immutable state.
     *
     * @param firstIndex the index of everything that the agent found at startup
     * @param removalIndex the index of all unknown services, so that an index never decreases when a service is removed
     * @param minIndex the index of the last permission change
     */
    record State(
            String site,
            Map<String, Service> services,
            Indexes indexes,
            long firstIndex,
            long removalIndex,
            long minIndex) {
        long indexOf(Topic topic) {
            Service service = services.get(topic.name());
            Indexes found = topic.name().isEmpty()
                    ? indexes
                    : service == null ? new Indexes(removalIndex, removalIndex) : service.indexes();
            return Math.max(minIndex, topic.hasHealth() ? found.health() : found.catalog());
        }
    }

    private final ParkedQueries parked;
    private final GuardedView view;
    /** The service that has an ID on a node, by the node's name and the ID. */
    private final Map<List<String>, String> claims = new HashMap<>();

    private State state;

    IndexedCatalog(String site, CompatibilityServer server, ParkedQueries parked) {
        this.parked = parked;
        this.state = new State(site, Map.of(), new Indexes(0, 0), 0, 0, 0);
        this.view = server.follow(site, this::onChange).orElseThrow(() -> ConsulApi.unknownSite(site));
    }

    GuardedView view() {
        return view;
    }

    /** Call {@link GuardedView#current} first. */
    State state() {
        return state;
    }

    /** Raises all indexes, because a permission change can affect any list. */
    void raiseAll() {
        if (state.firstIndex() > 0) {
            long index = state.indexes().health() + 1;
            state = new State(
                    state.site(),
                    state.services(),
                    new Indexes(index, index),
                    state.firstIndex(),
                    state.removalIndex(),
                    index);
            parked.wakeAll(topic -> topic instanceof Topic own && own.site().equals(state.site()), index);
        }
    }

    private void onChange(Map<String, List<ServiceSnapshot>> changed) {
        boolean isFirst = state.firstIndex() == 0;
        long index = nextIndex(changed.values());
        Map<String, Service> services = new HashMap<>(state.services());
        boolean hasChanged = isFirst;
        boolean hasCatalogChanged = isFirst;
        boolean hasRemoval = isFirst;
        for (Map.Entry<String, List<ServiceSnapshot>> change : changed.entrySet()) {
            Service before =
                    services.getOrDefault(change.getKey(), new Service(List.of(), List.of(), new Indexes(0, 0), false));
            Service after = update(before, change.getValue(), index);
            boolean isGone = after.all().isEmpty() && after.own().isEmpty();
            services.compute(change.getKey(), (name, same) -> isGone ? null : after);
            hasChanged |= after.indexes().health() == index;
            hasCatalogChanged |= after.indexes().catalog() == index;
            hasRemoval |= isGone && after.indexes().catalog() == index;
        }

        state = new State(
                state.site(),
                services,
                state.indexes().raise(hasChanged, hasCatalogChanged, index),
                isFirst ? index : state.firstIndex(),
                hasRemoval ? index : state.removalIndex(),
                state.minIndex());
        Stream.concat(changed.keySet().stream(), Stream.of(""))
                .flatMap(name -> Stream.of(new Topic(state.site(), name, true), new Topic(state.site(), name, false)))
                .forEach(topic -> parked.wake(topic, state.indexOf(topic)));
    }

    /** A service that is gone has no revision, so the latest revision of the registry is used. */
    private long nextIndex(Collection<List<ServiceSnapshot>> changed) {
        if (state.firstIndex() == 0) {
            return view.keys().revision() * STEPS_OF_A_REVISION
                    + 1
                    + LocalTime.now(ZoneOffset.UTC).toSecondOfDay();
        }
        long revision = changed.stream()
                .mapToLong(spellings -> spellings.stream()
                        .mapToLong(ServiceSnapshot::revision)
                        .max()
                        .orElse(view.keys().revision()))
                .max()
                .orElse(0);
        return Math.max(state.indexes().health() + 1, revision * STEPS_OF_A_REVISION);
    }

    private Service update(Service before, List<ServiceSnapshot> spellings, long index) {
        Stream.concat(before.all().stream(), before.own().stream())
                .forEach(entry -> claims.remove(placeOf(entry.shown())));
        List<Entry> all = entries(spellings.stream(), before.all(), index);
        List<Entry> own =
                spellings.stream().allMatch(snapshot -> snapshot.sites().isEmpty()) && before.own() == before.all()
                        ? all
                        : entries(spellings.stream().map(ServiceSnapshot::withoutFailover), before.own(), index);
        boolean isTruncated = spellings.stream().anyMatch(ServiceSnapshot::isTruncated);
        Service after = new Service(all, own, before.indexes(), isTruncated);
        boolean isOtherHealth = isTruncated != before.isTruncated() || differs(before, after, shown -> shown);
        boolean isOtherCatalog = differs(before, after, shown -> List.of(shown.node(), shown.service()));
        return new Service(all, own, before.indexes().raise(isOtherHealth, isOtherCatalog, index), isTruncated);
    }

    private static boolean differs(Service before, Service after, Function<ConsulInstance, Object> part) {
        Function<List<Entry>, List<Object>> parts =
                entries -> entries.stream().map(Entry::shown).map(part).toList();
        return !parts.apply(before.all()).equals(parts.apply(after.all()))
                || !parts.apply(before.own()).equals(parts.apply(after.own()));
    }

    private List<Entry> entries(Stream<ServiceSnapshot> spellings, List<Entry> before, long index) {
        Map<List<String>, Entry> known = new HashMap<>();
        before.forEach(entry ->
                known.put(List.of(entry.source().service(), entry.source().id()), entry));
        // Spring asks for all instances, and not only the passing ones.
        List<ServiceInstance> instances = spellings
                .flatMap(snapshot -> snapshot.instances().stream())
                .filter(instance -> instance.status() != InstanceStatus.DRAINING)
                .toList();
        int unit = GuardedView.weightUnit(instances);
        return instances.stream()
                .map(instance -> entry(instance, unit, known.get(List.of(instance.service(), instance.id())), index))
                .sorted(CatalogQuery.ORDER)
                .toList();
    }

    private Entry entry(ServiceInstance instance, int unit, @Nullable Entry old, long index) {
        if (old != null && old.source().equals(instance) && old.unit() == unit) {
            claims.put(placeOf(old.shown()), instance.service());
            return old;
        }
        ConsulInstance shown = claim(ConsulInstance.of(instance, state.site(), unit), instance.service());
        return new Entry(
                instance,
                unit,
                shown,
                old == null ? index : old.createIndex(),
                old != null && old.shown().equals(shown) ? old.modifyIndex() : index);
    }

    /**
     * Clients such as Fabio identify an instance by its node and ID, and any service can name any node and ID. So if
     * another service has them already, the ID is followed by the name of its own service.
     */
    private ConsulInstance claim(ConsulInstance wanted, String name) {
        ConsulInstance shown = wanted;
        while (!claims.computeIfAbsent(placeOf(shown), free -> name).equals(name)) {
            shown = new ConsulInstance(shown.node(), shown.service().qualified(), shown.checks());
        }
        return shown;
    }

    private static List<String> placeOf(ConsulInstance shown) {
        return List.of(GuardedView.fold(shown.node().name()), shown.service().id());
    }
}
