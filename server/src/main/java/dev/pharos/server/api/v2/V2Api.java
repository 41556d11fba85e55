package dev.pharos.server.api.v2;

import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.MemberContext;
import dev.pharos.kvstore.operations.V2Operations;
import dev.pharos.kvstore.v2store.V2Event.Action;
import dev.pharos.kvstore.v2store.V2Listing.Scope;
import dev.pharos.kvstore.v2store.V2Statistics;
import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.config.resources.MemberMemoryPlan;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.observation.log.AuditLog;
import dev.pharos.server.security.Authenticator;
import dev.pharos.wire.internal.GoDuration;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.IntSupplier;

/**
 * Handles the requests under {@code /v2/}, with one handler each for keys, members, statistics and users. They don't
 * pass through gRPC, so each {@link V2Call} authorizes and audits its request itself.
 *
 * <p>Thread-safe. The event loop of a connection owns its request. Directories are read on the threads for long reads,
 * and users and roles are changed on the thread {@code v2-auth}.
 */
public final class V2Api implements RequestHandler, AutoCloseable {

    /** The limit for the JSON of a member, a user or a role. */
    private static final int MAX_JSON_BYTES = 64 * 1024;

    /** In a form, each byte of a value may take three. */
    private static final int FORM_BYTES_PER_BYTE = 3;

    /**
     * The parts of the member that the API uses.
     *
     * @param readers the threads that list directories
     */
    public record Context(
            V2Operations keys,
            ClusterOperations cluster,
            V2PeerStatistics peers,
            Authenticator authenticator,
            Optional<AuditLog> auditLog,
            FairExecutor readers,
            int maxRequestBytes,
            MemberMemoryPlan memory) {}

    /** Handles a request when its body has arrived. May throw whatever {@link V2Call#fail} can report. */
    @FunctionalInterface
    interface Handler {
        void handle(V2Call call, byte[] body);
    }

    /** The handler of a path and of all paths below it. */
    record Route(String path, List<String> methods, int maxBodyBytes, Handler handler) {

        boolean matches(String requested) {
            return requested.startsWith(path)
                    && (requested.length() == path.length() || requested.charAt(path.length()) == '/');
        }
    }

    private final V2KeysHandler keys;
    private final V2AuthHandler auth;
    private final List<Route> routes;
    private final V2Call.Shared shared;

    public V2Api(Context context) {
        V2UserStore users = new V2UserStore(context.keys());
        V2MembersHandler members = new V2MembersHandler(context.keys().member(), context.cluster());
        this.keys = new V2KeysHandler(context.keys(), context.readers(), context.memory());
        this.auth = new V2AuthHandler(users, context.authenticator());
        V2StatsHandler stats = new V2StatsHandler(context.keys(), context.peers(), this::watchCount);
        int maxFormBytes =
                (int) Math.min(Integer.MAX_VALUE / 2, (long) FORM_BYTES_PER_BYTE * context.maxRequestBytes());
        this.routes = List.of(
                new Route(V2KeyRequest.PATH, List.of("HEAD", "GET", "PUT", "POST", "DELETE"), maxFormBytes, keys),
                new Route(V2MembersHandler.PATH, List.of("GET", "POST", "DELETE", "PUT"), MAX_JSON_BYTES, members),
                new Route("/v2/machines", List.of("GET", "HEAD"), MAX_JSON_BYTES, members::listClientUrls),
                new Route("/v2/stats", List.of("GET"), MAX_JSON_BYTES, stats),
                new Route("/v2/auth", List.of("GET", "PUT", "DELETE"), MAX_JSON_BYTES, auth));
        this.shared = new V2Call.Shared(
                new V2Authorizer(context.keys(), users, context.authenticator()),
                context.auditLog(),
                context.memory().v2Responses(),
                Long.toHexString(
                        context.keys().member().applied().headerFactory().clusterId()));
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        for (Route route : routes) {
            if (route.matches(exchange.head().path())) {
                return route.methods().contains(exchange.head().method())
                        ? V2Call.begin(exchange, route, shared)
                        : exchange.respondAndIgnoreBody(
                                CompleteHttpResponse.methodNotAllowed(String.join(",", route.methods())));
            }
        }
        return exchange.respondAndIgnoreBody(CompleteHttpResponse.notFound());
    }

    /** The number of open watches. */
    public int watchCount() {
        return keys.watchCount();
    }

    /** Ends the watches, so that their clients reconnect to another member. */
    public void endWatches() {
        keys.endWatches();
    }

    @Override
    public void close() {
        auth.close();
    }

    /** Handles {@code /v2/stats}. The numbers are those of this member. Thread-safe. */
    private record V2StatsHandler(V2Operations operations, V2PeerStatistics peers, IntSupplier watchCount)
            implements V2Api.Handler {

        @Override
        public void handle(V2Call call, byte[] body) {
            call.login().requireUser();
            switch (String.join("/", call.pathBelowRoute())) {
                case "self" -> call.respond(200, self(operations.member()).toString());
                case "leader" -> call.respond(200, leader(operations.member()).toString());
                case "store" ->
                    call.respond(200, store(operations.store().statistics()).toString());
                default -> call.respond(CompleteHttpResponse.notFound());
            }
        }

        private JsonBuilder self(MemberContext member) {
            Optional<ClusterMember> self = member.applied().cluster().state().member(member.memberId());
            long leader = member.status().leader();
            Instant leaderSince = peers.leaderSince();
            JsonBuilder leaderInfo = new JsonBuilder()
                    .with("leader", leader == 0 ? "" : Long.toHexString(leader))
                    .with("uptime", GoDuration.format(Duration.between(leaderSince, Instant.now())))
                    .with("startTime", leaderSince.toString());
            JsonBuilder json = new JsonBuilder()
                    .with("name", self.map(ClusterMember::name).orElse(""))
                    .with("id", Long.toHexString(member.memberId()))
                    .with("state", leader == member.memberId() ? "StateLeader" : "StateFollower")
                    .with("startTime", peers.start().toString())
                    .with("leaderInfo", leaderInfo);
            peers.addTraffic(json);
            return json;
        }

        private JsonBuilder leader(MemberContext member) {
            if (!member.isLeader()) {
                throw new V2HttpException(403, "not current leader");
            }
            JsonBuilder followers = new JsonBuilder();
            for (ClusterMember other : member.applied().cluster().state().sorted()) {
                if (other.id() != member.memberId()) {
                    followers.with(other.hexId(), peers.followerJson(other.id()));
                }
            }
            return JsonBuilder.object("leader", Long.toHexString(member.memberId()))
                    .with("followers", followers);
        }

        private JsonBuilder store(V2Statistics statistics) {
            V2Statistics.Counts<Scope> reads = statistics.reads();
            JsonBuilder json = new JsonBuilder()
                    .with("getsSuccess", reads.successes(Scope.CHILDREN) + reads.successes(Scope.DESCENDANTS))
                    .with("getsFail", reads.failures(Scope.CHILDREN) + reads.failures(Scope.DESCENDANTS));
            for (Action action : Action.values()) {
                if (action != Action.EXPIRE) {
                    String name = action == Action.SET ? "sets" : action.label();
                    json.with(name + "Success", statistics.writes().successes(action));
                    json.with(name + "Fail", statistics.writes().failures(action));
                }
            }
            return json.with("expireCount", statistics.writes().successes(Action.EXPIRE))
                    .with("watchers", watchCount.getAsInt());
        }
    }

    /** Rejects a request for members, statistics or users. These errors have a status and a message, but no code. */
    static final class V2HttpException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        private final int status;

        V2HttpException(int status, String message) {
            super(message, null, false, false);
            this.status = status;
        }

        int status() {
            return status;
        }
    }
}
