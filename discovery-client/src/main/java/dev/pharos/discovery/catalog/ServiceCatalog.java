package dev.pharos.discovery.catalog;

import dev.pharos.client.Client;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.recipes.cache.CacheUpdate;
import dev.pharos.recipes.cache.CacheUpdate.KeyDifference;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixCache.InitialState;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.Internal;
import dev.pharos.wire.registry.DiscoveryJsonCodec;
import dev.pharos.wire.registry.DiscoveryKeys;
import dev.pharos.wire.registry.DiscoveryKeys.KeyType;
import dev.pharos.wire.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.wire.registry.MalformedValueException;
import dev.pharos.wire.registry.ServiceInstance;
import dev.pharos.wire.registry.ServiceSettings;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * A local copy of all services or one, kept up to date by a watch.
 *
 * <p><b>Guarantee.</b> Reads are local, don't block and never fail. While the registry can't be reached, or after it
 * has lost too many instances of a service at once ({@link SelfPreservationOptions}), the catalog keeps the known
 * instances. An instance that deregisters is removed at once, and so is a lost one that refuses connections.
 *
 * <p><b>Limit.</b> A dead instance can therefore stay in the catalog for a while: until its lease expires, or after a
 * mass loss until self-preservation ends.
 *
 * <p>Thread-safe. Updates are applied one at a time, guarded by this object's monitor.
 */
public final class ServiceCatalog implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(ServiceCatalog.class.getName());
    private static final long RECHECK_SECONDS = 1;

    private final Client client;
    private final KeySpace keySpace;
    private final SelfPreservationOptions options;
    private final PrefixCache cache;
    private final Executor callbacks;
    /** Whether the cache file is so old that instances lost since then are no surprise. */
    private final boolean isCacheOutdated;

    private final Map<String, ServiceSnapshot> cachedServices;

    private final Map<String, SelfPreservation> preservations = new HashMap<>();
    private final List<Consumer<CatalogUpdate>> listeners = new ArrayList<>();
    /** Services with lost instances, whether preserved or not. */
    private final Set<String> servicesWithLosses = new LinkedHashSet<>();

    private final LostInstanceProber prober = new LostInstanceProber(this::onConnectionRefused);
    /** Preserved instances that refuse connections, until the next update removes them. */
    private final List<ServiceInstance> refused = new ArrayList<>();

    private final Set<ParsedKey> malformedKeys = ConcurrentHashMap.newKeySet();

    private boolean acceptsLosses;
    private boolean isRecheckScheduled;
    private boolean closed;
    private volatile HashPMap<String, ServiceSnapshot> services = HashTreePMap.empty();

    /**
     * The keys of the catalog and their format.
     *
     * @param prefix the prefix of all watched keys
     * @param keys where overrides and settings are; with another format there are none, and none are found
     */
    private record KeySpace(String prefix, DiscoveryKeys keys, InstanceCodec instanceCodec) {}

    private ServiceCatalog(Client client, PrefixCache cache, KeySpace keySpace, SelfPreservationOptions options) {
        this.client = client;
        this.keySpace = keySpace;
        this.options = options;
        this.cache = cache;
        this.callbacks = client.dispatcher().serialExecutor();
        this.isCacheOutdated = cache.age().compareTo(options.holdTime()) > 0;
        synchronized (this) {
            InitialState state = cache.addListenerAndGetState(this::apply);
            apply(state.inherited());
            this.cachedServices = services;
            apply(state.since());
        }
    }

    /**
     * Opens a catalog of all services or one. Doesn't block; see {@link #ready}.
     *
     * @param prefix {@link DiscoveryKeys#rootPrefix} or {@link DiscoveryKeys#servicePrefix}
     * @param file the cache file: the catalog starts with its contents and keeps it up to date, so that a program can
     *     start while the registry is unavailable
     */
    public static ServiceCatalog open(
            Client client, DiscoveryKeys keys, String prefix, SelfPreservationOptions options, Optional<Path> file) {
        PrefixCache cache = file.map(path -> PrefixCache.open(client, prefix, path))
                .orElseGet(() -> PrefixCache.open(client, prefix));
        return new ServiceCatalog(client, cache, new KeySpace(prefix, keys, InstanceCodec.of(keys)), options);
    }

    /**
     * Opens a catalog of instances in another format. Doesn't block; see {@link #ready}.
     *
     * @hidden
     */
    @Internal
    public static ServiceCatalog open(
            Client client, InstanceCodec instanceCodec, String prefix, SelfPreservationOptions options) {
        return new ServiceCatalog(
                client,
                PrefixCache.open(client, prefix),
                new KeySpace(prefix, DiscoveryKeys.defaults(), instanceCodec),
                options);
    }

    /** Returns all known services by name. */
    public Map<String, ServiceSnapshot> services() {
        return services;
    }

    /** Returns the instances of a service; {@link ServiceSnapshot#EMPTY} if the service is unknown. */
    public ServiceSnapshot snapshot(String service) {
        return services.getOrDefault(service, ServiceSnapshot.EMPTY);
    }

    /** Returns the services that were read from the cache file, before the registry answered. */
    public Map<String, ServiceSnapshot> cachedServices() {
        return cachedServices;
    }

    /**
     * Restores the losses of an earlier run: treats these instances as lost, unless they are registered again.
     *
     * @param since how long ago they were lost
     */
    public synchronized void reportMissing(String service, Collection<ServiceInstance> instances, Duration since) {
        SelfPreservation preservation = preservations.computeIfAbsent(service, first -> new SelfPreservation(options));
        instances.forEach(instance -> preservation.restoreLoss(instance, System.nanoTime() - since.toNanos()));
        evaluate(Set.of(service), cache.snapshot().revision());
    }

    /** Completes when the registry has answered for the first time. Cancel the future if you give up waiting. */
    public CompletableFuture<Map<String, ServiceSnapshot>> ready() {
        CompletableFuture<PrefixSnapshot> ready = cache.ready();
        return Futures.propagateCancellation(ready, ready.thenApply(known -> services));
    }

    /** Returns whether the future of {@link #ready} is done. */
    public boolean isReady() {
        return cache.isReady();
    }

    /** Completes when all changes made before this call are applied and handed to the listeners' executor. */
    public CompletableFuture<Void> syncAsync() {
        return cache.syncAsync().thenAccept(known -> {});
    }

    /** Returns how old the data may be: the time since the registry last confirmed it. Normally a few seconds. */
    public Duration age() {
        return cache.age();
    }

    /** Returns why the registry refuses to send the services, such as a missing permission; empty if it doesn't. */
    public Optional<String> refusal() {
        return cache.refusal();
    }

    /** Returns the keys whose values are ignored because they can't be decoded. */
    public Set<ParsedKey> malformedKeys() {
        return Set.copyOf(malformedKeys);
    }

    /** Returns the undecoded keys and values of the latest update. */
    public PrefixSnapshot rawSnapshot() {
        return cache.snapshot();
    }

    /**
     * Adds a listener. It first gets the current state, as an update from an empty catalog, and then each update, one
     * call at a time.
     */
    public synchronized Subscription addListener(Consumer<CatalogUpdate> listener) {
        CatalogUpdate first = new CatalogUpdate(Map.of(), services, services.keySet());
        callbacks.execute(() -> listener.accept(first));
        listeners.add(listener);
        return () -> removeListener(listener);
    }

    private synchronized void removeListener(Consumer<CatalogUpdate> listener) {
        listeners.remove(listener);
    }

    private synchronized void apply(CacheUpdate update) {
        acceptsLosses = isCacheOutdated && !cache.isReady();
        Set<String> affected = new LinkedHashSet<>();
        for (KeyDifference difference : update.changes()) {
            KeyValue pair = difference.after().or(difference::before).orElseThrow();
            keySpace.instanceCodec().parseKey(pair.key()).ifPresent(key -> {
                apply(key, difference, update.after());
                affected.add(key.service());
            });
        }
        evaluate(affected, update.after().revision());
    }

    private void apply(ParsedKey key, KeyDifference difference, PrefixSnapshot registry) {
        SelfPreservation preservation =
                preservations.computeIfAbsent(key.service(), first -> new SelfPreservation(options));
        malformedKeys.remove(key);
        switch (key.keyType()) {
            case INSTANCE -> updateInstance(key, difference.after(), registry, preservation);
            case OVERRIDE -> {
                Optional<KeyValue> registered =
                        registry.get(keySpace.keys().key(key.service(), KeyType.INSTANCE, key.id()));
                registered.ifPresent(pair -> updateInstance(
                        new ParsedKey(key.service(), KeyType.INSTANCE, key.id()), registered, registry, preservation));
            }
            case SETTINGS ->
                preservation.applySettings(decode(key, difference.after(), DiscoveryJsonCodec::decodeSettings)
                        .orElse(ServiceSettings.EMPTY));
        }
    }

    /** Applies the instance's own registration, with the operator's override on top. */
    private void updateInstance(
            ParsedKey key, Optional<KeyValue> registered, PrefixSnapshot registry, SelfPreservation preservation) {
        Optional<ServiceInstance> instance =
                decode(key, registered, value -> keySpace.instanceCodec().decode(key, value));
        if (instance.isPresent()) {
            Optional<KeyValue> override = registry.get(keySpace.keys().key(key.service(), KeyType.OVERRIDE, key.id()));
            preservation.put(
                    decode(
                                    new ParsedKey(key.service(), KeyType.OVERRIDE, key.id()),
                                    override,
                                    DiscoveryJsonCodec::decodeOverride)
                            .map(found -> found.applyTo(instance.get()))
                            .orElse(instance.get()),
                    System.nanoTime());
        } else if (acceptsLosses) {
            preservation.discard(key.id());
        } else {
            preservation.remove(key.id(), System.nanoTime());
        }
    }

    private <T> Optional<T> decode(ParsedKey key, Optional<KeyValue> pair, Function<Bytes, T> decoder) {
        try {
            return pair.map(found -> decoder.apply(found.value()));
        } catch (MalformedValueException | IllegalArgumentException malformed) {
            LOG.log(System.Logger.Level.WARNING, "ignored a malformed value of {0}: {1}", key, malformed.getMessage());
            malformedKeys.add(key);
            return Optional.empty();
        }
    }

    /** Evaluates self-preservation for these services and publishes what changed. */
    private void evaluate(Set<String> names, long revision) {
        HashPMap<String, ServiceSnapshot> next = services;
        Set<String> changed = new LinkedHashSet<>();
        for (String name : names) {
            SelfPreservation preservation = preservations.computeIfAbsent(name, first -> new SelfPreservation(options));
            preservation.evaluate(System.nanoTime());
            if (preservation.snapshot() != snapshot(name)) {
                changed.add(name);
                next = next.plus(name, preservation.setRevision(revision));
            }
            if (preservation.hasLosses()) {
                if (servicesWithLosses.add(name)) {
                    requestLeaseTtl(name, preservation);
                }
            } else {
                servicesWithLosses.remove(name);
                if (preservation.snapshot().isEmpty()) {
                    next = next.minus(name);
                    preservations.remove(name);
                }
            }
        }
        if (!changed.isEmpty()) {
            CatalogUpdate update = new CatalogUpdate(services, next, changed);
            services = next;
            listeners.forEach(listener -> callbacks.execute(() -> listener.accept(update)));
        }
        if (!closed) {
            prober.probe(preservedInstances());
        }
        if (!servicesWithLosses.isEmpty() && !isRecheckScheduled && !closed) {
            isRecheckScheduled = true;
            CompletableFuture.delayedExecutor(RECHECK_SECONDS, TimeUnit.SECONDS, callbacks)
                    .execute(this::recheck);
        }
    }

    /**
     * Tells self-preservation how long the leases of the service are. It takes the lease of one remaining instance,
     * since all are usually alike. This happens when the first instance is lost, so that the TTL is known before too
     * many are. If the registry doesn't answer, short leases are assumed.
     */
    private void requestLeaseTtl(String service, SelfPreservation preservation) {
        String servicePrefix = keySpace.keys().servicePrefix(service);
        Optional<KeyValue> remaining = cache
                .snapshot()
                .withPrefix(servicePrefix.startsWith(keySpace.prefix()) ? servicePrefix : keySpace.prefix())
                .stream()
                .filter(pair -> pair.lease() != 0 && isInstance(pair))
                .findFirst();
        if (remaining.isPresent()) {
            var unused = client.leases().async().find(remaining.get().lease()).thenAccept(found -> {
                synchronized (this) {
                    found.ifPresent(lease -> preservation.setLeaseTtl(lease.ttl()));
                }
            });
        }
    }

    private boolean isInstance(KeyValue pair) {
        return keySpace.instanceCodec()
                .parseKey(pair.key())
                .filter(key -> key.keyType() == KeyType.INSTANCE)
                .isPresent();
    }

    private List<ServiceInstance> preservedInstances() {
        return servicesWithLosses.stream()
                .map(this::snapshot)
                .flatMap(snapshot -> snapshot.preserved().stream().flatMap(id -> snapshot.find(id).stream()))
                .toList();
    }

    /** Collects refused instances, so that many of them make one update. */
    private synchronized void onConnectionRefused(ServiceInstance instance) {
        refused.add(instance);
        if (refused.size() == 1) {
            callbacks.execute(this::removeRefused);
        }
    }

    private synchronized void removeRefused() {
        Set<String> names = new LinkedHashSet<>();
        for (ServiceInstance instance : refused) {
            SelfPreservation preservation = preservations.get(instance.service());
            if (preservation != null) {
                preservation.onConnectionRefused(instance);
                names.add(instance.service());
            }
        }
        refused.clear();
        evaluate(names, cache.snapshot().revision());
    }

    /** Evaluates again after a while, since no event marks the end of self-preservation. */
    private synchronized void recheck() {
        isRecheckScheduled = false;
        evaluate(Set.copyOf(servicesWithLosses), cache.snapshot().revision());
    }

    AvailabilityDiagnosis diagnosis(String service) {
        return new AvailabilityDiagnosis(service, client, keySpace.keys(), keySpace.prefix());
    }

    @Override
    public String toString() {
        return "ServiceCatalog of " + keySpace.prefix() + ", services: " + services.size() + ", age: "
                + age().toSeconds() + " s";
    }

    /** Stops the watch. The last state can still be read. */
    @Override
    public void close() {
        synchronized (this) {
            closed = true;
        }
        cache.close();
    }
}
