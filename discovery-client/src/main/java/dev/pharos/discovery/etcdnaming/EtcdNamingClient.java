package dev.pharos.discovery.etcdnaming;

import dev.pharos.client.Client;
import dev.pharos.discovery.catalog.SelfPreservationOptions;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.loadbalancer.LoadBalancerOptions;
import dev.pharos.discovery.metrics.DiscoveryMetrics;
import dev.pharos.wire.Internal;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Registers and finds services in the format of etcd's Go package {@code naming}.
 *
 * <pre>{@code
 * EtcdNamingClient naming = discovery.etcdNaming();
 * EtcdNamingRegistration registration =
 *         naming.register("orders", "10.0.0.7:9090", Duration.ofSeconds(10)); // found by etcd:///orders
 * ManagedChannel payments = GrpcDiscovery.channel(naming, "payments").usePlaintext().build();
 * }</pre>
 *
 * <p><b>Guarantee.</b> Those of {@link ServiceCatalog} for finding services, and of {@link EtcdNamingRegistration} for
 * registering them.
 *
 * <p><b>Limit.</b> The format has an address and metadata, but no weight, zone or status, and instances can't announce
 * that they stop. If most instances of a service are stopped at once on purpose, self-preservation therefore keeps them
 * for a while.
 *
 * <p>Thread-safe.
 */
public final class EtcdNamingClient implements ServiceLocator, AutoCloseable {
    private final Client client;
    private final SelfPreservationOptions selfPreservation;
    private final LoadBalancerOptions loadBalancer;
    private final DiscoveryMetrics metrics;
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();

    /**
     * Creates a client on top of an etcd client, which stays open when this one is closed.
     *
     * @hidden
     */
    @Internal
    public EtcdNamingClient(
            Client client,
            SelfPreservationOptions selfPreservation,
            LoadBalancerOptions loadBalancer,
            DiscoveryMetrics metrics) {
        this.client = client;
        this.selfPreservation = selfPreservation;
        this.loadBalancer = loadBalancer;
        this.metrics = metrics;
    }

    /**
     * Returns the view of a service.
     *
     * @param target the name that Go programs use after {@code etcd:///}
     */
    @Override
    public ServiceView service(String target) {
        return views.computeIfAbsent(target, this::open);
    }

    private ServiceView open(String target) {
        EtcdNamingCodec codec = new EtcdNamingCodec(target);
        ServiceCatalog catalog = ServiceCatalog.open(client, codec, codec.prefix(), selfPreservation);
        return new ServiceView(codec.service(), codec.service(), catalog, () -> {}, loadBalancer, metrics);
    }

    /**
     * Registers an address for Go programs. Doesn't block, and works while the registry is unavailable.
     *
     * @param address {@code host:port} at which clients reach this program
     * @param ttl how long a dead instance stays registered; whole seconds
     */
    public EtcdNamingRegistration register(String target, String address, Duration ttl) {
        return register(target, address, Map.of(), ttl);
    }

    /** Registers an address with metadata, for programs that use it. */
    public EtcdNamingRegistration register(String target, String address, Map<String, String> metadata, Duration ttl) {
        EtcdNamingCodec codec = new EtcdNamingCodec(target);
        return EtcdNamingRegistration.start(
                client, codec.prefix() + address, EtcdNamingCodec.value(address, metadata), ttl);
    }

    /** Stops watching services. Close registrations before this client. */
    @Override
    public void close() {
        views.values().forEach(ServiceView::close);
    }

    @Override
    public String toString() {
        return "EtcdNamingClient at " + client.endpoints() + ", services: " + new TreeMap<>(views).values();
    }
}
