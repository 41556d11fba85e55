package dev.pharos.server.cluster.peer;

import com.google.gson.JsonArray;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.ClusterOperations.PromotionErrorText;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.error.EtcdError;
import java.util.List;

/** Promotes a learner on behalf of a follower. Only the leader can tell whether the learner is ready. */
public final class PromotionRequestHandler {
    private static final int NOT_FOUND = 404;
    private static final int PRECONDITION_FAILED = 412;

    private final long clusterId;
    private final ClusterOperations cluster;

    public PromotionRequestHandler(long clusterId, ClusterOperations cluster) {
        this.clusterId = clusterId;
        this.cluster = cluster;
    }

    ExchangeListener promote(HttpServerExchange exchange, String decimalId) {
        return PeerApiExchange.readRequest(exchange, "POST", body -> {
            exchange.addHeader("X-Etcd-Cluster-ID", Long.toHexString(clusterId));
            try {
                long id = Long.parseUnsignedLong(decimalId);
                PeerApiExchange.respond(
                        exchange,
                        cluster.promoteAsLeader(id),
                        PromotionRequestHandler::toResponse,
                        PromotionRequestHandler::toErrorResponse);
            } catch (NumberFormatException notDecimal) {
                exchange.respond(
                        CompleteHttpResponse.error(NOT_FOUND, "member " + decimalId + " not found in cluster"));
            }
        });
    }

    private static CompleteHttpResponse toResponse(List<ClusterMember> members) {
        JsonArray json = new JsonArray();
        members.forEach(member -> json.add(MemberJson.object(member)));
        return CompleteHttpResponse.json(200, json + "\n");
    }

    private static CompleteHttpResponse toErrorResponse(EtcdError error) {
        return switch (error) {
            case MEMBER_NOT_FOUND -> CompleteHttpResponse.error(NOT_FOUND, PromotionErrorText.of(error));
            case MEMBER_NOT_LEARNER, LEARNER_NOT_READY ->
                CompleteHttpResponse.error(PRECONDITION_FAILED, PromotionErrorText.of(error));
            default -> PeerApiExchange.internalError();
        };
    }
}
