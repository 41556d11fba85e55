package dev.pharos.server.network.http;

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
public final class ResponseSender {
    private static final Duration READ_TIMEOUT = Duration.ofSeconds(20);

    private final FairBudget budget;

    public ResponseSender(FairBudget budget) {
        this.budget = budget;
    }

    public long capacityBytes() {
        return budget.capacityBytes();
    }

    /**
     * Sends a response with status 200. Call this on the thread that created the body, so that the body is also charged
     * while it waits for the event loop.
     *
     * @param user empty to charge the client's address
     * @return false if the budget is used up, in which case the caller must respond with an error
     */
    public boolean trySend(HttpServerExchange exchange, String user, String contentType, byte[] body) {
        Optional<Runnable> release = reserve(exchange, user, body.length, exchange::disconnect);
        release.ifPresent(onSent -> respond(exchange, contentType, body, onSent));
        return release.isPresent();
    }

    /**
     * Like {@link #trySend}, but makes room by disconnecting the addresses that have the most unread data. For pages
     * that need no login, where a few addresses could otherwise keep the budget full. The body may have any size.
     *
     * @return false if the event loops have not closed enough of the evicted connections yet
     */
    public boolean trySendEvicting(HttpServerExchange exchange, String contentType, byte[] body) {
        budget.evictDownTo(budget.capacityBytes() / 2);
        if (budget.usedBytes() >= budget.capacityBytes()) {
            return false;
        }
        Account memory = open(exchange, "", exchange::disconnect);
        memory.charge(body.length);
        respond(exchange, contentType, body, startTimeout(exchange, memory, exchange::disconnect));
        return true;
    }

    /**
     * Reserves memory for a write.
     *
     * @param onTimeout runs on the event loop if the client takes too long to read, and must close the connection
     * @return what to run when the write is over; empty if the budget is used up
     */
    public Optional<Runnable> reserve(HttpServerExchange exchange, String user, int bytes, Runnable onTimeout) {
        Account memory = open(exchange, user, onTimeout);
        return memory.tryCharge(bytes) ? Optional.of(startTimeout(exchange, memory, onTimeout)) : Optional.empty();
    }

    private Account open(HttpServerExchange exchange, String user, Runnable onEviction) {
        return budget.open(Tenant.of(user, exchange.remoteAddress()))
                .evictableBy(() -> exchange.executor().execute(onEviction));
    }

    /** Returns what to run when the write is over. */
    private static Runnable startTimeout(HttpServerExchange exchange, Account memory, Runnable onTimeout) {
        Future<?> timeout = exchange.schedule(onTimeout, READ_TIMEOUT);
        return () -> {
            timeout.cancel(false);
            memory.close();
        };
    }

    private static void respond(HttpServerExchange exchange, String contentType, byte[] body, Runnable onSent) {
        exchange.respond(CompleteHttpResponse.of(200, contentType, Unpooled.wrappedBuffer(body)), onSent);
    }
}
