package dev.pharos.server.api.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.runtime.text.JsonBuilder;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.wire.internal.FairBudget;
import dev.pharos.wire.internal.FairBudget.Account;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;

/**
 * Sends responses within a memory budget of their own, so that clients that don't read take nothing from the rest of
 * the member. Thread-safe.
 */
final class ResponseSender {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final FairBudget budget;

    ResponseSender(FairBudget budget) {
        this.budget = budget;
    }

    long capacityBytes() {
        return budget.capacityBytes();
    }

    static CompleteHttpResponse error(PageException failure) {
        String body = new JsonBuilder().with("error", String.valueOf(failure.getMessage())) + "\n";
        CompleteHttpResponse response = CompleteHttpResponse.json(failure.status(), body);
        return failure.status() == 401 ? response.with("WWW-Authenticate", "Bearer") : response;
    }

    static PageException outOfMemory() {
        return new PageException(503, "not enough memory for this response; try again");
    }

    /** @throws PageException if the budget is used up */
    void sendJson(HttpServerExchange exchange, String user, String json) {
        byte[] body = (json + "\n").getBytes(UTF_8);
        Runnable onSent =
                reserve(exchange, user, body.length, exchange::abort).orElseThrow(ResponseSender::outOfMemory);
        exchange.respond(CompleteHttpResponse.of(200, CompleteHttpResponse.JSON, Unpooled.wrappedBuffer(body)), onSent);
    }

    /**
     * Reserves memory for a write.
     *
     * @param onTimeout runs on the event loop if the client takes too long to read, and must close the connection
     * @return what to run when the write is over; empty if the budget is used up
     */
    Optional<Runnable> reserve(HttpServerExchange exchange, String user, int bytes, Runnable onTimeout) {
        Account memory = budget.open(Tenant.of(user, exchange.remoteAddress()))
                .evictableBy(() -> exchange.executor().execute(onTimeout));
        if (!memory.tryCharge(bytes)) {
            return Optional.empty();
        }
        Future<?> timeout = exchange.schedule(onTimeout, READ_TIMEOUT);
        return Optional.of(() -> {
            timeout.cancel(false);
            memory.close();
        });
    }
}
