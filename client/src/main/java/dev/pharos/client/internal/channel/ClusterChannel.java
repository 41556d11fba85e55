package dev.pharos.client.internal.channel;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.pharos.client.internal.CredentialsFile;
import dev.pharos.client.internal.Futures.TransportThread;
import dev.pharos.client.internal.IncompatibleLibraryError;
import dev.pharos.client.internal.channel.ConnectionOptions.Login;
import dev.pharos.client.internal.failover.ActiveEndpoint;
import dev.pharos.client.internal.failover.FailoverContext;
import dev.pharos.client.internal.failover.RankedEndpoints;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.model.EndpointFailures;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.internal.tls.ReloadingFiles;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateRequest;
import dev.pharos.wire.proto.etcdserverpb.AuthenticateResponse;
import dev.pharos.wire.proto.etcdserverpb.DeleteRangeRequest;
import dev.pharos.wire.proto.etcdserverpb.PutRequest;
import dev.pharos.wire.proto.etcdserverpb.RangeRequest;
import dev.pharos.wire.proto.etcdserverpb.RequestOp;
import dev.pharos.wire.proto.etcdserverpb.TxnRequest;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.nio.NioEventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls and opens streams to any serving member of the cluster, with failover, retries and login.
 *
 * <pre>
 *   call --&gt; connection to the active member --&gt; auth token (login if none) --&gt; send
 *                 ^                                                              |
 *                 +--- another member if a retry is safe; once with a new token -+
 * </pre>
 *
 * <p>The channel holds only what calls share: the {@link ActiveEndpoint}, which chooses the member, and the auth token.
 * Each {@link UnaryCall}, {@link StreamingCall} and {@link ForwardedCall} runs its own attempts. gRPC's retries are
 * turned off, because a call may go to another member only if it can't be applied twice, and that depends on etcd's
 * errors ({@link FailureKind}). A call is retried until its timeout; the exception then says what is wrong with each
 * endpoint.
 *
 * <p>Thread-safe. One event loop does all network I/O, runs the timers and completes the futures, so dependent stages
 * must not block.
 */
public final class ClusterChannel implements AutoCloseable {
    private static final String API_VERSION = "3.6";

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    private static final int MAX_DENIED = 256;
    static final AuthToken NO_TOKEN = new AuthToken(Optional.empty());

    /** Thread-safe. */
    static final RandomGenerator RANDOM = () -> ThreadLocalRandom.current().nextLong();

    private final ConnectionOptions options;
    private final EventLoopGroup eventLoops;
    private final ConnectionFactory connectionFactory;
    private final ActiveEndpoint<GrpcConnection> activeEndpoint;
    private final AuthTokenCache authTokens;
    private final ReadFloor readFloor = new ReadFloor();

    /** The channel that created this one for a single endpoint or another user, and that closes it. */
    private final Optional<ClusterChannel> parent;

    private final Set<ClusterChannel> children = ConcurrentHashMap.newKeySet();
    /** The accesses of the most recently denied requests, with the time of the denial. */
    @GuardedBy("denied")
    private final Map<KeyAccess, Long> denied = new LinkedHashMap<>();

    private volatile Optional<ReloadingFiles<CredentialsFile>> credentials = Optional.empty();
    private volatile Optional<MemberTracker> tracker = Optional.empty();
    private volatile boolean usesIssuedLogin;
    private volatile boolean closed;

    private ClusterChannel(
            ConnectionOptions options,
            EventLoopGroup eventLoops,
            ConnectionFactory connectionFactory,
            Optional<ClusterChannel> parent,
            Optional<ActiveEndpoint<GrpcConnection>> shared) {
        this.options = options;
        this.eventLoops = eventLoops;
        this.connectionFactory = connectionFactory;
        this.parent = parent;
        FailoverContext failoverContext =
                new FailoverContext(eventLoops.next(), System::nanoTime, RANDOM, options.failbackInterval());
        this.activeEndpoint = shared.orElseGet(() -> new ActiveEndpoint<>(
                new RankedEndpoints<>(
                        options.endpoints(),
                        endpoint -> connectionFactory.create(endpoint, this::verify),
                        RANDOM.nextLong()),
                failoverContext,
                this::logOutage));
        this.authTokens = new AuthTokenCache(
                options.login(),
                request -> call(RpcRequest.of(AuthGrpc.getAuthenticateMethod(), request, options.connectTimeout())));
    }

    /**
     * Creates a channel. It doesn't connect yet.
     *
     * @throws IllegalArgumentException if the options name files that can't be used
     */
    public static ClusterChannel open(ConnectionOptions options, ClientMetrics metrics) {
        EventLoopGroup eventLoops = newEventLoop();
        try {
            return new ClusterChannel(
                    options,
                    eventLoops,
                    new ConnectionFactory(options, eventLoops, metrics),
                    Optional.empty(),
                    Optional.empty());
        } catch (RuntimeException unusable) {
            EventLoopShutdown.begin(eventLoops);
            throw unusable;
        }
    }

    // The replacement doesn't exist in Netty 4.1, which many applications use.
    @SuppressWarnings("deprecation")
    private static EventLoopGroup newEventLoop() {
        return new NioEventLoopGroup(1, new DefaultThreadFactory("pharos-client", true) {
            @Override
            protected Thread newThread(Runnable task, String name) {
                return new EventLoopThread(task, name);
            }
        });
    }

    /**
     * Returns a channel to a single endpoint. It is closed together with this one, if not earlier.
     *
     * @throws IllegalArgumentException if it would send credentials without TLS, although this channel never does
     */
    public ClusterChannel forEndpoint(Endpoint endpoint) {
        if (options.login().isPresent() && endpoint.path().isEmpty() && !isSecureEnough(endpoint)) {
            throw new IllegalArgumentException(
                    endpoint + " does not use TLS, so the client will not send it credentials; use an https endpoint");
        }
        return newChild(options.withEndpoint(endpoint), Optional.empty());
    }

    /** Returns a channel with another login, on the connections of this one. */
    public ClusterChannel forLogin(ConnectionOptions.Login login) {
        return newChild(options.withLogin(login), Optional.of(activeEndpoint));
    }

    private ClusterChannel newChild(ConnectionOptions own, Optional<ActiveEndpoint<GrpcConnection>> shared) {
        ClusterChannel child = new ClusterChannel(own, eventLoops, connectionFactory, Optional.of(this), shared);
        children.add(child);
        if (closed) {
            child.close();
        }
        return child;
    }

    /**
     * Makes the channel follow the members of its cluster. Call it before the first call.
     *
     * @param cluster the ID in the credentials file that the endpoints come from
     * @param files writes to the cache directory, because a slow file system must not delay the renewal of leases
     */
    public void followMembers(Optional<String> cluster, Optional<Path> cacheDirectory, Executor files) {
        MemberTracker created = new MemberTracker(this, options.login(), cacheDirectory, files);
        tracker = Optional.of(created);
        usesIssuedLogin = cluster.isPresent();
        // The event loop has had no task yet.
        created.configure(options.endpoints(), cluster).run();
    }

    /** Follows the members even from a DNS alias, a load balancer or a proxy. Call it before the first call. */
    public void bypassProxies() {
        tracker.ifPresent(MemberTracker::bypassProxies);
    }

    private CompletableFuture<Status> verify(GrpcConnection connection) {
        return tracker.map(present -> present.verify(connection))
                .orElseGet(() -> CompletableFuture.completedFuture(Status.OK));
    }

    /**
     * Checks a credentials file every second, and switches to its new login and, if requested, its new endpoints.
     *
     * @param reader reads the file, because a slow file system must not delay the renewal of leases
     */
    public void followCredentials(ReloadingFiles<CredentialsFile> file, boolean usesEndpoints, Executor reader) {
        credentials = Optional.of(file);
        checkLater(file, file.latest(), usesEndpoints, reader);
    }

    private void checkLater(
            ReloadingFiles<CredentialsFile> file, CredentialsFile applied, boolean usesEndpoints, Executor reader) {
        Supplier<Runnable> read = () -> {
            CredentialsFile content = file.refresh();
            Runnable move = usesEndpoints ? prepareMove(applied, content) : () -> {};
            return () -> {
                checkLater(file, content, usesEndpoints, reader);
                if (!content.equals(applied)) {
                    authTokens.discard();
                    move.run();
                    detach(authenticate());
                }
            };
        };
        detach(eventLoop()
                .schedule(
                        () -> detach(CompletableFuture.supplyAsync(read, reader)
                                .thenAcceptAsync(Runnable::run, eventLoop())),
                        1,
                        TimeUnit.SECONDS));
    }

    /** Returns the task with which the event loop switches to the endpoints of a changed file. */
    private Runnable prepareMove(CredentialsFile from, CredentialsFile to) {
        if (Stream.of("endpoints", "cluster")
                        .allMatch(field -> from.value(field).equals(to.value(field)))
                || !to.endpoints().stream().allMatch(this::isSecureEnough)) {
            return () -> {};
        }
        return tracker.map(present ->
                        present.configure(to.endpoints(), to.value("cluster").filter(id -> usesIssuedLogin)))
                .orElse(() -> activeEndpoint.update(to.endpoints(), List.of()));
    }

    /** A client whose configured endpoints all use TLS never moves to an endpoint without it. */
    boolean isSecureEnough(Endpoint endpoint) {
        return connectionFactory.usesTls(endpoint)
                || !options.endpoints().stream().allMatch(connectionFactory::usesTls);
    }

    /** Returns why the changed credentials file cannot be used. */
    public Optional<String> credentialsProblem() {
        return credentials.map(ReloadingFiles::failure).filter(reason -> !reason.isEmpty());
    }

    /**
     * Returns what distinguishes this cluster from others before it has responded, and survives a move of its members.
     */
    public String clusterName() {
        return credentials
                .flatMap(file -> file.latest().value("cluster"))
                .orElseGet(() -> options.endpoints().stream()
                        .map(String::valueOf)
                        .sorted()
                        .toList()
                        .toString());
    }

    /** Keys that a request reads or writes. */
    public record KeyAccess(KeyRange keys, boolean writes) {}

    /** Remembers everything that a denied request needed. etcd does not say which part was denied. */
    void onDenied(RpcRequest<?, ?> request) {
        request.rpc().visit(request.request(), new Rpc.Footprint() {
            @Override
            public void readKeys(KeyRange keys) {
                remember(new KeyAccess(keys, false));
            }

            @Override
            public void writeKeys(KeyRange keys) {
                remember(new KeyAccess(keys, true));
            }
        });
    }

    private void remember(KeyAccess access) {
        synchronized (denied) {
            denied.remove(access);
            denied.put(access, System.nanoTime());
            if (denied.size() > MAX_DENIED) {
                denied.remove(denied.keySet().iterator().next());
            }
        }
    }

    /** Returns the accesses of the requests that were denied within a time. */
    public List<KeyAccess> deniedWithin(Duration time) {
        synchronized (denied) {
            denied.values().removeIf(nanos -> System.nanoTime() - nanos > time.toNanos());
            return List.copyOf(denied.keySet());
        }
    }

    /** Returns the currently known endpoints. */
    public List<Endpoint> endpoints() {
        return activeEndpoint.members().stream().map(GrpcConnection::endpoint).toList();
    }

    /** Returns the known endpoints without those of former members, whose addresses may have been reused. */
    public List<Endpoint> memberEndpoints() {
        return tracker.map(MemberTracker::members)
                .filter(members -> !members.isEmpty())
                .orElseGet(this::endpoints);
    }

    /**
     * Returns the user name for logins. Empty with a given token, with only a certificate, and without authentication.
     */
    public Optional<String> user() {
        return options.login().flatMap(login -> login.user().get());
    }

    /** Returns the event loop, which does all network I/O and runs tasks one after the other. Never block it. */
    public ScheduledExecutorService eventLoop() {
        return eventLoops.next();
    }

    /** Sends a request. The future can only fail with a {@link CallFailedException}. */
    public <Q, A> CompletableFuture<A> call(RpcRequest<Q, A> request) {
        UnaryCall<Q, A> call = new UnaryCall<>(this, request);
        try {
            call.track();
            if (closed) {
                call.abort();
            } else {
                call.start();
            }
        } catch (RejectedExecutionException closedConcurrently) {
            call.abort();
        }
        return call.result();
    }

    /**
     * Opens a stream to a serving member. A stream is never resumed: when it breaks, open a new one, which goes to
     * another member if necessary.
     */
    public <Q, A> RequestStream<Q> open(
            MethodDescriptor<Q, A> method, StreamListener<A> listener, LeaderRequirement leaderRequirement) {
        return open(method, listener, leaderRequirement, new Metadata());
    }

    /** Opens a stream with additional headers. */
    public <Q, A> RequestStream<Q> open(
            MethodDescriptor<Q, A> method,
            StreamListener<A> listener,
            LeaderRequirement leaderRequirement,
            Metadata headers) {
        StreamingCall<Q, A> stream = new StreamingCall<>(this, method, listener, leaderRequirement, headers);
        stream.count(1);
        try {
            activeEndpoint.track(stream);
            if (closed) {
                stream.abort();
            } else {
                stream.start();
            }
        } catch (RejectedExecutionException closedConcurrently) {
            stream.abort();
        }
        return stream;
    }

    /**
     * Starts a call on behalf of another client, as a proxy does. Call it on the {@linkplain #eventLoop event loop}.
     */
    public <Q, A> ForwardedCall<Q, A> forward(
            MethodDescriptor<Q, A> method, ForwardedCall.Options options, ClientCall.Listener<A> listener) {
        ForwardedCall<Q, A> call = new ForwardedCall<>(this, method, options, listener);
        call.start();
        return call;
    }

    /** Logs in now instead of on the first call. Does nothing if no user name and password are configured. */
    public CompletableFuture<Void> authenticate() {
        return authTokens.get().thenApply(token -> null);
    }

    /** Returns the receiver of the client's metrics. */
    public ClientMetrics metrics() {
        return connectionFactory.metrics();
    }

    /** Finds a member that meets the requirement. Searches until the future is cancelled. */
    CompletableFuture<GrpcConnection> findMember(LeaderRequirement leaderRequirement) {
        return switch (leaderRequirement) {
            case REQUIRED -> activeEndpoint.findServing();
            case NOT_REQUIRED -> activeEndpoint.findConnected();
        };
    }

    /**
     * Waits for a connection to a member and for a valid auth token. There is no timeout: it continues until the future
     * is cancelled, and fails only if the login is rejected.
     */
    CompletableFuture<AuthenticatedConnection> acquireConnection(
            MethodDescriptor<?, ?> method, LeaderRequirement leader) {
        CompletableFuture<AuthenticatedConnection> result = new CompletableFuture<>();
        acquire(method, leader, result);
        return result;
    }

    private void acquire(
            MethodDescriptor<?, ?> method,
            LeaderRequirement leader,
            CompletableFuture<AuthenticatedConnection> result) {
        CompletableFuture<GrpcConnection> member = findMember(leader);
        if (!member.isDone()) {
            whenDone(result, (acquired, failure) -> member.cancel(false));
        }
        detach(member.thenAccept(connection -> whenDone(tokenFor(method), (token, failure) -> {
            if (token != null) {
                result.complete(new AuthenticatedConnection(connection, token));
            } else if (!result.isDone()
                    && CompletionCause.of(failure) instanceof CallFailedException login
                    && login.isTimeout()) {
                // The login timeout is shorter than that of many calls that wait for it.
                acquire(method, leader, result);
            } else {
                result.completeExceptionally(CompletionCause.of(failure));
            }
        })));
    }

    private CompletableFuture<AuthToken> tokenFor(MethodDescriptor<?, ?> method) {
        return Rpc.AUTHENTICATE.is(method) ? CompletableFuture.completedFuture(NO_TOKEN) : authTokens.get();
    }

    /** Returns the stream that may carry a request; null if the request must be sent as a separate RPC. */
    @Nullable
    Multiplexer multiplexerFor(RpcRequest<?, ?> request, AuthenticatedConnection target) {
        if (!options.isMultiplexing() || !request.canBeMultiplexed()) {
            return null;
        }
        int maxBytes = options.messageLimits().maxReceiveBytes();
        GrpcConnection connection = target.connection();
        return connection.multiplexer(
                target.token(), () -> new Multiplexer(connection.channel(), target.token(), eventLoop(), maxBytes));
    }

    int maxResponseBytes(RpcRequest<?, ?> request) {
        return Math.min(request.maxResponseBytes(), options.messageLimits().maxReceiveBytes());
    }

    /** Whether the options allow the Pharos extensions of etcd's API. */
    public boolean mayUseExtensions() {
        return options.isMultiplexing();
    }

    /** Whether the recipes may use the Pharos extensions at the active member. They must handle UNIMPLEMENTED. */
    public boolean supportsExtensions() {
        return mayUseExtensions()
                && activeEndpoint
                        .active()
                        .map(GrpcConnection::supportsExtensions)
                        .orElse(true);
    }

    /** Whether calls to the active member currently share a stream. */
    public boolean isMultiplexing() {
        return activeEndpoint.active().filter(GrpcConnection::isMultiplexing).isPresent();
    }

    public ReadFloor readFloor() {
        return readFloor;
    }

    ActiveEndpoint<GrpcConnection> activeEndpoint() {
        return activeEndpoint;
    }

    /** Makes the next calls go to another member, or wait until this member passes a health check. */
    void failOver(GrpcConnection connection, Status why) {
        connection.recordFailure(why);
        activeEndpoint.markFailed(connection);
    }

    AuthTokenCache authTokens() {
        return authTokens;
    }

    int maxSendBytes() {
        return options.messageLimits().maxSendBytes();
    }

    boolean isClosed() {
        return closed;
    }

    /** Calls without a timeout would otherwise wait without any sign of the outage. */
    private void logOutage() {
        if (closed) {
            return;
        }
        detach(describeEndpointFailures()
                .thenAccept(text -> System.getLogger(ClusterChannel.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "no server has responded for several seconds; still retrying: {0}",
                                text)));
    }

    /** Returns whether the latest connection attempt to every endpoint has failed. */
    public boolean isUnreachable() {
        return activeEndpoint.members().stream().allMatch(GrpcConnection::hasFailedToConnect);
    }

    /** Describes what is wrong with each endpoint, for error messages. */
    public CompletableFuture<EndpointFailures> describeEndpointFailures() {
        List<CompletableFuture<EndpointFailures>> failures = activeEndpoint.members().stream()
                .map(member -> member.describeFailure()
                        .thenApply(failure -> failure.withDescription(member.endpoint() + ": " + failure)))
                .toList();
        EndpointFailures tlsFailure = EndpointFailures.of(connectionFactory.tlsReloadFailure());
        return CompletableFuture.allOf(failures.toArray(new CompletableFuture<?>[0]))
                .thenApply(done -> EndpointFailures.combine(
                        Stream.concat(failures.stream().map(CompletableFuture::join), Stream.of(tlsFailure))
                                .toList()))
                .thenApply(all -> all.withDescription(all + IncompatibleLibraryError.mixedVersionsHint()));
    }

    /** Describes a request and its user, for error messages. */
    String describe(RpcRequest<?, ?> request) {
        String user = user().map(name -> " as user " + name).orElse("");
        return RequestText.of(request) + user;
    }

    static Metadata headers(AuthToken token, LeaderRequirement leaderRequirement) {
        Metadata headers = new Metadata();
        headers.put(VERSION, API_VERSION);
        token.text.ifPresent(text -> headers.put(TOKEN, text));
        if (leaderRequirement == LeaderRequirement.REQUIRED) {
            headers.put(CallHeaders.HAS_LEADER, "true");
        }
        return headers;
    }

    /** Closes all connections; calls and streams in progress fail. Idempotent. */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        children.forEach(ClusterChannel::close);
        if (parent.filter(owner -> owner.activeEndpoint == activeEndpoint).isEmpty()) {
            activeEndpoint.close();
        }
        if (parent.isPresent()) {
            parent.get().children.remove(this);
        } else {
            EventLoopShutdown.begin(eventLoops);
        }
    }

    /** A connection to a member, and the auth token for requests on it. */
    record AuthenticatedConnection(GrpcConnection connection, AuthToken token) {}

    /** The token of one login, or none if the servers don't use authentication. Compared by identity. Thread-safe. */
    static final class AuthToken {
        private final Optional<String> text;
        private volatile boolean accepted;

        AuthToken(Optional<String> text) {
            this.text = text;
        }

        /** Called when a server accepted a request with this token. */
        void markAccepted() {
            if (!accepted) {
                accepted = true;
            }
        }

        boolean wasAccepted() {
            return accepted;
        }
    }

    /**
     * Logs in when a token is first needed and shares the token among all calls. Calls that need a token during a login
     * wait for that login. Thread-safe.
     */
    static final class AuthTokenCache {
        private final Optional<Login> credentials;
        private final Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login;

        /** The current token or the login in progress; null before the first login. */
        @GuardedBy("this")
        private @Nullable CompletableFuture<AuthToken> current;

        /** Tried first, because servers slow down clients that send wrong passwords. */
        private volatile String acceptedPassword = "";

        /** @param login sends the login request; its future may only fail with a {@link CallFailedException} */
        AuthTokenCache(
                Optional<Login> credentials,
                Function<AuthenticateRequest, CompletableFuture<AuthenticateResponse>> login) {
            this.credentials = credentials;
            this.login = login;
        }

        synchronized CompletableFuture<AuthToken> get() {
            CompletableFuture<AuthToken> cached = current;
            if (cached == null || cached.isCompletedExceptionally()) {
                cached = fetch().thenApply(AuthToken::new);
                current = cached;
            }
            return cached;
        }

        synchronized void discard() {
            current = null;
        }

        private CompletableFuture<Optional<String>> fetch() {
            if (credentials.isEmpty()) {
                return CompletableFuture.completedFuture(Optional.empty());
            }
            Login given = credentials.get();
            try {
                List<String> secrets = given.secrets().get();
                return given.user()
                        .get()
                        .map(user -> logIn(user, inTryingOrder(secrets))
                                .exceptionallyCompose(failure ->
                                        hasChanged(given, secrets) ? fetch() : CompletableFuture.failedFuture(failure)))
                        .orElseGet(() -> CompletableFuture.completedFuture(Optional.of(secrets.get(0))));
            } catch (IllegalArgumentException unreadable) {
                // The file may be in the middle of being replaced, so watches and leases must try again.
                return CompletableFuture.failedFuture(CallFailedException.of(
                        Status.UNAVAILABLE.withDescription(unreadable.getMessage()),
                        CallFailedException.Outcome.NOT_APPLIED));
            }
        }

        /** Servers delay a failing login, and the calls that join it meanwhile may already expect a corrected file. */
        private static boolean hasChanged(Login given, List<String> used) {
            try {
                return !given.secrets().get().equals(used);
            } catch (IllegalArgumentException unreadable) {
                return false;
            }
        }

        /** The first password is tried again at the end, because the password may change between two attempts. */
        private List<String> inTryingOrder(List<String> passwords) {
            int first = Math.max(0, passwords.indexOf(acceptedPassword));
            return passwords.size() == 1
                    ? passwords
                    : List.of(passwords.get(first), passwords.get(1 - first), passwords.get(first));
        }

        /** Tries the passwords in turn. There is no token if authentication is disabled. */
        private CompletableFuture<Optional<String>> logIn(String user, List<String> passwords) {
            String password = passwords.get(0);
            return login.apply(AuthenticateRequest.newBuilder()
                            .setName(user)
                            .setPassword(password)
                            .build())
                    .thenApply(response -> {
                        acceptedPassword = password;
                        return Optional.of(response.getToken());
                    })
                    .exceptionallyCompose(thrown -> {
                        Throwable failure = CompletionCause.of(thrown);
                        if (failure instanceof CallFailedException rejected) {
                            if (rejected.is(EtcdError.AUTH_NOT_ENABLED)) {
                                return CompletableFuture.completedFuture(Optional.empty());
                            }
                            if (rejected.is(EtcdError.AUTH_FAILED) && passwords.size() > 1) {
                                return logIn(user, passwords.subList(1, passwords.size()));
                            }
                        }
                        return CompletableFuture.failedFuture(failure);
                    });
        }

        /**
         * Discards a token that a server rejected, so that the next call logs in again. Does nothing if there is a
         * newer token.
         *
         * @return whether a new token can be obtained, so that the call is worth retrying
         */
        synchronized boolean invalidate(AuthToken rejected) {
            CompletableFuture<AuthToken> cached = current;
            if (cached != null && cached.isDone() && !cached.isCompletedExceptionally() && cached.join() == rejected) {
                current = null;
            }
            return credentials.filter(Login::isRenewable).isPresent();
        }
    }

    /** Describes a request for error messages: the method and the keys, but no values. */
    private static final class RequestText {
        private static final int MAX_KEYS = 4;

        static String of(RpcRequest<?, ?> request) {
            List<KeyRange> keys =
                    keys(request.request()).distinct().limit(MAX_KEYS + 1).toList();
            String keyList =
                    keys.stream().limit(MAX_KEYS).map(KeyRange::toString).collect(Collectors.joining(", "));
            return method(String.valueOf(request.method().getBareMethodName()))
                    + (request.request() instanceof TxnRequest && !keys.isEmpty() ? " on" : "")
                    + (keys.isEmpty() ? "" : " " + keyList)
                    + (keys.size() > MAX_KEYS ? " and more" : "");
        }

        /** Converts {@code LeaseGrant} to {@code lease grant}. */
        private static String method(String name) {
            return name.equals("Range")
                    ? "get"
                    : name.replaceAll("(?<=[a-z])(?=[A-Z])", " ").toLowerCase(Locale.ROOT);
        }

        private static Stream<KeyRange> keys(Object request) {
            if (request instanceof RangeRequest get) {
                return Stream.of(KeyRange.from(get.getKey(), get.getRangeEnd()));
            }
            if (request instanceof PutRequest put) {
                return Stream.of(KeyRange.single(Bytes.fromByteString(put.getKey())));
            }
            if (request instanceof DeleteRangeRequest delete) {
                return Stream.of(KeyRange.from(delete.getKey(), delete.getRangeEnd()));
            }
            if (request instanceof TxnRequest txn) {
                Stream<KeyRange> conditions = txn.getCompareList().stream()
                        .map(condition -> KeyRange.from(condition.getKey(), condition.getRangeEnd()));
                Stream<RequestOp> operations =
                        Stream.concat(txn.getSuccessList().stream(), txn.getFailureList().stream());
                return Stream.concat(conditions, operations.flatMap(RequestText::keys));
            }
            return Stream.empty();
        }

        private static Stream<KeyRange> keys(RequestOp operation) {
            return switch (operation.getRequestCase()) {
                case REQUEST_RANGE -> keys(operation.getRequestRange());
                case REQUEST_PUT -> keys(operation.getRequestPut());
                case REQUEST_DELETE_RANGE -> keys(operation.getRequestDeleteRange());
                case REQUEST_TXN -> keys(operation.getRequestTxn());
                case REQUEST_NOT_SET -> Stream.empty();
            };
        }
    }

    private static final class EventLoopThread extends FastThreadLocalThread implements TransportThread {
        EventLoopThread(Runnable task, String name) {
            super(task, name);
        }
    }
}
