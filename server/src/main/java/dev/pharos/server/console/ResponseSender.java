package dev.pharos.server.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.pharos.server.console.page.JsonFields;
import dev.pharos.server.console.page.PageException;
import dev.pharos.server.http.exchange.CompleteHttpResponse;
import dev.pharos.server.http.exchange.HttpServerExchange;
import io.netty.buffer.Unpooled;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;

/**
 * Sends the console's responses within a memory budget of their own, so that browsers that don't read take nothing from
 * other clients. Thread-safe.
 */
final class ResponseSender {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(30);

    private final int budgetBytes;
    private final Semaphore freeBytes;

    ResponseSender(long budgetBytes) {
        this.budgetBytes = (int) Math.min(Integer.MAX_VALUE, budgetBytes);
        this.freeBytes = new Semaphore(this.budgetBytes);
    }

    int budgetBytes() {
        return budgetBytes;
    }

    static CompleteHttpResponse error(PageException failure) {
        String body = new JsonFields().with("error", String.valueOf(failure.getMessage())) + "\n";
        CompleteHttpResponse response = CompleteHttpResponse.json(failure.status(), body);
        return failure.status() == 401 ? response.with("WWW-Authenticate", "Bearer") : response;
    }

    /** @throws PageException if the budget is used up */
    void sendJson(HttpServerExchange exchange, String json) {
        byte[] body = (json + "\n").getBytes(UTF_8);
        Runnable onSent = reserve(exchange, body.length)
                .orElseThrow(() -> new PageException(503, "the console has no memory for this answer; try again"));
        exchange.respond(CompleteHttpResponse.of(200, CompleteHttpResponse.JSON, Unpooled.wrappedBuffer(body)), onSent);
    }

    /**
     * Reserves memory for a write, and closes the connection if the client takes too long to read it.
     *
     * @return what to run when the write is over; empty if the budget is used up
     */
    Optional<Runnable> reserve(HttpServerExchange exchange, int bytes) {
        if (!freeBytes.tryAcquire(bytes)) {
            return Optional.empty();
        }
        Future<?> timeout = exchange.schedule(exchange::abort, READ_TIMEOUT);
        return Optional.of(() -> {
            timeout.cancel(false);
            freeBytes.release(bytes);
        });
    }
}
