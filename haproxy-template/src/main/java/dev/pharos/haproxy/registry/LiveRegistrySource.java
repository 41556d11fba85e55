package dev.pharos.haproxy.registry;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.internal.ConsumerAckReporter;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.Presence;
import dev.pharos.haproxy.registry.RegistrySnapshot.PlainKey;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixSnapshot;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the registry, and protects services against the loss of their instances.
 *
 * <p><b>Guarantee.</b> Reading uses local caches: it never fails, and only waits a moment for new host names. While the
 * registry is unreachable, the last state stays. Lost instances are kept as the {@link SelfPreservationOptions} say.
 * This also holds after a restart of this process.
 *
 * <p><b>Limit.</b> An address may therefore belong to a dead instance; callers need health checks.
 *
 * <p>Not thread-safe.
 */
public final class LiveRegistrySource implements RegistrySource, AutoCloseable {
    private static final int MAX_PREFIXES = 200;

    /** How long to wait for the registry after the start before the cached state of an earlier run is used. */
    private static final long FIRST_ANSWER_NANOS = TimeUnit.SECONDS.toNanos(3);

    private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(2);

    private final Client client;
    private final RegistrySourceOptions options;
    private final Runnable whenChanged;
    private final GeneratorMemoryPlan memoryPlan = new GeneratorMemoryPlan();
    private final ServiceCatalog catalog;
    private final long openedAt = System.nanoTime();

    /** When services were last seen with nothing but crashed instances. */
    private final Map<String, Long> crashedAt = new HashMap<>();

    private final PreservedInstancesFile instancesFile;
    private final ClaimHistory claims;
    private final HostResolver resolver;
    private final SortedMap<String, PlainKeyCache> prefixes = new TreeMap<>();

    private Optional<ConsumerAckPublisher> drainAcks = Optional.empty();

    /**
     * Opens the source, and begins to load the registry.
     *
     * @param whenChanged is called on another thread after each change, and sometimes without one
     */
    public LiveRegistrySource(Client client, RegistrySourceOptions options, Runnable whenChanged) {
        this.client = client;
        this.options = options;
        this.whenChanged = whenChanged;
        this.catalog = ServiceCatalog.open(
                client,
                options.keys(),
                options.keys().rootPrefix(),
                new ServiceCatalog.Options(
                        options.selfPreservation(),
                        Optional.of(options.cacheFiles().services()),
                        memoryPlan.registry()));
        this.claims = new ClaimHistory(client, options.keys(), options.cacheFiles(), whenChanged);
        this.resolver =
                new HostResolver(HostResolver::askSystem, options.cacheFiles().hosts(), whenChanged);
        this.instancesFile = new PreservedInstancesFile(options.cacheFiles().preserved());
        instancesFile
                .all()
                .forEach((name, lost) ->
                        catalog.reportMissing(name, lost.snapshot(), Duration.between(lost.since(), Instant.now())));
        catalog.addListener(update -> whenChanged.run());

        // A registry without services causes no update events.
        detach(catalog.ready().thenRun(whenChanged));
    }

    @Override
    public boolean isKnown() {
        boolean isLate = System.nanoTime() - openedAt > FIRST_ANSWER_NANOS;
        // The source also works if its user has no permission to read the claims.
        return catalog.isReady()
                ? claims.isKnown() || isLate
                : isLate && !catalog.services().isEmpty();
    }

    @Override
    public Optional<String> unavailableReason() {
        if (System.nanoTime() - openedAt < FIRST_ANSWER_NANOS) {
            return Optional.empty();
        }
        try {
            client.kv().withTimeout(PROBE_TIMEOUT).get(options.keys().rootPrefix());
            return Optional.empty();
        } catch (CallFailedException failure) {
            String endpoints = client.endpoints().stream().map(Object::toString).collect(Collectors.joining(", "));
            String problem = failure.isTransient()
                    ? "does not respond; start the cluster, or list its members with --endpoints"
                    : "rejects this client; check that --user has read permission on the prefix "
                            + options.keys().rootPrefix();
            return Optional.of("the registry at " + endpoints + " " + problem + ": " + failure.getMessage());
        }
    }

    /** Enables acknowledgements: from now on, draining instances learn when this process sends them no new requests. */
    public void enableDrainAcks() {
        drainAcks = Optional.of(new ConsumerAckPublisher(client, options.keys()));
    }

    @Override
    public void onApplied(RegistrySnapshot registrySnapshot) {
        SortedMap<String, ServiceSnapshot> offered = new TreeMap<>(registrySnapshot.services());
        options.cluster().ifPresent(cluster -> offered.remove(cluster.name()));
        drainAcks.ifPresent(all -> all.publish(offered));
        claims.record(catalog.services(), catalog.rawSnapshot());
    }

    @Override
    public Set<ParsedKey> malformedKeys() {
        return catalog.malformedKeys();
    }

    /** Returns how old the state is at most. */
    public Duration age() {
        return catalog.age();
    }

    public GeneratorMemoryPlan memoryPlan() {
        return memoryPlan;
    }

    /** Returns the catalog of services. */
    public ServiceCatalog catalog() {
        return catalog;
    }

    @Override
    public void follow(Collection<String> added) {
        for (String prefix : added) {
            if (prefixes.size() == MAX_PREFIXES && !prefixes.containsKey(prefix)) {
                throw new IllegalArgumentException("templates read keys under more than " + MAX_PREFIXES
                        + " prefixes; specify a common parent prefix with --keys");
            }
            prefixes.computeIfAbsent(
                    prefix, first -> new PlainKeyCache(client, first, options.cacheFiles(), whenChanged));
        }
    }

    @Override
    public RegistrySnapshot snapshot() {
        SortedMap<String, ServiceSnapshot> services = new TreeMap<>();
        catalog.services().forEach((name, snapshot) -> services.put(name, StandbyInstances.addTo(forTarget(snapshot))));
        services.values().removeIf(ServiceSnapshot::isEmpty);
        instancesFile.keep(services);
        keepCrashedServices(services);
        List<Claim> inOrder = new ArrayList<>();
        options.cluster().ifPresent(cluster -> {
            // The cluster's service is an option of this process, so its claims have priority over those in settings.
            services.put(cluster.name(), cluster.members(client.rpc().channel().memberEndpoints()));
            inOrder.add(new Claim(cluster.name(), Claim.Kind.PORT, cluster.port()));
        });
        resolver.resolve(services);
        inOrder.addAll(claims.inOrder(services, catalog.rawSnapshot()));
        RegistrySnapshot result =
                new RegistrySnapshot(catalog.rawSnapshot().revision(), services, new TreeMap<>(), inOrder);
        for (Map.Entry<String, PlainKeyCache> cache : prefixes.entrySet()) {
            if (cache.getValue().isKnown()) {
                result = result.with(cache.getKey(), cache.getValue().keys());
            }
        }
        return result;
    }

    /** The requests for a service that has crashed must get the status 503, not the 404 of an unknown service. */
    private void keepCrashedServices(Map<String, ServiceSnapshot> services) {
        long now = System.nanoTime();
        crashedAt.keySet().removeAll(services.keySet());
        crashedAt
                .values()
                .removeIf(time ->
                        now - time > options.selfPreservation().maxDuration().toNanos());
        services.forEach((name, service) -> {
            if (service.size() > 0
                    && service.instances().stream().allMatch(one -> Presence.of(one) == Presence.CRASHED)) {
                crashedAt.put(name, now);
            }
        });
        crashedAt.keySet().forEach(name -> services.putIfAbsent(name, ServiceSnapshot.EMPTY));
    }

    /** Calls stay in this site if no instance elsewhere has the port that the proxy calls. */
    private static ServiceSnapshot forTarget(ServiceSnapshot service) {
        return service.settings()
                .get("target")
                .map(port -> service.forFilter(one -> one.ports().containsKey(port)))
                .orElse(service);
    }

    @Override
    public void close() {
        drainAcks.ifPresent(ConsumerAckPublisher::close);
        claims.close();
        catalog.close();
        prefixes.values().forEach(PlainKeyCache::close);
    }

    /**
     * Options for {@link LiveRegistrySource}: what it reads, and how it protects services against losses.
     *
     * @param selfPreservation the self-preservation of the catalog
     * @param cluster how to offer the members of the registry's own cluster as a service; empty if they aren't one
     */
    public record RegistrySourceOptions(
            DiscoveryKeys keys,
            SelfPreservationOptions selfPreservation,

            RegistryCacheFiles cacheFiles,
            Optional<RegistryClusterService> cluster) {}

    /** A local cache of the plain keys with one prefix. Not thread-safe. */
    private static final class PlainKeyCache implements AutoCloseable {
        private final PrefixCache cache;
        private @Nullable PrefixSnapshot read;
        private List<PlainKey> keys = List.of();

        PlainKeyCache(Client client, String prefix, RegistryCacheFiles cacheFiles, Runnable whenChanged) {
            this.cache = PrefixCache.open(client, prefix, cacheFiles.keys(prefix));
            cache.addListener(update -> whenChanged.run());
        }

        /** Returns whether the keys were loaded, from the registry or from the file of an earlier run. */
        boolean isKnown() {
            return cache.snapshot().revision() > 0;
        }

        List<PlainKey> keys() {
            PrefixSnapshot now = cache.snapshot();
            if (now != read) {
                keys = now.keyValues().stream()
                        .map(pair ->
                                new PlainKey(pair.key().toUtf8(), pair.value().toUtf8(), pair.modRevision()))
                        .toList();
                read = now;
            }
            return keys;
        }

        @Override
        public void close() {
            cache.close();
        }
    }

    /**
     * Tells draining instances when this process sends them no new requests, so that they don't have to guess how long
     * to wait. Not thread-safe.
     */
    private static final class ConsumerAckPublisher implements AutoCloseable {
        private final ConsumerAckReporter acks;
        private final DiscoveryKeys keys;
        private Map<String, ServiceSnapshot> published = Map.of();

        ConsumerAckPublisher(Client client, DiscoveryKeys keys) {
            this.acks = new ConsumerAckReporter(client, new SharedSessions(client));
            this.keys = keys;
        }

        /** Publishes that these are the services as HAProxy uses them now. */
        void publish(Map<String, ServiceSnapshot> services) {
            services.forEach((service, snapshot) -> {
                ServiceSnapshot before = published.get(service);
                if (before == null) {
                    acks.add(acks.prefixOf(keys, service), snapshot);
                } else {
                    acks.onChange(acks.prefixOf(keys, service), before, snapshot);
                }
            });
            published.keySet().stream()
                    .filter(service -> !services.containsKey(service))
                    .forEach(service -> acks.remove(acks.prefixOf(keys, service)));
            published = Map.copyOf(services);
        }

        @Override
        public void close() {
            acks.close();
        }
    }
}
