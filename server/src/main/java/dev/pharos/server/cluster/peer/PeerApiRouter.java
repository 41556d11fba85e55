package dev.pharos.server.cluster.peer;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Lists;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;
import dev.pharos.kvstore.auth.AuthInfo;
import dev.pharos.kvstore.auth.AuthState;
import dev.pharos.kvstore.auth.Principal;
import dev.pharos.kvstore.cluster.ClusterMember;
import dev.pharos.kvstore.cluster.MemberJson;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.model.RequestRejectedException;
import dev.pharos.kvstore.operations.ClusterOperations;
import dev.pharos.kvstore.operations.ClusterOperations.PromotionErrorText;
import dev.pharos.kvstore.operations.DowngradeOperations;
import dev.pharos.kvstore.operations.KvOperations.Freshness;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.kvstore.operations.MaintenanceOperations;
import dev.pharos.kvstore.watch.WatchHub;
import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.cluster.peer.connection.LocalMember;
import dev.pharos.server.network.http.BodyAggregator;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.internal.CompletionCause;
import dev.pharos.wire.internal.Tenant;
import dev.pharos.wire.proto.etcdserverpb.HashKVResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.MemberAddRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberListRequest;
import dev.pharos.wire.proto.etcdserverpb.MemberRemoveRequest;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.leasepb.LeaseInternalRequest;
import dev.pharos.wire.proto.leasepb.LeaseInternalResponse;
import dev.pharos.wire.proto.pharospb.IsWatchedRequest;
import dev.pharos.wire.proto.pharospb.IsWatchedResponse;
import dev.pharos.wire.proto.pharospb.LeaseIds;
import dev.pharos.wire.proto.pharospb.RenewalBatch;
import dev.pharos.wire.value.Bytes;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * Handles the requests that members send each other through a {@link PeerClient}: renewals and lookups of leases, whose
 * deadlines only the leader tracks, promotions, hashes, and queries about watches and downgrades. Thread-safe.
 */
public final class PeerApiRouter implements RequestHandler {
    private static final String PROMOTE_PATH = "/members/promote/";
    private static final String LEASE_NOT_FOUND = "lease not found";

    /** Requests contain only an ID or two. */
    private static final int MAX_REQUEST_BYTES = 64 * 1024;

    private final String clusterId;
    private final ClusterOperations cluster;
    private final LeaseOperations leases;
    private final MaintenanceOperations maintenance;
    private final DowngradeOperations downgrades;
    private final WatchHub watches;
    private final HistoryUseCollector history;
    private final LongPredicate isAttended;

    public PeerApiRouter(
            long clusterId,
            ClusterOperations cluster,
            LeaseOperations leases,
            MaintenanceOperations maintenance,
            DowngradeOperations downgrades,
            WatchHub watches,
            HistoryUseCollector history,
            LongPredicate isAttended) {
        this.isAttended = isAttended;
        this.history = history;
        this.clusterId = Long.toHexString(clusterId);
        this.cluster = cluster;
        this.leases = leases;
        this.maintenance = maintenance;
        this.downgrades = downgrades;
        this.watches = watches;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        String path = exchange.head().path();
        if (path.startsWith(PROMOTE_PATH)) {
            return readRequest(exchange, "POST", body -> promote(exchange, path.substring(PROMOTE_PATH.length())));
        }
        if (path.startsWith(PeerClient.JOIN_PATH) && hasCertificate(exchange)) {
            return join(exchange, path.substring(PeerClient.JOIN_PATH.length()));
        }
        return switch (path) {
            case "/leases" ->
                readMessage(exchange, LeaseKeepAliveRequest.parser(), request -> renew(exchange, request));
            case "/leases/internal" ->
                readMessage(exchange, LeaseInternalRequest.parser(), request -> timeToLive(exchange, request));
            case PeerClient.RENEWALS_PATH ->
                readMessage(exchange, RenewalBatch.parser(), request -> renewAll(exchange, request));
            case PeerClient.WATCHED_PATH ->
                readMessage(exchange, IsWatchedRequest.parser(), request -> isWatched(exchange, request));
            case PeerClient.ATTENDED_PATH ->
                readMessage(exchange, LeaseIds.parser(), request -> attended(exchange, request));
            case PeerClient.HISTORY_PATH ->
                readRequest(
                        exchange,
                        "POST",
                        body -> respond(
                                exchange, history.ofThisMember(), PeerApiRouter::message, error -> internalError()));
            case "/members/hashkv" -> hash(exchange);
            case "/downgrade/enabled" -> isDowngrading(exchange);
            default -> exchange.respondAndIgnoreBody(CompleteHttpResponse.notFound());
        };
    }

    private static boolean hasCertificate(HttpServerExchange exchange) {
        try {
            return exchange.tlsSession().isPresent()
                    && exchange.tlsSession().get().getPeerCertificates().length > 0;
        } catch (SSLPeerUnverifiedException anonymous) {
            return false;
        }
    }

    /** Serves {@code --auto-join}. A peer can propose any entry to the log, so this gives it no further power. */
    private ExchangeListener join(HttpServerExchange exchange, String method) {
        Principal peer = new Principal(
                auth -> new AuthInfo(AuthState.ROOT, auth.revision()),
                Tenant.SERVER,
                new Principal.Origin(
                        "POST " + exchange.head().path(),
                        Tenant.of(exchange.remoteAddress()).name(),
                        ""));
        return switch (method) {
            case "MemberList" ->
                serve(exchange, MemberListRequest.parser(), request -> cluster.list(Freshness.LINEARIZABLE));
            case "MemberAdd" ->
                serve(
                        exchange,
                        MemberAddRequest.parser(),
                        request -> cluster.add(peer, request.getPeerURLsList(), ClusterMember.Kind.LEARNER));
            case "MemberRemove" ->
                serve(exchange, MemberRemoveRequest.parser(), request -> cluster.remove(peer, request.getID()));
            default -> exchange.respondAndIgnoreBody(CompleteHttpResponse.notFound());
        };
    }

    private static <Q, A extends Message> ExchangeListener serve(
            HttpServerExchange exchange, Parser<Q> parser, Function<Q, CompletionStage<A>> operation) {
        return readMessage(
                exchange,
                parser,
                request -> respond(
                        exchange,
                        CompletableFuture.completedFuture(request).thenCompose(operation),
                        PeerApiRouter::message,
                        error -> CompleteHttpResponse.error(503, error.message())));
    }

    private void renew(HttpServerExchange exchange, LeaseKeepAliveRequest request) {
        Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW.hit();
        long id = request.getID();
        respond(exchange, leases.renewAsLeader(id), ttl -> renewalResponse(id, ttl), PeerApiRouter::leaseError);
    }

    private void renewAll(HttpServerExchange exchange, RenewalBatch request) {
        Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW.hit();
        respond(
                exchange,
                leases.renewAllAsLeader(request.getValuesList()),
                ttls -> message(RenewalBatch.newBuilder().addAllValues(ttls).build()),
                PeerApiRouter::leaseError);
    }

    private void timeToLive(HttpServerExchange exchange, LeaseInternalRequest request) {
        Failpoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE.hit();
        respond(
                exchange,
                leases.timeToLiveAsLeader(request.getLeaseTimeToLiveRequest()),
                PeerApiRouter::timeToLiveResponse,
                PeerApiRouter::leaseError);
    }

    private static CompleteHttpResponse renewalResponse(long id, long ttl) {
        return ttl == 0
                ? CompleteHttpResponse.error(404, LEASE_NOT_FOUND)
                : message(LeaseKeepAliveResponse.newBuilder()
                        .setID(id)
                        .setTTL(ttl)
                        .build());
    }

    private static CompleteHttpResponse timeToLiveResponse(LeaseTimeToLiveResponse found) {
        if (found.getTTL() == LeaseOperations.NO_SUCH_LEASE && found.getGrantedTTL() == 0) {
            return CompleteHttpResponse.error(404, LEASE_NOT_FOUND);
        }
        return message(LeaseInternalResponse.newBuilder()
                .setLeaseTimeToLiveResponse(found.toBuilder().setHeader(ResponseHeader.getDefaultInstance()))
                .build());
    }

    private static CompleteHttpResponse leaseError(EtcdError error) {
        return CompleteHttpResponse.error(error == EtcdError.TIMEOUT ? 408 : 500, error.message());
    }

    private void attended(HttpServerExchange exchange, LeaseIds request) {
        List<Long> attended =
                request.getIdsList().stream().filter(isAttended::test).toList();
        exchange.respond(message(LeaseIds.newBuilder().addAllIds(attended).build()));
    }

    private void isWatched(HttpServerExchange exchange, IsWatchedRequest request) {
        respond(
                exchange,
                watches.isWatched(Bytes.fromByteString(request.getKey())),
                isWatched -> message(
                        IsWatchedResponse.newBuilder().setWatched(isWatched).build()),
                error -> internalError());
    }

    /** Promotes a learner on behalf of a follower. Only the leader can tell whether the learner is ready. */
    private void promote(HttpServerExchange exchange, String decimalId) {
        exchange.addHeader(LocalMember.CLUSTER, clusterId);
        try {
            long id = Long.parseUnsignedLong(decimalId);
            respond(exchange, cluster.promoteAsLeader(id), PeerApiRouter::memberList, PeerApiRouter::promotionError);
        } catch (NumberFormatException notDecimal) {
            exchange.respond(CompleteHttpResponse.error(404, "member " + decimalId + " not found in cluster"));
        }
    }

    static CompleteHttpResponse memberList(List<ClusterMember> members) {
        return CompleteHttpResponse.json(200, JsonBuilder.toJson(Lists.transform(members, MemberJson::object)) + "\n");
    }

    private static CompleteHttpResponse promotionError(EtcdError error) {
        return switch (error) {
            case MEMBER_NOT_FOUND -> CompleteHttpResponse.error(404, PromotionErrorText.of(error));
            case MEMBER_NOT_LEARNER, LEARNER_NOT_READY -> CompleteHttpResponse.error(412, PromotionErrorText.of(error));
            default -> internalError();
        };
    }

    private ExchangeListener hash(HttpServerExchange exchange) {
        String requestedCluster = exchange.head().header(LocalMember.CLUSTER).orElse("");
        if (exchange.head().isGet() && !requestedCluster.isEmpty() && !requestedCluster.equals(clusterId)) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.error(412, "cluster ID mismatch"));
        }
        return readRequest(exchange, "GET", body -> {
            try {
                JsonObject json =
                        JsonParser.parseString(new String(body, UTF_8)).getAsJsonObject();
                long revision = json.has("revision") ? json.get("revision").getAsLong() : 0;
                respond(exchange, maintenance.hashKv(revision), this::hashResponse, PeerApiRouter::hashError);
            } catch (JsonParseException | IllegalStateException | NumberFormatException malformed) {
                exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling request"));
            }
        });
    }

    private CompleteHttpResponse hashResponse(HashKVResponse hash) {
        JsonBuilder json = new JsonBuilder()
                .with("header", JsonBuilder.object("revision", hash.getHeader().getRevision()))
                .with("hash", Integer.toUnsignedLong(hash.getHash()))
                .with("compact_revision", hash.getCompactRevision())
                .with("hash_revision", hash.getHashRevision());
        return CompleteHttpResponse.json(200, json.toString()).with(LocalMember.CLUSTER, clusterId);
    }

    /** Uses the store's error text, without the prefix {@code etcdserver:} that clients get. */
    private static CompleteHttpResponse hashError(EtcdError error) {
        return CompleteHttpResponse.error(400, error.message().replaceFirst("^etcdserver: ", ""));
    }

    /** Tells a joining member whether a downgrade of the cluster is in progress. */
    private ExchangeListener isDowngrading(HttpServerExchange exchange) {
        if (!exchange.head().isGet()) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.methodNotAllowed("GET"));
        }
        downgrades.isActive().whenComplete((isActive, failure) -> {
            CompleteHttpResponse response = failure == null
                    ? CompleteHttpResponse.of(200, "text/plain", isActive.toString())
                    : CompleteHttpResponse.error(
                            500,
                            "failed linearized read: "
                                    + CompletionCause.of(failure).getMessage());
            exchange.respond(response.with(LocalMember.CLUSTER, clusterId));
        });
        return ExchangeListener.IGNORING;
    }

    /** Responds with the result, or with the response that {@code onError} returns for an etcd error. */
    private static <T> void respond(
            HttpServerExchange exchange,
            CompletionStage<T> result,
            Function<T, CompleteHttpResponse> response,
            Function<EtcdError, CompleteHttpResponse> onError) {
        result.whenComplete((value, failure) -> {
            if (failure == null) {
                exchange.respond(response.apply(value));
            } else if (CompletionCause.of(failure) instanceof RequestRejectedException rejected) {
                exchange.respond(onError.apply(rejected.error()));
            } else {
                exchange.respond(internalError());
            }
        });
    }

    /** Reads a POST request with a protobuf message. */
    private static <M> ExchangeListener readMessage(
            HttpServerExchange exchange, Parser<M> parser, Consumer<M> onMessage) {
        return readRequest(exchange, "POST", body -> {
            try {
                onMessage.accept(parser.parseFrom(body));
            } catch (InvalidProtocolBufferException malformed) {
                exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling request"));
            }
        });
    }

    /** Reads the whole body, or rejects the request at once if its method is wrong. */
    private static ExchangeListener readRequest(HttpServerExchange exchange, String method, Consumer<byte[]> onBody) {
        if (!exchange.head().method().equals(method)) {
            return exchange.respondAndIgnoreBody(CompleteHttpResponse.methodNotAllowed(method));
        }
        return new BodyAggregator(exchange, MAX_REQUEST_BYTES) {
            @Override
            protected void onBody(byte[] body) {
                onBody.accept(body);
            }

            @Override
            protected void onTooLarge(long atLeastBytes) {
                exchange.respond(CompleteHttpResponse.error(413, "request body too large"));
            }
        };
    }

    private static CompleteHttpResponse message(Message response) {
        return CompleteHttpResponse.of(200, "application/protobuf", Unpooled.wrappedBuffer(response.toByteArray()));
    }

    private static CompleteHttpResponse internalError() {
        return CompleteHttpResponse.json(500, "{\"message\":\"Internal Server Error\"}");
    }
}
