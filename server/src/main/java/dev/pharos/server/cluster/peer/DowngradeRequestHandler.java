package dev.pharos.server.cluster.peer;

import dev.pharos.kvstore.operations.DowngradeOperations;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.internal.CompletionCause;
import org.jspecify.annotations.Nullable;

/** Tells a joining member whether a downgrade of the cluster is in progress. */
public final class DowngradeRequestHandler {
    private final String clusterId;
    private final DowngradeOperations downgrades;

    public DowngradeRequestHandler(long clusterId, DowngradeOperations downgrades) {
        this.clusterId = Long.toHexString(clusterId);
        this.downgrades = downgrades;
    }

    ExchangeListener enabled(HttpServerExchange exchange) {
        if (!exchange.head().isGet()) {
            exchange.respond(CompleteHttpResponse.methodNotAllowed("GET"));
            return ExchangeListener.IGNORING;
        }
        downgrades
                .isActive()
                .whenComplete((isUnderWay, failure) ->
                        exchange.respond(answer(isUnderWay, failure).with("X-Etcd-Cluster-ID", clusterId)));
        return ExchangeListener.IGNORING;
    }

    private static CompleteHttpResponse answer(Boolean isUnderWay, @Nullable Throwable failure) {
        return failure == null
                ? CompleteHttpResponse.of(200, "text/plain", isUnderWay.toString())
                : CompleteHttpResponse.error(
                        500,
                        "failed linearized read: " + CompletionCause.of(failure).getMessage());
    }
}
