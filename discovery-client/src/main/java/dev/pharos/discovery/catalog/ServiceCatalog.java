package dev.pharos.discovery.catalog;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.common.collect.Sets;
import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.KeyValue;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.internal.InstanceCodec;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.DiscoveryKeys.KeyType;
import dev.pharos.formats.registry.DiscoveryKeys.ParsedKey;
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.cache.CacheUpdate;
import dev.pharos.recipes.cache.CacheUpdate.KeyDifference;
import dev.pharos.recipes.cache.PrefixCache;
import dev.pharos.recipes.cache.PrefixCache.InitialState;
import dev.pharos.recipes.cache.PrefixSnapshot;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.Reachability;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * A local copy of all services or one, kept up to date by a watch.
 *
 * <p><b>Guarantee.</b> Reads are local, don't block and never fail. While the registry can't be reached, or after it
 * has lost too many instances of a service at once ({@link SelfPreservationOptions}), the catalog keeps the known
 * instances. An instance that deregisters is removed at once, and so is a lost one that refuses connections.
 *
 * <p><b>Limit.</b> A hung instance, or one whose machine has failed, stays in the catalog until its lease expires, or
 * after a mass loss until self-preservation ends.
 *
 * <p><b>Memory.</b> A service whose records exceed the {@link CatalogBudget} lacks some of them; see {@link
 * ServiceSnapshot#isTruncated}. Other services are not affected.
 *
 * <p><b>Other sites.</b> A service with the setting {@code failover} or {@code home} also has the instances of the
 * other sites that get its calls now; see {@link ServiceSnapshot#sites}.
 *
 * <p><b>Design.</b> A {@link PrefixCache} follows the keys. The catalog decodes each changed key once, and passes it to
 * the {@link SelfPreservation} of its service. A {@link SiteOverlay} then adds the instances of other sites.
 *
 * <pre>
 *   registrations --+
 *                   +--&gt; SelfPreservation --&gt; ServiceSnapshot (immutable) --&gt; listeners, load balancers
 *   overrides ------+
 * </pre>
 *
 * <p>The result is published as one immutable map, in which an unchanged service keeps its snapshot object, so load
 * balancers detect a change by identity. No event marks the end of self-preservation or the recovery of a site, so such
 * services are evaluated again each second.
 *
 * <p>Thread-safe. Reads take no lock. Updates are applied under the monitor, on callback threads.
 *
 * @hidden
 */
@Internal
public final class ServiceCatalog implements AutoCloseable {
    private static final long RECHECK_SECONDS = 1;
    /** The results of many probes are published together. */
    private static final long BATCH_MILLIS = 20;

    private static final long OUTAGE_CHECK_MILLIS = 20;

    /** How long the start waits for the keys about other sites, which the user may not be allowed to read. */
    private static final long SITES_TIMEOUT_SECONDS = 2;

    private final Client client;
    private final CatalogKeySpace keySpace;
    private final SelfPreservationOptions options;
    private final PrefixCache cache;
    private final CompletableFuture<Void> revealed = new CompletableFuture<>();

    /** The services that wait for the end of {@link Options#fileDelay}. */
    @GuardedBy("this")
    private final Set<String> concealed = new HashSet<>();

    private final SiteOverlay sites;
    private final CompletableFuture<?> loaded;
    private final Executor callbacks;
    /** Whether the cache file is so old that instances lost since then are expected. */
    private final boolean isCacheOutdated;

    private final Map<String, ServiceSnapshot> cachedServices;

    @GuardedBy("this")
    private final Map<String, SelfPreservation> preservations = new HashMap<>();

    private final List<Consumer<CatalogUpdate>> listeners = new CopyOnWriteArrayList<>();
    /** Services with lost instances, whether preserved or not. */
    @GuardedBy("this")
    private final Set<String> servicesWithLosses = new LinkedHashSet<>();

    /** Services that depend on other sites. Those that also change with time are in {@link #dueServices}. */
    @GuardedBy("this")
    private final Set<String> servicesWithSites = new HashSet<>();

    @GuardedBy("this")
    private final Set<String> dueServices = new HashSet<>();

    private final InstanceProber prober = new InstanceProber(this::nextDueProbe, this::onProbed);
    /** The services whose probes have results that are not published yet. */
    @GuardedBy("this")
    private final Set<String> probed = new HashSet<>();

    @GuardedBy("this")
    private Set<String> truncated = Set.of();

    /** Consumers acknowledge the revision of these keys. The cache is ahead while an update waits for a thread. */
    @GuardedBy("this")
    private PrefixSnapshot applied;

    @GuardedBy("this")
    private boolean acceptsLosses;
    /** Whether new services are hidden until their other sites are loaded, so that no call goes to a wrong site. */
    @GuardedBy("this")
    private boolean awaitsSites;

    @GuardedBy("this")
    private boolean isRecheckScheduled;

    @GuardedBy("this")
    private boolean closed;

    private volatile HashPMap<String, ServiceSnapshot> services = HashTreePMap.empty();

    private ServiceCatalog(
            Client client,
            CatalogKeySpace keySpace,
            SelfPreservationOptions options,
            Function<ServiceCatalog, SiteOverlay> overlay) {
        this(client, keySpace, options, Duration.ZERO, overlay);
    }

    private ServiceCatalog(
            Client client,
            CatalogKeySpace keySpace,
            SelfPreservationOptions options,
            Duration fileDelay,
            Function<ServiceCatalog, SiteOverlay> overlay) {
        this.client = client;
        this.keySpace = keySpace;
        this.options = options;
        this.cache = keySpace.openCache(client);
        this.callbacks = InternalClients.dispatcher(client).serialExecutor();
        this.isCacheOutdated = cache.age().compareTo(options.maxDuration()) > 0;
        synchronized (this) {
            this.sites = overlay.apply(this);
            InitialState state = cache.addListenerAndGetState(this::apply);
            this.applied = state.inherited().before();
            if (fileDelay.isZero() || state.inherited().changes().isEmpty()) {
                revealed.complete(null);
            } else {
                detach(revealWithin(fileDelay));
                callbacks.execute(this::revealInOutage);
            }
            apply(state.inherited());
            this.cachedServices = services;
            this.awaitsSites = true;
            apply(state.since());
            this.loaded = cache.ready().thenRun(this::reveal).thenCompose(first -> withSites(sites::whenLoaded));
        }
    }

    /** Publishes the services of the cache file, with the corrections of the registry if it has responded. */
    private synchronized void reveal() {
        if (!revealed.isDone()) {
            // In an outage, the other sites will not be loaded either.
            awaitsSites = cache.isReady();
            evaluate(Set.copyOf(concealed));
            awaitsSites = true;
            concealed.clear();
            revealed.complete(null);
        }
    }

    /** There is no point in waiting for a registry that cannot be reached. */
    private void revealInOutage() {
        if (client.rpc().channel().isUnreachable()) {
            reveal();
        } else if (!revealed.isDone()) {
            CompletableFuture.delayedExecutor(OUTAGE_CHECK_MILLIS, TimeUnit.MILLISECONDS, callbacks)
                    .execute(this::revealInOutage);
        }
    }

    /** Instances in the file were probably redeployed if the registry has others, and lost if it has none. */
    private boolean wasReplaced(String service) {
        return !revealed.isDone()
                && keySpace.findLeasedInstance(service, cache.snapshot()).isPresent();
    }

    boolean isRevealed() {
        return revealed.isDone();
    }

    /** Completes when the catalog no longer holds back the content of its file, at the latest after a delay. */
    CompletableFuture<Void> revealWithin(Duration delay) {
        return revealed.copy()
                .completeOnTimeout(null, delay.toNanos(), TimeUnit.NANOSECONDS)
                .thenRunAsync(this::reveal, callbacks);
    }

    /**
     * Opens a catalog of all services or one. Doesn't block; see {@link #ready}.
     *
     * @param prefix {@link DiscoveryKeys#rootPrefix} or {@link DiscoveryKeys#servicePrefix}
     */
    public static ServiceCatalog open(Client client, DiscoveryKeys keys, String prefix, Options options) {
        return new ServiceCatalog(
                client,
                new CatalogKeySpace(prefix, keys, InstanceCodec.of(keys), options.file(), options.budget()),
                options.selfPreservation(),
                options.fileDelay(),
                catalog -> new SiteFailover(catalog, keys.rootPrefix()));
    }

    /**
     * Opens a catalog of the services of one site, without failover. The catalog of another site is empty while no link
     * provides a usable copy.
     */
    public static ServiceCatalog openSite(Client client, Source source, Options options) {
        CatalogKeySpace original = new CatalogKeySpace(
                source.prefix(), source.keys(), InstanceCodec.of(source.keys()), options.file(), options.budget());
        if (source.site().equals(SiteShare.LOCAL)) {
            return new ServiceCatalog(
                    client, original, options.selfPreservation(), options.fileDelay(), catalog -> SiteOverlay.NONE);
        }
        SiteKeys site = new SiteKeys(source.site());
        return new ServiceCatalog(
                client,
                original.copyOf(site, ""),
                options.selfPreservation(),
                options.fileDelay(),
                catalog -> new ImportedSite(catalog, site, source.keys().rootPrefix()));
    }

    /**
     * Services in a site.
     *
     * @param site {@link SiteShare#LOCAL} for this one
     * @param keys the key layout of that site's registry
     * @param prefix {@link DiscoveryKeys#rootPrefix} or {@link DiscoveryKeys#servicePrefix} of these keys
     */
    public record Source(String site, DiscoveryKeys keys, String prefix) {}

    /**
     * How a catalog keeps its services.
     *
     * @param file the catalog starts with its contents and keeps it up to date, so that an application can start
     *     while the registry is unavailable
     * @param fileDelay how long the registry may take to respond before the possibly outdated file is used
     */
    public record Options(
            SelfPreservationOptions selfPreservation, Optional<Path> file, CatalogBudget budget, Duration fileDelay) {
        public Options(SelfPreservationOptions selfPreservation, Optional<Path> file, CatalogBudget budget) {
            this(selfPreservation, file, budget, Duration.ZERO);
        }

        /** Returns options without a file, and with the default limit for each service. */
        public static Options of(SelfPreservationOptions selfPreservation) {
            return new Options(
                    selfPreservation, Optional.empty(), CatalogBudget.perService(CatalogBudget.DEFAULT_SERVICE_BYTES));
        }
    }

    /** Opens a catalog of instances in another format. Doesn't block; see {@link #ready}. */
    public static ServiceCatalog open(
            Client client, InstanceCodec instanceCodec, String prefix, SelfPreservationOptions options) {
        CatalogBudget budget = CatalogBudget.perService(CatalogBudget.DEFAULT_SERVICE_BYTES);
        CatalogKeySpace keySpace =
                new CatalogKeySpace(prefix, DiscoveryKeys.defaults(), instanceCodec, Optional.empty(), budget);
        return new ServiceCatalog(client, keySpace, options, catalog -> SiteOverlay.NONE);
    }

    /** Returns all known services by name. */
    public Map<String, ServiceSnapshot> services() {
        return services;
    }

    /** Returns the instances of a service; {@link ServiceSnapshot#EMPTY} if the service is unknown. */
    public ServiceSnapshot snapshot(String service) {
        return services.getOrDefault(service, ServiceSnapshot.EMPTY);
    }

    /** Returns the services that were read from the cache file, before the registry responded. */
    public Map<String, ServiceSnapshot> cachedServices() {
        return cachedServices;
    }

    /**
     * Restores the losses of an earlier run: treats these instances as lost, unless they are registered again.
     *
     * @param since how long ago they were lost
     */
    public synchronized void reportMissing(String service, ServiceSnapshot lost, Duration since) {
        SelfPreservation preservation = preservationOf(service);
        PrefixSnapshot registry = applied;
        preservation.restoreLosses(lost, System.nanoTime() - since.toNanos());
        lost.instances()
                .forEach(one ->
                        preservation.confirmLossIf(one.id(), instance -> keySpace.isTakenOut(instance, registry)));
        evaluate(Set.of(service));
    }

    /** Completes when the registry has responded for the first time. Cancel the future if you stop waiting. */
    public CompletableFuture<Map<String, ServiceSnapshot>> ready() {
        CompletableFuture<PrefixSnapshot> ready = cache.ready();
        return Futures.propagateCancellation(
                ready, ready.thenCompose(known -> loaded).thenApply(all -> services));
    }

    /** Returns whether the future of {@link #ready} is done. */
    public boolean isReady() {
        return loaded.isDone();
    }

    /** Completes when all changes made before this call are applied and handed to the listeners' executor. */
    public CompletableFuture<Void> syncAsync() {
        return cache.syncAsync().thenCompose(known -> withSites(sites::syncAsync));
    }

    /** Returns how old the data may be: the time since the registry last confirmed it. Normally a few seconds. */
    public Duration age() {
        Duration ofLink = source().flatMap(SiteShare::link)
                .filter(link -> link.state() != SiteLink.State.CURRENT)
                .flatMap(link -> link.age(Instant.now()))
                .orElse(Duration.ZERO);
        return Collections.max(List.of(cache.age(), ofLink));
    }

    /** Returns the site of all services, if they are imported. */
    public Optional<SiteShare> source() {
        return sites.source();
    }

    /** Returns the reason, such as a missing permission, if the registry rejects reads of the services. */
    public Optional<String> rejection() {
        return cache.rejection();
    }

    boolean hasRegistryResponded() {
        return cache.isReady();
    }

    /** Returns the reason if the registry rejects reads of the keys about other sites, which failover needs. */
    public synchronized Optional<String> sitesRejection() {
        return sites.rejection();
    }

    /** Returns the keys whose values are ignored because they can't be decoded. */
    public Set<ParsedKey> malformedKeys() {
        return keySpace.malformedKeys();
    }

    /**
     * Returns the cache files that the catalog has used so far. The files for other sites are in the same directory.
     */
    public List<Path> files() {
        return keySpace.files();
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
        CatalogUpdate first = new CatalogUpdate(
                Map.of(), services, services.keySet(), revealed.isDone() && cache.isReady() ? applied.revision() : 0);
        callbacks.execute(() -> listener.accept(first));
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    private synchronized void apply(CacheUpdate update) {
        acceptsLosses = isCacheOutdated && !cache.isReady();
        Set<String> nowTruncated = keySpace.truncatedServices();
        Set<String> affected = new LinkedHashSet<>(Sets.symmetricDifference(truncated, nowTruncated));
        truncated = nowTruncated;

        for (KeyDifference difference : update.changes()) {
            KeyValue pair = difference.after().or(difference::before).orElseThrow();
            Optional<ParsedKey> key = keySpace.parse(pair.key());
            if (key.isPresent()) {
                apply(
                        key.get(),
                        update.after(),
                        difference.after(),
                        difference.isRemoval() && isUnintended(key.get(), pair, update));
                affected.add(key.get().service());
            }
        }
        applied = update.after();
        if (revealed.isDone()) {
            evaluate(affected);
        } else {
            concealed.addAll(affected);
        }
    }

    /**
     * Returns whether a key has disappeared although its owner did not want that. Only our own registrations, which
     * have a start time, announce their end first, and that announcement is missed while this process is not running.
     */
    @GuardedBy("this")
    private boolean isUnintended(ParsedKey key, KeyValue removed, CacheUpdate update) {
        boolean hasLostData = update.after().revision() < update.before().revision();
        boolean wouldAnnounce = removed.lease() != 0
                && preservationOf(key.service())
                        .find(key.id())
                        .filter(instance -> instance.registeredAt().isAfter(Instant.EPOCH))
                        .isPresent();
        return keySpace.isOwnRegistry() && (hasLostData || (wouldAnnounce && cache.isReady()));
    }

    @GuardedBy("this")
    private SelfPreservation preservationOf(String service) {
        return preservations.computeIfAbsent(
                service, first -> new SelfPreservation(options, keySpace.openForLost(service)));
    }

    @GuardedBy("this")
    private void apply(ParsedKey key, PrefixSnapshot registry, Optional<KeyValue> pair, boolean mayBeLast) {
        SelfPreservation preservation = preservationOf(key.service());
        keySpace.forgetMalformed(key);
        switch (key.keyType()) {
            case INSTANCE -> updateInstance(key, keySpace.decodeInstance(key, pair, registry), mayBeLast);
            case OVERRIDE -> {
                ParsedKey own = new ParsedKey(key.service(), KeyType.INSTANCE, key.id());
                Optional<KeyValue> registered = keySpace.find(own, registry);
                Optional<ServiceInstance> instance = keySpace.decodeInstance(own, registered, registry);
                if (registered.isPresent()) {
                    updateInstance(own, instance, false);
                }
                if (instance.isEmpty()) {
                    pair.ifPresent(override -> preservation.onAbsentOverride(override.modRevision()));
                }
            }
            case SETTINGS -> preservation.applySettings(keySpace.decodeSettings(key, pair));
        }
        preservation.confirmLossIf(key.id(), lost -> keySpace.isTakenOut(lost, registry));
    }

    @GuardedBy("this")
    private void updateInstance(ParsedKey key, Optional<ServiceInstance> instance, boolean mayBeLast) {
        SelfPreservation preservation = preservationOf(key.service());
        if (instance.isPresent()) {
            preservation.put(instance.get(), System.nanoTime());
        } else if (acceptsLosses || wasReplaced(key.service()) || truncated.contains(key.service())) {
            // The cache does not report further changes of a record that it has left out, so a copy would become stale.
            preservation.discard(key.id());
        } else {
            preservation.remove(key.id(), mayBeLast, System.nanoTime());
        }
    }

    /** Evaluates self-preservation for these services and publishes what changed. */
    @GuardedBy("this")
    private void evaluate(Set<String> names) {
        HashPMap<String, ServiceSnapshot> next = services;
        Set<String> changed = new LinkedHashSet<>();
        for (String name : names) {
            SelfPreservation preservation = preservationOf(name);
            preservation.setTruncated(truncated.contains(name));
            preservation.evaluate(System.nanoTime());
            ServiceSnapshot seen = overlay(name, preservation);
            if (seen != snapshot(name)) {
                changed.add(name);
                next = seen == ServiceSnapshot.EMPTY ? next.minus(name) : next.plus(name, seen);
            }
            if (preservation.suspects().hasDueProbes()) {
                prober.probe(name);
            }
            if (preservation.suspects().hasSuspects()) {
                dueServices.add(name);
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
                    servicesWithSites.remove(name);
                }
            }
        }
        if (!changed.isEmpty()) {
            CatalogUpdate update = new CatalogUpdate(services, next, changed, applied.revision());
            services = next;
            listeners.forEach(listener -> callbacks.execute(() -> listener.accept(update)));
        }

        if (!(servicesWithLosses.isEmpty() && dueServices.isEmpty()) && !isRecheckScheduled && !closed) {
            isRecheckScheduled = true;
            CompletableFuture.delayedExecutor(RECHECK_SECONDS, TimeUnit.SECONDS, callbacks)
                    .execute(this::recheck);
        }
    }

    @GuardedBy("this")
    private ServiceSnapshot overlay(String name, SelfPreservation preservation) {
        boolean isChanged = preservation.snapshot() != snapshot(name).withoutFailover();
        ServiceSnapshot stored = isChanged ? preservation.setRevision(applied.revision()) : preservation.snapshot();
        ServiceSnapshot seen = closed ? snapshot(name) : sites.apply(name, stored);
        if (seen == stored) {
            servicesWithSites.remove(name);
            return seen;
        }
        servicesWithSites.add(name);
        return awaitsSites && !services.containsKey(name) ? ServiceSnapshot.EMPTY : seen;
    }

    /** Waits for the keys about other sites, for a short time at most, and applies them. */
    private synchronized CompletableFuture<Void> withSites(Supplier<Optional<CompletableFuture<?>>> step) {
        return step.get()
                .map(done -> done.handle((result, failure) -> true)
                        .completeOnTimeout(false, SITES_TIMEOUT_SECONDS, TimeUnit.SECONDS))
                .orElseGet(() -> CompletableFuture.completedFuture(true))
                .thenRun(this::onSitesKnown);
    }

    private synchronized void onSitesKnown() {
        awaitsSites = false;
        evaluateSites();
    }

    synchronized void evaluateSites() {
        evaluate(Set.copyOf(servicesWithSites));
    }

    /** Evaluates a service again in a second. To be called by the overlay. */
    synchronized void evaluateLater(String service) {
        dueServices.add(service);
    }

    /** Follows the state of links, for the overlay. */
    PrefixCache openLinks(String prefix) {
        PrefixCache links = keySpace.openLinks(client, prefix);
        Subscription unused = links.addListener(update -> evaluateSites());
        return links;
    }

    /** Follows the same services in the copy of a site, for the overlay. */
    ServiceCatalog openCopy(String site) {
        CatalogKeySpace copy = keySpace.copyOf(new SiteKeys(site), "." + site + ".copy");
        ServiceCatalog catalog = new ServiceCatalog(client, copy, options, self -> SiteOverlay.NONE);
        Subscription unused = catalog.addListener(this::onCopyChanged);
        return catalog;
    }

    private synchronized void onCopyChanged(CatalogUpdate update) {
        Set<String> names = new HashSet<>(update.changed());
        names.retainAll(servicesWithSites);
        evaluate(names);
    }

    /**
     * Tells self-preservation how long the leases of the service are. It takes the lease of one remaining instance,
     * since all are usually alike. This happens when the first instance is lost, so that the TTL is known before too
     * many are. If the registry doesn't respond, short leases are assumed.
     */
    private void requestLeaseTtl(String service, SelfPreservation preservation) {
        Optional<KeyValue> remaining = keySpace.findLeasedInstance(service, cache.snapshot());
        if (remaining.isPresent()) {
            detach(client.leases().async().find(remaining.get().lease()).thenAccept(found -> {
                synchronized (this) {
                    found.ifPresent(lease -> preservation.setLeaseTtl(lease.ttl()));
                }
            }));
        }
    }

    /** Finds out whether an instance that a call could not reach refuses connections, in case it is lost later. */
    void onUnreachable(String service, String id) {
        callbacks.execute(() -> probeSoon(service, id));
    }

    private synchronized void probeSoon(String service, String id) {
        SelfPreservation preservation = preservations.get(service);
        if (preservation != null
                && preservation.find(id).filter(ServiceInstance::isAvailable).isPresent()) {
            preservation.suspects().probeSoon(id, System.nanoTime());
            prober.probe(service);
        }
    }

    private synchronized Optional<ServiceInstance> nextDueProbe(String service) {
        SelfPreservation preservation = closed ? null : preservations.get(service);
        return preservation == null
                ? Optional.empty()
                : preservation.suspects().takeDueProbe().flatMap(preservation::find);
    }

    private synchronized void onProbed(ServiceInstance instance, Reachability result) {
        SelfPreservation preservation = preservations.get(instance.service());
        if (preservation != null && !closed) {
            preservation.onProbed(instance, result, System.nanoTime());
            if (result != Reachability.ACCEPTS && probed.add(instance.service()) && probed.size() == 1) {
                CompletableFuture.delayedExecutor(BATCH_MILLIS, TimeUnit.MILLISECONDS, callbacks)
                        .execute(this::evaluateProbed);
            }
        }
    }

    private synchronized void evaluateProbed() {
        evaluate(Set.copyOf(probed));
        probed.clear();
    }

    /** Evaluates again after a while, since no event marks the end of self-preservation. */
    private synchronized void recheck() {
        isRecheckScheduled = false;
        Set<String> names = new HashSet<>(servicesWithLosses);
        names.addAll(dueServices);
        dueServices.clear();
        evaluate(names);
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
            preservations.values().forEach(SelfPreservation::close);
        }
        sites.close();
        cache.close();
        keySpace.close();
    }

    /**
     * Changes the services of a {@link ServiceCatalog} according to the state of other sites. Called under its monitor.
     */
    interface SiteOverlay {
        /** Changes nothing. */
        SiteOverlay NONE = (service, stored) -> stored;

        /** Returns the service as callers see it. It is called after each change of the stored one. */
        ServiceSnapshot apply(String service, ServiceSnapshot stored);

        /** Completes when the registry has sent the keys that the known services need. Empty if they need no keys. */
        default Optional<CompletableFuture<?>> whenLoaded() {
            return Optional.empty();
        }

        /** Completes when the overlay knows all changes made before this call. Empty if it follows none. */
        default Optional<CompletableFuture<?>> syncAsync() {
            return Optional.empty();
        }

        /** Returns the site of all services, if the catalog belongs to another site. Needs no monitor. */
        default Optional<SiteShare> source() {
            return Optional.empty();
        }

        /** Returns the reason if the registry rejects reads of the keys about other sites. */
        default Optional<String> rejection() {
            return Optional.empty();
        }

        default void close() {}
    }
}
