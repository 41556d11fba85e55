package dev.pharos.agent.etcd;

import com.google.gson.JsonObject;
import dev.pharos.agent.etcd.ReadProbes.Consistency;
import dev.pharos.agent.etcd.ReadProbes.Probe;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.internal.Namespace;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.runtime.process.ProgramMetrics;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.Multiplexing;
import dev.pharos.wire.internal.Rpc;
import dev.pharos.wire.value.Bytes;
import dev.pharos.wire.value.KeyRange;
import io.grpc.Context;
import io.grpc.Grpc;
import io.grpc.HandlerRegistry;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.Status;
import java.io.IOException;
import java.lang.System.Logger.Level;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An etcd endpoint in front of a cluster. Callers have their own permissions, never those of the agent. Its public
 * methods are thread-safe.
 */
public final class EtcdProxy implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger(EtcdProxy.class.getName());
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(2);
    private static final Probe HEALTH =
            Probe.of(Caller.ANONYMOUS, KeyRange.single(Bytes.fromUtf8("health")), Consistency.LINEARIZABLE);

    /**
     * What the endpoint does.
     *
     * @param followed prefixes that get a view, as callers name them
     * @param maxViewBytes of each view
     * @param maxSharedWatches on the cluster, each of which takes a stream
     * @param members how it appears in member lists; empty to list the cluster's members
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
    private final ProgramMetrics metrics = new ProgramMetrics("pharos_agent_proxy_");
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
                upstream, probes, followed.stream().map(KeyRange::prefix).toList(), options.maxSharedWatches());
        memory.budget().reserve("watch-history", AgentMemoryPlan.WATCH_HISTORY_BYTES);
        memory.budget().measure("followed-prefixes", followed.size() * options.maxViewBytes(), views::heldBytes);
        this.renewals = new SharedLeaseRenewals(upstream);
        this.members =
                options.members().map(own -> new ProxyMembers(client, own)).orElse(null);
        metrics.add("calls_total", "Calls that local programs have started.", () -> (double) startedCalls)
                .add("open_calls", "Calls and streams that have not ended.", openCalls::size)
                .add("local_reads_total", "Reads that a local copy has answered.", () -> (double) views.localReads())
                .add("stale_reads_total", "Those of them that the cluster could not confirm.", () ->
                        (double) views.staleReads())
                .add("live_views", "Followed prefixes whose copy is current.", () -> (double) views.liveViews())
                .add("watches", "Watches of local programs.", () -> (double) watches.watchCount())
                .add("cluster_watches", "Watches on the cluster that serve them.", () -> (double) watches.feedCount())
                .add("cluster_keep_alive_streams", "Streams to the cluster that renew leases.", () ->
                        (double) renewals.streamCount());
        upstream.loop().execute(views::start);
    }

    /** Serves the etcd API and the pages for monitoring at an address, until the result is closed. */
    public AutoCloseable listen(ProxyListener.Options listenerOptions) throws IOException {
        HandlerRegistry methods = new HandlerRegistry() {
            @Override
            public @Nullable ServerMethodDefinition<?, ?> lookupMethod(String fullName, @Nullable String authority) {
                // Their keys would bypass the namespace and the views. Clients fall back on etcd's calls.
                return fullName.startsWith(Multiplexing.OWN_METHODS) ? null : define(EtcdMethod.named(fullName));
            }
        };
        ProxyListener listener = ProxyListener.open(listenerOptions, memory, upstream.loop(), methods, this::page);
        return () -> stop(listener);
    }

    /** Streams end at once, and other calls get a moment to finish. Their clients see a server that has stopped. */
    private void stop(ProxyListener listener) throws InterruptedException {
        listener.refuseNewCalls();
        endCalls(method -> !method.isUnary());
        if (!listener.awaitClosed(STOP_TIMEOUT)) {
            endCalls(method -> true);
            listener.awaitClosed(STOP_TIMEOUT);
        }
        listener.close();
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
        openCalls.put(local, method);
        Context.current().addListener(ended -> openCalls.remove(local), upstream.loop());
        return local;
    }

    private LocalCall route(EtcdMethod method, ServerCall<byte[], byte[]> call, Metadata headers) {
        if (method.is(Rpc.WATCH)) {
            return watches.startCall(call, headers);
        }
        if (method.is(Rpc.LEASE_KEEP_ALIVE)) {
            return renewals.startCall(call, headers);
        }
        PassThroughCall forwarding = new PassThroughCall(method, call, headers, upstream, views);
        forwarding.start();
        return forwarding;
    }

    private CompletableFuture<Reply> page(Request request) {
        return switch (request.path()) {
            case "/health", "/proxy/health" -> health();
            case "/metrics", "/proxy/metrics" ->
                metrics().thenApplyAsync(own -> Reply.metrics(agentMetrics.get() + own));
            default ->
                CompletableFuture.completedFuture(Reply.text(
                        404,
                        "the agent serves gRPC, /health and /metrics here; ask a member for /v2, /v3 and other pages"));
        };
    }

    /** A refusal also shows that the cluster works, as it does for {@code etcdctl endpoint health}. */
    private CompletableFuture<Reply> health() {
        CompletableFuture<Reply> reply = new CompletableFuture<>();
        upstream.loop()
                .execute(() -> probes.ask(HEALTH, result -> {
                    JsonObject json = new JsonObject();
                    json.addProperty("health", Boolean.toString(!result.isUnavailable()));
                    json.addProperty(
                            "reason",
                            result.isUnavailable()
                                    ? "no member with a leader answers: "
                                            + result.status().getDescription()
                                    : "");
                    reply.complete(Reply.json(result.isUnavailable() ? 503 : 200, json.toString()));
                }));
        return reply;
    }

    /** Adds the metrics of the rest of the agent to the page, because its own API only listens on loopback. */
    public void serveAlso(Supplier<String> others) {
        agentMetrics = others;
    }

    /** Returns the metrics as Prometheus' text. They are read on the event loop that owns them. */
    public CompletableFuture<String> metrics() {
        return CompletableFuture.supplyAsync(metrics::text, upstream.loop());
    }

    /** Returns the reasons why the cluster doesn't let the agent follow prefixes. Thread-safe. */
    public List<String> refusals() {
        return views.refusals();
    }

    @Override
    public void close() {
        if (members != null) {
            members.close();
        }
    }
}
