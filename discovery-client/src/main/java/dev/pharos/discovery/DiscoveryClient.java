package dev.pharos.discovery;

import com.google.common.base.Supplier;
import com.google.common.base.Suppliers;
import dev.pharos.client.Client;
import dev.pharos.client.internal.CacheDirectory;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.model.Subscription;
import dev.pharos.discovery.DiscoveryOptions.DrainAcks;
import dev.pharos.discovery.admin.DiscoveryAdmin;
import dev.pharos.discovery.catalog.CatalogBudget;
import dev.pharos.discovery.catalog.InternalServiceViews;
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
import dev.pharos.discovery.registration.InternalRegistrations;
import dev.pharos.discovery.registration.Registration;
import dev.pharos.discovery.registration.RegistrationOptions.Lifetime;
import dev.pharos.discovery.registration.RegistrationRequest;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteShare;
import dev.pharos.recipes.internal.config.DiskCache;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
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
 *         Registration registration = discovery.register("orders", 8080, Duration.ofSeconds(10))) {
 *     discovery.service("payments").pick().ifPresent(pick -> call(pick.instance().address()));
 * }
 * }</pre>
 *
 * <p>Pass this object to {@link dev.pharos.discovery.grpc.GrpcDiscovery} for gRPC calls and to
 * {@link dev.pharos.discovery.http.DiscoveryHttpClient} for HTTP calls. Health checks are part of the
 * {@link RegistrationRequest}.
 *
 * <p>This class is thread-safe, and an application needs only one instance.
 */
public final class DiscoveryClient implements ServiceLocator, AutoCloseable {
    private static final Pattern NAME_IN_SITE = Pattern.compile("(.+)\\.service\\.([^.]+)\\.pharos");

    private static final System.Logger LOG = System.getLogger(DiscoveryClient.class.getName());
    /** How long the registry may take to respond before the default cache is used. */
    private static final Duration CACHE_DELAY = Duration.ofSeconds(3);

    private final Client client;
    private final boolean ownsClient;
    private final DiscoveryOptions options;
    private final DiscoveryKeys keys;
    private final Map<String, ServiceView> views = new ConcurrentHashMap<>();
    private final OpenRegistrations registrations = new OpenRegistrations();

    private final EtcdNamingClient etcdNaming;
    private final SharedSessions sessions;
    /** The instances of other processes must not share a lease with those that end with this process. */
    private final SharedSessions sessionsForOthers;

    private final Supplier<Optional<Path>> cacheDirectory;
    private final Duration cacheDelay;
    private final ConsumerAckReporter acks;
    private volatile long firstLookupNanos;

    private DiscoveryClient(Client client, boolean ownsClient, DiscoveryOptions options) {
        this(
                client,
                ownsClient,
                options,
                client.application()
                        .flatMap(name -> CacheDirectory.byDefault()
                                .map(root -> DiskCache.pathOf(root, client, name, options.keys()))));
    }

    private DiscoveryClient(Client client, boolean ownsClient, DiscoveryOptions options, Optional<Path> defaultCache) {
        this.client = client;
        this.ownsClient = ownsClient;
        this.options = options;
        this.keys = options.keys();
        this.cacheDirectory = Suppliers.memoize(
                () -> options.cacheDirectory().or(() -> defaultCache.flatMap(DiscoveryClient::create)));
        this.cacheDelay = options.cacheDirectory().isPresent() ? options.cacheDelay() : CACHE_DELAY;
        this.sessions = new SharedSessions(client);
        this.sessionsForOthers = new SharedSessions(client);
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

    /**
     * Creates a discovery client that uses an existing client. Closing the discovery client does not close that client.
     */
    public static DiscoveryClient of(Client client, DiscoveryOptions options) {
        return new DiscoveryClient(client, false, options);
    }

    /**
     * Creates a discovery client whose cache is in another directory than the default one, unless the options name one.
     */
    static DiscoveryClient of(Client client, DiscoveryOptions options, Optional<Path> defaultCache) {
        return new DiscoveryClient(client, false, options, defaultCache);
    }

    private Optional<Path> cacheFile(String name) {
        return Objects.requireNonNull(cacheDirectory.get()).map(directory -> directory.resolve(name + ".services"));
    }

    private static Optional<Path> create(Path directory) {
        try {
            return Optional.of(Files.createDirectories(directory));
        } catch (IOException unwritable) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "Cannot cache services, which is needed to start during an outage; set"
                            + " PHAROS_CACHE_DIR to a writable directory: {0}",
                    unwritable.toString());
            return Optional.empty();
        }
    }

    /**
     * Registers this application as an instance of a service, with the address of this machine and the port on which
     * the application listens. This method does not block, and works while the registry is unavailable.
     *
     * <p>Start your server first. If the application is not listening yet, the instance becomes available as soon as it
     * listens. If {@code server.port}, {@code SERVER_PORT} or {@code PORT} specifies a port, that port is registered.
     * If the application listens on several ports, pass the port explicitly.
     *
     * @param ttl how long the instance stays registered after a crash, in whole seconds
     * @throws IllegalStateException if this system does not reveal the ports of the application
     */
    public Registration register(String service, Duration ttl) {
        return register(RegistrationRequest.of(service).withTtl(ttl));
    }

    /** Registers this application as an instance of a service, with the given port. */
    public Registration register(String service, int port, Duration ttl) {
        return register(RegistrationRequest.of(service)
                .withPort(RegistrationRequest.MAIN_PORT, port)
                .withTtl(ttl));
    }

    /**
     * Registers the instance that the request describes. Registrations of this client that have the same TTL share a
     * lease.
     */
    public Registration register(RegistrationRequest request) {
        Lifetime lifetime = request.options().lifetime();
        Registration registration = InternalRegistrations.start(
                client,
                lifetime == Lifetime.OTHER_PROCESS ? sessionsForOthers : sessions,
                keys,
                request,
                options.metrics());
        registrations.add(registration, request.options());
        acks.onRegistered();
        return registration;
    }

    /** Returns the address under which this machine is registered, and how the address was detected. */
    public AdvertisedAddress advertisedAddress() {
        return AdvertisedAddress.detect(client.endpoints());
    }

    /**
     * Returns the view of a service. The first call starts a watch on the service, which runs until this client is
     * closed.
     *
     * @param name the service name, such as {@code orders}. The name {@code orders.service.a.pharos} is equivalent to
     *     calling {@code service("orders", "a")}
     */
    @Override
    public ServiceView service(String name) {
        return views.computeIfAbsent(name, this::open);
    }

    /**
     * Returns the view of a service in one specific site, regardless of the service's failover settings. The given site
     * must be either a site from which the local site imports, or the local site as named by
     * {@link DiscoveryOptions#withSite}.
     */
    public ServiceView service(String name, String site) {
        return service(name + ".service." + new SiteKeys(site).site() + ".pharos");
    }

    private ServiceView open(String fullName) {
        if (views.isEmpty()) {
            firstLookupNanos = System.nanoTime();
        }
        Matcher parts = NAME_IN_SITE.matcher(fullName);
        Optional<String> site = parts.matches() ? Optional.of(parts.group(2)) : Optional.empty();
        String name = site.isPresent() ? parts.group(1) : fullName;
        String prefix = keys.servicePrefix(name);
        Optional<Path> file = cacheFile(fullName);
        ServiceCatalog catalog = site.isEmpty()
                ? ServiceCatalog.open(client, keys, prefix, catalogOptions(file))
                : ServiceCatalog.openSite(
                        client,
                        new ServiceCatalog.Source(
                                site.equals(options.site()) ? SiteShare.LOCAL : site.get(), keys, prefix),
                        catalogOptions(file));
        // Other sites do not read the acknowledgements of this site.
        Subscription acknowledgements =
                site.isEmpty() || site.equals(options.site()) ? acknowledge(name, catalog) : () -> {};
        return InternalServiceViews.newServiceView(
                new InternalServiceViews.Names(name, fullName),
                catalog,
                acknowledgements,
                options.loadBalancer(),
                options.metrics());
    }

    private ServiceCatalog.Options catalogOptions(Optional<Path> file) {
        return new ServiceCatalog.Options(
                options.selfPreservation(),
                file,
                CatalogBudget.perService(options.maxServiceBytes()),
                isInOutage() ? Duration.ZERO : cacheDelay);
    }

    /** Returns whether no view has had a response, although the first has waited long enough. */
    private boolean isInOutage() {
        return !views.isEmpty()
                && System.nanoTime() - firstLookupNanos > cacheDelay.toNanos() / 2
                && views.values().stream().noneMatch(ServiceView::isReady);
    }

    /** Starts acknowledging drains, until the returned subscription is closed. */
    private Subscription acknowledge(String service, ServiceCatalog catalog) {
        if (options.acks() == DrainAcks.OFF) {
            return () -> {};
        }
        String prefix = acks.prefixOf(keys, service);
        acks.add(prefix, ServiceSnapshot.EMPTY);
        Subscription unused = catalog.addListener(update -> acks.onChange(
                prefix,
                update.before().getOrDefault(service, ServiceSnapshot.EMPTY),
                update.after().getOrDefault(service, ServiceSnapshot.EMPTY.withRevision(update.revision()))));
        return () -> acks.remove(prefix);
    }

    /** Returns how up to date this client's view of each service is, for a health page. */
    public DiscoveryHealth health() {
        Map<String, ServiceStats> stats = new HashMap<>();
        views.forEach((name, view) -> stats.put(name, view.stats()));
        return new DiscoveryHealth(stats);
    }

    /** Opens a catalog of all services. The caller closes it. */
    ServiceCatalog catalog() {
        return ServiceCatalog.open(client, keys, keys.rootPrefix(), catalogOptions(cacheFile("all")));
    }

    /** Returns the administrative operations, which are also available as {@code bin/pharos services}. */
    public DiscoveryAdmin admin() {
        return new DiscoveryAdmin(client.kv(), client.leases(), keys);
    }

    /**
     * Returns a client for services in the format of etcd's Go package {@code naming}. The returned client is closed
     * together with this client.
     */
    public EtcdNamingClient etcdNaming() {
        return etcdNaming;
    }

    @Override
    public String toString() {
        return "DiscoveryClient at " + client.endpoints() + ", services: " + new TreeMap<>(views).values();
    }

    /** Drains and removes the instances that this client has registered, all at the same time, and waits for that. */
    public void deregisterAll() {
        Futures.awaitUninterruptibly(registrations.close(any -> true));
    }

    /** Deregisters the instances that are still registered, and stops watching services. */
    @Override
    public void close() {
        deregisterAll();
        views.values().forEach(ServiceView::close);
        etcdNaming.close();
        acks.close();
        if (ownsClient) {
            client.close();
        }
    }
}
