package dev.pharos.client.internal.channel;

import dev.pharos.client.internal.IncompatibleLibraryError;
import dev.pharos.client.internal.channel.ConnectionAcquisition.AuthenticatedConnection;
import dev.pharos.client.internal.failover.ActiveEndpoint;
import dev.pharos.client.internal.failover.FailoverContext;
import dev.pharos.client.internal.failover.RankedEndpoints;
import dev.pharos.client.metrics.ClientMetrics;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.wire.internal.CallHeaders;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.proto.etcdserverpb.AuthGrpc;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.netty.channel.EventLoopGroup;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadLocalRandom;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Sends calls and opens streams to any serving member of the cluster, with failover, retries and login.
 *
 * <ul>
 *   <li>A call is retried until its timeout; the exception then says what is wrong with each endpoint.
 *   <li>It is sent to another member only if it can't be applied twice.
 *   <li>With a user name and password, calls carry an auth token. If a server rejects the token, the client logs in
 *       again and repeats the call once.
 * </ul>
 *
 * <p>Thread-safe. Futures complete on the network thread, so dependent stages must not block.
 */
// The ignored futures are the last stages of their chains.
@SuppressWarnings("FutureReturnValueIgnored")
public final class ClusterChannel implements AutoCloseable {
    private static final String API_VERSION = "3.6";

    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> VERSION =
            Metadata.Key.of("client-api-version", Metadata.ASCII_STRING_MARSHALLER);

    static final AuthToken NO_TOKEN = new AuthToken(Optional.empty());

    /** Thread-safe. */
    static final RandomGenerator RANDOM = () -> ThreadLocalRandom.current().nextLong();

    private final ConnectionOptions options;
    private final TransportMetrics transportMetrics;
    private final EventLoopGroup eventLoops;
    private final ConnectionFactory connectionFactory;
    private final ActiveEndpoint<GrpcConnection> activeEndpoint;
    private final AuthTokenCache authTokens;
    private final Optional<MemberSync> sync;

    /** The channel that created this one for a single endpoint or another user, and that closes it. */
    private final Optional<ClusterChannel> parent;

    private final Set<ClusterChannel> children = ConcurrentHashMap.newKeySet();
    private volatile boolean closed;

    private ClusterChannel(
            ConnectionOptions options,
            EventLoopGroup eventLoops,
            ConnectionFactory connectionFactory,
            Optional<ClusterChannel> parent,
            Optional<ActiveEndpoint<GrpcConnection>> shared) {
        this.options = options;
        this.transportMetrics = connectionFactory.metrics();
        this.eventLoops = eventLoops;
        this.connectionFactory = connectionFactory;
        this.parent = parent;
        FailoverContext failoverContext =
                new FailoverContext(eventLoops.next(), System::nanoTime, RANDOM, options.failbackInterval());
        long rankingSeed = RANDOM.nextLong();
        this.activeEndpoint = shared.orElseGet(() -> new ActiveEndpoint<>(
                new RankedEndpoints<>(options.endpoints(), connectionFactory::create, rankingSeed),
                failoverContext,
                this::logOutage));
        this.authTokens = new AuthTokenCache(
                options.login(),
                request -> call(
                        RpcRequest.idempotent(AuthGrpc.getAuthenticateMethod(), request, options.connectTimeout())));
        this.sync = options.autoSyncInterval().map(interval -> {
            AdvertisedUrlFilter urls = new AdvertisedUrlFilter(options.endpoints(), connectionFactory::usesTls);
            return new MemberSync(this, urls, interval, options.connectTimeout());
        });
    }

    /**
     * Creates a channel. It doesn't connect yet.
     *
     * @throws IllegalArgumentException if the options name files that can't be used
     */
    public static ClusterChannel open(ConnectionOptions options, ClientMetrics metrics) {
        EventLoopGroup eventLoops = EventLoopFactory.create();
        try {
            return new ClusterChannel(
                    options,
                    eventLoops,
                    new ConnectionFactory(options, eventLoops, new TransportMetrics(metrics)),
                    Optional.empty(),
                    Optional.empty());
        } catch (RuntimeException unusable) {
            EventLoopShutdown.begin(eventLoops);
            throw unusable;
        }
    }

    /**
     * Returns a channel to a single endpoint. It is closed together with this one, if not earlier.
     *
     * @throws IllegalArgumentException if it would send credentials without TLS, although this channel never does
     */
    public ClusterChannel forEndpoint(Endpoint endpoint) {
        if (options.login().isPresent()
                && !connectionFactory.usesTls(endpoint)
                && endpoint.path().isEmpty()
                && options.endpoints().stream().allMatch(connectionFactory::usesTls)) {
            throw new IllegalArgumentException(
                    endpoint + " has no TLS, so the credentials aren't sent there; name the https endpoints instead");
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

    /** Returns the currently known endpoints. */
    public List<Endpoint> endpoints() {
        return activeEndpoint.members().stream().map(GrpcConnection::endpoint).toList();
    }

    /**
     * Returns the user name for logins. Empty with a given token, with only a certificate, and without authentication.
     */
    public Optional<String> user() {
        return options.login().flatMap(ConnectionOptions.Login::user);
    }

    /** Returns the event loop, which does all network I/O and runs tasks one after the other. Never block it. */
    public ScheduledExecutorService eventLoop() {
        return eventLoops.next();
    }

    /** Sends a request. The future can only fail with a {@link CallFailedException}. */
    public <Q, A> CompletableFuture<A> call(RpcRequest<Q, A> request) {
        UnaryCall<Q, A> call = new UnaryCall<>(this, request);
        transportMetrics.recordCall(request.method(), call.answer());
        try {
            call.track();
            if (closed) {
                call.abort();
            } else {
                sync.ifPresent(MemberSync::start);
                call.start();
            }
        } catch (RejectedExecutionException closedConcurrently) {
            call.abort();
        }
        return call.answer();
    }

    /**
     * Opens a stream to a serving member. A stream is never resumed: when it breaks, open a new one, which goes to
     * another member if necessary.
     */
    public <Q, A> RequestStream<Q> open(
            MethodDescriptor<Q, A> method, StreamListener<A> listener, LeaderRequirement leaderRequirement) {
        return open(method, listener, leaderRequirement, new Metadata());
    }

    /** Opens a stream with further metadata. */
    public <Q, A> RequestStream<Q> open(
            MethodDescriptor<Q, A> method,
            StreamListener<A> listener,
            LeaderRequirement leaderRequirement,
            Metadata headers) {
        StreamingCall<Q, A> stream = new StreamingCall<>(this, method, listener, leaderRequirement, headers);
        transportMetrics.streamOpened();
        try {
            activeEndpoint.track(stream);
            if (closed) {
                stream.abort();
            } else {
                sync.ifPresent(MemberSync::start);
                stream.start();
            }
        } catch (RejectedExecutionException closedConcurrently) {
            stream.abort();
        }
        return stream;
    }

    /** Starts a call for someone else, as a proxy does. Call it on the {@linkplain #eventLoop event loop}. */
    public <Q, A> ForwardedCall<Q, A> forward(
            MethodDescriptor<Q, A> method, ForwardedCall.Options options, ClientCall.Listener<A> listener) {
        sync.ifPresent(MemberSync::start);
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
        return transportMetrics.metrics();
    }

    TransportMetrics transportMetrics() {
        return transportMetrics;
    }

    CompletableFuture<AuthenticatedConnection> acquireConnection(
            MethodDescriptor<?, ?> method, LeaderRequirement leaderRequirement) {
        return Rpc.AUTHENTICATE.is(method)
                ? ConnectionAcquisition.acquire(
                        activeEndpoint, leaderRequirement, () -> CompletableFuture.completedFuture(NO_TOKEN))
                : ConnectionAcquisition.acquire(activeEndpoint, leaderRequirement, authTokens::get);
    }

    /** Returns the stream that may carry a request; null if the request must be made alone. */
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

    /** Whether the options allow what Pharos has in addition to etcd's API. */
    public boolean mayUseOwnCalls() {
        return options.isMultiplexing();
    }

    /** Whether the member that calls go to is known to have those that etcd lacks. */
    public boolean hasOwnCalls() {
        return activeEndpoint.active().filter(GrpcConnection::hasOwnCalls).isPresent();
    }

    ActiveEndpoint<GrpcConnection> activeEndpoint() {
        return activeEndpoint;
    }

    /** Makes the next calls go to another member, or wait until this one proves that it serves again. */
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

    /** Calls without a timeout would otherwise wait without any sign of the outage. */
    private void logOutage() {
        if (closed) {
            return;
        }
        CompletableFuture<Void> unused = describeEndpointFailures()
                .thenAccept(text -> System.getLogger(ClusterChannel.class.getName())
                        .log(
                                System.Logger.Level.WARNING,
                                "no server has answered for some seconds, still trying: {0}",
                                text));
    }

    /** Describes what is wrong with each endpoint, for error messages. */
    public CompletableFuture<String> describeEndpointFailures() {
        List<CompletableFuture<String>> failures = activeEndpoint.members().stream()
                .map(member -> member.describeFailure().thenApply(text -> member.endpoint() + ": " + text))
                .toList();
        String tlsFailure = connectionFactory.tlsReloadFailure();
        return CompletableFuture.allOf(failures.toArray(new CompletableFuture<?>[0]))
                .thenApply(
                        done -> failures.stream().map(CompletableFuture::join).collect(Collectors.joining("; "))
                                + (tlsFailure.isEmpty() ? "" : "; " + tlsFailure)
                                + IncompatibleLibraryError.mixedVersionsHint());
    }

    /** Describes a request and its user, for error messages. */
    String describe(RpcRequest<?, ?> request) {
        String user = user().map(name -> " as user " + name).orElse("");
        return RequestText.of(request) + user;
    }

    static Metadata headers(AuthToken token, LeaderRequirement leaderRequirement) {
        Metadata headers = new Metadata();
        headers.put(VERSION, API_VERSION);
        token.text().ifPresent(text -> headers.put(TOKEN, text));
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
}
