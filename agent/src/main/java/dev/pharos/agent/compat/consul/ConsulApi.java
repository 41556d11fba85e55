package dev.pharos.agent.compat.consul;

import static dev.pharos.wire.internal.DetachedFutures.detach;
import static dev.pharos.wire.internal.DetachedFutures.repeat;
import static dev.pharos.wire.internal.DetachedFutures.whenDone;
import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.pharos.agent.compat.CompatibilityServer;
import dev.pharos.agent.compat.GuardedView;
import dev.pharos.agent.compat.HttpStatusException;
import dev.pharos.agent.compat.User;
import dev.pharos.agent.memory.AgentMemoryPlan;
import dev.pharos.client.Client;
import dev.pharos.formats.registry.DiscoveryKeys;
import dev.pharos.formats.registry.SiteKeys;
import dev.pharos.formats.registry.SiteLink;
import dev.pharos.runtime.http.HttpService;
import dev.pharos.runtime.http.HttpService.Reply;
import dev.pharos.runtime.http.HttpService.Request;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.etcdserverpb.Member;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.StatusRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Routes the requests of Consul's API, and lets those for services and health wait for a change. */
public final class ConsulApi implements HttpService.Handler {
    private static final List<String> AGENT_CHANGES = List.of(
            "service/register",
            "service/deregister/",
            "service/maintenance/",
            "maintenance",
            "check/register",
            "check/deregister/",
            "check/update/",
            "check/pass/",
            "check/warn/",
            "check/fail/");
    private static final List<String> AGENT_READS =
            List.of("self", "members", "services", "checks", "service/", "health/service/id/", "health/service/name/");

    /** Health checks of the agent itself ask for this page. */
    private static final String ROOT_PAGE = "Consul Agent API of Pharos. The console is at /ui/ on each member.\n";

    private static final Pattern OTHER_PATHS = Pattern.compile(
            "(?s)/v1/(acl|agent|catalog|config|connect|coordinate|discovery-chain|event|health|internal|namespaces?"
                    + "|operator|partitions?|peerings?|query|session|snapshot|txn)(/.*)?");
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(2);
    private static final long STATUS_LIFETIME_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final long REVIEW_SECONDS = 5;

    /** @param path takes an argument if it ends with a slash */
    private record Route(String path, List<String> methods, Function<ConsulRequest, CompletableFuture<Reply>> action) {
        boolean matches(String other) {
            return path.endsWith("/") ? other.startsWith(path) : other.equals(path);
        }
    }

    private record Members(String leader, List<String> peers) {}

    /** How long Spring Cloud LoadBalancer caches instances. Other clients that poll are assumed to do likewise. */
    private static final Duration POLLING_CACHE_TIME = Duration.ofSeconds(35);

    private final CompatibilityServer server;
    private final Client cluster;
    private final LocalServices local;
    private final ParkedQueries parked;
    private final Map<String, IndexedCatalog> catalogs = new HashMap<>();
    private final List<Route> routes = new ArrayList<>();
    private CompletableFuture<Members> members = completedFuture(new Members("", List.of()));
    private long membersAskedAt = System.nanoTime() - STATUS_LIFETIME_NANOS;

    /**
     * Creates the API. Call it on the server's event loop.
     *
     * @param cluster the agent's own client, used only to list the members
     */
    public ConsulApi(CompatibilityServer server, Client cluster, LocalServices local) {
        this.server = server;
        this.cluster = cluster;
        this.local = local;
        this.parked = new ParkedQueries(server.loop());
        server.metrics().add("consul_blocked_queries", "Blocking queries that are waiting for a change.", parked::size);
        server.memory().budget().measure("registrations", AgentMemoryPlan.REGISTRATION_BYTES, local::heapBytes);
        server.onPermissionsChange(() -> catalogs.values().forEach(IndexedCatalog::raiseAll));
        repeat(server.loop(), this::reviewOwners, REVIEW_SECONDS, REVIEW_SECONDS, TimeUnit.SECONDS);
        GuardedView view = catalog(server.registry().site()).view();
        AgentEndpoints agent = new AgentEndpoints(local, server.registry().keys(), view);
        KeyEndpoints keys = new KeyEndpoints(server, parked, view);
        for (CatalogQuery.Kind kind : CatalogQuery.Kind.values()) {
            route("GET", kind.route, call -> query(kind, call, call.parseWait()));
        }
        route("GET PUT DELETE", "kv/", call -> keys.handle(call, siteOf(call)));
        route("GET", "catalog/datacenters", call -> completedFuture(call.reply(JsonBuilder.toJson(sites()))));
        AGENT_CHANGES.forEach(path ->
                route("PUT", "agent/" + path, call -> onAgent(call, () -> agent.change(path, call))));
        AGENT_READS.forEach(path ->
                route("GET", "agent/" + path, call -> onAgent(call, () -> completedFuture(agent.read(path, call)))));
    }

    /** Only a rejection by the cluster ends a registration. An outage or an overload does not. */
    private void reviewOwners() {
        detach(CompletableFuture.supplyAsync(local::tokens, local.thread())
                .thenAcceptAsync(tokens -> tokens.forEach(this::reviewOwner), server.loop()));
    }

    private void reviewOwner(String token) {
        whenDone(
                server.userOf(token),
                (user, failure) -> {
                    if (failure == null
                            || (CompletionCause.of(failure) instanceof HttpStatusException rejected
                                    && rejected.status() == 401)) {
                        local.review(token, Optional.ofNullable(user));
                    }
                },
                local.thread());
    }

    private void route(String methods, String path, Function<ConsulRequest, CompletableFuture<Reply>> action) {
        routes.add(new Route("/v1/" + path, List.of(methods.split(" ")), action));
    }

    /** Skips requests whose client has disconnected, so the queue never exceeds the number of connections. */
    private CompletableFuture<Reply> onAgent(ConsulRequest call, Supplier<CompletableFuture<Reply>> task) {
        return completedFuture(call.request())
                .thenComposeAsync(
                        request ->
                                request.abandoned().isDone() ? CompletableFuture.failedFuture(abandoned()) : task.get(),
                        local.thread());
    }

    static HttpStatusException abandoned() {
        return new HttpStatusException(499, "the client closed the connection");
    }

    static HttpStatusException unknownSite(String site) {
        return new HttpStatusException(
                500,
                "No path to datacenter " + site
                        + "; start this agent with --site, and have an agent --import that site");
    }

    /** @param part the first segment of the path after {@code /v1/} */
    static HttpStatusException unsupported(String part) {
        String instead = switch (part) {
            case "session" ->
                "Sessions and locks are not supported; use a lock of the etcd API, such as etcdctl lock, or a lock"
                        + " of the Pharos recipes";
            case "txn" -> "Transactions are not supported; use ?cas, or a transaction of the etcd API";
            case "acl" ->
                "Consul's ACLs are not supported; create an application with pharos apps add, and send"
                        + " NAME:PASSWORD as the token";
            case "connect", "config", "discovery-chain", "peering", "peerings" ->
                "Connect and its service mesh are not supported; call the instances directly, and configure TLS in"
                        + " the services";
            case "query" ->
                "Prepared queries are not supported; use a filter, or pharos services settings NAME failover=SITES";
            case "agent" ->
                "This agent endpoint is not supported; the agent reloads --services-dir automatically, logs to its"
                        + " console output, and serves metrics at --http-addr";
            case "event" -> "Events are not supported; write a key, and watch it with a blocking query";
            case "snapshot" -> "Consul's snapshots are not supported; use pharos backup";
            case "catalog" ->
                "This catalog endpoint is not supported; register services with /v1/agent/service/register, which"
                        + " accepts any address";
            default ->
                "This Consul endpoint is not supported; use pharos cluster and pharos doctor to manage the cluster,"
                        + " and the agent's --http-addr for metrics";
        };
        return new HttpStatusException(501, instead + " (docs/use/consul.md)");
    }

    @Override
    public CompletableFuture<Reply> handle(Request request) {
        String path = request.path();
        if (path.equals("/")) {
            return completedFuture(Reply.of(200, "text/plain", ROOT_PAGE.getBytes(StandardCharsets.UTF_8)));
        }
        if (path.equals("/v1/status/leader") || path.equals("/v1/status/peers")) {
            requireMethod(request, List.of("GET"));
            return members()
                    .thenApply(known -> JsonBuilder.toJson(path.endsWith("leader") ? known.leader() : known.peers()))
                    .thenApply(json -> Reply.json(200, json.toString()));
        }
        Route route =
                routes.stream().filter(each -> each.matches(path)).findFirst().orElseThrow(() -> unknownPath(path));
        requireMethod(request, route.methods());
        Stream.of("ns", "partition", "peer")
                .forEach(name -> ConsulRequest.requireDefault(
                        name, request.parameter(name).orElse("")));
        String argument = path.substring(route.path().length());
        return user(request).thenCompose(user -> route.action().apply(new ConsulRequest(request, user, argument)));
    }

    private CompletableFuture<User> user(Request request) {
        String token =
                request.parameter("token").filter(given -> !given.isEmpty()).orElse(request.header("X-Consul-Token"));
        return server.user(request, token).exceptionally(ConsulApi::asForbidden);
    }

    private static void requireMethod(Request request, List<String> methods) {
        if (!methods.contains(request.method())) {
            throw new HttpStatusException(
                    405, "method " + request.method() + " not allowed; use " + String.join(" or ", methods));
        }
    }

    private static HttpStatusException unknownPath(String path) {
        Matcher other = OTHER_PATHS.matcher(path);
        if (!other.matches()) {
            return new HttpStatusException(
                    404,
                    "not found; this is the Consul API, with paths such as /v1/health/service/NAME and /v1/kv/KEY."
                            + " The Pharos console is at /ui/ on each member");
        }
        return unsupported(path.contains("/connect/") ? "connect" : other.group(1));
    }

    /** Consul clients do not handle 401, so it becomes 403. */
    private static User asForbidden(Throwable failure) {
        throw CompletionCause.of(failure) instanceof HttpStatusException rejected && rejected.status() == 401
                ? new HttpStatusException(403, String.valueOf(rejected.getMessage()))
                : new CompletionException(CompletionCause.of(failure));
    }

    private String siteOf(ConsulRequest call) {
        return call.text("dc").isEmpty() ? server.registry().site() : GuardedView.fold(call.text("dc"));
    }

    private List<String> sites() {
        return Stream.concat(
                        Stream.of(server.registry().site()),
                        server.registry().links().get().stream()
                                .map(SiteLink::site)
                                .sorted())
                .distinct()
                .toList();
    }

    private IndexedCatalog catalog(String site) {
        return catalogs.computeIfAbsent(site, first -> new IndexedCatalog(site, server, parked));
    }

    private CompletableFuture<Reply> query(CatalogQuery.Kind kind, ConsulRequest call, ConsulRequest.Wait wait) {
        String site = siteOf(call);
        IndexedCatalog catalog = catalog(site);
        GuardedView view = catalog.view();
        DiscoveryKeys keys = site.equals(server.registry().site())
                ? server.registry().keys()
                : new SiteKeys(site).copyOf(server.registry().keys());
        CatalogQuery query = new CatalogQuery(kind, call, keys, local.node());
        IndexedCatalog.Topic topic = query.topic(site);
        return (wait.isConsistent() ? view.sync().thenCompose(synced -> view.current()) : view.current())
                .thenCompose(ready -> {
                    IndexedCatalog.State state = catalog.state();
                    long index = state.indexOf(topic);
                    query.requireRead(state);
                    if (kind.isOfOneService() && site.equals(server.registry().site())) {
                        boolean isWatching = !call.text("index").isEmpty();
                        server.registry()
                                .acks()
                                .onLookup(call.argument(), isWatching ? Duration.ZERO : POLLING_CACHE_TIME);
                    }
                    if (index <= wait.index()) {
                        // The user's permissions may change while it waits.
                        return parked.park(topic, wait, call.request())
                                .thenCompose(woken -> user(call.request()))
                                .thenCompose(user -> query(
                                        kind, new ConsulRequest(call.request(), user, call.argument()), wait.ended()));
                    }
                    Map<String, String> headers = ConsulRequest.headers(index, view.outageDuration());
                    return server.responses()
                            .get(call.cacheQuery(site, 0), index, () -> query.answer(state))
                            .thenApply(reply -> reply.with(headers));
                });
    }

    /** Without a leader, Consul responds with an empty string. */
    private CompletableFuture<Members> members() {
        if (members.isDone() && System.nanoTime() - membersAskedAt >= STATUS_LIFETIME_NANOS) {
            membersAskedAt = System.nanoTime();
            List<String> known = members.join().peers();
            members = cluster.rpc()
                    .maintenance()
                    .status(StatusRequest.getDefaultInstance(), STATUS_TIMEOUT)
                    .thenCombine(
                            cluster.rpc().cluster().list(MemberListRequest.getDefaultInstance(), STATUS_TIMEOUT),
                            (status, list) -> new Members(
                                    list.getMembersList().stream()
                                            .filter(member -> member.getID() == status.getLeader())
                                            .map(ConsulApi::addressOf)
                                            .findFirst()
                                            .orElse(""),
                                    list.getMembersList().stream()
                                            .filter(member -> !member.getIsLearner())
                                            .map(ConsulApi::addressOf)
                                            .toList()))
                    .exceptionally(unavailable -> new Members("", known));
        }
        return members;
    }

    private static String addressOf(Member member) {
        return member.getPeerURLsList().stream().findFirst().orElse("").replaceFirst("^\\w+://", "");
    }
}
