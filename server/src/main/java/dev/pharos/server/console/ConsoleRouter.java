package dev.pharos.server.console;

import dev.pharos.console.ConsoleFiles;
import dev.pharos.console.ConsoleFiles.StaticFile;
import dev.pharos.kvstore.cluster.ServerUrl;
import dev.pharos.server.config.ServerOptions;
import dev.pharos.server.console.page.PageException;
import dev.pharos.server.http.exchange.CompleteHttpResponse;
import dev.pharos.server.http.exchange.ExchangeListener;
import dev.pharos.server.http.exchange.HttpServerExchange;
import dev.pharos.server.http.exchange.RequestHandler;
import dev.pharos.server.http.exchange.RequestHead;
import dev.pharos.server.http.gateway.JsonGateway;
import io.netty.buffer.Unpooled;
import io.netty.util.NetUtil;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Routes the console's requests, and keeps those of other web sites out. Thread-safe. */
final class ConsoleRouter implements RequestHandler {
    private static final String ROOT = "/ui/";
    private static final String API = "api/";
    private static final String GATEWAY = "v3/";
    private static final String FOREIGN_HOST = """
            The console doesn't answer under the name "HOST" without TLS, as a protection against DNS rebinding.

            To fix this, do one of the following:
            - open the console by the member's IP address, or by the name in its --advertise-client-urls;
            - start the member with --host-whitelist "*,HOST";
            - use TLS.""";

    private final ConsoleFiles files = new ConsoleFiles();
    private final Set<String> hosts = new HashSet<>();
    private final ConsoleSessions sessions;
    private final PageResponder responder;
    private final Optional<JsonGateway> gateway;

    ConsoleRouter(
            ServerOptions options, ConsoleSessions sessions, PageResponder responder, Optional<JsonGateway> gateway) {
        this.sessions = sessions;
        this.responder = responder;
        this.gateway = gateway;
        Stream.concat(
                        options.service().http().hostWhitelist().stream().filter(host -> !host.equals("*")),
                        options.member().urls().advertiseClient().stream()
                                .filter(url -> !url.isUnix())
                                .map(ServerUrl::host))
                .forEach(host -> hosts.add(host.toLowerCase(Locale.ROOT)));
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
        } else if (exchange.tlsSession().isEmpty() && !isOwnHost(head.host())) {
            exchange.respond(foreignHost(head.host()));
        } else if (head.path().startsWith(ROOT)) {
            return routeBelowRoot(exchange, head.path().substring(ROOT.length()));
        } else {
            exchange.respond(CompleteHttpResponse.empty(302).with("Location", "ui/"));
        }
        return ExchangeListener.IGNORING;
    }

    /**
     * A web site can make its own name resolve to this machine (DNS rebinding), but not one of these names, and it has
     * no certificate for this server.
     */
    private boolean isOwnHost(String host) {
        String name = host.toLowerCase(Locale.ROOT);
        return hosts.contains(name)
                || name.equals("localhost")
                || name.endsWith(".localhost")
                || NetUtil.isValidIpV4Address(name)
                || NetUtil.isValidIpV6Address(name);
    }

    private static CompleteHttpResponse foreignHost(String host) {
        return CompleteHttpResponse.error(421, FOREIGN_HOST.replace("HOST", host));
    }

    private ExchangeListener routeBelowRoot(HttpServerExchange exchange, String path) {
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
