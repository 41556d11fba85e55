package dev.pharos.server.observation.health;

import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead.QueryParameters;
import dev.pharos.server.observation.health.HealthListener.Outcome;
import dev.pharos.server.observation.health.MemberHealthSource.HealthCheckErrors;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * Handles {@code /livez} and {@code /readyz}, and a page below them for each of their checks. {@code verbose} lists all
 * checks; {@code exclude=NAME} skips one. A failed probe always lists its checks.
 */
public final class ProbeHandlers {
    private final MemberHealthSource member;
    private final HealthListener listener;

    public ProbeHandlers(MemberHealthSource member, HealthListener listener) {
        this.member = member;
        this.listener = listener;
    }

    /** The handlers by path. */
    public Map<String, RequestHandler> pages() {
        Map<String, RequestHandler> pages = new HashMap<>();
        add(pages, "livez", ProbeCheck.LIVEZ);
        add(pages, "readyz", ProbeCheck.READYZ);
        return Map.copyOf(pages);
    }

    private void add(Map<String, RequestHandler> pages, String type, List<ProbeCheck> checks) {
        pages.put("/" + type, exchange -> begin(exchange, type, checks));
        for (ProbeCheck check : checks) {
            pages.put("/" + type + "/" + check.name(), exchange -> begin(exchange, type, List.of(check)));
        }
    }

    private ExchangeListener begin(HttpServerExchange exchange, String type, List<ProbeCheck> checks) {
        if (!exchange.head().isGet()) {
            exchange.respond(CompleteHttpResponse.methodNotAllowed("GET"));
            return ExchangeListener.IGNORING;
        }
        QueryParameters query = exchange.head().query();
        List<CompletableFuture<CheckResult>> results = new ArrayList<>();
        for (ProbeCheck check : checks) {
            if (!query.all("exclude").contains(check.name())) {
                results.add(runCheck(type, check));
            }
        }
        CompletionStage<Void> allDone = CompletableFuture.allOf(results.toArray(CompletableFuture[]::new));
        allDone.whenComplete((all, impossible) -> exchange.respond(
                page(results.stream().map(CompletableFuture::join).toList(), query.has("verbose"))));
        return ExchangeListener.IGNORING;
    }

    /** The result of one check, in the format of the list. */
    private record CheckResult(String name, Optional<String> failure) {
        @Override
        public String toString() {
            return failure.map(text -> "[-]" + name + " failed: " + text + "\n").orElse("[+]" + name + " ok\n");
        }
    }

    private CompletableFuture<CheckResult> runCheck(String type, ProbeCheck check) {
        return check.run()
                .apply(member)
                .thenApply(failure -> {
                    listener.onCheck(type, check.name(), failure.isEmpty() ? Outcome.SUCCESS : Outcome.ERROR);
                    return new CheckResult(check.name(), failure);
                })
                .toCompletableFuture();
    }

    private static CompleteHttpResponse page(List<CheckResult> results, boolean verbose) {
        StringBuilder text = new StringBuilder();
        results.forEach(text::append);
        if (results.stream().anyMatch(result -> result.failure().isPresent())) {
            return CompleteHttpResponse.error(503, text.toString());
        }
        return CompleteHttpResponse.of(200, CompleteHttpResponse.TEXT, (verbose ? text.toString() : "") + "ok\n")
                .with("X-Content-Type-Options", "nosniff");
    }

    /**
     * A check of the probes {@code /livez} and {@code /readyz}.
     *
     * @param run runs the check and returns the error, or nothing if it succeeds
     */
    private record ProbeCheck(String name, Function<MemberHealthSource, CompletionStage<Optional<String>>> run) {
        private static final ProbeCheck SERIALIZABLE_READ =
                new ProbeCheck("serializable_read", member -> HealthCheckErrors.of(member::serializableRead));
        private static final ProbeCheck LINEARIZABLE_READ =
                new ProbeCheck("linearizable_read", member -> HealthCheckErrors.of(member::linearizableRead));
        private static final ProbeCheck DATA_CORRUPTION = new ProbeCheck(
                "data_corruption",
                member -> completed(member.alarms().contains("CORRUPT"), "alarm activated: CORRUPT"));
        private static final ProbeCheck NON_LEARNER =
                new ProbeCheck("non_learner", member -> completed(member.isLearner(), "not supported for learner"));

        static final List<ProbeCheck> LIVEZ = List.of(SERIALIZABLE_READ);
        static final List<ProbeCheck> READYZ =
                List.of(DATA_CORRUPTION, SERIALIZABLE_READ, LINEARIZABLE_READ, NON_LEARNER);

        private static CompletionStage<Optional<String>> completed(boolean failed, String error) {
            return CompletableFuture.completedFuture(failed ? Optional.of(error) : Optional.empty());
        }
    }
}
