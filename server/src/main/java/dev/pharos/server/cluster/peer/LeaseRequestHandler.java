package dev.pharos.server.cluster.peer;

import static dev.pharos.server.cluster.peer.PeerApiExchange.message;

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
import dev.pharos.wire.proto.pharospb.RenewalBatch;

/** Handles lease requests that followers forward to the leader, which alone knows the deadlines. */
public final class LeaseRequestHandler {

    private static final String NOT_FOUND = "lease not found";

    private final LeaseOperations leases;

    public LeaseRequestHandler(LeaseOperations leases) {
        this.leases = leases;
    }

    ExchangeListener renew(HttpServerExchange exchange) {
        return PeerApiExchange.readMessage(exchange, LeaseKeepAliveRequest.parser(), request -> {
            Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW.hit();
            PeerApiExchange.respond(
                    exchange,
                    leases.renewAsLeader(request.getID()),
                    ttl -> renewed(request.getID(), ttl),
                    LeaseRequestHandler::toErrorResponse);
        });
    }

    ExchangeListener renewAll(HttpServerExchange exchange) {
        return PeerApiExchange.readMessage(exchange, RenewalBatch.parser(), request -> {
            Failpoint.BEFORE_SERVE_HTTP_LEASE_RENEW.hit();
            PeerApiExchange.respond(
                    exchange,
                    leases.renewAllAsLeader(request.getValuesList()),
                    ttls -> message(RenewalBatch.newBuilder().addAllValues(ttls).build()),
                    LeaseRequestHandler::toErrorResponse);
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
        return PeerApiExchange.readMessage(exchange, LeaseInternalRequest.parser(), request -> {
            Failpoint.BEFORE_LOOKUP_WHEN_FORWARD_LEASE_TIME_TO_LIVE.hit();
            PeerApiExchange.respond(
                    exchange,
                    leases.timeToLiveAsLeader(request.getLeaseTimeToLiveRequest()),
                    LeaseRequestHandler::timeToLive,
                    LeaseRequestHandler::toErrorResponse);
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

    private static CompleteHttpResponse toErrorResponse(EtcdError error) {
        return CompleteHttpResponse.error(error == EtcdError.TIMEOUT ? 408 : 500, error.message());
    }
}
