package dev.pharos.discovery;

import dev.pharos.client.Client;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryOptions.DrainAcks;
import dev.pharos.discovery.admin.DiscoveryAdmin;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.discovery.catalog.ServiceLocator;
import dev.pharos.discovery.catalog.ServiceView;
import dev.pharos.discovery.etcdnaming.EtcdNamingClient;
import dev.pharos.discovery.internal.ConsumerAckReporter;
import dev.pharos.discovery.internal.SharedSessions;
import dev.pharos.discovery.metrics.DiscoveryHealth;
import dev.pharos.discovery.metrics.ServiceStats;
import dev.pharos.discovery.model.ServiceSnapshot;
import dev.pharos.discovery.registration.AdvertisedAddress;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.wire.Internal;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Client for service discovery: registers services and finds their instances.
 *
 * <pre>{@code
 * try (DiscoveryClient discovery = DiscoveryClient.connect("http://a:2379");
 *         Registration registration = discovery.register("orders", Duration.ofSeconds(10))) {
 *     discovery.service("payments").pick().ifPresent(pick -> call(pick.instance().address()));
 * }
 * }</pre>
 *
 * <p>Pass this object to {@link dev.pharos.discovery.grpc.GrpcDiscovery} for gRPC calls and to
 * {@link dev.pharos.discovery.http.DiscoveryHttpClient} for HTTP calls. Health checks are part of the
 * {@link RegistrationRequest}.
 *
 * <p>Thread-safe. A program needs one.
 */
public final class DiscoveryClient implements ServiceLocator, AutoCloseable {
    private static final Pattern NAME_IN_SITE = Pattern.compile("(.+)\\.service\\.([^.]+)\\.pharos");

    private final Client client;
    private final boolean ownsClient;
    private final DiscoveryOptions options;
    private final DiscoveryKeys keys;
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();
    private final EtcdNamingClient etcdNaming;
    private final SharedSessions sessions;
    private final ConsumerAckReporter acks;

    private DiscoveryClient(Client client, boolean ownsClient, DiscoveryOptions options) {
        this.client = client;
        this.ownsClient = ownsClient;
        this.options = options;
        this.keys = options.keys();
        this.sessions = new SharedSessions(client);
        this.acks = new ConsumerAckReporter(client, sessions);
        this.etcdNaming =
                new EtcdNamingClient(client, options.selfPreservation(), options.loadBalancer(), options.metrics());
    }

    /** Creates a client with the default options. It connects on first use. */
    public static DiscoveryClient connect(String... endpoints) {
        return new DiscoveryClient(Client.connect(endpoints), true, DiscoveryOptions.defaults());
    }

    /** Creates a client with the endpoints, TLS files and credentials of {@link Client#fromEnvironment}. */
    public static DiscoveryClient fromEnvironment() {
        return new DiscoveryClient(Client.fromEnvironment(), true, DiscoveryOptions.defaults());
    }

    /** Uses an existing client, such as one with TLS and credentials, with the default options. */
    public static DiscoveryClient of(Client client) {
        return of(client, DiscoveryOptions.defaults());
    }

    /** Creates a discovery client on top of the application's etcd client, which stays open when this one is closed. */
    public static DiscoveryClient of(Client client, DiscoveryOptions options) {
        return new DiscoveryClient(client, false, options);
    }

    /**
     * Registers this program as an instance of a service, with this machine's address and the port at which the program
     * listens. Doesn't block, and works while the registry is unavailable.
     *
     * <p>Start the server first. If the program doesn't listen yet, the instance becomes available as soon as it does.
     * If {@code server.port}, {@code SERVER_PORT} or {@code PORT} names a port, that one is registered. If the program
     * listens at several ports, pass the port.
     *
     * @param ttl how long a dead instance stays registered; whole seconds
     */
    public Registration register(String service, Duration ttl) {
        return register(RegistrationRequest.of(service).withTtl(ttl));
    }

    /** Registers this program with this port. */
    public Registration register(String service, int port, Duration ttl) {
        return register(RegistrationRequest.of(service)
                .withPort(RegistrationRequest.MAIN_PORT, port)
                .withTtl(ttl));
    }

    /** Registers an instance with all options. The instances of this client share a lease if their TTL is the same. */
    public Registration register(RegistrationRequest request) {
        Registration registration = Registration.start(client, sessions, keys, request, options.metrics());
        acks.onRegistered();
        return registration;
    }

    /** Returns the address under which this machine is registered, and why. */
    public AdvertisedAddress advertisedAddress() {
        return AdvertisedAddress.detect(client.endpoints());
    }

    /**
     * Returns the view of a service. The first call starts to watch the service, until this client is closed.
     *
     * @param name such as {@code orders}; or {@code orders.service.a.pharos} for {@code service("orders", "a")}
     */
    @Override
    public ServiceView service(String name) {
        return views.computeIfAbsent(name, this::open);
    }

    /**
     * Returns the view of a service in one site, whatever its settings for failover are. This site must import from
     * that one, or be that one by {@link DiscoveryOptions#withSite}.
     */
    public ServiceView service(String name, String site) {
        return service(name + ".service." + new SiteKeys(site).site() + ".pharos");
    }

    private ServiceView open(String fullName) {
        Matcher parts = NAME_IN_SITE.matcher(fullName);
        Optional<String> site = parts.matches() ? Optional.of(parts.group(2)) : Optional.empty();
        String name = site.isPresent() ? parts.group(1) : fullName;
        String prefix = keys.servicePrefix(name);
        Optional<Path> file = options.cacheDirectory().map(folder -> folder.resolve(fullName + ".services"));
        ServiceCatalog catalog = site.isEmpty()
                ? ServiceCatalog.open(client, keys, prefix, catalogOptions(file))
                : ServiceCatalog.openSite(
                        client,
                        new ServiceCatalog.Source(
                                site.equals(options.site()) ? SiteShare.LOCAL : site.get(), keys, prefix),
                        catalogOptions(file));
        // Another site doesn't read acknowledgements from here.
        Subscription acknowledgements =
                site.isEmpty() || site.equals(options.site()) ? acknowledge(name, catalog) : () -> {};
        return new ServiceView(name, fullName, catalog, acknowledgements, options.loadBalancer(), options.metrics());
    }

    private ServiceCatalog.Options catalogOptions(Optional<Path> file) {
        return new ServiceCatalog.Options(
                options.selfPreservation(), file, CatalogBudget.perService(options.maxServiceBytes()));
    }

    /** Returns what ends the acknowledgements. */
    private Subscription acknowledge(String service, ServiceCatalog catalog) {
        if (options.acks() == DrainAcks.OFF) {
            return () -> {};
        }
        String prefix = keys.consumerAckPrefix(service);
        acks.add(prefix, ServiceSnapshot.EMPTY);
        Subscription unused = catalog.addListener(update -> acks.onChange(
                prefix,
                update.before().getOrDefault(service, ServiceSnapshot.EMPTY),
                update.after().getOrDefault(service, ServiceSnapshot.EMPTY)));
        return () -> acks.remove(prefix);
    }

    /** Returns how up to date this program's view of each service is, for a health page. */
    public DiscoveryHealth health() {
        Map<String, ServiceStats> stats = new HashMap<>();
        views.forEach((name, view) -> stats.put(name, view.stats()));
        return new DiscoveryHealth(stats);
    }

    /**
     * Opens a catalog of all services. The caller closes it.
     *
     * @hidden
     */
    @Internal
    public ServiceCatalog catalog() {
        return ServiceCatalog.open(
                client,
                keys,
                keys.rootPrefix(),
                catalogOptions(options.cacheDirectory().map(folder -> folder.resolve("all.services"))));
    }

    /** Returns the operations for operators; {@code bin/pharos services} is their command line. */
    public DiscoveryAdmin admin() {
        return new DiscoveryAdmin(client.kv(), client.leases(), keys);
    }

    /** Returns a client for services in the format of etcd's Go package {@code naming}; closed with this one. */
    public EtcdNamingClient etcdNaming() {
        return etcdNaming;
    }

    @Override
    public String toString() {
        return "DiscoveryClient at " + client.endpoints() + ", services: " + new TreeMap<>(views).values();
    }

    /** Stops watching services. Close registrations before this client. */
    @Override
    public void close() {
        views.values().forEach(ServiceView::close);
        etcdNaming.close();
        acks.close();
        if (ownsClient) {
            client.close();
        }
    }
}
