package dev.pharos.spring.discovery;

import dev.pharos.client.concurrent.Futures;
import dev.pharos.client.concurrent.Subscription;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.access.DiscoveryException;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceView;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.event.HeartbeatEvent;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Spring Cloud's discovery client. The first lookup of a service starts a watch and waits for the registry. Later ones
 * read from memory, also during an outage. It returns only instances that take calls. Thread-safe.
 */
public final class PharosDiscoveryClient
        implements org.springframework.cloud.client.discovery.DiscoveryClient, AutoCloseable {
    private final DiscoveryClient discovery;
    private final LookupProperties properties;
    private final ApplicationEventPublisher events;
    private final AtomicLong heartbeats = new AtomicLong();

    /** Watches all services. Most applications never ask for their names. Guarded by this object's monitor. */
    private @Nullable ServiceCatalog catalog;

    public PharosDiscoveryClient(
            DiscoveryClient discovery, LookupProperties properties, ApplicationEventPublisher events) {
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

    /** Throws a {@link DiscoveryException} if the registry has never answered, and no instance is cached. */
    @Override
    public List<ServiceInstance> getInstances(String service) {
        return Futures.await(instances(service));
    }

    CompletableFuture<List<ServiceInstance>> instances(String service) {
        ServiceView view = discovery.service(service);
        if (view.ready().isDone()) {
            return CompletableFuture.completedFuture(available(view));
        }
        return view.whenAvailable(properties.timeout())
                .thenApply(snapshot -> available(view))
                .exceptionallyCompose(failure -> view.ready().isDone()
                        ? CompletableFuture.completedFuture(available(view))
                        : CompletableFuture.failedFuture(failure));
    }

    private static List<ServiceInstance> available(ServiceView view) {
        return view.snapshot().available().stream()
                .<ServiceInstance>map(PharosServiceInstance::new)
                .toList();
    }

    /**
     * Returns the known names, which are none while the registry has never answered. From the first call on, each
     * change of any service publishes a {@link HeartbeatEvent}, so that gateways update their routes.
     */
    @Override
    public List<String> getServices() {
        return Futures.await(services());
    }

    CompletableFuture<List<String>> services() {
        ServiceCatalog all = catalog();
        return all.ready()
                .thenApply(services -> true)
                .completeOnTimeout(false, properties.timeout().toNanos(), TimeUnit.NANOSECONDS)
                .thenApply(isReady -> all.services().entrySet().stream()
                        .filter(service -> !service.getValue().isEmpty())
                        .map(Map.Entry::getKey)
                        .sorted()
                        .toList());
    }

    private synchronized ServiceCatalog catalog() {
        if (catalog == null) {
            catalog = discovery.catalog();
            Subscription unused = catalog.addListener(
                    update -> events.publishEvent(new HeartbeatEvent(this, heartbeats.incrementAndGet())));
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
}
