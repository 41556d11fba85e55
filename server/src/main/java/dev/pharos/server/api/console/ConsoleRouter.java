package dev.pharos.server.api.console;

import dev.pharos.server.api.console.ConsoleRouter.ConsoleFiles.StaticFile;
import dev.pharos.server.api.console.page.PageRenderer;
import dev.pharos.server.api.console.page.PageRenderer.PageException;
import dev.pharos.server.api.gateway.JsonGateway;
import dev.pharos.server.config.ServerOptions.HttpOptions.ConsoleOptions;
import dev.pharos.server.network.http.CompleteHttpResponse;
import dev.pharos.server.network.http.ExchangeListener;
import dev.pharos.server.network.http.HttpServerExchange;
import dev.pharos.server.network.http.RequestHandler;
import dev.pharos.server.network.http.RequestHead;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Routes the console's requests, and rejects requests from other web sites. Thread-safe. */
final class ConsoleRouter implements RequestHandler {
    private static final String ROOT = "/ui/";
    private static final String API = "api/";
    private static final String GATEWAY = "v3/";
    private final ConsoleFiles files = new ConsoleFiles();
    private final ConsoleOptions options;
    private final ConsoleSessions sessions;
    private final PageResponder responder;
    private final Optional<JsonGateway> gateway;

    ConsoleRouter(
            ConsoleOptions options, ConsoleSessions sessions, PageResponder responder, Optional<JsonGateway> gateway) {
        this.options = options;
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
        } catch (PageException rejected) {
            return exchange.respondAndIgnoreBody(rejected.toResponse());
        }
    }

    private ExchangeListener route(HttpServerExchange exchange) {
        RequestHead head = exchange.head();
        boolean isPrometheus = head.path().equals("/sd/prometheus");
        // Without a leader, nobody can log in for gRPC, so the doctor needs this page also while the console is off.
        boolean isDoctor = head.path().equals(ROOT + API + "doctor");
        if (!(isPrometheus ? options.servesPrometheus() : options.isEnabled() || isDoctor)) {
            exchange.respond(CompleteHttpResponse.notFound());
        } else if (isPrometheus) {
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
                            403,
                            "the console is read-only because of --console-read-only or --enable-grpc-gateway=false"))
                    .begin(exchange, "/" + path);
        }
        requireMethod(exchange, "GET", "HEAD");
        return exchange.respondAndIgnoreBody(files.find(path)
                .map(file -> toResponse(file, exchange.head()))
                .orElseGet(CompleteHttpResponse::notFound));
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
            ByteBuf gzipped = Unpooled.wrappedBuffer(file.gzipped().duplicate());
            response = CompleteHttpResponse.of(200, file.contentType(), gzipped).with("Content-Encoding", "gzip");
        } else {
            ByteBuf content = Unpooled.wrappedBuffer(file.content().duplicate());
            response = CompleteHttpResponse.of(200, file.contentType(), content);
        }
        return response.with("ETag", tag).with("Cache-Control", "no-cache").with("Vary", "Accept-Encoding");
    }

    /**
     * The HTML, scripts and styles of the web console. Each file is read once, when it is first needed. Thread-safe.
     */
    static final class ConsoleFiles {
        /** The files need nothing from other origins, no inline code, and never parse text as HTML. */
        static final String CONTENT_SECURITY_POLICY = "default-src 'none'; script-src 'self'; style-src 'self';"
                + " img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none';"
                + " require-trusted-types-for 'script'";

        /** Cannot match a path into a parent directory. */
        private static final Pattern NAME = Pattern.compile("(?:[a-z]+/)?[a-zA-Z-]+\\.([a-z]+)");

        private static final Map<String, String> CONTENT_TYPES = Map.of(
                "html", "text/html; charset=utf-8",
                "js", "text/javascript; charset=utf-8",
                "css", "text/css; charset=utf-8",
                "txt", "text/plain; charset=utf-8",
                "svg", "image/svg+xml");

        private final Map<String, StaticFile> files = new ConcurrentHashMap<>();

        /**
         * One file. Read its buffers through duplicates, because all requests share them.
         *
         * @param version changes with the content
         */
        record StaticFile(String contentType, String version, ByteBuffer content, ByteBuffer gzipped) {}

        /**
         * Finds a file by its path below {@code /ui/}; the empty path is that of the page itself. May block briefly.
         */
        Optional<StaticFile> find(String path) {
            Matcher name = NAME.matcher(path.isEmpty() ? "index.html" : path);
            String type = name.matches() ? CONTENT_TYPES.get(name.group(1)) : null;
            return type == null
                    ? Optional.empty()
                    : Optional.ofNullable(files.computeIfAbsent(name.group(), found -> load(found, type)));
        }

        private static @Nullable StaticFile load(String name, String contentType) {
            try (InputStream in = ConsoleFiles.class.getResourceAsStream("ui/" + name)) {
                if (in == null) {
                    return null;
                }
                byte[] content = in.readAllBytes();
                ByteArrayOutputStream gzipped = new ByteArrayOutputStream();
                try (OutputStream out = new GZIPOutputStream(gzipped)) {
                    out.write(content);
                }
                CRC32 checksum = new CRC32();
                checksum.update(content);
                return new StaticFile(
                        contentType,
                        Long.toHexString(checksum.getValue()) + "-" + content.length,
                        ByteBuffer.wrap(content).asReadOnlyBuffer(),
                        ByteBuffer.wrap(gzipped.toByteArray()).asReadOnlyBuffer());
            } catch (IOException unreadable) {
                throw new UncheckedIOException("cannot read the console file " + name, unreadable);
            }
        }
    }
}
