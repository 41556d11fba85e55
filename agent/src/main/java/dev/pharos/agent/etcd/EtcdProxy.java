package dev.pharos.agent.etcd;

import static dev.pharos.runtime.text.JsonBuilder.object;
import static dev.pharos.wire.internal.DetachedFutures.detach;

import dev.pharos.agent.etcd.ReadProbes.Consistency;
import dev.pharos.agent.etcd.ReadProbes.Probe;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Namespace;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.runtime.process.ToolMetrics;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An etcd endpoint in front of a cluster, which lets many local clients cost the cluster about as much as one.
 *
 * <p>Watches share feeds ({@link SharedWatches}), and lease renewals share streams ({@link SharedLeaseRenewals}). Reads
 * of followed prefixes come from a local copy ({@link PrefixViewReader}). All other calls pass through as bytes
 * ({@link PassThroughCall}), so fields and methods that are newer than the agent work, too.
 *
 * <p>Callers have their own permissions, never those of the agent. The agent can't tell which user a token stands for,
 * so only callers with equal credentials share a stream, and the copy serves only the callers that the cluster allows
 * to read it ({@link ReadProbes}).
 *
 * <p>The client's event loop runs the listener, all calls and the connections to the cluster, so nothing needs a lock.
 * The public methods are thread-safe.
 */
public final class EtcdProxy implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(EtcdProxy.class.getName());
    private static final long STOP_SECONDS = 2;
    private static final Probe HEALTH =
            Probe.of(CallerCredentials.ANONYMOUS, KeyRange.single(Bytes.fromUtf8("health")), Consistency.LINEARIZABLE);

    /**
     * What the endpoint does.
     *
     * @param followed prefixes that get a view, as callers name them
     * @param maxViewBytes of each view
     * @param maxSharedWatches on the cluster, each of which takes a stream
     * @param members how the proxy appears in member lists; empty to list the cluster's members
     */
    public record Options(
            List<Bytes> followed,
            long maxViewBytes,
            int maxSharedWatches,
            Namespace namespace,
            Optional<ProxyMembers.Options> members,
            Level callLogLevel) {}

    private final Options options;
    private final AgentMemoryPlan memory;
    private final Upstream upstream;
    private final ReadProbes probes;
    private final PrefixViewReader views;
    private final SharedWatches watches;
    private final SharedLeaseRenewals renewals;
    private final @Nullable ProxyMembers members;
    private final Map<LocalCall, EtcdMethod> openCalls = new HashMap<>();
    private final ToolMetrics metrics = new ToolMetrics("pharos_agent_proxy_");
    private volatile Supplier<String> agentMetrics = () -> "";
    private long startedCalls;

    /** Starts to load the views. The client must stay open until this is closed. */
    public EtcdProxy(Client client, Options options, AgentMemoryPlan memory) {
        this.memory = memory;
        List<Bytes> followed =
                options.followed().stream().map(options.namespace()::addPrefix).toList();
        this.options = options;
        this.upstream = new Upstream(client.rpc().channel(), memory.endpointResponses());
        this.probes = new ReadProbes(upstream);
        this.views = new PrefixViewReader(upstream, probes, followed, options.maxViewBytes());
        this.watches = new SharedWatches(
                upstream, followed.stream().map(KeyRange::prefix).toList(), options.maxSharedWatches());
        memory.budget().reserve("watch-history", AgentMemoryPlan.WATCH_HISTORY_BYTES);
        memory.budget().measure("followed-prefixes", followed.size() * options.maxViewBytes(), views::heldBytes);
        this.renewals = new SharedLeaseRenewals(upstream);
        this.members =
                options.members().map(own -> new ProxyMembers(client, own)).orElse(null);
        metrics.add("calls_total", "Calls started by local clients.", () -> (double) startedCalls)
                .add("open_calls", "Open calls and streams of local clients.", openCalls::size)
                .add("local_reads_total", "Reads served from a local copy.", () -> (double) views.localReads())
                .add("stale_reads_total", "Reads served from a local copy while the cluster was unavailable.", () ->
                        (double) views.staleReads())
                .add("live_views", "Followed prefixes whose copy is current.", () -> (double) views.liveViews())
                .add("watches", "Watches of local clients.", () -> (double) watches.watchCount())
                .add("cluster_watches", "Watches on the cluster that serve the watches of local clients.", () ->
                        (double) watches.feedCount())
                .add("cluster_keep_alive_streams", "Streams to the cluster that renew leases.", () ->
                        (double) renewals.streamCount());
        upstream.loop().execute(views::start);
    }

    /** Serves the etcd API and the pages for monitoring at an address, until the result is closed. */
    public AutoCloseable listen(ProxyListener.Options listenerOptions) throws IOException {
        HandlerRegistry methods = new HandlerRegistry() {
            @Override
            public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
                // Pharos-specific methods would bypass the namespace and the views. Clients fall back on etcd's calls.
                // Attend names no key, and has no such fallback.
                return fullName.startsWith(Multiplexing.EXTENSION_METHOD_PREFIX)
                                && !fullName.equals(Rpc.ATTEND.fullName())
                        ? null
                        : define(EtcdMethod.named(fullName));
            }
        };
        Server listener = ProxyListener.open(listenerOptions, memory, upstream.loop(), methods, this::page);
        return () -> stop(listener);
    }

    /** Streams end at once, and other calls get a moment to finish. Their clients see a server that has stopped. */
    private void stop(Server listener) throws InterruptedException {
        listener.shutdown();
        endCalls(method -> !method.isUnary());
        if (!listener.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
            endCalls(method -> true);
            listener.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS);
        }
        listener.shutdownNow();
    }

    private void endCalls(Predicate<EtcdMethod> which) {
        upstream.loop()
                .execute(() -> Map.copyOf(openCalls).forEach((call, method) -> {
                    if (which.test(method)) {
                        call.end(EtcdError.STOPPED.toStatus());
                    }
                }));
    }

    /** Serves only the pages for monitoring at an address, until the result is closed. */
    public AutoCloseable listenForMonitoring(InetSocketAddress address, Optional<ProxyTls> tls) throws IOException {
        return new HttpService(address, connection -> tls.ifPresent(secure -> secure.install(connection)), this::page);
    }

    private ServerMethodDefinition<byte[], byte[]> define(EtcdMethod method) {
        ServerCallHandler<byte[], byte[]> handler = (call, headers) -> startCall(method, call, headers);
        return ServerMethodDefinition.create(
                method.descriptor(),
                options.namespace().equals(Namespace.NONE)
                        ? handler
                        : new NamespaceRewriter(options.namespace()).wrap(method, handler));
    }

    private ServerCall.Listener<byte[]> startCall(
            EtcdMethod method, ServerCall<byte[], byte[]> call, Metadata headers) {
        if (LOG.isLoggable(options.callLogLevel())) {
            Object client = call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR);
            LOG.log(options.callLogLevel(), "{0} from {1}", method.name(), client);
        }
        startedCalls++;
        if (method.is(Rpc.MEMBER_LIST) && members != null) {
            call.sendHeaders(new Metadata());
            call.sendMessage(members.list().toByteArray());
            call.close(Status.OK, new Metadata());
            return new ServerCall.Listener<>() {};
        }
        LocalCall local = route(method, call, headers);
        local.start();
        openCalls.put(local, method);
        Context.current().addListener(ended -> openCalls.remove(local), upstream.loop());
        return local;
    }

    private LocalCall route(EtcdMethod method, ServerCall<byte[], byte[]> call, Metadata headers) {
        if (method.is(Rpc.WATCH)) {
            return new LocalWatchStream(call, headers, watches, upstream, probes);
        }
        if (method.is(Rpc.LEASE_KEEP_ALIVE)) {
            return renewals.newCall(call, headers);
        }
        return new PassThroughCall(method, call, headers, upstream, views);
    }

    private CompletableFuture<Reply> page(Request request) {
        return switch (request.path()) {
            case "/health", "/proxy/health" -> health(request);
            case "/metrics", "/proxy/metrics" ->
                metrics().thenApplyAsync(own -> Reply.metrics(agentMetrics.get() + own));
            default ->
                CompletableFuture.completedFuture(Reply.text(
                        404,
                        "not found; this address serves gRPC, /health and /metrics. For /v2, /v3 and other paths,"
                                + " connect to a member"));
        };
    }

    /** A rejection also shows that the cluster works, as it does for {@code etcdctl endpoint health}. */
    private CompletableFuture<Reply> health(Request request) {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        upstream.loop().execute(() -> probes.ask(HEALTH, result -> reply.complete(healthOf(result))));
        // During an outage the probe takes seconds, for which a waiting request would keep its memory.
        detach(request.abandoned().thenRun(() -> reply.complete(Reply.empty(503))));
        return reply;
    }

    private static Reply healthOf(ReadProbes.Result result) {
        boolean isHealthy = !result.isUnavailable();
        String reason = isHealthy
                ? ""
                : "no member with a leader is responding: " + result.status().getDescription();
        String json = object("health", Boolean.toString(isHealthy))
                .with("reason", reason)
                .toString();
        return Reply.json(isHealthy ? 200 : 503, json);
    }

    /** Adds the metrics of the rest of the agent to the page, because its own API only listens on loopback. */
    public void includeMetrics(Supplier<String> others) {
        agentMetrics = others;
    }

    /** Returns the metrics as Prometheus' text. They are read on the event loop that owns them. */
    public CompletableFuture<String> metrics() {
        return CompletableFuture.supplyAsync(metrics::text, upstream.loop());
    }

    /** Returns the reasons why the cluster doesn't let the agent follow prefixes. Thread-safe. */
    public List<String> rejections() {
        return views.rejections();
    }

    @Override
    public void close() {
        if (members != null) {
            members.close();
        }
    }
}
