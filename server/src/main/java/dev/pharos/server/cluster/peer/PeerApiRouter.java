package dev.pharos.server.cluster.peer;

import dev.pharos.kvstore.operations.DowngradeOperations;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.proto.pharospb.IsWatchedResponse;
import dev.pharos.wire.value.Bytes;
import org.jspecify.annotations.Nullable;

/** Routes the requests of other members to their handlers. */
public final class PeerApiRouter implements RequestHandler {
    private static final String PROMOTE_PATH = "/members/promote/";

    private final PromotionRequestHandler promotions;
    private final LeaseRequestHandler leases;
    private final HashKvRequestHandler hashes;
    private final DowngradeRequestHandler downgrades;

    private final WatchHub watches;

    public PeerApiRouter(
            PromotionRequestHandler promotions,
            LeaseRequestHandler leases,
            HashKvRequestHandler hashes,
            DowngradeRequestHandler downgrades,
            WatchHub watches) {
        this.watches = watches;
        this.promotions = promotions;
        this.leases = leases;
        this.hashes = hashes;
        this.downgrades = downgrades;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        String path = exchange.head().path();
        if (path.startsWith(PROMOTE_PATH)) {
            return promotions.promote(exchange, path.substring(PROMOTE_PATH.length()));
        }
        return switch (path) {
            case "/leases" -> leases.renew(exchange);
            case "/leases/internal" -> leases.timeToLive(exchange);
            case PeerClient.RENEWALS_PATH -> leases.renewAll(exchange);
            case PeerClient.WATCHED_PATH -> isWatched(exchange);
            case "/members/hashkv" -> hashes.hash(exchange);
            case "/downgrade/enabled" -> downgrades.enabled(exchange);
            default -> {
                exchange.respond(CompleteHttpResponse.notFound());
                yield ExchangeListener.IGNORING;
            }
        };
    }

    private ExchangeListener isWatched(HttpServerExchange exchange) {
        return PeerApiExchange.readMessage(
                exchange,
                IsWatchedRequest.parser(),
                request -> PeerApiExchange.respond(
                        exchange,
                        watches.isWatched(Bytes.fromByteString(request.getKey())),
                        isWatched -> PeerApiExchange.message(IsWatchedResponse.newBuilder()
                                .setWatched(isWatched)
                                .build()),
                        error -> PeerApiExchange.internalError()));
    }

    /** Tells a joining member whether a downgrade of the cluster is in progress. */
    public static final class DowngradeRequestHandler {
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
                            "failed linearized read: "
                                    + CompletionCause.of(failure).getMessage());
        }
    }
}
