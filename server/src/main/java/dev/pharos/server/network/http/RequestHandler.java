package dev.pharos.server.network.http;

/** Handles HTTP requests. Called on event loops, so it must not block. */
@FunctionalInterface
public interface RequestHandler {
    /** Starts to handle a request. The returned listener receives the body and other events. */
    ExchangeListener handle(HttpServerExchange exchange);
}
