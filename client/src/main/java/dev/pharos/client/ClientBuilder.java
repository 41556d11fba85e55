package dev.pharos.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import dev.pharos.client.internal.CacheDirectory;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.CallbackThreadPool;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.internal.IncompatibleLibraryError;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.ConnectionOptions;
import dev.pharos.client.internal.channel.ConnectionOptions.KeepAlive;
import dev.pharos.client.internal.channel.ConnectionOptions.Login;
import dev.pharos.client.internal.channel.ConnectionOptions.MessageLimits;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.tls.PemFiles;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import dev.pharos.wire.value.Bytes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Builds a {@link Client}. Each method throws an {@link IllegalArgumentException} for an invalid value. Not
 * thread-safe.
 */
public final class ClientBuilder {

    /** etcd accepts at most one ping in five seconds, and gRPC sends at most one in ten. */
    private static final KeepAlive KEEP_ALIVE = new KeepAlive(Duration.ofSeconds(10), Duration.ofSeconds(5));

    private final List<Endpoint> endpoints = new ArrayList<>();
    private Optional<TlsOptions> tls = Optional.empty();
    private Optional<Login> login = Optional.empty();
    private Optional<Path> credentialsFile = Optional.empty();
    private Optional<String> application = Optional.empty();
    private Duration connectTimeout = Duration.ofSeconds(2);
    private KeepAlive keepAlive = KEEP_ALIVE;
    private MessageLimits messageLimits = MessageLimits.defaults();
    private Duration failbackInterval = Duration.ofMinutes(1);
    private boolean followsMembers = true;
    private Optional<Path> cacheDirectory = CacheDirectory.byDefault();
    private boolean isMultiplexing = true;
    private Namespace namespace = Namespace.NONE;
    private Duration callTimeout = Duration.ofSeconds(5);
    private Optional<Executor> callbackExecutor = Optional.empty();
    private ClientMetrics metrics = ClientMetrics.NONE;

    ClientBuilder() {}

    /**
     * Adds endpoints. Each string may contain several addresses, separated by commas.
     *
     * @throws IllegalArgumentException if {@link Endpoint#parse} rejects an address
     */
    public ClientBuilder endpoints(List<String> addresses) {
        for (String list : addresses) {
            // The path of a socket may contain commas.
            for (String address : list.split(list.startsWith("unix") ? ",(?=\\s*unixs?:)" : ",", -1)) {
                if (address.isBlank() && list.contains(",")) {
                    throw new IllegalArgumentException(
                            "the list of endpoints contains an empty entry; remove the extra comma");
                }
                endpoints.add(Endpoint.parse(address.strip()));
            }
        }
        return this;
    }

    /** Sets the TLS options for {@code https} endpoints, and enables TLS for endpoints without a scheme. */
    public ClientBuilder tls(TlsOptions options) {
        tls = Optional.of(options);
        return this;
    }

    /**
     * Sets the credentials that the client logs in with. If the credentials refer to a file, the file must be readable
     * when this method is called.
     */
    public ClientBuilder credentials(Credentials credentials) {
        Login given = toLogin(credentials);
        List<String> unused = given.secrets().get();
        login = Optional.of(given);
        return this;
    }

    /**
     * Takes the endpoints, the CA certificates, the login and the application from a file that {@code pharos apps} has
     * written. Other methods of this builder take precedence. The client reads the file again when it changes.
     */
    public ClientBuilder credentialsFile(Path file) {
        credentialsFile = Optional.of(file);
        return this;
    }

    /**
     * Names the application that this client belongs to. The recipes keep their bookkeeping under its prefix. By
     * default, the name comes from the credentials file.
     */
    public ClientBuilder application(String name) {
        if (name.isEmpty() || name.contains("/")) {
            throw new IllegalArgumentException("the name of an application must not be empty or contain a slash: \""
                    + name + "\"; use a name such as orders");
        }
        application = Optional.of(name);
        return this;
    }

    static Login toLogin(Credentials credentials) {
        if (credentials instanceof Credentials.UserPassword given) {
            return new Login(() -> Optional.of(given.user()), () -> List.of(given.password()), true);
        } else if (credentials instanceof Credentials.PasswordFile given) {
            return new Login(() -> Optional.of(given.user()), () -> secretsIn(given.file()), true);
        } else if (credentials instanceof Credentials.TokenFile given) {
            return new Login(Optional::empty, () -> secretsIn(given.file()), true);
        }
        return new Login(Optional::empty, () -> List.of(((Credentials.Token) credentials).token()), false);
    }

    private static List<String> secretsIn(Path file) {
        List<String> lines = new String(PemFiles.read(file), UTF_8)
                .lines()
                .filter(line -> !line.isEmpty())
                .limit(2)
                .toList();
        if (lines.isEmpty()) {
            throw new IllegalArgumentException(file + " is empty; the file must contain the password or token");
        }
        return lines;
    }

    /**
     * Reads the endpoints, TLS files, credentials and timeouts from the file that {@code PHAROS_CREDENTIALS} names, or
     * from the environment variables of {@code etcdctl}.
     *
     * <p>A variable that is not set has no effect. See {@link ConnectionFlags} for the variables.
     *
     * @param environment usually {@code System.getenv()}
     */
    public ClientBuilder environment(Map<String, String> environment) {
        ConnectionFlags flags = ConnectionFlags.of(Map.of(), environment);
        if (flags.value("endpoints").or(() -> flags.value("discovery-srv")).isPresent()) {
            endpoints(flags.members().stream().map(ConnectionFlags.Member::url).toList());
        }
        return flags.configure(this);
    }

    /**
     * Sets the timeout of one connection attempt and of a login. The default is 2 seconds. Calls have their own
     * timeout.
     */
    public ClientBuilder connectTimeout(Duration timeout) {
        connectTimeout = requirePositive(timeout, "connectTimeout");
        return this;
    }

    /**
     * Sets the interval between HTTP/2 pings, and how long the client waits for the response to a ping before it
     * considers the connection broken. Pings are sent only while calls or streams are open. The default interval is 10
     * seconds, and zero disables pings.
     *
     * <p>Without pings, a watch cannot detect that its server has disappeared without closing the connection.
     */
    public ClientBuilder keepAlive(Duration time, Duration timeout) {
        if (time.isNegative() || timeout.isNegative()) {
            throw new IllegalArgumentException(
                    "keepAlive time and timeout must not be negative: " + time + ", " + timeout);
        }
        keepAlive = new KeepAlive(time, timeout);
        return this;
    }

    /**
     * Sets how long the client waits after a failover before it tries to return to its preferred member. The actual
     * time varies by up to 50%. The default is 1 minute.
     */
    public ClientBuilder failbackInterval(Duration interval) {
        failbackInterval = requirePositive(interval, "failbackInterval");
        return this;
    }

    /**
     * Sets whether the client follows the members of its cluster to new addresses, which it does by default. The
     * configured endpoints remain as a fallback. A client that connects through a load balancer, a port forward or an
     * agent stays there in either case.
     */
    public ClientBuilder followMembers(boolean isEnabled) {
        followsMembers = isEnabled;
        return this;
    }

    /**
     * Sets the directory in which the client remembers the members for its next start, or none. The default is
     * {@code $PHAROS_CACHE_DIR}, or else {@code ~/.pharos/cache}.
     */
    public ClientBuilder cacheDirectory(Optional<Path> directory) {
        cacheDirectory = directory;
        return this;
    }

    /** Sets the maximum size of a request. The default is 2 MiB. Servers enforce their own limit. */
    public ClientBuilder maxRequestBytes(int bytes) {
        messageLimits = new MessageLimits(bytes, messageLimits.maxReceiveBytes());
        return this;
    }

    /** Sets the maximum size of a response. By default, there is no limit. */
    public ClientBuilder maxResponseBytes(int bytes) {
        messageLimits = new MessageLimits(messageLimits.maxSendBytes(), bytes);
        return this;
    }

    /**
     * Sets whether the client uses Pharos's extensions of the etcd API. With the extensions, short calls share one
     * long-lived stream, and the server waits for locks, selects queue items, confirms watches and acknowledges drains
     * on behalf of the client.
     *
     * <p>The extensions reduce overhead and are enabled by default. Disable them behind a gRPC proxy that limits the
     * duration of streams. With etcd, this setting has no effect.
     */
    public ClientBuilder multiplexing(boolean isEnabled) {
        isMultiplexing = isEnabled;
        return this;
    }

    /** Sets a prefix that the client adds to all keys that it sends, and removes from all keys that it receives. */
    public ClientBuilder namespace(String prefix) {
        namespace = new Namespace(Bytes.fromUtf8(prefix));
        return this;
    }

    /** Sets the timeout of a whole call, including connecting, logging in and retries. The default is 5 seconds. */
    public ClientBuilder callTimeout(Duration timeout) {
        callTimeout = requirePositive(timeout, "callTimeout");
        return this;
    }

    /**
     * Sets the executor that runs listeners and completes futures. By default, and for tasks that the executor rejects,
     * the client uses its own threads.
     */
    public ClientBuilder callbackExecutor(Executor executor) {
        callbackExecutor = Optional.of(executor);
        return this;
    }

    /**
     * Sets the receiver of the client's metrics, such as {@code DropwizardClientMetrics} or
     * {@code MicrometerClientMetrics}.
     */
    public ClientBuilder metrics(ClientMetrics listener) {
        metrics = listener;
        return this;
    }

    private static Duration requirePositive(Duration time, String option) {
        if (time.isNegative() || time.isZero()) {
            throw new IllegalArgumentException(option + " must be positive: " + time);
        }
        return time;
    }

    /**
     * Creates the client without connecting yet.
     *
     * @throws IllegalArgumentException if no endpoint is given, if a TLS file cannot be used, if TLS options are set
     *     but no endpoint uses TLS, or if TLS options and credentials are set but an endpoint uses {@code http://}
     */
    public Client build() {
        if (credentialsFile.isEmpty()) {
            return build(endpoints, tls, login, application, Optional.empty());
        }
        Path path = credentialsFile.get();
        ReloadingFiles<CredentialsFile> file = new ReloadingFiles<>(
                List.of(path),
                () -> CredentialsFile.read(path),
                reason -> System.getLogger(Client.class.getName())
                        .log(System.Logger.Level.WARNING, "the previous credentials remain in use: " + reason));
        CredentialsFile content = file.latest();
        Optional<String> owner = content.value("application").filter(name -> login.isEmpty());
        if (owner.isPresent() && application.isPresent() && !owner.equals(application)) {
            throw new IllegalArgumentException(
                    "this application is " + application.get() + ", but " + path + " contains the credentials of "
                            + owner.get() + "; correct the name or " + CredentialsFile.VARIABLE);
        }
        // The user and the password of a login must come from the same version of the file.
        AtomicReference<CredentialsFile> ofLogin = new AtomicReference<>(content);
        Optional<Login> ofFile = content.value("user")
                .map(first -> new Login(
                        () -> requireNonNull(ofLogin.get()).value("user").or(() -> Optional.of(first)),
                        () -> List.of(ofLogin.updateAndGet(last -> file.refresh())
                                .value("password")
                                .orElse("")),
                        true));
        boolean usesEndpoints = endpoints.isEmpty() || endpoints.equals(content.endpoints());
        Client client = build(
                endpoints.isEmpty() ? content.endpoints() : endpoints,
                tlsWith(content),
                login.or(() -> ofFile),
                application.or(() -> owner),
                content.value("cluster").filter(id -> usesEndpoints && login.isEmpty()));
        client.rpc()
                .channel()
                .followCredentials(file, usesEndpoints, client.dispatcher().serialExecutor());
        return client;
    }

    private Optional<TlsOptions> tlsWith(CredentialsFile file) {
        TlsOptions given = tls.orElse(TlsOptions.defaults());
        TlsOptions merged = new TlsOptions(
                given.caCertificates().or(() -> file.value("cacert").map(Path::of)),
                given.certificate().or(() -> file.value("cert").map(Path::of)),
                given.key().or(() -> file.value("key").map(Path::of)),
                given.verification(),
                given.serverName());
        return merged.equals(given) ? tls : Optional.of(merged);
    }

    private Client build(
            List<Endpoint> endpoints,
            Optional<TlsOptions> tls,
            Optional<Login> login,
            Optional<String> application,
            Optional<String> cluster) {
        if (tls.isPresent()
                && login.isPresent()
                && endpoints.stream().anyMatch(endpoint -> endpoint.scheme() == Endpoint.Scheme.HTTP)) {
            throw new IllegalArgumentException(
                    "TLS options are set, but the credentials would be sent without TLS to one of " + endpoints
                            + "; change http:// to https://, or remove the TLS options");
        }
        ConnectionOptions options = new ConnectionOptions(
                endpoints,
                tls.map(TlsOptions::toClientTls),
                login,
                connectTimeout,
                keepAlive,
                messageLimits,
                failbackInterval,
                isMultiplexing);
        ClusterChannel channel =
                IncompatibleLibraryError.explainLinkageErrors(() -> ClusterChannel.open(options, metrics));
        if (tls.isPresent() && endpoints.stream().allMatch(Endpoint::isPlaintext)) {
            channel.close();
            throw new IllegalArgumentException("TLS options are set, but no endpoint uses TLS: " + endpoints
                    + "; change http:// to https://, or omit the scheme");
        }
        CallbackDispatcher dispatcher = new CallbackDispatcher(callbackExecutor.orElseGet(CallbackThreadPool::create));
        if (followsMembers) {
            channel.followMembers(cluster, cacheDirectory, dispatcher.serialExecutor());
        }
        return new Client(channel, application, namespace, callTimeout, dispatcher);
    }
}
