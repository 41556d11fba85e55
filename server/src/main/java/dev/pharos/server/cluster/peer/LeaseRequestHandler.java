package dev.pharos.server.cluster.peer;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import dev.pharos.kvstore.failpoint.Failpoint;
import dev.pharos.kvstore.operations.LeaseOperations;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.error.EtcdError;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveRequest;
import dev.pharos.wire.proto.etcdserverpb.LeaseKeepAliveResponse;
import dev.pharos.wire.proto.etcdserverpb.LeaseTimeToLiveResponse;
import dev.pharos.wire.proto.etcdserverpb.ResponseHeader;
import dev.pharos.wire.proto.leasepb.LeaseInternalRequest;
import dev.pharos.wire.proto.leasepb.LeaseInternalResponse;
import io.netty.buffer.Unpooled;

/** Handles lease requests that followers forward to the leader, which alone knows the deadlines. */
public final class LeaseRequestHandler {
    private static final String PROTOBUF = "application/protobuf";
    private static final String NOT_FOUND = "lease not found";

    private final LeaseOperations leases;

    public LeaseRequestHandler(LeaseOperations leases) {
        this.leases = leases;
    }

    ExchangeListener renew(HttpServerExchange exchange) {
        return PeerApiExchange.readRequest(exchange, "POST", body -> {
            try {
                long id = LeaseKeepAliveRequest.parseFrom(body).getID();
                Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW.hit();
                PeerApiExchange.respond(
                        exchange,
                        leases.renewAsLeader(id),
                        ttl -> renewed(id, ttl),
                        LeaseRequestHandler::toErrorResponse);
            } catch (InvalidProtocolBufferException malformed) {
                rejectMalformed(exchange);
            }
        });
    }

    private static CompleteHttpResponse renewed(long id, long ttl) {
        return ttl == 0
                ? CompleteHttpResponse.error(404, NOT_FOUND)
                : message(LeaseKeepAliveResponse.newBuilder()
                        .setID(id)
                        .setTTL(ttl)
                        .build());
    }

    ExchangeListener timeToLive(HttpServerExchange exchange) {
        return PeerApiExchange.readRequest(exchange, "POST", body -> {
            try {
                var request = LeaseInternalRequest.parseFrom(body).getLeaseTimeToLiveRequest();
                Failpoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE.hit();
                PeerApiExchange.respond(
                        exchange,
                        leases.timeToLiveAsLeader(request),
                        LeaseRequestHandler::timeToLive,
                        LeaseRequestHandler::toErrorResponse);
            } catch (InvalidProtocolBufferException malformed) {
                rejectMalformed(exchange);
            }
        });
    }

    private static CompleteHttpResponse timeToLive(LeaseTimeToLiveResponse found) {
        if (found.getTTL() == LeaseOperations.NO_SUCH_LEASE && found.getGrantedTTL() == 0) {
            return CompleteHttpResponse.error(404, NOT_FOUND);
        }
        return message(LeaseInternalResponse.newBuilder()
                .setLeaseTimeToLiveResponse(found.toBuilder().setHeader(ResponseHeader.getDefaultInstance()))
                .build());
    }

    private static CompleteHttpResponse message(Message response) {
        return CompleteHttpResponse.of(200, PROTOBUF, Unpooled.wrappedBuffer(response.toByteArray()));
    }

    private static void rejectMalformed(HttpServerExchange exchange) {
        exchange.respond(CompleteHttpResponse.error(400, "error unmarshalling request"));
    }

    private static CompleteHttpResponse toErrorResponse(EtcdError error) {
        return CompleteHttpResponse.error(error == EtcdError.TIMEOUT ? 408 : 500, error.message());
    }
}
