package dev.pharos.discovery.catalog;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.loadbalancer.InternalLoadBalancers;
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
import dev.pharos.formats.registry.ServiceInstance;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.internal.retry.Timeouts;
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
 * A local view of the instances of one service, with a client-side load balancer.
 *
 * <p><b>Guarantee.</b> Reads of the instances are local, do not block and never fail. The view keeps the known
 * instances while the registry is unreachable, and after the registry has lost too many instances at once (see
 * {@link SelfPreservationOptions}). An instance that deregisters is removed immediately, and so is a lost instance that
 * refuses connections.
 *
 * <p><b>Limit.</b> A hung instance, or one whose machine has failed, stays in the view until its lease expires. After a
 * mass loss, it can stay until self-preservation ends.
 *
 * <p>This class is thread-safe.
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
     */
    ServiceView(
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

    /**
     * Returns a future that completes when the registry has responded for the first time. Cancel the future if you stop
     * waiting for it.
     */
    public CompletableFuture<ServiceSnapshot> ready() {
        CompletableFuture<?> ready = catalog.ready();
        return Futures.propagateCancellation(ready, ready.thenApply(services -> snapshot()));
    }

    /** Returns whether the future of {@link #ready} is done. */
    public boolean isReady() {
        return catalog.isReady();
    }

    /**
     * Returns a future that completes as soon as the registry has responded and an instance is available.
     *
     * <p>The future fails with a {@link DiscoveryException} as soon as it is known why no instance is available. If the
     * registry is unreachable, that takes a few seconds, but no longer than the timeout.
     */
    public CompletableFuture<ServiceSnapshot> whenAvailable(Duration timeout) {
        if (!catalog.isRevealed()) {
            long deadline = System.nanoTime() + timeout.toNanos();
            return catalog.revealWithin(timeout.dividedBy(2))
                    .thenCompose(done -> whenAvailable(Duration.ofNanos(Math.max(1, deadline - System.nanoTime()))));
        }
        if (!snapshot().available().isEmpty()) {
            return CompletableFuture.completedFuture(snapshot());
        }
        CompletableFuture<ServiceSnapshot> result = new CompletableFuture<>();
        if (!isReady()) {
            // If the registry denies access, the catalog never becomes ready. Cached instances do not prove access.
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
     * Determines why no instance can be called, for use in error messages. Either the registry is unreachable, the
     * service is unknown, or none of its instances is available. The future never fails, and completes within a few
     * seconds.
     */
    public CompletableFuture<DiscoveryException> explain() {
        ServiceSnapshot current = snapshot();
        return (current.size() > 0 && isReady()
                        ? CompletableFuture.completedFuture(diagnosis.noneAvailable(current))
                        : diagnosis.checkRegistry().thenApply(this::preferKnownInstances))
                .thenApply(this::withSites);
    }

    private DiscoveryException withSites(DiscoveryException cause) {
        String others = catalog.sitesRejection()
                .map(reason -> " (cannot read other sites: " + reason + "; see pharos apps add --sites)")
                .orElseGet(() -> sites().stream()
                        .filter(site -> !site.site().equals(SiteShare.LOCAL))
                        .map(site -> " (" + site.describe(Instant.now()) + ")")
                        .collect(Collectors.joining()));
        if (catalog.source().filter(named -> named.link().isEmpty()).isPresent()) {
            others += "; if the application runs in that site, set DiscoveryOptions.withSite, or pharos.site in Spring";
        }
        return others.isEmpty()
                ? cause
                : new DiscoveryException(cause.reason(), cause.getMessage() + others, cause.getCause());
    }

    /**
     * Returns how calls are distributed among sites, and when each remote site last confirmed its instances. The list
     * is empty if the service uses only the local site.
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

    /**
     * Returns a future that completes when all changes made before this call have been applied to this view and
     * submitted to the executor of the listeners.
     */
    public CompletableFuture<Void> syncAsync() {
        return catalog.syncAsync();
    }

    /** Returns the time since the registry last confirmed the data of this view, which is normally a few seconds. */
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
     * Adds a listener that receives the snapshots before and after each change. The listener runs on callback threads,
     * one call at a time. Its first call receives an empty snapshot and the current snapshot.
     */
    public Subscription addListener(BiConsumer<ServiceSnapshot, ServiceSnapshot> listener) {
        return catalog.addListener(update -> listener.accept(
                update.before().getOrDefault(name, ServiceSnapshot.EMPTY),
                update.after().getOrDefault(name, ServiceSnapshot.EMPTY)));
    }

    /**
     * Picks a lightly loaded instance, taking weights into account. Report the outcome of your call to the returned
     * object.
     *
     * <p>The result is empty if no instance is available, which includes the time before the first instances have been
     * loaded. Use {@link #awaitPick} to wait for an instance.
     */
    public Optional<PickedInstance> pick() {
        return defaultBalancer.pick();
    }

    /**
     * Picks an instance like {@link #pick()}, but waits until an instance is available.
     *
     * @throws DiscoveryException if no instance becomes available within the timeout. The message states the cause,
     *     which takes up to one more second to determine
     */
    public PickedInstance awaitPick(Duration timeout) throws InterruptedException {
        if (!catalog.isRevealed()) {
            detach(catalog.revealWithin(timeout.dividedBy(2)));
        }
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

    /** Picks an instance with the given strategy. */
    public Optional<PickedInstance> pick(LoadBalancingStrategy strategy) {
        return defaultBalancer.pick(strategy);
    }

    /** Returns the options of the default load balancer. */
    public LoadBalancerOptions options() {
        return options;
    }

    /**
     * Creates a load balancer with the given options. Reuse the load balancer, because it learns from the outcomes of
     * its calls.
     */
    public ServiceLoadBalancer balancer(LoadBalancerOptions options) {
        return InternalLoadBalancers.newServiceLoadBalancer(this::snapshot, options, balancerListener());
    }

    /** Returns the listener for the load balancers of this service. */
    InternalLoadBalancers.Listener balancerListener() {
        return new InternalLoadBalancers.Listener() {
            @Override
            public void count(DiscoveryMeter meter) {
                metrics.add(meter, label, 1);
            }

            @Override
            public void onUnreachable(ServiceInstance instance) {
                catalog.onUnreachable(name, instance.id());
            }
        };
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
