package dev.pharos.discovery.catalog;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.loadbalancer.LoadBalancingStrategy;
import dev.pharos.discovery.loadbalancer.PickedInstance;
import dev.pharos.discovery.loadbalancer.ServiceLoadBalancer;
import dev.pharos.discovery.metrics.DiscoveryMeter;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.discovery.metrics.ServiceStats;
import dev.pharos.discovery.model.DiscoveryException;
import dev.pharos.discovery.model.DiscoveryException.Reason;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.internal.retry.Timeouts;
import dev.pharos.wire.Internal;
import dev.pharos.wire.internal.CompletionCause;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * The instances of one service, with a client-side load balancer. The guarantee and the limit of {@link ServiceCatalog}
 * apply here, too.
 *
 * <p>Thread-safe.
 */
public final class ServiceView implements AutoCloseable {
    /** How long {@link #awaitPick} looks for the cause after its timeout. */
    private static final long DIAGNOSIS_TIMEOUT_MILLIS = 1000;

    private final String name;
    private final String label;
    private final ServiceCatalog catalog;
    private final Subscription acks;
    private final LoadBalancerOptions options;
    private final DiscoveryMetrics metrics;
    private final AvailabilityDiagnosis diagnosis;
    private final Subscription metricsSubscription;
    private final ServiceLoadBalancer defaultBalancer;

    /**
     * Creates a view of a catalog.
     *
     * @param label names it in metrics
     * @param catalog of this service alone; closed with this view
     * @param acks this consumer's acknowledgements of draining instances; closed with this view
     * @hidden
     */
    @Internal
    public ServiceView(
            String name,
            String label,
            ServiceCatalog catalog,
            Subscription acks,
            LoadBalancerOptions options,
            DiscoveryMetrics metrics) {
        this.name = name;
        this.label = label;
        this.catalog = catalog;
        this.acks = acks;
        this.options = options;
        this.metrics = metrics;
        this.diagnosis = catalog.diagnosis(name);
        this.defaultBalancer = balancer(options);
        this.metricsSubscription = metrics.addService(label, this::stats);
        if (metrics != DiscoveryMetrics.NONE) {
            Subscription unused = addListener(this::countPreserved);
        }
    }

    /** Returns the name of the service. */
    public String name() {
        return name;
    }

    /** Returns the current instances. */
    public ServiceSnapshot snapshot() {
        return catalog.snapshot(name);
    }

    /** Completes when the registry has answered for the first time. Cancel the future if you give up waiting. */
    public CompletableFuture<ServiceSnapshot> ready() {
        CompletableFuture<?> ready = catalog.ready();
        return Futures.propagateCancellation(ready, ready.thenApply(services -> snapshot()));
    }

    /** Returns whether the future of {@link #ready} is done. */
    public boolean isReady() {
        return catalog.isReady();
    }

    /**
     * Completes as soon as the registry has answered and an instance is available.
     *
     * <p>Fails with a {@link DiscoveryException} as soon as it is known why no instance is available. If the registry
     * can't be reached, that takes a few seconds, but no longer than the timeout.
     */
    public CompletableFuture<ServiceSnapshot> whenAvailable(Duration timeout) {
        if (!snapshot().available().isEmpty()) {
            return CompletableFuture.completedFuture(snapshot());
        }
        CompletableFuture<ServiceSnapshot> result = new CompletableFuture<>();
        if (!isReady()) {
            // If the registry denies access, the catalog never becomes ready. Cached instances say nothing about that.
            detach(diagnosis.checkRegistry().thenAccept(cause -> {
                if (cause.reason() != Reason.UNKNOWN_SERVICE) {
                    result.completeExceptionally(cause);
                }
            }));
        }
        CompletableFuture<?> ready = catalog.ready();
        whenDone(result, (snapshot, failure) -> ready.cancel(false));
        detach(ready.thenCompose(services -> explain()).thenAccept(cause -> {
            if (snapshot().available().isEmpty()) {
                result.completeExceptionally(cause);
            } else {
                result.complete(snapshot());
            }
        }));
        return result.orTimeout(timeout.toNanos(), TimeUnit.NANOSECONDS)
                .exceptionallyCompose(failure -> CompletableFuture.failedFuture(
                        CompletionCause.of(failure) instanceof TimeoutException
                                ? diagnosis.timedOut(timeout)
                                : failure));
    }

    /**
     * Says why no instance is called, for error messages: the registry can't be reached, the service is unknown, or
     * none of its instances is available. The future never fails, and completes after a few seconds at most.
     */
    public CompletableFuture<DiscoveryException> explain() {
        ServiceSnapshot current = snapshot();
        return (current.size() > 0 && isReady()
                        ? CompletableFuture.completedFuture(diagnosis.noneAvailable(current))
                        : diagnosis.checkRegistry().thenApply(this::preferKnownInstances))
                .thenApply(this::withSites);
    }

    private DiscoveryException withSites(DiscoveryException cause) {
        String others = catalog.sitesRefusal()
                .map(reason -> " (other sites can't be read: " + reason + "; see pharos services grant --sites)")
                .orElseGet(() -> sites().stream()
                        .filter(site -> !site.site().equals(SiteShare.LOCAL))
                        .map(site -> " (" + site.describe(Instant.now()) + ")")
                        .collect(Collectors.joining()));
        if (catalog.source().filter(named -> named.link().isEmpty()).isPresent()) {
            others += "; if that is this program's own site, set DiscoveryOptions.withSite, or pharos.site in Spring";
        }
        return others.isEmpty()
                ? cause
                : new DiscoveryException(cause.reason(), cause.getMessage() + others, cause.getCause());
    }

    /**
     * Returns where the calls go, and when each other site has last confirmed its instances. Empty for a service that
     * knows only this site.
     */
    public List<SiteShare> sites() {
        List<SiteShare> known = snapshot().sites();
        return (known.isEmpty() ? catalog.source().stream() : known.stream())
                .map(site -> site.seenAfter(age()))
                .toList();
    }

    /**
     * The registry may know no instance although the view has some: from the cache file, or registered a moment ago.
     */
    private DiscoveryException preferKnownInstances(DiscoveryException cause) {
        ServiceSnapshot current = snapshot();
        return cause.reason() == Reason.UNKNOWN_SERVICE && current.size() > 0
                ? diagnosis.noneAvailable(current)
                : cause;
    }

    /** Completes when all changes made before this call are applied and handed to the listeners' executor. */
    public CompletableFuture<Void> syncAsync() {
        return catalog.syncAsync();
    }

    /** Returns how old the data may be: the time since the registry last confirmed it. Normally a few seconds. */
    public Duration age() {
        return catalog.age();
    }

    /** Returns the age of the data and the instance counts. */
    public ServiceStats stats() {
        ServiceSnapshot current = snapshot();
        return new ServiceStats(
                age(),
                current.size(),
                current.available().size(),
                current.preserved().size());
    }

    private void countPreserved(ServiceSnapshot before, ServiceSnapshot after) {
        int added = (int) after.preserved().stream()
                .filter(id -> !before.preserved().contains(id))
                .count();
        if (added > 0) {
            metrics.add(DiscoveryMeter.PRESERVED, label, added);
        }
    }

    /**
     * Adds a listener, which gets the instances before and after each change, one call at a time, on callback threads.
     * The first call gets the current instances, after an empty snapshot.
     */
    public Subscription addListener(BiConsumer<ServiceSnapshot, ServiceSnapshot> listener) {
        return catalog.addListener(update -> listener.accept(
                update.before().getOrDefault(name, ServiceSnapshot.EMPTY),
                update.after().getOrDefault(name, ServiceSnapshot.EMPTY)));
    }

    /**
     * Picks an instance with little load, by weight. Report the call's outcome to the returned object. Empty if no
     * instance is available, and until the registry has answered for the first time; {@link #awaitPick} waits for that.
     */
    public Optional<PickedInstance> pick() {
        return defaultBalancer.pick();
    }

    /**
     * Picks an instance like {@link #pick()}, but waits until one is available.
     *
     * @throws DiscoveryException if none is within the timeout; the message says why, and finding the cause takes up to
     *     a second more
     */
    public PickedInstance awaitPick(Duration timeout) throws InterruptedException {
        CompletableFuture<Void> available = new CompletableFuture<>();
        Subscription subscription = addListener((before, after) -> {
            if (after.available().stream().anyMatch(options.filter())) {
                available.complete(null);
            }
        });
        try {
            boolean unused = Timeouts.await(timeout, () -> available);
        } finally {
            subscription.close();
        }
        Optional<PickedInstance> pick = pick();
        if (pick.isPresent()) {
            return pick.get();
        }
        DiscoveryException cause = Futures.awaitInterruptibly(explain()
                .orTimeout(DIAGNOSIS_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS)
                .exceptionally(late -> preferKnownInstances(diagnosis.latestCause())));
        String message = "waited " + timeout.toMillis() + " ms for an instance of " + name + ": " + cause.getMessage();
        throw new DiscoveryException(cause.reason(), message, cause);
    }

    /** Picks an instance with another strategy. */
    public Optional<PickedInstance> pick(LoadBalancingStrategy strategy) {
        return defaultBalancer.pick(strategy);
    }

    /** Returns the options of the default load balancer. */
    public LoadBalancerOptions options() {
        return options;
    }

    /** Creates a load balancer with other options. Reuse it: it learns from the outcomes of its calls. */
    public ServiceLoadBalancer balancer(LoadBalancerOptions options) {
        return new ServiceLoadBalancer(this::snapshot, options, meter -> metrics.add(meter, label, 1));
    }

    @Override
    public String toString() {
        return "ServiceView of " + name + ", " + snapshot() + ", age: " + age().toSeconds() + " s";
    }

    /** Stops watching the service. */
    @Override
    public void close() {
        metricsSubscription.close();
        catalog.close();
        acks.close();
    }
}
