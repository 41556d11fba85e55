package dev.pharos.server.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import dev.pharos.kvstore.operations.MaintenanceOperations;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;

/** Returns the hash of this member's data, which is the same on all members with the same data. */
public final class HashKvRequestHandler {
    private final String clusterId;
    private final MaintenanceOperations maintenance;

    public HashKvRequestHandler(long clusterId, MaintenanceOperations maintenance) {
        this.clusterId = Long.toHexString(clusterId);
        this.maintenance = maintenance;
    }

    ExchangeListener hash(HttpServerExchange exchange) {
        String requestedCluster = exchange.head().header("X-Etcd-Cluster-ID").orElse("");
        if (exchange.head().isGet() && !requestedCluster.isEmpty() && !requestedCluster.equals(clusterId)) {
            exchange.respond(CompleteHttpResponse.error(412, "cluster ID mismatch"));
            return ExchangeListener.IGNORING;
        }
        return PeerApiExchange.readRequest(exchange, "GET", body -> {
            try {
                JsonElement revision = JsonParser.parseString(new String(body, UTF_8))
                        .getAsJsonObject()
                        .get("revision");
                long requestedRevision = revision == null ? 0 : revision.getAsLong();
                PeerApiExchange.respond(
                        exchange,
                        maintenance.hashKv(requestedRevision),
                        this::toResponse,
                        HashKvRequestHandler::toErrorResponse);
            } catch (JsonParseException | IllegalStateException | NumberFormatException malformed) {
                exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling request"));
            }
        });
    }

    /** Uses the store's error text, without the prefix {@code etcdserver:} that clients get. */
    private static CompleteHttpResponse toErrorResponse(EtcdError error) {
        return CompleteHttpResponse.error(400, error.message().replaceFirst("^etcdserver: ", ""));
    }

    private CompleteHttpResponse toResponse(HashKVResponse hash) {
        JsonObject header = new JsonObject();
        header.addProperty("revision", hash.getHeader().getRevision());
        JsonObject json = new JsonObject();
        json.add("header", header);
        json.addProperty("hash", Integer.toUnsignedLong(hash.getHash()));
        json.addProperty("compact_revision", hash.getCompactRevision());
        json.addProperty("hash_revision", hash.getHashRevision());
        return CompleteHttpResponse.json(200, json.toString()).with("X-Etcd-Cluster-ID", clusterId);
    }
}
