package dev.pharos.server.cluster.peer;

import com.google.gson.JsonArray;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.ClusterState;
import dev.pharos.kvstore.cluster.MemberJson;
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
     * Creates a router without Raft's paths.
     *
     * @param peerApi handles all other paths
     */
    public PeerRequestRouter(
            long clusterId, Supplier<ClusterState> cluster, MemberHealthSource member, RequestHandler peerApi) {
        this(clusterId, cluster, new VersionPage(member), peerApi, peerApi);
    }

    private PeerRequestRouter(
            long clusterId,
            Supplier<ClusterState> cluster,
            RequestHandler version,
            RequestHandler peerApi,
            RequestHandler raft) {
        this.clusterId = clusterId;
        this.cluster = cluster;
        this.version = version;
        this.peerApi = peerApi;
        this.raft = raft;
    }

    /**
     * Returns the same router with Raft's paths.
     *
     * @param network handles {@code /raft} and the paths below it: {@link PeerNetwork#requestHandler}
     */
    public PeerRequestRouter withRaft(RequestHandler network) {
        return new PeerRequestRouter(clusterId, cluster, version, peerApi, network);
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
            exchange.respond(CompleteHttpResponse.methodNotAllowed("GET"));
            return ExchangeListener.IGNORING;
        }
        JsonArray members = new JsonArray();
        for (ClusterMember member : cluster.get().sorted()) {
            members.add(MemberJson.object(member));
        }
        exchange.respond(
                CompleteHttpResponse.json(200, members + "\n").with("X-Etcd-Cluster-ID", Long.toHexString(clusterId)));
        return ExchangeListener.IGNORING;
    }
}
