package dev.pharos.server.cluster.peer;

import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.observation.health.MemberHealthSource;
import dev.pharos.server.observation.health.VersionPage;
import java.util.function.Supplier;

/** Routes HTTP requests on the peer listeners: the member list, the version, Raft, and the API for other members. */
public final class PeerRequestRouter implements RequestHandler {
    private static final String RAFT = "/raft";

    private final long clusterId;
    private final Supplier<ClusterState> cluster;
    private final RequestHandler version;
    private final RequestHandler peerApi;
    private final RequestHandler raft;

    /**
     * Creates the router.
     *
     * @param raft handles {@code /raft} and the paths below it: {@link PeerNetwork#requestHandler}
     * @param peerApi handles all other paths
     */
    public PeerRequestRouter(
            long clusterId,
            Supplier<ClusterState> cluster,
            MemberHealthSource member,
            RequestHandler peerApi,
            RequestHandler raft) {
        this.clusterId = clusterId;
        this.cluster = cluster;
        this.version = new VersionPage(member);
        this.peerApi = peerApi;
        this.raft = raft;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        String path = exchange.head().path();
        if (path.equals(RAFT) || path.startsWith(RAFT + "/")) {
            return raft.handle(exchange);
        }
        return switch (path) {
            case "/members" -> members(exchange);
            case "/version" -> version.handle(exchange);
            default -> peerApi.handle(exchange);
        };
    }

    private ExchangeListener members(HttpServerExchange exchange) {
        if (!exchange.head().isGet()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.methodNotAllowed("GET"));
        }
        CompleteHttpResponse members = PeerApiRouter.memberList(cluster.get().sorted());
        return exchange.respondAndIgnoreBody(members.with(LocalMember.CLUSTER, Long.toHexString(clusterId)));
    }
}
