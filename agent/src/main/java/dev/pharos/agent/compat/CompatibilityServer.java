package dev.pharos.agent.compat;

import com.codahale.metrics.Counter;
import com.sun.management.UnixOperatingSystemMXBean;
import dev.pharos.agent.drain.DelegatedAcks;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.client.model.CallFailedException;
import dev.pharos.discovery.catalog.ServiceCatalog;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.runtime.http.HttpConnections;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.runtime.process.ToolMetrics;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.EventLoopShutdown;
import dev.pharos.wire.internal.Tenant;
import io.netty.channel.Channel;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.DefaultThreadFactory;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * The threads, users and response cache that the Consul and Eureka APIs share.
 *
 * <p>Both APIs read services from the agent's own copy of the registry ({@link GuardedView}), so polling clients don't
 * load the cluster, and still get responses while it is unavailable. The agent therefore checks these reads itself,
 * against the permissions that {@link Users} has loaded. Eureka's writes and Consul's keys use the caller's own
 * credentials, so the cluster checks them. Consul's local services are written with the token of their owner, on a
 * thread of their own, so each endpoint that changes them must check the caller itself.
 *
 * <p>Requests and all other state belong to one event loop. {@link ResponseCache} renders responses from immutable
 * values on a second thread, where users take turns, or addresses in a cluster without users.
 */
public final class CompatibilityServer implements AutoCloseable {
    /** The largest value of a key in Consul. */
    private static final int MAX_BODY_BYTES = 512 << 10;

    private static final int MAX_CONNECTIONS = 50_000;

    /** Longer than the idle timeout of clients, so that they do not send requests on a closed connection. */
    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(125);

    private static final Pattern BROWSER = Pattern.compile("AppleWebKit/|Gecko/");
    private static final Pattern ADDRESS = Pattern.compile("(localhost|[\\d.]+|\\[.*])(:\\d+)?");
    private static final Map<String, String> NO_SNIFFING = Map.of("X-Content-Type-Options", "nosniff");

    /**
     * What is served.
     *
     * @param site the name of the agent's own site
     * @param catalogs gives the services of a site, if the agent has all of them
     * @param links gives the links to other sites
     * @param maxAge how long a catalog is served while the cluster is unavailable
     */
    public record Registry(
            String site,
            DiscoveryKeys keys,
            Function<String, Optional<ServiceCatalog>> catalogs,
            Supplier<List<SiteLink>> links,
            Duration maxAge,
            DelegatedAcks acks) {}

    private final EventLoopGroup loop = HttpService.newEventLoop();
    private final ExecutorService renderer =
            Executors.newSingleThreadExecutor(new DefaultThreadFactory("render", true));
    private final ResponseCache responses;
    private final HttpConnections connections;
    private final AgentMemoryPlan memory;
    private final Registry registry;
    private final Users users;
    private final ToolMetrics metrics;

    /**
     * @param cluster carries the calls of all users; closed with this server
     * @param defaultToken {@code NAME:PASSWORD} of the user for callers without a token, or empty
     */
    public CompatibilityServer(
            Registry registry,
            Client cluster,
            String defaultToken,
            Path dataDir,
            ToolMetrics metrics,
            AgentMemoryPlan memory) {
        this.memory = memory;
        this.responses = new ResponseCache(renderer, memory);
        this.connections = new HttpConnections(limits(), memory.httpConnections());
        this.registry = registry;
        this.users = new Users(cluster, loop, defaultToken, dataDir.resolve("without-users"));
        this.metrics = metrics;
    }

    /** Limits the connections of both ports together, to leave the agent some file descriptors. */
    private static HttpService.Limits limits() {
        long files = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
                ? unix.getMaxFileDescriptorCount() * 4 / 5
                : MAX_CONNECTIONS;
        int connections = (int) Math.min(MAX_CONNECTIONS, files);
        return new HttpService.Limits(
                connections, MAX_BODY_BYTES, AgentMemoryPlan.HTTP_CONNECTION_BYTES, IDLE_TIMEOUT, true);
    }

    public Registry registry() {
        return registry;
    }

    public ScheduledExecutorService loop() {
        return loop;
    }

    public ResponseCache responses() {
        return responses;
    }

    public ToolMetrics metrics() {
        return metrics;
    }

    /** An API declares its caches here. */
    public AgentMemoryPlan memory() {
        return memory;
    }

    /** Finds the user of a stored token. Call it on the event loop, where it also completes. */
    public CompletableFuture<User> userOf(String token) {
        return users.find(token, Tenant.SERVER);
    }

    /** Starts to follow the services of a site; empty if the agent doesn't know it. */
    public Optional<GuardedView> follow(String site, GuardedView.Listener listener) {
        return registry.catalogs()
                .apply(site)
                .map(catalog -> new GuardedView(catalog, registry.maxAge(), loop, listener));
    }

    /** The listener runs on the event loop whenever a user's permissions are found to have changed. Call it there. */
    public void onPermissionsChange(Runnable listener) {
        users.onPermissionsChange(listener);
    }

    /** Returns whether a call failed because no member responded, and not because a member rejected it. */
    public static boolean isOutage(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        return cause instanceof TimeoutException
                || (cause instanceof CallFailedException call
                        && call.isTransient()
                        && !call.is(EtcdError.TOO_MANY_REQUESTS));
    }

    /**
     * Finds the user behind a request. Completes on the event loop.
     *
     * @param token if it is empty, the header {@code Authorization} is used
     */
    public CompletableFuture<User> user(Request request, String token) {
        String[] header = request.header("Authorization").split(" ", 2);
        String given = token;
        if (token.isEmpty() && header.length == 2) {
            given = header[0].equalsIgnoreCase("Basic")
                    ? new String(Base64.getDecoder().decode(header[1].strip()), StandardCharsets.UTF_8)
                    : header[1];
        }
        return users.find(given, request.client());
    }

    /**
     * Serves an API until this is closed.
     *
     * @param name for metrics
     * @param newApi is called on the event loop. The result may throw a {@link HttpStatusException}, or fail with it or
     * with a call to the cluster
     */
    public HttpService listen(
            String name, InetSocketAddress address, Consumer<Channel> setUp, Supplier<HttpService.Handler> newApi)
            throws IOException {
        HttpService.Handler api = CompletableFuture.supplyAsync(newApi, loop).join();
        Function<String, Counter> counters =
                metrics.counters(name + "_responses_total", "Responses of the API, by HTTP status code.", "code");
        return new HttpService(
                address,
                loop,
                connections,
                setUp,
                request -> CompletableFuture.completedFuture(request)
                        .thenApply(CompatibilityServer::rejectWebPages)
                        .thenCompose(api::handle)
                        .exceptionally(CompatibilityServer::explain)
                        .thenApply(reply -> {
                            counters.apply(Integer.toString(reply.status())).inc();
                            return reply.with(NO_SNIFFING);
                        }));
    }

    /** A web page can point its own host name at this port (DNS rebinding), and then read without an origin. */
    private static Request rejectWebPages(Request request) {
        if (BROWSER.matcher(request.header("User-Agent")).find()
                && (!ADDRESS.matcher(request.header("Host")).matches()
                        || !Set.of("", "none").contains(request.header("Sec-Fetch-Site")))) {
            throw new HttpStatusException(
                    403,
                    "requests from web pages are rejected; to use a browser, enter the agent's IP address or"
                            + " localhost in the address bar");
        }
        return request;
    }

    private static Reply explain(Throwable failure) {
        Throwable cause = CompletionCause.of(failure);
        String message = String.valueOf(cause.getMessage());
        if (cause instanceof HttpStatusException rejected) {
            return Reply.text(rejected.status(), message)
                    .with(rejected.status() == 401 ? Map.of("WWW-Authenticate", "Basic realm=\"Pharos\"") : Map.of());
        } else if (cause instanceof CallFailedException call) {
            return explain(call);
        } else if (cause instanceof IllegalArgumentException) {
            return Reply.text(400, message);
        } else if (cause instanceof TimeoutException || cause instanceof RejectedExecutionException) {
            return Reply.text(
                    503, "the cluster did not respond in time, or too many requests are pending; retry later");
        }
        throw new CompletionException(cause);
    }

    private static Reply explain(CallFailedException call) {
        return switch (call.code()) {
            case PERMISSION_DENIED, UNAUTHENTICATED -> Reply.text(403, "Permission denied: " + call.getMessage());
            case RESOURCE_EXHAUSTED ->
                Reply.text(call.isTransient() ? 429 : 507, "the cluster rejected the request: " + call.getMessage());
            default ->
                call.is(EtcdError.AUTH_FAILED)
                        ? Reply.text(403, "Permission denied: invalid user name or password")
                        : Reply.text(503, "the cluster is unavailable or rejected the request: " + call.getMessage());
        };
    }

    @Override
    public void close() {
        users.close();
        EventLoopShutdown.complete(loop);
        renderer.shutdownNow();
    }
}
