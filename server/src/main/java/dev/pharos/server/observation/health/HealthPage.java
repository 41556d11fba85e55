package dev.pharos.server.observation.health;

import dev.pharos.runtime.text.JsonEscaping;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead.QueryParameters;
import dev.pharos.server.observation.health.MemberHealthSource.HealthCheckErrors;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Handles {@code /health}: a member is healthy if there is no alarm, it has a leader and a read succeeds. With
 * {@code serializable=true}, only this member is checked, not the cluster; {@code exclude=NAME} ignores an alarm.
 */
public final class HealthPage implements RequestHandler {
    private static final Set<String> KNOWN_ALARMS = Set.of("NOSPACE", "CORRUPT");

    private final MemberHealthSource member;
    private final HealthListener listener;

    public HealthPage(MemberHealthSource member, HealthListener listener) {
        this.member = member;
        this.listener = listener;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        if (!exchange.head().isGet()) {
            exchange.respond(CompleteHttpResponse.methodNotAllowed("GET"));
            return ExchangeListener.IGNORING;
        }
        QueryParameters query = exchange.head().query();
        boolean serializable = query.is("serializable", "true");
        reason(query.all("exclude"), serializable).whenComplete((reason, impossible) -> {
            listener.onHealthResponse(reason.isEmpty() ? HealthListener.Outcome.SUCCESS : HealthListener.Outcome.ERROR);
            exchange.respond(page(reason));
        });
        return ExchangeListener.IGNORING;
    }

    /** Why the member is unhealthy; empty if it is healthy. */
    private CompletionStage<Optional<String>> reason(List<String> excluded, boolean serializable) {
        Optional<String> alarm = member.alarms().stream()
                .filter(raised -> !excluded.contains(raised))
                .sorted()
                .findFirst();
        if (alarm.isPresent()) {
            return completed("ALARM " + alarm.filter(KNOWN_ALARMS::contains).orElse("UNKNOWN"));
        }
        if (!serializable && !member.hasLeader()) {
            return completed("RAFT NO LEADER");
        }
        return HealthCheckErrors.of(serializable ? member::serializableRead : member::linearizableRead)
                .thenApply(failure -> failure.map(text -> "RANGE ERROR:" + text));
    }

    private static CompletionStage<Optional<String>> completed(String reason) {
        return CompletableFuture.completedFuture(Optional.of(reason));
    }

    private static CompleteHttpResponse page(Optional<String> reason) {
        String body = "{\"health\":\"" + reason.isEmpty() + "\",\"reason\":"
                + JsonEscaping.MINIMAL.quote(reason.orElse("")) + "}";
        return reason.isEmpty()
                ? CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, body)
                : CompleteHttpResponse.error(503, body);
    }
}
