package dev.pharos.agent.dns;

import dev.pharos.client.Client;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.InstanceAttributes;
import dev.pharos.formats.registry.Presence;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.wire.internal.GoDuration;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The services of one site, prepared for queries by name, by node and by address. Thread-safe. */
public final class ServiceIndex implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ServiceIndex.class.getName());

    private final FollowedServices followed;
    private final Map<String, Service> services = new ConcurrentHashMap<>();

    /** The number of service names that have each suffix. */
    private final Map<String, Integer> suffixes = new ConcurrentHashMap<>();

    private final Map<String, Set<Instance>> byNode = new ConcurrentHashMap<>();
    private final Map<InetAddress, Set<Instance>> byAddress = new ConcurrentHashMap<>();

    /** Names that differ only in case are one name in DNS. Owned by the listener of the followed services. */
    private final Map<String, Map<String, ServiceSnapshot>> spellings = new HashMap<>();

    private final HostAddresses hosts = new HostAddresses(HostAddresses::askSystem);

    /** @param address empty if the instance has registered a host name */
    record Instance(ServiceInstance registered, Optional<InetAddress> address, boolean isPreserved) {
        Instance asLastResort() {
            return new Instance(Presence.asLastResort(registered), address, isPreserved);
        }

        String node() {
            Map<String, String> metadata = registered.attributes().metadata();
            return metadata.getOrDefault(InstanceAttributes.NODE, "").toLowerCase(Locale.ROOT);
        }
    }

    /**
     * A service.
     *
     * @param instances in the order of their ids, with those of the other sites that get calls
     * @param own the instances as they would be without failover
     */
    record Service(
            Set<String> spellings,
            List<Instance> instances,
            List<Instance> own,
            List<SiteShare> sites,
            long revision,
            Optional<Duration> ttl,
            boolean isTruncated) {
        Service withoutFailover() {
            return new Service(spellings, own, own, List.of(), revision, ttl, isTruncated);
        }
    }

    /** Starts to follow a registry. */
    ServiceIndex(
            Client client, FollowedServices.Options options, BiConsumer<String, Optional<ServiceSnapshot>> listener)
            throws IOException {
        this.followed = new FollowedServices(client, options, (name, changed) -> {
            update(name, changed);
            listener.accept(name, changed);
        });
    }

    public FollowedServices followed() {
        return followed;
    }

    private void update(String name, Optional<ServiceSnapshot> changed) {
        String label = name.toLowerCase(Locale.ROOT);
        Map<String, ServiceSnapshot> names = spellings.computeIfAbsent(label, first -> new TreeMap<>());
        names.compute(name, (same, previous) -> changed.orElse(null));
        List<ServiceSnapshot> snapshots = List.copyOf(names.values());
        List<Instance> instances = instancesOf(snapshots.stream());
        List<Instance> own =
                snapshots.stream().allMatch(snapshot -> snapshot.sites().isEmpty())
                        ? instances
                        : instancesOf(snapshots.stream().map(ServiceSnapshot::withoutFailover));
        // Starts to resolve host names before the first query needs them.
        hosts.update(
                label,
                Stream.concat(instances.stream(), own.stream())
                        .filter(instance -> instance.address().isEmpty())
                        .map(instance -> instance.registered().host())
                        .collect(Collectors.toSet()));
        own.forEach(this::add);
        Service before;
        if (snapshots.isEmpty()) {
            spellings.remove(label);
            before = services.remove(label);
        } else {
            before = services.put(
                    label,
                    new Service(
                            Set.copyOf(names.keySet()),
                            instances,
                            own,
                            snapshots.get(0).sites(),
                            snapshots.get(0).revision(),
                            ttlOf(snapshots.get(0)),
                            snapshots.stream().anyMatch(ServiceSnapshot::isTruncated)));
        }
        if ((before == null) != snapshots.isEmpty()) {
            countSuffixes(label, before == null ? 1 : -1);
        }
        if (before != null) {
            Set<Instance> kept = new HashSet<>(own);
            before.own().stream().filter(instance -> !kept.contains(instance)).forEach(this::remove);
        }
    }

    private static List<Instance> instancesOf(Stream<ServiceSnapshot> snapshots) {
        return snapshots
                .flatMap(snapshot -> snapshot.instances().stream()
                        .map(each -> new Instance(
                                each,
                                DnsRecords.parseAddress(each.host()),
                                snapshot.preserved().contains(each.id()))))
                .toList();
    }

    private void countSuffixes(String label, int change) {
        for (int dot = label.indexOf('.'); dot >= 0; dot = label.indexOf('.', dot + 1)) {
            suffixes.merge(label.substring(dot + 1), change, (count, more) -> count + more == 0 ? null : count + more);
        }
    }

    /** Whether the name of a service ends with a dot and this text. */
    boolean isSuffix(String text) {
        return suffixes.containsKey(text);
    }

    private static Optional<Duration> ttlOf(ServiceSnapshot snapshot) {
        try {
            return Optional.ofNullable(snapshot.settings().values().get("dns-ttl"))
                    .map(GoDuration::parse)
                    .filter(ttl -> !ttl.isNegative() && ttl.toSeconds() <= Integer.MAX_VALUE);
        } catch (IllegalArgumentException malformed) {
            LOG.log(Level.WARNING, "ignored an invalid dns-ttl setting: {0}", malformed.getMessage());
            return Optional.empty();
        }
    }

    private void add(Instance instance) {
        instance.address()
                .ifPresent(address -> byAddress
                        .computeIfAbsent(address, first -> ConcurrentHashMap.newKeySet())
                        .add(instance));
        if (!instance.node().isEmpty()) {
            byNode.computeIfAbsent(instance.node(), first -> ConcurrentHashMap.newKeySet())
                    .add(instance);
        }
    }

    private void remove(Instance instance) {
        instance.address().ifPresent(address -> remove(byAddress, address, instance));
        remove(byNode, instance.node(), instance);
    }

    private static <K> void remove(Map<K, Set<Instance>> index, K key, Instance instance) {
        index.computeIfPresent(
                key, (same, instances) -> instances.remove(instance) && instances.isEmpty() ? null : instances);
    }

    /** Returns how old the services may be. */
    public Duration age() {
        return followed.age();
    }

    Map<String, Service> services() {
        return Collections.unmodifiableMap(services);
    }

    Optional<Service> find(String label) {
        return Optional.ofNullable(services.get(label));
    }

    Collection<Instance> onNode(String node) {
        return byNode.getOrDefault(node, Set.of());
    }

    Collection<Instance> at(InetAddress address) {
        return byAddress.getOrDefault(address, Set.of());
    }

    /** Returns the addresses of an instance; none while its host name isn't resolved. Doesn't block. */
    List<InetAddress> addressesOf(Instance instance) {
        return instance.address()
                .map(List::of)
                .orElseGet(() -> hosts.get(
                        instance.registered().service().toLowerCase(Locale.ROOT),
                        instance.registered().host()));
    }

    @Override
    public void close() {
        followed.close();
        hosts.close();
    }
}
