package dev.pharos.server.api.console;

import dev.pharos.server.api.console.ConsoleFiles.StaticFile;
import dev.pharos.server.api.console.page.PageException;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Optional;

/** Routes the console's requests, and keeps those of other web sites out. Thread-safe. */
final class ConsoleRouter implements RequestHandler {
    private static final String ROOT = "/ui/";
    private static final String API = "api/";
    private static final String GATEWAY = "v3/";
    private final ConsoleFiles files = new ConsoleFiles();
    private final ConsoleSessions sessions;
    private final PageResponder responder;
    private final Optional<JsonGateway> gateway;

    ConsoleRouter(ConsoleSessions sessions, PageResponder responder, Optional<JsonGateway> gateway) {
        this.sessions = sessions;
        this.responder = responder;
        this.gateway = gateway;
    }

    @Override
    public ExchangeListener handle(HttpServerExchange exchange) {
        exchange.addHeader("Content-Security-Policy", ConsoleFiles.CONTENT_SECURITY_POLICY);
        exchange.addHeader("X-Content-Type-Options", "nosniff");
        exchange.addHeader("Cross-Origin-Resource-Policy", "same-origin");
        exchange.addHeader("Referrer-Policy", "no-referrer");
        exchange.addHeader("Cache-Control", "no-store");
        try {
            return route(exchange);
        } catch (PageException refused) {
            exchange.respond(ResponseSender.error(refused));
            return ExchangeListener.IGNORING;
        }
    }

    private ExchangeListener route(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        if (head.path().equals("/sd/prometheus")) {
            requireMethod(exchange, "GET");
            responder.servePrometheus(exchange, sessions.callerOf(exchange));
        } else if (head.path().startsWith(ROOT)) {
            return routeBelowRoot(exchange, head.path().substring(ROOT.length()));
        } else {
            exchange.respond(CompleteHttpResponse.empty(302).with("Location", "ui/"));
        }
        return ExchangeListener.IGNORING;
    }

    private ExchangeListener routeBelowRoot(HttpServerExchange exchange, String path) {
        if (path.equals(API + PageRenderer.POSTED_PAGE)) {
            ConsoleSessions.requireOwnScript(exchange);
            requireMethod(exchange, "POST");
            return responder.servePosted(exchange, sessions.callerOf(exchange));
        }
        if (path.startsWith(API)) {
            requireMethod(exchange, "GET");
            return responder.servePage(exchange, path.substring(API.length()), sessions.callerOf(exchange));
        }
        if (path.equals("session")) {
            ConsoleSessions.requireOwnScript(exchange);
            return requireMethod(exchange, "POST", "DELETE").equals("POST")
                    ? sessions.logIn(exchange)
                    : sessions.logOut(exchange);
        }
        if (path.startsWith(GATEWAY)) {
            ConsoleSessions.requireOwnScript(exchange);
            requireMethod(exchange, "POST");
            sessions.addToken(exchange);
            return gateway.orElseThrow(() -> new PageException(
                            403, "the console can't make changes, because of --enable-grpc-gateway=false"))
                    .begin(exchange, "/" + path);
        }
        requireMethod(exchange, "GET", "HEAD");
        exchange.respond(files.find(path)
                .map(file -> toResponse(file, exchange.head()))
                .orElseGet(CompleteHttpResponse::notFound));
        return ExchangeListener.IGNORING;
    }

    private static String requireMethod(HttpServerExchange exchange, String... allowed) {
        String method = exchange.head().method();
        if (!List.of(allowed).contains(method)) {
            exchange.addHeader("Allow", String.join(", ", allowed));
            throw new PageException(405, "use " + String.join(" or ", allowed) + " for this path");
        }
        return method;
    }

    /** Browsers check their copies on each visit, so that the files of two versions are never mixed. */
    private static CompleteHttpResponse toResponse(StaticFile file, RequestHead head) {
        String tag = "W/\"" + file.version() + "\"";
        CompleteHttpResponse response;
        if (head.header("If-None-Match").orElse("").contains(tag)) {
            response = CompleteHttpResponse.empty(304);
        } else if (head.header("Accept-Encoding").orElse("").contains("gzip")) {
            response = CompleteHttpResponse.of(
                            200,
                            file.contentType(),
                            Unpooled.wrappedBuffer(file.gzipped().duplicate()))
                    .with("Content-Encoding", "gzip");
        } else {
            response = CompleteHttpResponse.of(
                    200,
                    file.contentType(),
                    Unpooled.wrappedBuffer(file.content().duplicate()));
        }
        return response.with("ETag", tag).with("Cache-Control", "no-cache").with("Vary", "Accept-Encoding");
    }
}
