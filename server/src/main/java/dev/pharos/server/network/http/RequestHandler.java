package dev.pharos.server.network.http;

/** Handles HTTP requests. Called on event loops, so it must not block. */
@FunctionalInterface
public interface RequestHandler {
    /** Starts to handle a request. The returned listener receives the body and other events. */
    ExchangeListener handle(HttpServerExchange exchange);

    /**
     * Returns whether a request renews leases. Such a request is served even if its address has abandoned too many
     * others, so its handler must release it as soon as the client leaves.
     */
    default boolean isLeaseRenewal(RequestHead head) {
        return false;
    }
}
