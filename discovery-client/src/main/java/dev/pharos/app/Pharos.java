package dev.pharos.app;

import static dev.pharos.wire.internal.DetachedFutures.detach;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.Client;
import dev.pharos.client.ClientBuilder;
import dev.pharos.client.ConnectionFlags;
import dev.pharos.client.InternalClients;
import dev.pharos.client.internal.CacheDirectory;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.channel.ClusterChannel.KeyAccess;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.discovery.DiscoveryClient;
import dev.pharos.discovery.DiscoveryOptions;
import dev.pharos.discovery.InternalDiscovery;
import dev.pharos.discovery.internal.OwnPermissions;
import dev.pharos.discovery.internal.RegistryAccess;
import dev.pharos.formats.internal.ApplicationKeys;
import dev.pharos.formats.internal.ApplicationRole;
import dev.pharos.recipes.config.ConfigOptions;
import dev.pharos.recipes.config.ConfigValues;
import dev.pharos.recipes.config.SharedConfig;
import dev.pharos.recipes.internal.config.DiskCache;
import dev.pharos.recipes.internal.contention.SessionPositions;
import dev.pharos.recipes.session.Session;
import dev.pharos.wire.error.EtcdError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for an application. It provides service discovery, the recipes and the configuration, with names that
 * are relative to the application.
 *
 * <pre>{@code
 * try (Pharos pharos = Pharos.connect("orders")) {
 *     pharos.discovery().register("orders", 8080, Duration.ofSeconds(10));
 *     try (LockHandle handle = pharos.lock("report").acquire(Duration.ofSeconds(30))) {
 *         handle.commit(Txn.of(Put.of(pharos.key("reports/today"), "all is well")));
 *     }
 * }
 * }</pre>
 *
 * <p>This class is thread-safe. Create one instance, and close it when the application stops.
 */
public final class Pharos extends RecipeScope implements AutoCloseable {
    private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DENIAL_RETENTION = Duration.ofHours(1);

    private static final Duration WORKER_TIMEOUT = Duration.ofSeconds(30);

    private final String application;
    private final PharosOptions options;
    private final boolean ownsClient;
    private final OnDemand<Session> session;
    private final OnDemand<DiscoveryClient> discovery = new OnDemand<>(this::openDiscovery);
    private final List<SharedConfig<?>> configs = new CopyOnWriteArrayList<>();

    private Pharos(Client client, boolean ownsClient, String application, PharosOptions options) {
        this(
                client,
                ownsClient,
                application,
                options,
                new OnDemand<>(() -> Session.openRecovering(client, options.sessionTtl())));
    }

    private Pharos(
            Client client, boolean ownsClient, String application, PharosOptions options, OnDemand<Session> session) {
        super(new ApplicationKeys(application).prefix(), client, session);
        this.ownsClient = ownsClient;
        this.application = application;
        this.options = options;
        this.session = session;
    }

    /**
     * Connects with the credentials file that {@code PHAROS_CREDENTIALS} names. Without that variable, it uses the
     * variables of {@code etcdctl}, or else port 2379 of the local machine. This method does not wait for the cluster.
     *
     * @throws IllegalArgumentException if the file cannot be read, or belongs to another application
     */
    public static Pharos connect(String application) {
        return connect(application, PharosOptions.defaults());
    }

    /** Like {@link #connect(String)}, with options. */
    public static Pharos connect(String application, PharosOptions options) {
        return connect(
                application, ConnectionFlags.of(Map.of(), System.getenv()).builder(), options);
    }

    /** Connects as a builder specifies, for example to the server of a test. */
    public static Pharos connect(String application, ClientBuilder connection, PharosOptions options) {
        if (!options.cacheDirectory().equals(CacheDirectory.byDefault())) {
            connection.cacheDirectory(options.cacheDirectory());
        }
        return new Pharos(connection.application(application).build(), true, application, options);
    }

    /** Uses an existing client, which stays open when the result is closed. */
    public static Pharos of(String application, Client client, PharosOptions options) {
        return new Pharos(client, false, application, options);
    }

    public String application() {
        return application;
    }

    /** Returns the recipes that this application shares with all others that have {@code --shares NAME}. */
    public RecipeScope shared(String name) {
        return new RecipeScope(ApplicationKeys.sharedPrefix(name), client(), session);
    }

    /** Returns the client for service discovery. The names of services are the same in all applications. */
    public DiscoveryClient discovery() {
        return discovery.get();
    }

    private DiscoveryClient openDiscovery() {
        DiscoveryOptions given = options.discovery();
        return InternalDiscovery.newClient(
                client(),
                given,
                options.cacheDirectory().map(root -> DiskCache.pathOf(root, client(), application, given.keys())));
    }

    /**
     * Reads the configuration of this application, and follows its changes. Call this method once, and keep the result.
     *
     * @see SharedConfig#open(Client, String, ConfigOptions, Function)
     */
    public <T> SharedConfig<T> config(Function<ConfigValues, T> binder) {
        return config(ConfigOptions.defaults(), binder);
    }

    /** Like {@link #config(Function)}, for example with profiles. The cache directory is that of this object. */
    public <T> SharedConfig<T> config(ConfigOptions given, Function<ConfigValues, T> binder) {
        SharedConfig<T> config = SharedConfig.open(
                client(),
                application,
                new ConfigOptions(
                        given.prefix(), given.profiles(), options.cacheDirectory(), given.timeout(), given.health()),
                binder);
        configs.add(config);
        return config;
    }

    /** Like {@link #health(Duration)}, with a timeout of five seconds. */
    public PharosHealth health() {
        return health(HEALTH_TIMEOUT);
    }

    /**
     * Checks whether the cluster serves this application. A permission that was denied to any of its calls, also in the
     * background, is reported until it is granted, or until it has not been needed for an hour.
     *
     * @param timeout how long to wait for each response of the cluster
     */
    public PharosHealth health(Duration timeout) {
        List<String> problems = new ArrayList<>();
        try {
            probe(timeout);
            problems.addAll(missingPermissions(timeout));
        } catch (CallFailedException failure) {
            problems.add(String.valueOf(failure.getMessage()));
        }
        // One missing permission makes many tasks fail. Denials are listed by task only if none has named a key.
        boolean isExplained = !deniedKeys().isEmpty();
        problems.addAll(InternalClients.background(client())
                .problems(rejection -> isExplained && rejection.is(EtcdError.PERMISSION_DENIED)));
        client().rpc().channel().credentialsProblem().ifPresent(problems::add);
        configs.forEach(config -> config.problem().ifPresent(problems::add));
        return new PharosHealth(problems);
    }

    /** A denial of this read is reported like any other. */
    private void probe(Duration timeout) {
        try {
            client().kv().withTimeout(timeout).get(key(""));
        } catch (CallFailedException failure) {
            if (!failure.is(EtcdError.PERMISSION_DENIED)) {
                throw failure;
            }
        }
    }

    private List<KeyAccess> deniedKeys() {
        String optional = RegistryAccess.startOfNameSearch(options.discovery().keys());
        return client().rpc().channel().deniedWithin(DENIAL_RETENTION).stream()
                .filter(access -> !access.keys().key().toUtf8().endsWith(optional))
                .toList();
    }

    private Collection<String> missingPermissions(Duration timeout) {
        List<KeyAccess> denied = deniedKeys();
        if (denied.isEmpty()) {
            return List.of();
        }
        OwnPermissions granted = OwnPermissions.read(client(), timeout);
        Map<String, String> byRemedy = new TreeMap<>();
        for (KeyAccess access : denied) {
            if (!granted.allows(access.keys(), access.writes())) {
                String remedy = ApplicationRole.remedy(application, access.keys(), access.writes());
                byRemedy.putIfAbsent(
                        remedy,
                        "permission denied: " + application + " may not " + (access.writes() ? "write " : "read ")
                                + access.keys().toShortString() + "; " + remedy);
            }
        }
        return byRemedy.values();
    }

    /**
     * Stops the workers of all queues and the members of all consumer groups, and waits up to 30 seconds for the items
     * in progress. Call it before you close resources that the handlers use.
     */
    public void stopWorkers() {
        session.ifOpen()
                .ifPresent(open ->
                        Futures.awaitCompletion(SessionPositions.of(open).stopWorkers(), WORKER_TIMEOUT));
    }

    /** Tells leaders and long-running holders of locks to stop, and {@linkplain #stopWorkers stops the workers}. */
    public void drainRecipes() {
        session.ifOpen().ifPresent(open -> detach(SessionPositions.of(open).drain()));
        stopWorkers();
    }

    /**
     * Drains the registered instances, {@linkplain #stopWorkers stops the queue workers}, and then releases all locks
     * and leaderships. Other threads that hold one are told to stop, and get ten seconds for that. If they need longer,
     * the lease is left to expire. This method is idempotent.
     */
    @Override
    public synchronized void close() {
        try {
            discovery.ifOpen().ifPresent(DiscoveryClient::deregisterAll);
            drainRecipes();
        } finally {
            session.ifOpen().ifPresent(open -> SessionPositions.of(open).closeSession(SessionPositions.CLOSE_TIMEOUT));
            session.close().ifPresent(Session::close);
            configs.forEach(SharedConfig::close);
            discovery.close().ifPresent(DiscoveryClient::close);
            if (ownsClient) {
                client().close();
            }
        }
    }

    /** A part that is opened on first use, so that an application pays only for what it uses. */
    private static final class OnDemand<T> implements Supplier<T> {
        private final Supplier<T> open;

        @GuardedBy("this")
        private @Nullable T value;

        @GuardedBy("this")
        private boolean isClosed;

        OnDemand(Supplier<T> open) {
            this.open = open;
        }

        @Override
        public synchronized T get() {
            if (isClosed) {
                throw new IllegalStateException("this Pharos object is closed");
            }
            if (value == null) {
                value = open.get();
            }
            return value;
        }

        synchronized Optional<T> ifOpen() {
            return isClosed ? Optional.empty() : Optional.ofNullable(value);
        }

        /** Returns the part that the caller must close. */
        synchronized Optional<T> close() {
            Optional<T> last = ifOpen();
            isClosed = true;
            return last;
        }
    }
}
