package dev.pharos.client;

import dev.pharos.client.internal.Attachments;
import dev.pharos.client.internal.BackgroundTasks;
import dev.pharos.client.internal.CallbackDispatcher;
import dev.pharos.client.internal.Futures;
import dev.pharos.client.internal.Namespace;
import dev.pharos.client.internal.channel.ClusterChannel;
import dev.pharos.client.internal.channel.RecipeRpc;
import dev.pharos.client.kv.InternalKv;
import dev.pharos.client.kv.Kv;
import dev.pharos.client.lease.InternalLeases;
import dev.pharos.client.lease.LeaseRenewalService;
import dev.pharos.client.lease.Leases;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.client.model.Endpoint;
import dev.pharos.client.watch.WatchClient;
import dev.pharos.client.watch.WatchClient.WatchStartPolicy;
import dev.pharos.client.watch.WatchListener;
import dev.pharos.client.watch.WatchOptions;
import dev.pharos.client.watch.Watcher;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The entry point of the Java client for an etcd or Pharos cluster.
 *
 * <p>A client is thread-safe. Create one client per application, and close it when the application stops. The client
 * connects when it is first used.
 *
 * <pre>{@code
 * try (Client client = Client.connect("http://a:2379", "http://b:2379")) {
 *     client.kv().put("greeting", "hello");
 *     client.kv().get("greeting").ifPresent(pair -> show(pair.value().toUtf8()));
 * }
 * }</pre>
 */
public final class Client implements AutoCloseable {
    private final ClusterChannel channel;
    private final Optional<String> application;
    private final Namespace namespace;
    private final Duration timeout;
    private final CallbackDispatcher dispatcher;
    private final RpcClient rpc;
    private final Kv kv;
    private final LeaseRenewalService renewalService;
    private final Leases leases;
    private final WatchClient watchClient;
    private final BackgroundTasks background;
    private final Attachments attachments = new Attachments();

    Client(
            ClusterChannel channel,
            Optional<String> application,
            Namespace namespace,
            Duration timeout,
            CallbackDispatcher dispatcher) {
        this.channel = channel;
        this.application = application;
        this.namespace = namespace;
        this.timeout = timeout;
        this.dispatcher = dispatcher;
        this.renewalService = new LeaseRenewalService(channel, timeout, dispatcher);
        this.rpc = new RpcClient(channel, renewalService);
        this.kv = InternalKv.newKv(InternalKv.newAsyncKv(rpc.kv(), namespace, timeout, dispatcher));
        this.leases =
                InternalLeases.newLeases(InternalLeases.newAsyncLeases(rpc.leases(), namespace, timeout, dispatcher));
        this.background = new BackgroundTasks(dispatcher);
        this.watchClient = new WatchClient(channel, kv.async(), namespace, dispatcher, background);
    }

    /** Creates a client with the default options. An argument may list several endpoints, as in {@code a:1,b:2}. */
    public static Client connect(String... endpoints) {
        return builder().endpoints(List.of(endpoints)).build();
    }

    /**
     * Creates a client that takes its endpoints, TLS files and credentials from the file that
     * {@code PHAROS_CREDENTIALS} names, or else from the environment variables of {@code etcdctl}. Without either, the
     * client connects to port 2379 of the local machine.
     *
     * @see ClientBuilder#environment
     */
    public static Client fromEnvironment() {
        return ConnectionFlags.of(Map.of(), System.getenv()).builder().build();
    }

    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    /**
     * Returns a client that sends all calls to the given endpoint, which need not be an endpoint of this client. The
     * returned client shares the options of this client. Closing this client also closes the returned client.
     */
    public Client forEndpoint(Endpoint endpoint) {
        return new Client(channel.forEndpoint(endpoint), application, namespace, timeout, dispatcher);
    }

    /** Returns a client that has the permissions of another user, and shares the connections of this one. */
    Client forUser(Credentials credentials) {
        return new Client(
                channel.forLogin(ClientBuilder.toLogin(credentials)), Optional.empty(), namespace, timeout, dispatcher);
    }

    public List<Endpoint> endpoints() {
        return channel.endpoints();
    }

    /**
     * Returns the user name that this client logs in with. The result is empty if the client uses an externally issued
     * token or only a certificate.
     */
    public Optional<String> user() {
        return channel.user();
    }

    /** Returns the application that the credentials file or the builder names. */
    public Optional<String> application() {
        return application;
    }

    /** Logs in now instead of on the first call. Does nothing if no user name and password are configured. */
    public CompletableFuture<Void> authenticate() {
        return channel.authenticate();
    }

    public Kv kv() {
        return kv;
    }

    public Leases leases() {
        return leases;
    }

    /**
     * Starts a watch and blocks until the watch is established. The listener receives every change from now on, or from
     * the start revision if the options specify one.
     *
     * @throws CallFailedException if no server responds within the call timeout
     */
    public Watcher watch(WatchOptions options, WatchListener listener) {
        Watcher watcher = watchClient.open(options, listener, WatchStartPolicy.ONE_CALL);
        try {
            Futures.await(watcher.ready());
            return watcher;
        } catch (RuntimeException failure) {
            watcher.close();
            throw failure;
        }
    }

    /**
     * Starts a watch without blocking. A watch without a start revision begins when the first server can be reached.
     */
    public Watcher watchAsync(WatchOptions options, WatchListener listener) {
        return watchClient.open(options, listener, WatchStartPolicy.ENDLESS);
    }

    RecipeRpc recipeRpc() {
        return new RecipeRpc(channel, namespace, timeout);
    }

    /** Returns the prefix of all keys, for calls that have no method here. */
    Namespace namespace() {
        return namespace;
    }

    /** Returns the dispatcher that runs callbacks and completes futures, outside of the network thread. */
    CallbackDispatcher dispatcher() {
        return dispatcher;
    }

    /**
     * Describes the background work of this client and its recipes that is failing, such as a watch without permission.
     * Such work is retried until it is closed. This method sends no request.
     */
    public List<String> problems() {
        return background.problems(none -> false);
    }

    /** Returns the policy for background work. */
    BackgroundTasks background() {
        return background;
    }

    /** Returns the state that the recipes keep for this client. */
    Attachments attachments() {
        return attachments;
    }

    /**
     * Returns the low-level client for etcd's gRPC API. It takes and returns protobuf messages and ignores the
     * namespace.
     */
    public RpcClient rpc() {
        return rpc;
    }

    /**
     * Closes the client. Calls in progress fail. This method is idempotent.
     *
     * <p>The client stops renewing its leases, so the leases expire. If a lease was closed just before, the client
     * waits briefly for its revocation.
     */
    @Override
    public void close() {
        attachments.close();
        watchClient.close();
        renewalService.close();
        channel.close();
    }

    /** Returns a description of this client that includes the currently known endpoints. */
    @Override
    public String toString() {
        return "Client" + endpoints();
    }
}
