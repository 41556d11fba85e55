package dev.pharos.spring.internal.discovery;

import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.InternalDiscovery;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.model.DiscoveryException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Spring Cloud's discovery client. The first lookup of a service starts a watch and waits for the registry. Later
 * lookups read from memory, even during an outage. A lookup returns the instances that accept calls, plus the instances
 * that only {@link OtherRegistries} have. Thread-safe.
 */
public final class PharosDiscoveryClient
        implements org.springframework.cloud.client.discovery.DiscoveryClient, AutoCloseable {
    private final DiscoveryClient discovery;
    private final LookupProperties properties;
    private final ApplicationEventPublisher events;
    private final OtherRegistries others;
    private final Map<String, CompletableFuture<?>> firstLookups = new ConcurrentHashMap<>();
    private final AtomicLong heartbeats = new AtomicLong();
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();

    /** Watches all services. Most applications never ask for their names. Set under this object's monitor. */
    private volatile @Nullable ServiceCatalog catalog;

    public PharosDiscoveryClient(
            DiscoveryClient discovery,
            LookupProperties properties,
            ApplicationEventPublisher events,
            OtherRegistries others) {
        this.others = others;
        this.discovery = discovery;
        this.properties = properties;
        this.events = events;
    }

    @Override
    public String description() {
        return "Pharos";
    }

    @Override
    public int getOrder() {
        return properties.order();
    }

    /** Throws a {@link DiscoveryException} if the registry has never responded, and no instance is cached. */
    @Override
    public List<ServiceInstance> getInstances(String service) {
        return Futures.await(instances(service));
    }

    CompletableFuture<List<ServiceInstance>> instances(String service) {
        ServiceView view = views.computeIfAbsent(service, this::watch);
        if (others.isEmpty()) {
            return ownInstances(view);
        }
        // Until Pharos has responded, only the first calls wait for it.
        CompletableFuture<?> first =
                firstLookups.computeIfAbsent(service, name -> ownInstances(view).handle((found, failure) -> true));
        return first.thenCompose(done -> others.instances(service))
                .thenCompose(foreign -> foreign.isEmpty()
                        ? ownInstances(view)
                        : CompletableFuture.completedFuture(
                                OtherRegistries.merge(available(view), view.snapshot(), foreign)));
    }

    private CompletableFuture<List<ServiceInstance>> ownInstances(ServiceView view) {
        // Read first, so that an empty list is not from before the registry responded.
        boolean isReady = view.isReady();
        List<ServiceInstance> known = available(view);
        if (isReady || !known.isEmpty()) {
            return CompletableFuture.completedFuture(known);
        }
        return view.whenAvailable(properties.timeout())
                .exceptionallyCompose(failure -> view.isReady()
                        ? CompletableFuture.completedFuture(view.snapshot())
                        : CompletableFuture.failedFuture(failure))
                .thenApply(answered -> available(view));
    }

    private ServiceView watch(String service) {
        ServiceView view = discovery.service(service);
        // This watch may lag behind the watch of all services, and a gateway builds no route without an instance.
        Subscription unused = view.addListener((before, after) -> publishHeartbeat());
        return view;
    }

    private static List<ServiceInstance> available(ServiceView view) {
        return view.snapshot().available().stream()
                .<ServiceInstance>map(PharosServiceInstance::new)
                .toList();
    }

    private void publishHeartbeat() {
        if (catalog != null) {
            events.publishEvent(new HeartbeatEvent(this, heartbeats.incrementAndGet()));
        }
    }

    /**
     * Returns the known names, or an empty list until the registry has responded. From the first call on, each
     * change of any service publishes a {@link HeartbeatEvent}, so that gateways update their routes.
     */
    @Override
    public List<String> getServices() {
        return Futures.await(services());
    }

    CompletableFuture<List<String>> services() {
        ServiceCatalog all = catalog();
        CompletableFuture<?> ready = all.ready();
        return ready.thenApply(services -> true)
                .completeOnTimeout(false, properties.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .whenComplete((isReady, failure) -> ready.cancel(false))
                .thenApply(isReady -> all.services().entrySet().stream()
                        .filter(service -> !service.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList());
    }

    private synchronized ServiceCatalog catalog() {
        if (catalog == null) {
            catalog = InternalDiscovery.catalog(discovery);
            Subscription unused = catalog.addListener(update -> publishHeartbeat());
        }
        return catalog;
    }

    /** Does nothing: lookups work during an outage. The health indicator {@code pharos} reports the connection. */
    @Override
    public void probe() {}

    @Override
    public synchronized void close() {
        if (catalog != null) {
            catalog.close();
        }
    }

    /**
     * How the application finds services.
     *
     * @param enabled Whether to register this application and to discover other services.
     * @param order Order among the application's discovery clients. If several clients have instances of a service,
     *     the client with the lowest order is used.
     * @param timeout How long the first lookup of a service, and the registration at startup, wait for the registry.
     * @param loadBalancer Whether Pharos chooses among the instances, instead of Spring Cloud's round robin.
     * @param maxRetries How often a failed GET or HEAD request is repeated at other instances, within a retry budget.
     */
    @ConfigurationProperties("pharos.discovery")
    public record LookupProperties(
            @DefaultValue("true") boolean enabled,
            @DefaultValue("-100") int order,
            @DefaultValue("5s") Duration timeout,

            @DefaultValue("true") boolean loadBalancer,
            @DefaultValue("2") int maxRetries) {}
}
