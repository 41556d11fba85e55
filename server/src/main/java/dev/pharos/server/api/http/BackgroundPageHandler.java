package dev.pharos.server.api.http;

import dev.pharos.runtime.budget.FairExecutor;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.wire.internal.Tenant;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufOutputStream;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.concurrent.RejectedExecutionException;

/** Handles requests for a page that is slow to write, on an executor instead of the event loop. */
final class BackgroundPageHandler implements RequestHandler {
    private static final System.Logger LOG = System.getLogger(BackgroundPageHandler.class.getName());

    private final String contentType;
    private final PageContent content;
    private final FairExecutor executor;

    BackgroundPageHandler(String contentType, PageContent content, FairExecutor executor) {
        this.contentType = contentType;
        this.content = content;
        this.executor = executor;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        try {
            executor.of(Tenant.of(exchange.remoteAddress())).execute(() -> write(exchange));
        } catch (RejectedExecutionException busy) {
            exchange.respond(CompleteHttpResponse.error(503, "503 Service Unavailable"));
        }
        return ExchangeListener.IGNORING;
    }

    private void write(HttpServerExchange exchange) {
        ByteBuf body = Unpooled.buffer();
        try (ByteBufOutputStream out = new ByteBufOutputStream(body)) {
            content.write(out);
        } catch (IOException | RuntimeException broken) {
            LOG.log(System.Logger.Level.ERROR, "cannot write a page", broken);
            exchange.respond(CompleteHttpResponse.error(500, "500 Internal Server Error"));
            return;
        }
        exchange.respond(CompleteHttpResponse.of(200, contentType, body));
    }
}
