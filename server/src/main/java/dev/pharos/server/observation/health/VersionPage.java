package dev.pharos.server.observation.health;

import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;

/** Handles {@code /version}: the versions of the server, the cluster and the storage as JSON. */
public final class VersionPage implements RequestHandler {
    private final MemberHealthSource member;

    public VersionPage(MemberHealthSource member) {
        this.member = member;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        if (!exchange.head().isGet()) {
            exchange.respond(CompleteHttpResponse.methodNotAllowed("GET"));
            return ExchangeListener.IGNORING;
        }
        String versions = "{\"etcdserver\":\"%s\",\"etcdcluster\":\"%s\",\"storage\":\"%s\"}"
                .formatted(member.serverVersion(), member.clusterVersion(), member.storageVersion());
        exchange.respond(CompleteHttpResponse.json(200, versions));
        return ExchangeListener.IGNORING;
    }
}
